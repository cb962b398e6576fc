// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// How far below the given folder the Raft package may be.
const deepestSearch = 4

// solution is the student's package raft, without the course's tester.
type solution struct {
	folder string
	files  []*sourceFile

	service *service // on top of this Raft, if it is under test

	edition        string
	tester         testerRules
	noBytes        []byte // see node.Solution
	mayBeSlow      bool   // the lab has no test of speed until 2020
	persists       bool
	takesSnapshots bool

	module   string // the folder of its go.mod; empty: it has none
	language int    // the minor version of Go that it was written for
}

func isRaft(folder string) bool {
	files, _ := readPackage(folder)
	function := findFunction(files, "Make", 4)
	return function != nil && function.Recv == nil
}

// findPackage returns the one folder that fits. Its name begins with `prefix`, unless it is the
// root. `sign` says what fits.
func findPackage(root, prefix string, fits func(folder string) bool, sign string) (string, error) {
	if info, err := os.Stat(root); err != nil {
		return "", fmt.Errorf("There is no folder %s.", root)
	} else if !info.IsDir() {
		root = filepath.Dir(root)
	}
	for _, usual := range []string{".", prefix + "1", prefix, "src/" + prefix + "1", "src/" + prefix} {
		if folder := filepath.Join(root, usual); fits(folder) {
			return folder, nil
		}
	}
	var found []string
	_ = fs.WalkDir(os.DirFS(root), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() || path == "." {
			return nil
		}
		if strings.HasPrefix(entry.Name(), ".") || strings.Count(path, "/") >= deepestSearch {
			return fs.SkipDir
		}
		if folder := filepath.Join(root, path); strings.HasPrefix(entry.Name(), prefix) &&
			fits(folder) {
			found = append(found, folder)
		}
		return nil
	})
	if len(found) == 0 {
		return "", fmt.Errorf("No package in %s has %s.", root, sign)
	}
	if len(found) > 1 {
		return "", fmt.Errorf("%s has several solutions. Name one:\n  %s", root,
			strings.Join(found, "\n  "))
	}
	return found[0], nil
}

// A student may have a config.go or a server.go too, in an edition that leaves the name free.
func isOfTester(file *sourceFile) bool {
	switch filepath.Base(file.path) {
	case "persister.go":
		return file.declares("Persister")
	case "config.go", "test.go", "server.go", "proxy.go":
		return file.imports("testing") || file.declares("rfsrv") || file.declares("Rfproxy") ||
			file.declares("rsmSrv") || file.declares("RSMproxy")
	}
	return false
}

func readSolution(root string) (*solution, error) {
	folder, err := findPackage(root, "raft", isRaft, "func Make(peers, me, persister, applyCh)")
	if err != nil {
		return nil, err
	}
	all, err := readPackage(folder)
	if err != nil {
		return nil, err
	}
	s := &solution{folder: folder}
	var tester []*sourceFile
	for _, file := range all {
		if isOfTester(file) {
			tester = append(tester, file)
		} else {
			s.files = append(s.files, file)
		}
	}
	s.detectEdition(tester)
	s.persists = s.callsSave()
	snapshot := findFunction(s.files, "Snapshot", 2)
	s.takesSnapshots = snapshot != nil && snapshot.Body != nil && len(snapshot.Body.List) > 0 &&
		mentions(s.files, "SnapshotValid")
	s.readModule()
	return s, nil
}

var goDirective = regexp.MustCompile(`(?m)^\s*go\s+1\.(\d+)`)

func (s *solution) readModule() {
	for folder, depth := s.folder, 0; depth < deepestSearch; depth++ {
		if text, err := os.ReadFile(filepath.Join(folder, "go.mod")); err == nil {
			s.module = folder
			if match := goDirective.FindSubmatch(bytes.TrimPrefix(text, []byte("\ufeff"))); match != nil {
				s.language, _ = strconv.Atoi(string(match[1]))
			}
			return
		}
		folder = filepath.Dir(folder)
	}
}
