// SPDX-License-Identifier: Apache-2.0

package main

import (
	"go/ast"
	"path"
)

// dropTestHelpers removes the student's functions that take the tester's `config` or `Test`, such
// as one that prints all logs. Only tests can call them, and the tester is not built.
func dropTestHelpers(files []*sourceFile) {
	isTestersType := func(node ast.Node) bool {
		name, ok := node.(*ast.Ident)
		return ok && (name.Name == "config" || name.Name == "Test") && name.Obj == nil &&
			anyFile(files, func(file *sourceFile) bool {
				return isOfTester(file) && file.declares(name.Name)
			})
	}
	for _, file := range files {
		if isOfTester(file) {
			continue
		}
		hasDropped := false
		for _, declaration := range file.syntax.Decls {
			function, ok := declaration.(*ast.FuncDecl)
			if ok && (anyNode(function.Type, isTestersType) ||
				function.Recv != nil && anyNode(function.Recv, isTestersType)) {
				file.blank(function)
				hasDropped = true
			}
		}
		if hasDropped {
			file.parse()
			file.dropUnusedImports()
		}
	}
}

// blank keeps all other code at its line and column.
func (f *sourceFile) blank(node ast.Node) {
	for at := f.offset(node.Pos()); at < f.offset(node.End()) && at < len(f.text); at++ {
		if f.text[at] != '\n' {
			f.text[at] = ' '
		}
	}
}

// An import stays if its name is given, or differs from the end of its path.
func (f *sourceFile) dropUnusedImports() {
	for i := len(f.syntax.Imports) - 1; i >= 0; i-- {
		spec := f.syntax.Imports[i]
		name := path.Base(importPath(spec))
		if spec.Name == nil && name != "tester1" && name != "v2" && !mentions([]*sourceFile{f}, name) {
			at := f.offset(spec.Pos())
			f.text = append(append(f.text[:at:at], "_ "...), f.text[at:]...)
		}
	}
	f.parse()
}
