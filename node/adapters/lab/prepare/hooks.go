// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"sort"
	"strings"
)

// The copies of a service and of its Raft call the package hooks. No change adds a line before the
// end of a file, so errors and stacks keep their places.

// Each copied package gets this file, so that the student's files need no further import.
const hookFunctions = `package %s

import squallhooks "squalllab/shim/hooks"

func squallMaking(applyCh interface{}) func(raft interface{}) {
	return squallhooks.Current.Making(applyCh)
}

func squallStarting(command interface{}) func(index, term, leads interface{}) {
	return squallhooks.Current.Starting(command)
}

func squallIsApplyMsg(value interface{}) bool { return squallhooks.IsApplyMsg(value) }

func squallReceived(channel, value interface{}) { squallhooks.Current.Received(channel, value) }

func squallReceiveOK[T interface{}](channel <-chan T) (T, bool) {
	return squallhooks.Receive(channel)
}

func squallReceive[T interface{}](channel <-chan T) T {
	value, _ := squallhooks.Receive(channel)
	return value
}
`

type edit struct {
	from, to token.Pos
	text     string
}

type editor struct {
	file  *sourceFile
	edits []edit
	// Receive operations that are dealt with, or whose value nobody takes.
	settled  map[ast.Expr]bool
	appended string
}

func (e *editor) insert(at token.Pos, text string) { e.edits = append(e.edits, edit{at, at, text}) }

func (e *editor) textOf(node ast.Node) string {
	return string(e.file.text[e.file.offset(node.Pos()):e.file.offset(node.End())])
}

// withServiceHooks keeps the syntax tree, which still fits the imports.
func withServiceHooks(file *sourceFile, isOfRaft bool) *sourceFile {
	if _, err := parser.ParseFile(token.NewFileSet(), file.path, file.text, 0); err != nil {
		return file // the compiler says why
	}
	e := &editor{file: file, settled: map[ast.Expr]bool{}}
	if isOfRaft {
		e.watchMakeAndStart()
	} else {
		ast.Inspect(file.syntax, e.watchReceives)
		e.registerForClerks()
	}
	return e.result()
}

func (e *editor) result() *sourceFile {
	file := e.file
	sort.SliceStable(e.edits, func(a, b int) bool { return e.edits[a].from < e.edits[b].from })
	changed := *file
	changed.text = nil
	done := 0
	for _, one := range e.edits {
		changed.text = append(append(changed.text, file.text[done:file.offset(one.from)]...), one.text...)
		done = file.offset(one.to)
	}
	changed.text = append(append(changed.text, file.text[done:]...), e.appended...)
	return &changed
}

func (e *editor) watchMakeAndStart() {
	for _, function := range e.file.functions() {
		if function.Body == nil {
			continue
		}
		name, in, out := function.Name.Name, function.Type.Params.NumFields(), function.Type.Results
		if name == "Make" && function.Recv == nil && in == 4 && out.NumFields() == 1 {
			e.deferHook(function, "squallMaking")
		} else if name == "Start" && function.Recv != nil && in == 1 && out.NumFields() == 3 {
			e.deferHook(function, "squallStarting")
		}
	}
}

// The hook gets the last parameter, and in the end the results, which need names for that.
func (e *editor) deferHook(function *ast.FuncDecl, hook string) {
	parameters := function.Type.Params.List
	names := parameters[len(parameters)-1].Names
	if len(names) == 0 || names[len(names)-1].Name == "_" {
		return
	}
	var declared, pointers []string
	for _, result := range function.Type.Results.List {
		for i := 0; i == 0 || i < len(result.Names); i++ {
			name := fmt.Sprintf("squallResult%d", len(declared))
			if i < len(result.Names) && result.Names[i].Name != "_" {
				name = result.Names[i].Name
			}
			declared, pointers = append(declared, name+" "+e.textOf(result.Type)), append(pointers, "&"+name)
		}
	}
	results := function.Type.Results
	lines := strings.Repeat("\n", strings.Count(e.textOf(results), "\n"))
	e.edits = append(e.edits,
		edit{results.Pos(), results.End(), "(" + lines + strings.Join(declared, ", ") + ")"})
	e.insert(function.Body.Lbrace+1, fmt.Sprintf("defer %s(%s)(%s);", hook, names[len(names)-1].Name,
		strings.Join(pointers, ", ")))
}

