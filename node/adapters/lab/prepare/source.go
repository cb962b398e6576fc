// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// sourceFile is a file of the student.
type sourceFile struct {
	path      string
	text      []byte
	syntax    *ast.File
	positions *token.FileSet
}

// readPackage returns the files of a folder that `go build` would compile, less the helpers of
// tests.
func readPackage(folder string) ([]*sourceFile, error) {
	entries, err := os.ReadDir(folder)
	var files []*sourceFile
	for _, entry := range entries {
		name := entry.Name()
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") || entry.IsDir() {
			continue
		}
		if matches, err := build.Default.MatchFile(folder, name); err == nil && !matches {
			continue
		}
		file := &sourceFile{path: filepath.Join(folder, name), positions: token.NewFileSet()}
		if file.text, err = os.ReadFile(file.path); err != nil {
			return nil, err
		}
		file.text = bytes.TrimPrefix(file.text, []byte("\ufeff"))
		file.parse()
		files = append(files, file)
	}
	dropTestHelpers(files)
	return append(files, borrowedFromTester(files)...), err
}

// The compiler reports mistakes better, and the parser returns all that it has understood.
func (f *sourceFile) parse() { f.syntax, _ = parser.ParseFile(f.positions, f.path, f.text, 0) }

func (f *sourceFile) offset(position token.Pos) int {
	return f.positions.PositionFor(position, false).Offset
}

func importPath(spec *ast.ImportSpec) string {
	path, _ := strconv.Unquote(spec.Path.Value)
	return path
}

func (f *sourceFile) imports(path string) bool {
	for _, spec := range f.syntax.Imports {
		if imported := importPath(spec); imported == path || strings.HasSuffix(imported, "/"+path) {
			return true
		}
	}
	return false
}

func (f *sourceFile) declares(name string) bool {
	return f.syntax.Scope != nil && f.syntax.Scope.Lookup(name) != nil
}

func (f *sourceFile) functions() (functions []*ast.FuncDecl) {
	for _, declaration := range f.syntax.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			functions = append(functions, function)
		}
	}
	return functions
}

func anyFile(files []*sourceFile, test func(*sourceFile) bool) bool {
	for _, file := range files {
		if test(file) {
			return true
		}
	}
	return false
}

func anyNode(root ast.Node, test func(ast.Node) bool) (found bool) {
	ast.Inspect(root, func(node ast.Node) bool {
		found = found || (node != nil && test(node))
		return !found
	})
	return found
}

// findFunction returns the first function or method of this name with so many parameters.
func findFunction(files []*sourceFile, name string, parameters int) *ast.FuncDecl {
	for _, file := range files {
		for _, function := range file.functions() {
			if function.Name.Name == name && function.Type.Params.NumFields() == parameters {
				return function
			}
		}
	}
	return nil
}

// mentions reports whether the code has one of these identifiers. Comments do not count.
func mentions(files []*sourceFile, names ...string) bool {
	return anyFile(files, func(file *sourceFile) bool { return hasName(file.syntax, names...) })
}

func hasName(root ast.Node, names ...string) bool {
	return anyNode(root, func(node ast.Node) bool {
		identifier, ok := node.(*ast.Ident)
		for _, name := range names {
			if ok && identifier.Name == name {
				return true
			}
		}
		return false
	})
}

// capturedLoopVariable returns the place of a loop that behaves differently before Go 1.22, where
// all its iterations share one variable. It is empty if there is none.
func (f *sourceFile) capturedLoopVariable() (place string) {
	anyNode(f.syntax, func(node ast.Node) bool {
		var body *ast.BlockStmt
		switch loop := node.(type) {
		case *ast.ForStmt:
			body = loop.Body
		case *ast.RangeStmt:
			body = loop.Body
		default:
			return false
		}
		isVariable := func(inner ast.Node) bool {
			name, ok := inner.(*ast.Ident)
			return ok && name.Obj != nil && name.Obj.Pos() > node.Pos() && name.Obj.Pos() < body.Pos()
		}
		if anyNode(body, func(inner ast.Node) bool {
			_, isClosure := inner.(*ast.FuncLit)
			address, isUnary := inner.(*ast.UnaryExpr)
			return isClosure && anyNode(inner, isVariable) ||
				isUnary && address.Op == token.AND && isVariable(address.X)
		}) {
			place = f.path + ":" + strconv.Itoa(f.positions.Position(node.Pos()).Line)
		}
		return place != ""
	})
	return place
}
