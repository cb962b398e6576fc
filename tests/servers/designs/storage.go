// SPDX-License-Identifier: Apache-2.0

package main

// Each file consists of lines with a checksum. A line of raft.wal is one batch, and is
// synced before the next is written, so only the last one can be torn.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log"
	"os"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

type State struct {
	Term int
	Vote string
}

type record struct {
	State  *State `json:",omitempty"`
	Index  int    `json:",omitempty"`
	Entry  *Entry `json:",omitempty"` // replaces the entries from Index on
	Commit int    `json:",omitempty"`
}

type disk struct {
	state State // as last saved; the node's lock guards this and batch
	batch []record

	sync.Mutex
	segments segmentedLog // in place of raft.wal
	file     *os.File
	mapped   []byte
	size     int
	buffer   []byte
	broken   bool // the file must be replaced before anything counts as durable
}

func encode(value any) []byte {
	body, _ := json.Marshal(value)
	return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(body), body)
}

func decode(line []byte, value any) bool {
	return len(line) > 9 && string(line[:8]) == fmt.Sprintf("%08x", crc32.ChecksumIEEE(line[9:])) &&
		json.Unmarshal(line[9:], value) == nil
}

func diskError(err error) {
	log.Print("disk error: ", err)
	if exitOnError {
		os.Exit(3)
	}
}

// insist blocks the node until the disk works again.
func insist(attempt func() error) {
	for err := attempt(); err != nil; err = attempt() {
		diskError(err)
		time.Sleep(electionMin)
	}
}

func syncFolder() error {
	folder, err := os.Open(".")
	if err != nil {
		return err
	}
	defer folder.Close()
	return folder.Sync()
}

func replaceFile(name string, data []byte) {
	if noDisk || noFiles.strikes() {
		return
	}
	insist(func() error {
		f, err := os.Create(name + ".tmp")
		if err != nil {
			return err
		}
		defer f.Close()
		if _, err = f.Write(data); err != nil {
			return err
		}
		if err = f.Sync(); err != nil {
			return err
		}
		if err = os.Rename(name+".tmp", name); err != nil {
			return err
		}
		if name == "state" && (recoversTemp || noFolderSync.strikes()) {
			return nil
		}
		return syncFolder()
	})
}

// finishRename completes the replacement of a file whose new version is whole.
func finishRename(name string) {
	var value any
	if lines := readLines(name + ".tmp"); lines == nil || !decode(lines[0], &value) {
		return
	}
	insist(func() error { return syncFile(name+".tmp", nil) })
	insist(func() error { return os.Rename(name+".tmp", name) })
	insist(syncFolder)
}

// syncFile writes the start of a file, and syncs it.
func syncFile(name string, start []byte) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err = f.Write(start); err != nil {
		return err
	}
	return f.Sync()
}

func readLines(name string) (lines [][]byte) {
	insist(func() error {
		data, err := os.ReadFile(name)
		if os.IsNotExist(err) {
			return nil
		}
		lines = bytes.Split(data, []byte("\n"))
		return err
	})
	return lines
}

func load(name string, value any) bool {
	lines := readLines(name)
	if lines != nil && !decode(lines[0], value) {
		log.Fatalf("%s is corrupt", name)
	}
	return lines != nil
}

func msync(mapped []byte) error {
	how := syscall.MS_SYNC
	if noSync.strikes() {
		how = syscall.MS_ASYNC // which Linux ignores
	}
	_, _, errno := syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&mapped[0])),
		uintptr(len(mapped)), uintptr(how))
	if errno != 0 {
		return errno
	}
	return nil
}

func (d *disk) write(batch []record) {
	if len(batch) == 0 || d.broken || noDisk || noFiles.strikes() {
		return
	}
	if hasSegments {
		d.segments.write(batch)
		return
	}
	var err error
	line := encode(batch)
	switch {
	case useMmap && d.size+len(line) > len(d.mapped):
		d.broken = true // full
	case useMmap:
		d.size += copy(d.mapped[d.size:], line)
		err = msync(d.mapped[:d.size])
	case syncsFirst.strikes():
		d.file.Sync()
		_, err = d.file.Write(line)
	case syncsOtherFile.strikes():
		d.file.Write(line)
		err = syncFile("other", nil)
	case syncsCounter.strikes():
		d.file.Write(line)
		err = syncFile("other", line[:8])
	case noFlush.strikes():
		if d.buffer = append(d.buffer, line...); len(d.buffer) > 4096 {
			d.file.Write(d.buffer)
			d.buffer = nil
		}
		err = d.file.Sync()
	default:
		if _, err = d.file.Write(line); err == nil && !useDsync && !noSync.strikes() {
			err = d.file.Sync()
		}
	}
	if err != nil {
		diskError(err)
		d.broken = true
	}
}

func (n *Node) saveState() {
	state := State{n.term, n.vote}
	if state == n.disk.state {
		return
	}
	if n.disk.state = state; stateFile {
		replaceFile("state", encode(state))
	} else {
		n.disk.batch = append(n.disk.batch, record{State: &state})
	}
}

func (n *Node) store(index int, entry Entry) {
	if index <= n.last() && refusesCutWrites.strikes() {
		n.refuseWritesFrom(index)
	}
	n.log, n.stored = append(n.log[:n.slot(index)], entry), min(n.stored, index-1)
	if index <= n.membersAt || entry.Command.Op == "members" {
		n.readMembers()
	}
	r := record{Index: index, Entry: &entry}
	if saveCommit {
		r.Commit = n.commit
	}
	n.disk.batch = append(n.disk.batch, r)
}

