// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"path/filepath"
	"strings"
)

const shimPersister = "shim/tester1/persister.go"

// It gives the student's persister the method that the shim's own has.
const persisterHook = `package %s

var squallSaved func(_, _ []byte)

func (p *Persister) SquallAttach(state, snapshot, _ []byte, saved func(_, _ []byte)) {
	p.raftstate, p.snapshot, squallSaved = state, snapshot, saved
}

func (p *Persister) squallAfterSave() {
	p.mu.Lock()
	defer p.mu.Unlock()
	squallSaved(p.raftstate, p.snapshot)
}
`

// The course's file has this helper, and solutions use it.
const cloneFunction = "\nfunc clone(b []byte) []byte { return append([]byte{}, b...) }\n"

func (s *solution) folderOfPersister() string {
	if anyFile(s.files, func(file *sourceFile) bool { return file.imports("tester1") }) {
		return filepath.Join(s.folder, "../tester1")
	}
	return s.folder
}

// addPersister prefers the student's persister.go, since some change it and depend on that.
func (c *copier) addPersister(raftFolder string) {
	own := c.solution.files
	from := c.solution.folderOfPersister()
	to, name := raftFolder+"/persister.go", own[0].syntax.Name.Name
	if from != c.solution.folder {
		to, name = shimPersister, "tester"
	}
	if file := findPersister(from); file != nil {
		c.files[to] = c.withOwnImports(withHooks(file))
		c.files[filepath.Dir(to)+"/squall_hook.go"] = []byte(fmt.Sprintf(persisterHook, name))
		return
	}
	c.files[to] = bytes.Replace(c.files[shimPersister], []byte("\npackage tester\n"),
		[]byte("\npackage "+name+"\n"), 1)
	if !anyFile(own, func(file *sourceFile) bool { return file.declares("clone") }) {
		c.files[to] = append(c.files[to], cloneFunction...)
	}
}

// findPersister returns nil unless the file has the course's fields.
func findPersister(folder string) *sourceFile {
	files, _ := readPackage(folder)
	for _, file := range files {
		one := []*sourceFile{file}
		if filepath.Base(file.path) == "persister.go" && file.declares("Persister") &&
			mentions(one, "mu") && mentions(one, "raftstate") && mentions(one, "snapshot") {
			return file
		}
	}
	return nil
}

// receiverOfPersister is empty unless this is a method of the Persister.
func receiverOfPersister(method *ast.FuncDecl) string {
	if method.Body == nil || method.Recv.NumFields() != 1 || len(method.Recv.List[0].Names) != 1 ||
		!hasName(method.Recv.List[0].Type, "Persister") {
		return ""
	}
	return method.Recv.List[0].Names[0].Name
}

// writersIn returns the methods that change the persister. Students add some, under any name.
func writersIn(file *sourceFile) map[string]bool {
	writers := map[string]bool{}
	for known := -1; known < len(writers); {
		known = len(writers)
		for _, method := range file.functions() {
			if receiver := receiverOfPersister(method); receiver != "" &&
				(assignsTo(method.Body, receiver) || selects(method.Body, writers)) {
				writers[method.Name.Name] = true
			}
		}
	}
	return writers
}

func assignsTo(body ast.Node, receiver string) bool {
	return anyNode(body, func(node ast.Node) bool {
		assignment, ok := node.(*ast.AssignStmt)
		for i := 0; ok && i < len(assignment.Lhs); i++ {
			if left := assignment.Lhs[i]; hasName(left, receiver) && hasName(left, "raftstate", "snapshot") {
				return true
			}
		}
		return false
	})
}

func selects(root ast.Node, names map[string]bool) bool {
	return anyNode(root, func(node ast.Node) bool {
		selector, ok := node.(*ast.SelectorExpr)
		return ok && names[selector.Sel.Name]
	})
}

// callsSave also looks into persister.go, where some students keep their Raft's persist().
func (s *solution) callsSave() bool {
	files, writers := s.files, map[string]bool{}
	if file := findPersister(s.folderOfPersister()); file != nil {
		files, writers = append([]*sourceFile{file}, files...), writersIn(file)
	}
	for _, file := range files {
		for _, function := range file.functions() {
			if receiverOfPersister(function) == "" &&
				(anyNode(function, isSave) || selects(function, writers)) {
				return true
			}
		}
	}
	return false
}

func isSave(node ast.Node) bool {
	selector, ok := node.(*ast.SelectorExpr)
	return ok && strings.HasPrefix(selector.Sel.Name, "Save")
}

// The hook takes the lock, so a method that runs under its caller's lock must not have one.
func runsUnderLock(method *ast.FuncDecl, file *sourceFile) bool {
	for _, caller := range file.functions() {
		if receiverOfPersister(caller) != "" && hasName(caller.Body, method.Name.Name) {
			return !hasName(method.Body, "Lock")
		}
	}
	return false
}

// withHooks adds no line, and moves nothing before the first method.
func withHooks(file *sourceFile) *sourceFile {
	e, writers := &editor{file: file}, writersIn(file)
	for _, method := range file.functions() {
		receiver := receiverOfPersister(method)
		if receiver != "" && writers[method.Name.Name] && !runsUnderLock(method, file) {
			e.insert(method.Body.Lbrace+1, "defer "+receiver+".squallAfterSave();")
		}
	}
	return e.result()
}
