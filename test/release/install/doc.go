// Package install tests what a user receives: the archives, the Debian package, a build from a git
// URL, and the links and image names in shipped files. It installs only into temporary directories.
package install