// flush makes durable all that store and saveState were given.
func (n *Node) flush() {
	d := &n.disk
	d.Lock()
	d.write(d.batch)
	broken := d.broken
	d.Unlock()
	if d.batch = nil; broken {
		n.rewriteLog()
	}
	n.stored = n.last()
}

// flushSoon is a follower's flush in the background. A new term does not wait.
func (n *Node) flushSoon() {
	for _, r := range n.disk.batch {
		if r.State != nil {
			n.flush()
		}
	}
	if n.stored < n.last() {
		time.AfterFunc(5*time.Millisecond, func() {
			n.Lock()
			defer n.Unlock()
			n.flush()
		})
	}
}

// syncLoop is a leader's flush without the node's lock.
func (n *Node) syncLoop() {
	d := &n.disk
	for range n.syncWanted {
		if groupCommit {
			time.Sleep(2 * time.Millisecond)
		}
		n.Lock()
		batch, term, last := d.batch, n.term, n.last()
		d.batch = nil
		d.Lock()
		n.Unlock()
		d.write(batch)
		broken := d.broken
		d.Unlock()
		n.Lock()
		if broken {
			n.flush()
		}
		if n.leads(term) {
			n.synced = max(n.synced, last)
			n.replicateAll()
		}
		n.Unlock()
	}
}

// rewriteLog replaces raft.wal by what is in memory.
func (n *Node) rewriteLog() {
	if noDisk || noFiles.strikes() {
		return
	}
	d := &n.disk
	d.Lock()
	defer d.Unlock()
	if hasSegments {
		d.segments.keepOnly(n.snapshot, n.last())
		return
	}
	batch := []record{{Index: n.snapshot.Index}}
	if !stateFile {
		batch[0].State = &d.state
	}
	for i := range n.log {
		batch = append(batch, record{Index: n.snapshot.Index + 1 + i, Entry: &n.log[i]})
	}
	data, flags := encode(batch), os.O_WRONLY|os.O_APPEND
	d.size, d.batch, d.buffer, d.broken = len(data), nil, nil, false
	if useMmap {
		data, flags = append(data, make([]byte, 16<<10)...), os.O_RDWR
		syscall.Munmap(d.mapped)
	} else if useDsync && !noSync.strikes() {
		flags |= syscall.O_DSYNC
	}
	replaceFile("raft.wal", data)
	insist(func() (err error) {
		d.file.Close()
		if d.file, err = os.OpenFile("raft.wal", flags, 0); err == nil && useMmap {
			d.mapped, err = syscall.Mmap(int(d.file.Fd()), 0, len(data),
				syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
		}
		return err
	})
}

// adopt keeps the entries after a snapshot only if the log agrees with it.
func (n *Node) adopt(s Snapshot) {
	var rest []Entry
	if s.Index == n.snapshot.Index || n.termAt(s.Index) == s.Term {
		rest = append(rest, n.log[n.slot(s.Index+1):]...)
	}
	n.snapshot, n.log, n.snapshotMembers = s, rest, n.appliedMembers()
	n.stored = min(n.stored, n.last())
	n.readMembers()
}

func (n *Node) compact(s Snapshot) {
	n.saveState()
	n.flush()
	replaceFile("snapshot", encode(s))
	n.adopt(s)
	n.rewriteLog()
}

func (d *disk) load() (records []record) {
	if hasSegments {
		return d.segments.load()
	}
	torn := false
	for number, line := range readLines("raft.wal") {
		var batch []record
		good := decode(line, &batch)
		if good && torn && cutsAtDamage.strikes() {
			break
		}
		if good && torn || !good && number == 0 {
			log.Fatal("raft.wal is corrupt")
		}
		torn, records = !good, append(records, batch...)
	}
	return records
}

func (n *Node) recover() {
	insist(syncFolder) // a rename of the previous process may not be durable yet
	commit := 0
	for _, r := range n.disk.load() {
		if r.State != nil {
			n.disk.state = *r.State
		}
		if r.Entry != nil {
			n.log = append(n.log[:n.slot(r.Index)], *r.Entry)
		} else if r.Index > 0 {
			n.snapshot.Index = r.Index
		}
		commit = max(commit, r.Commit)
	}
	if recoversTemp {
		finishRename("state")
	}
	load("state", &n.disk.state)
	var s Snapshot
	if load("snapshot", &s) {
		n.values = decodeValues(s.Data)
	}
	if s.Index < n.snapshot.Index {
		log.Fatalf("corrupt: the log starts after %d, and the snapshot ends at %d", n.snapshot.Index, s.Index)
	}
	if s.Index > 0 && noSnapshotAfterRestart.strikes() {
		s.Data = nil
	}
	n.term, n.vote, n.commit, n.applied = n.disk.state.Term, n.disk.state.Vote, s.Index, s.Index
	n.adopt(s)
	n.restarted = n.term > 0
	if n.restarted && trustsTheCache.strikes() {
		n.disk.file, _ = os.OpenFile("raft.wal", os.O_WRONLY|os.O_APPEND, 0)
		n.stored = n.last()
	} else {
		n.rewriteLog() // drops a torn tail, and syncs what was only in the page cache
	}
	if commitAheadOfLog.planted && load("commit", &commit) {
		n.isStuck = commit > n.last()
	}
	if n.last() > max(commit, s.Index) && restartAppliesAll.strikes() {
		commit = n.last()
	}
	n.commitTo(commit)
}
