// SPDX-License-Identifier: Apache-2.0

package main

import (
	"go/ast"
	"go/token"
	"path"
	"strings"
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
	for _, file := range withoutTester(files) {
		hasDropped := false
		for _, function := range file.functions() {
			if anyNode(function.Type, isTestersType) ||
				function.Recv != nil && anyNode(function.Recv, isTestersType) {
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

// borrowedFromTester returns the tester's files, cut down to what the solution uses of them. That
// may be a helper such as randstring, or a constant that the student has put there.
func borrowedFromTester(files []*sourceFile) (parts []*sourceFile) {
	for _, file := range files {
		if !isOfTester(file) || file.declares("Persister") {
			continue
		}
		used := map[ast.Decl]bool{}
		for _, own := range withoutTester(files) {
			for _, name := range own.syntax.Unresolved {
				file.markUsed(file.syntax.Scope.Lookup(name.Name), used)
			}
		}
		if len(used) > 0 {
			parts = append(parts, file.cutDownTo(used))
		}
	}
	return parts
}

// markUsed adds the declaration of the object, and those that it needs.
func (f *sourceFile) markUsed(object *ast.Object, used map[ast.Decl]bool) {
	for _, declaration := range f.syntax.Decls {
		if object == nil || used[declaration] || object.Pos() < declaration.Pos() ||
			object.Pos() >= declaration.End() {
			continue
		}
		used[declaration] = true
		ast.Inspect(declaration, func(node ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok {
				f.markUsed(name.Obj, used)
			}
			return true
		})
	}
}

func (f *sourceFile) cutDownTo(used map[ast.Decl]bool) *sourceFile {
	part := *f
	part.text = append([]byte(nil), f.text...)
	for _, declaration := range f.syntax.Decls {
		if group, ok := declaration.(*ast.GenDecl); ok && group.Tok == token.IMPORT {
			part.blankImports(group, used)
		} else if !used[declaration] {
			part.blank(declaration)
		}
	}
	part.parse()
	return &part
}

// blankImports keeps those that one of the declarations names.
func (f *sourceFile) blankImports(group *ast.GenDecl, declarations map[ast.Decl]bool) {
	for _, one := range group.Specs {
		spec := one.(*ast.ImportSpec)
		name := strings.TrimSuffix(path.Base(importPath(spec)), "1") // tester1 has the package tester
		if spec.Name != nil {
			name = spec.Name.Name
		}
		isNamed := false
		for declaration := range declarations {
			isNamed = isNamed || anyNode(declaration, func(node ast.Node) bool {
				selector, ok := node.(*ast.SelectorExpr)
				return ok && hasName(selector.X, name)
			})
		}
		if !isNamed && group.Lparen.IsValid() {
			f.blank(spec)
		} else if !isNamed {
			f.blank(group)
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
