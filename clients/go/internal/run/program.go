//go:build linux

package run

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

const shell = "/bin/sh"

var standardFiles = []uintptr{0, 1, 2}

// findProgram searches as execvp(3) does, and fails as a shell would.
func findProgram(name string) (string, error) {
	candidates := []string{name}
	if !strings.Contains(name, "/") {
		folders, isSet := os.LookupEnv("PATH")
		if !isSet {
			folders = "/bin:/usr/bin"
		}
		candidates = nil
		for folder := range strings.SplitSeq(folders, ":") {
			if path := cmp.Or(folder, ".") + "/" + name; isFile(path) {
				candidates = append(candidates, path)
			}
		}
	}
	for _, path := range candidates {
		const execute = 1
		if isFile(path) && syscall.Access(path, execute) == nil {
			return path, nil
		}
	}
	switch {
	case slices.ContainsFunc(candidates, exists):
		return "", exit{notExecutable, fmt.Sprintf("'%s' is not an executable file: check its permissions", name)}
	case strings.Contains(name, " "):
		return "", exit{notFound, fmt.Sprintf("command '%s' not found: give each word as an argument, or use -- sh -c 'COMMAND'", name)}
	}
	return "", exit{notFound, fmt.Sprintf("command '%s' not found: check its name and the PATH", name)}
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// startProgram starts a program of the user. The kernel kills it if this process dies.
func startProgram(words []string, variables map[string]string, files []uintptr, blocked uint64) (int, error) {
	path, err := findProgram(words[0])
	if err != nil {
		return 0, err
	}
	environment := slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		_, isReplaced := variables[name]
		return isReplaced
	})
	for name, value := range variables {
		environment = append(environment, name+"="+value)
	}
	attributes := &syscall.ProcAttr{Env: environment, Files: files, Sys: &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}}
	runtime.LockOSThread() // The child inherits the mask of this thread.
	defer runtime.UnlockOSThread()
	ownMask := setMask(blocked)
	defer setMask(ownMask)
	pid, err := syscall.ForkExec(path, words, attributes)
	if err == syscall.ENOEXEC && exists(shell) {
		pid, err = syscall.ForkExec(shell, append([]string{shell, path}, words[1:]...), attributes)
	}
	if err == syscall.ENOENT {
		return 0, exit{notFound, fmt.Sprintf("cannot start '%s', because its interpreter or its C library is missing: install that", words[0])}
	} else if err != nil {
		return 0, exit{notExecutable, fmt.Sprintf("cannot start '%s': %v", words[0], err)}
	}
	return pid, nil
}

// statusOf returns the exit status that a shell reports.
func statusOf(status syscall.WaitStatus) int {
	if status.Signaled() {
		return 128 + int(status.Signal())
	}
	return status.ExitStatus()
}
