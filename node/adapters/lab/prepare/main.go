// SPDX-License-Identifier: Apache-2.0

// Command prepare builds a solution of the Raft lab with the shim, and prints the keys of its kind.
// It runs in the folder of this module, and writes only into the user's cache.
//
//	prepare 'FOLDER'
//	prepare 'FOLDER --race'
//
// With SQUALL_LAB=service it builds the key-value service there, with its Raft and its clerk.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
)

func main() {
	folder := strings.TrimSuffix(os.Args[1], " --race")
	if err := prepare(folder, folder != os.Args[1]); err != nil {
		note("%v", err)
		os.Exit(1)
	}
}

func note(format string, parts ...interface{}) { fmt.Fprintf(os.Stderr, format+"\n", parts...) }

func prepare(folder string, race bool) error {
	tools, err := findToolchain()
	if err != nil {
		return err
	}
	read := readSolution
	if os.Getenv("SQUALL_LAB") == "service" {
		read = readService
	}
	solution, err := read(folder)
	if err != nil {
		return err
	}
	files, err := workspaceOf(solution, tools)
	if err != nil {
		return err
	}
	built, err := tools.buildInCache(files, solution, race)
	if err != nil {
		return err
	}

	environment := []string{"env", "GORACE=halt_on_error=1 atexit_sleep_ms=0", "GOTRACEBACK=single"}
	inLockstep := func(words ...string) []string {
		return append(append(environment[:3:3], "GOMAXPROCS=1", "GOGC=off", "GOMEMLIMIT=off",
			"GODEBUG=asyncpreemptoff=1,adaptivestackstart=0,randseednop=0"), words...)
	}
	keys := map[string]interface{}{
		"command":          append(environment[:3:3], built.inRealTime),
		"lockstep_command": inLockstep(built.inVirtualTime),
	}
	if race {
		keys["lockstep"] = false // the simulator then runs it under the scheduler
	}
	if !solution.persists {
		keys["persists"] = false
		note("This solution never calls the persister's Save, so squall restarts no node.")
	}
	if solution.mayBeSlow {
		keys["serves"] = []string{"slowly", "message_types", "terms", "log_indexes"}
		if solution.service != nil {
			keys["serves"] = []string{"slowly", "message_types", "terms"}
		}
	}
	if solution.service != nil {
		// The clerks are always in lockstep, which a build for the race detector cannot be.
		if built, err = tools.buildInCache(files, solution, false); err != nil {
			return err
		}
		solution.service.addKeys(keys, inLockstep(built.inVirtualTime, "clerks"))
	} else if !solution.takesSnapshots {
		keys["settings"] = []string{}
		note("This solution has no Snapshot(index, snapshot) with a body, so squall asks for none.")
	}
	output := json.NewEncoder(os.Stdout)
	output.SetEscapeHTML(false)
	return output.Encode(keys)
}
