// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"go/ast"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

// service is the student's package kvraft, without the course's tester.
type service struct {
	folder         string
	files          []*sourceFile
	hasVersions    bool // from 2025 on
	takesSnapshots bool
}

// The server of the lab without Raft has the same name, but no maxraftstate.
func isService(folder string) bool {
	files, _ := readPackage(folder)
	for _, parameters := range []int{4, 5} {
		if function := findFunction(withoutTester(files), "StartKVServer", parameters); function != nil {
			list := function.Type.Params.List
			last, isNamed := list[len(list)-1].Type.(*ast.Ident)
			return isNamed && last.Name == "int"
		}
	}
	return false
}

func withoutTester(files []*sourceFile) (own []*sourceFile) {
	for _, file := range files {
		if !isOfTester(file) {
			own = append(own, file)
		}
	}
	return own
}

// readService returns the solution whose Raft the service uses.
func readService(root string) (*solution, error) {
	folder, err := findPackage(root, "kvraft", isService,
		"func StartKVServer(servers, me, persister, maxraftstate)")
	if err != nil {
		return nil, err
	}
	files, err := readPackage(folder)
	if err != nil {
		return nil, err
	}
	own := &service{folder: folder, files: withoutTester(files)}
	own.hasVersions = findFunction(own.files, "StartKVServer", 5) != nil
	rsm, _ := readPackage(filepath.Join(folder, "rsm"))
	all := append(withoutTester(rsm), own.files...)
	own.takesSnapshots = anyFile(all, func(file *sourceFile) bool {
		return anyNode(file.syntax, callsForSnapshot)
	})
	s, err := readSolution(raftBeside(folder, all))
	if err != nil {
		return nil, err
	}
	s.service = own
	return s, nil
}

func (s *solution) underTest() string {
	if s.service != nil {
		return s.service.folder + " on " + filepath.Base(s.folder)
	}
	return s.folder
}

var ofSnapshots = regexp.MustCompile(`(?i)snapshot|compact`)

func callsForSnapshot(node ast.Node) bool {
	call, isCall := node.(*ast.CallExpr)
	if !isCall {
		return false
	}
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	return isMethod && ofSnapshots.MatchString(method.Sel.Name)
}

// A repository may have the Rafts of two editions.
func raftBeside(folder string, files []*sourceFile) string {
	parent := filepath.Dir(folder)
	for _, file := range files {
		for _, spec := range file.syntax.Imports {
			name := path.Base(importPath(spec))
			if sibling := filepath.Join(parent, name); strings.HasPrefix(name, "raft") && isRaft(sibling) {
				return sibling
			}
		}
	}
	return parent
}

const serviceMainText = `package main

import (
	"time"

	service %q
	"squalllab/shim/node"
)

var untilNextTimer func() time.Duration

func main() {
	node.Run(node.Solution{StartServer: service.StartKVServer, MakeClerk: service.MakeClerk,
		NoBytes: %#v, UntilNextTimer: untilNextTimer})
}
`

// addService returns the text of main.go.
func (c *copier) addService() string {
	own := c.solution.service
	copied := c.copyPackage(own.folder, own.files)
	// From 2026 on the server uses this constant of the tester's file.
	if !anyFile(own.files, func(file *sourceFile) bool { return file.declares("Gid") }) {
		c.files[strings.TrimPrefix(copied, module+"/")+"/squall_group.go"] =
			[]byte(fmt.Sprintf("package %s\n\nconst Gid = 0\n", own.files[0].syntax.Name.Name))
	}
	return fmt.Sprintf(serviceMainText, copied, c.solution.noBytes)
}

// addKeys completes the keys of the kind.
func (own *service) addKeys(keys map[string]interface{}, clerks []string) {
	keys["clerks"] = clerks
	if own.hasVersions {
		keys["operations"] = []string{"read", "put", "cas"}
	}
	if !own.takesSnapshots {
		keys["settings"] = []string{}
		note("This service takes no snapshots, so its maxraftstate stays -1.")
	}
}
