// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"time"
)

// A build that no command has used for so long is removed from the cache.
const keptFor = 7 * 24 * time.Hour

// toolchain is the go on PATH.
type toolchain struct {
	name    string // "go1.22.3"
	version int    // 22
	root    string
	cache   string
}

type programs struct{ inRealTime, inVirtualTime string }

func findToolchain() (*toolchain, error) {
	output, err := exec.Command("go", "env", "GOVERSION", "GOROOT", "GOCACHE").Output()
	values := strings.Split(string(output), "\n")
	match := regexp.MustCompile(`go1\.(\d+)`).FindStringSubmatch(values[0])
	if err != nil || match == nil || len(values) < 3 {
		return nil, fmt.Errorf("`go env` does not name its version: %q", output)
	}
	version, _ := strconv.Atoi(match[1])
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = values[2]
	}
	return &toolchain{values[0], version, values[1], filepath.Join(cache, "squall", "lab")}, nil
}

func (files workspace) write(folder string) error {
	for name, text := range files {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(path, text, 0o666); err != nil {
			return err
		}
	}
	return nil
}

func (files workspace) digest(others ...interface{}) string {
	var names []string
	for name := range files {
		names = append(names, name)
	}
	sort.Strings(names)
	hash := sha256.New()
	fmt.Fprintln(hash, others...)
	for _, name := range names {
		fmt.Fprintf(hash, "%q %q\n", name, files[name])
	}
	return fmt.Sprintf("%.12x", hash.Sum(nil))
}

// debugInfo keeps DWARF for `squall debug`. Compressing it would double the time of the link.
const debugInfo = "-ldflags=-compressdwarf=false"

// buildInCache builds unless the cache has the programs of these very files.
func (t *toolchain) buildInCache(files workspace, s *solution, race bool) (programs, error) {
	digest := files.digest(t.name, race, virtualRuntime, virtualTime, t.patches(), debugInfo)
	folder := filepath.Join(t.cache, digest)
	built := programs{filepath.Join(folder, "node"), filepath.Join(folder, "virtual-node")}
	if now := time.Now(); os.Chtimes(folder, now, now) == nil {
		return built, nil
	}
	note("Building %s, of the edition %s, with %s.", s.underTest(), s.edition, t.name)
	t.removeOldBuilds()
	if err := os.MkdirAll(t.cache, 0o700); err != nil {
		return built, err
	}
	scratch, err := os.MkdirTemp(t.cache, "building-")
	if err != nil {
		return built, err
	}
	defer os.RemoveAll(scratch)
	if err := t.build(files, scratch, race); err != nil {
		if strings.Contains(err.Error(), "GOPROXY=off") {
			err = fmt.Errorf("%w\nsquall downloads nothing: run `go mod download` in your module first.", err)
		} else if s.language > t.version {
			err = fmt.Errorf("%w\nThis solution was written for Go 1.%d, and the go on PATH is 1.%d.",
				err, s.language, t.version)
		}
		return built, err
	}
	// Another command may have finished the same build meanwhile.
	if err := os.Rename(filepath.Join(scratch, "_built"), folder); err != nil && !isFolder(folder) {
		return built, err
	}
	return built, nil
}

func (t *toolchain) build(files workspace, folder string, race bool) error {
	overlay, err := t.writeOverlay(folder)
	if err != nil {
		return err
	}
	if err := files.write(folder); err != nil {
		return err
	}
	// With -trimpath, only the student's files keep absolute paths in a stack.
	common, cgo := []string{"build", "-buildvcs=false", "-trimpath"}, "0"
	builds := [][]string{
		{"-o", "_built/node", "-ldflags=-w"},
		{"-o", "_built/virtual-node", debugInfo, "-tags", "faketime", "-overlay", overlay},
	}
	if race { // It needs cgo, and with cgo Go's virtual clock never moves.
		common, cgo, builds = append(common, "-race"), "1", builds[:1]
	}
	for _, flags := range builds {
		command := exec.Command("go", append(common[:len(common):len(common)], flags...)...)
		command.Dir, command.Env = folder, append(os.Environ(), "CGO_ENABLED="+cgo, "PWD="+folder)
		if output, err := command.CombinedOutput(); err != nil {
			return fmt.Errorf("%s", compilerMessages(string(output)+"\n", folder, err))
		}
	}
	return nil
}

var (
	packageHeading = regexp.MustCompile(`(?m)^# .*\n`)
	relativePath   = regexp.MustCompile(`(?m)^(\t?)(\.\./[^:\n]*)`)
)

// go prints paths relative to the folder of the build, which is about to vanish.
func compilerMessages(output, folder string, err error) string {
	output = relativePath.ReplaceAllStringFunc(output, func(path string) string {
		relative := strings.TrimPrefix(path, "\t")
		return path[:len(path)-len(relative)] + filepath.Join(folder, relative)
	})
	if output = strings.TrimSpace(packageHeading.ReplaceAllString(output, "")); output == "" {
		return "go build: " + err.Error()
	}
	return output
}

func (t *toolchain) removeOldBuilds() {
	entries, _ := os.ReadDir(t.cache)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > keptFor {
			os.RemoveAll(filepath.Join(t.cache, entry.Name()))
		}
	}
}
