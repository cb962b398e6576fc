// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

const module = "squalllab"

// workspace is a module with the shim and a copy of the solution, by the paths of its files.
type workspace map[string][]byte

type copier struct {
	files    workspace
	solution *solution
	tools    *toolchain
	copied   map[string]string // by the student's folder: the import path of its copy
	sources  []*sourceFile
	external map[string]bool // the imports that neither Go nor the solution has
}

func workspaceOf(s *solution, tools *toolchain) (workspace, error) {
	c := &copier{files: workspace{}, solution: s, tools: tools, copied: map[string]string{},
		external: map[string]bool{}}
	err := filepath.WalkDir("shim", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !strings.HasSuffix(name, "_test.go") {
			c.files[name], err = os.ReadFile(name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	raft := c.copyPackage(s.folder, s.files)
	c.addPersister(strings.TrimPrefix(raft, module+"/"))
	c.addMain(raft)
	return c.files, c.addModule()
}

// copyPackage returns the import path of the copy.
func (c *copier) copyPackage(folder string, sources []*sourceFile) string {
	target := fmt.Sprintf("solution/p%d/%s", len(c.copied), plainName(filepath.Base(folder)))
	c.copied[folder] = module + "/" + target
	c.sources = append(c.sources, sources...)
	if c.solution.service != nil {
		c.files[target+"/squall_service.go"] =
			[]byte(fmt.Sprintf(hookFunctions, sources[0].syntax.Name.Name))
	}
	for _, source := range sources {
		if c.solution.service != nil {
			source = withServiceHooks(source, folder == c.solution.folder)
		}
		c.files[path.Join(target, filepath.Base(source.path))] = c.withOwnImports(source)
	}
	return c.copied[folder]
}

var unusual = regexp.MustCompile(`[^a-zA-Z0-9]|^internal$|^vendor$`)

func plainName(name string) string { return unusual.ReplaceAllString(name, "x") }

// The line directive makes errors and stacks point into the student's file.
func (c *copier) withOwnImports(source *sourceFile) []byte {
	text := bytes.NewBufferString("//line " + source.path + ":1:1\n")
	done := 0
	for _, spec := range source.syntax.Imports {
		from, to := source.offset(spec.Path.Pos()), source.offset(spec.Path.End())
		if from < done || to > len(source.text) {
			continue
		}
		text.Write(source.text[done:from])
		text.WriteString(strconv.Quote(c.resolve(importPath(spec), filepath.Dir(source.path))))
		done = to
	}
	text.Write(source.text[done:])
	return text.Bytes()
}

func (c *copier) resolve(imported, from string) string {
	name := path.Base(imported)
	if name == "labrpc" || name == "labgob" || name == "tester1" || name == "kvtest1" {
		return module + "/shim/" + name
	}
	if !strings.HasPrefix(imported, ".") && isFolder(filepath.Join(c.tools.root, "src", imported)) {
		return imported
	}
	for _, folder := range c.placesOf(imported, from) {
		if copied, ok := c.copied[folder]; ok {
			return copied
		}
		if sources, _ := readPackage(folder); len(withoutTester(sources)) > 0 {
			return c.copyPackage(folder, withoutTester(sources))
		}
	}
	if name == "raftapi" {
		return module + "/shim/raftapi"
	}
	c.external[imported] = true
	return imported
}

// The module's name often differs from what go.mod says, or there is no go.mod.
func (c *copier) placesOf(imported, from string) (folders []string) {
	if strings.HasPrefix(imported, ".") {
		return []string{filepath.Join(from, imported)}
	}
	roots := []string{filepath.Dir(c.solution.folder)}
	if c.solution.module != "" {
		roots = append(roots, c.solution.module)
		folders = append(folders, filepath.Join(c.solution.module, "vendor", imported))
	}
	for parts := strings.Split(imported, "/"); len(parts) > 0; parts = parts[1:] {
		for _, root := range roots {
			folders = append(folders, filepath.Join(root, path.Join(parts...)))
		}
	}
	return folders
}

func isFolder(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}

const mainText = `package main

import (
	"time"

	solution %q
	"squalllab/shim/node"
)

var untilNextTimer func() time.Duration

func main() {
	node.Run(node.Solution{Make: solution.Make, Tester: %s, NoBytes: %#v,
		UntilNextTimer: untilNextTimer})
}
`

func (c *copier) addMain(raft string) {
	c.files["main.go"] = []byte(fmt.Sprintf(mainText, raft, c.solution.tester.source(),
		c.solution.noBytes))
	if c.solution.service != nil {
		c.files["main.go"] = []byte(c.addService())
	}
	c.files["virtual.go"] = []byte(virtualMain)
	if anyFile(c.sources, func(file *sourceFile) bool { return file.imports("crypto/rand") }) {
		c.files["shim/wire/virtual.go"] = []byte(virtualCryptoRand)
	}
}

var (
	requirements = regexp.MustCompile(`(?ms)^require\s*\(.*?\)|^require\s+[^(\n]*$`)
	ofPorcupine  = regexp.MustCompile(`(?m)^.*/porcupine\s.*$`)
)

func (c *copier) addModule() error {
	language := c.solution.language
	if err := c.checkVersion(language); err != nil {
		return err
	}
	// From 1.22 on, the version decides what loops and timers do. Up to 1.21 it only adds features.
	if language < 21 {
		language = 21
	}
	if language > c.tools.version {
		language = c.tools.version
	}
	text := []byte(fmt.Sprintf("module %s\n\ngo 1.%d\n", module, language))
	if len(c.external) > 0 && c.solution.module != "" {
		own, _ := os.ReadFile(filepath.Join(c.solution.module, "go.mod"))
		// Only the course's tester needs this module, so it may never have been downloaded.
		if !anyFile(c.sources, func(file *sourceFile) bool { return file.imports("porcupine") }) {
			own = ofPorcupine.ReplaceAll(own, nil)
		}
		text = append(text, bytes.Join(requirements.FindAll(own, -1), []byte("\n"))...)
	}
	c.files["go.mod"] = append(text, '\n')
	return nil
}
