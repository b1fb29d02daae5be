package certstore

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/input"
)

// maxFileBytes is about twenty times the size of a system's CA bundle.
const maxFileBytes = 4 * input.MiB

// Read reads a file, or the PEM certificates in a directory, as librdkafka's ssl.ca.location allows.
func Read(path, password string) (Store, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return readDirectory(path)
	}
	data, err := input.ReadFile(path, maxFileBytes)
	return Store{Name: path, Data: string(data), Password: password}, input.HideSecretPath(err)
}

func readDirectory(path string) (Store, error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return Store{}, err
	}
	var texts []string
	for _, entry := range entries {
		if !slices.Contains([]string{".pem", ".crt", ".0"}, filepath.Ext(entry.Name())) {
			continue
		}
		data, err := input.ReadFile(filepath.Join(path, entry.Name()), maxFileBytes)
		if err != nil {
			return Store{}, err
		}
		texts = append(texts, pemText(string(data)))
	}
	return Store{Name: path, Data: strings.Join(texts, "\n")}, nil
}
