package input

// SettingError is an error about one setting. Its text begins with the setting's name.
type SettingError struct {
	Name string
	Err  error
}

// Invalid returns a [SettingError].
func Invalid(name string, err error) error { return &SettingError{name, err} }

func (e *SettingError) Error() string { return e.Name + ": " + e.Err.Error() }
func (e *SettingError) Unwrap() error { return e.Err }