func receiveIn(expression ast.Expr) *ast.UnaryExpr {
	if inner, isParenthesized := expression.(*ast.ParenExpr); isParenthesized {
		return receiveIn(inner.X)
	}
	if receive, ok := expression.(*ast.UnaryExpr); ok && receive.Op == token.ARROW {
		return receive
	}
	return nil
}

// The types are unknown here, so this watches all channels. Inspect visits a statement before its
// expressions.
func (e *editor) watchReceives(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.RangeStmt:
		if node.Value == nil {
			e.reportAt(node.Body.Lbrace+1, node.X, node.Key)
		}
	case *ast.CommClause:
		if assignment, ok := node.Comm.(*ast.AssignStmt); ok && receiveIn(assignment.Rhs[0]) != nil {
			receive := receiveIn(assignment.Rhs[0])
			e.settled[receive] = true
			e.reportAt(node.Colon+1, receive.X, assignment.Lhs[0])
		}
	case *ast.ExprStmt:
		e.settled[receiveIn(node.X)] = true
	case *ast.AssignStmt:
		if len(node.Lhs) == 2 && len(node.Rhs) == 1 {
			e.replace(receiveIn(node.Rhs[0]), "squallReceiveOK")
		}
	case *ast.ValueSpec:
		if len(node.Names) == 2 && len(node.Values) == 1 {
			e.replace(receiveIn(node.Values[0]), "squallReceiveOK")
		}
	case *ast.UnaryExpr:
		e.replace(receiveIn(node), "squallReceive")
	}
	return true
}

func (e *editor) replace(receive *ast.UnaryExpr, function string) {
	if receive == nil || e.settled[receive] {
		return
	}
	e.settled[receive] = true
	e.edits = append(e.edits, edit{receive.OpPos, receive.OpPos + 2, function + "("})
	e.insert(receive.End(), ")")
}

// reportAt evaluates the channel once more, so that must have no effect and need no lock.
func (e *editor) reportAt(at token.Pos, channel, variable ast.Expr) {
	name, isName := variable.(*ast.Ident)
	if !isName || name.Name == "_" || !isPlain(channel, name.Name) {
		return
	}
	e.insert(at, fmt.Sprintf("if squallIsApplyMsg(%[2]s) { squallReceived(%[1]s, %[2]s) };",
		strings.Join(strings.Fields(e.textOf(channel)), ""), name.Name))
}

// A name, a field or a getter. `hidden` is a name that means something else by then.
func isPlain(expression ast.Expr, hidden string) bool {
	switch expression := expression.(type) {
	case *ast.Ident:
		return expression.Name != hidden
	case *ast.SelectorExpr:
		return isPlain(expression.X, hidden)
	case *ast.StarExpr:
		return isPlain(expression.X, hidden)
	case *ast.CallExpr:
		return len(expression.Args) == 0 && isPlain(expression.Fun, hidden)
	}
	return false
}

// In the lab the clerks share a process with the servers, and so know the types that those register.
func (e *editor) registerForClerks() {
	server := findFunction([]*sourceFile{e.file}, "StartKVServer", 4)
	if server == nil {
		server = findFunction([]*sourceFile{e.file}, "StartKVServer", 5)
	}
	if server == nil || server.Body == nil {
		return
	}
	for _, statement := range server.Body.List {
		if text := e.textOf(statement); registersLiteral.MatchString(text) {
			e.appended += "\nfunc init() { " + text + " }\n"
		}
	}
}

var registersLiteral = regexp.MustCompile(`^(lab)?gob\.Register\(&?[\w.]+\{\}\)$`)
