package kafka

import "testing"

// ClassPath returns a Java class path with the jars of DefaultVersion, which include the Java client,
// and further Maven artifacts, named as in Options.Jars.
func ClassPath(t testing.TB, artifacts ...string) string {
	t.Helper()
	classPath, err := brokerClassPath(Options{Version: DefaultVersion, Jars: artifacts})
	if err != nil {
		t.Fatal(err)
	}
	return classPath
}

// CacheDir returns the directory that keeps downloaded brokers and clients between runs.
func CacheDir(t testing.TB) string {
	t.Helper()
	dir, err := cacheDir()
	if err != nil {
		t.Fatal(err)
	}
	return dir
}
