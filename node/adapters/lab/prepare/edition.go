// SPDX-License-Identifier: Apache-2.0

package main

import "fmt"

// testerRules has the fields of node.Tester.
type testerRules struct{ ReadsDuringMake, AppliesOnce, AsksBeforeInstall bool }

func (r testerRules) source() string {
	return fmt.Sprintf("node.Tester{ReadsDuringMake: %t, AppliesOnce: %t, AsksBeforeInstall: %t}",
		r.ReadsDuringMake, r.AppliesOnce, r.AsksBeforeInstall)
}

// The interface decides, since many students rename their module. The tester decides where one
// interface has served several years.
func (s *solution) detectEdition(tester []*sourceFile) {
	s.language, s.noBytes, s.tester = 15, []byte{}, testerRules{AppliesOnce: true}
	ingests := mentions(tester, "ingestSnap")
	dropsCondInstall := ingests && !mentions(tester, "CondInstallSnapshot")
	switch {
	case anyFile(s.files, func(file *sourceFile) bool { return file.imports("raftapi") }):
		s.edition, s.language = "2025 or 2026", 22
	case findFunction(s.files, "CondInstallSnapshot", 3) != nil && !dropsCondInstall:
		s.edition, s.tester = "2021 or 2022", testerRules{AppliesOnce: ingests, AsksBeforeInstall: true}
	case mentions(s.files, "SnapshotValid") && findFunction(s.files, "Snapshot", 2) != nil:
		s.edition = "2023 or 2024"
	case mentions(s.files, "CommandValid"):
		s.edition, s.noBytes, s.tester = "2018 to 2020", nil, testerRules{ReadsDuringMake: true}
		s.mayBeSlow = true
	default:
		s.edition, s.noBytes, s.tester = "2016 or 2017", nil, testerRules{ReadsDuringMake: true}
		s.mayBeSlow = true
	}
}
