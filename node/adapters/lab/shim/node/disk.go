// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"sync"

	"squalllab/shim/wire"
)

// disk makes the lab's persister survive kill -9, atomically. Saves go to two files in turn, so a
// kill tears only the newer one. Nothing is synced: the kind meets no disk faults.
type disk struct {
	sync.Mutex
	files           [2]*os.File
	saves           uint64
	state, snapshot []byte
	isDirty         bool
	waitsForFlush   bool // a simulated node is killed only between its steps
}

// The file has a CRC-32 of the rest, this header, the state and the snapshot.
type header struct{ Saves, StateBytes, SnapshotBytes uint64 }

const checksumBytes = 4

func openDisk(waitsForFlush bool) *disk {
	d := &disk{waitsForFlush: waitsForFlush}
	for i, name := range []string{"persister.even", "persister.odd"} {
		file, err := os.OpenFile(filepath.Join(wire.Home, name), os.O_RDWR|os.O_CREATE, 0o666)
		wire.Check(err)
		content, err := io.ReadAll(file)
		wire.Check(err)
		d.files[i] = file
		d.loadIfNewer(content)
	}
	d.reportSizes()
	return d
}

func (d *disk) loadIfNewer(content []byte) {
	var head header
	start := uint64(checksumBytes + binary.Size(head))
	size := uint64(len(content))
	if size < start {
		return
	}
	wire.Check(binary.Read(bytes.NewReader(content[checksumBytes:]), binary.LittleEndian, &head))
	middle := start + head.StateBytes
	end := middle + head.SnapshotBytes
	if head.Saves <= d.saves || middle < start || end < middle || end > size ||
		crc32.ChecksumIEEE(content[checksumBytes:end]) != binary.LittleEndian.Uint32(content) {
		return
	}
	d.saves = head.Saves
	// No bytes are nil, as in a new persister.
	d.state = append([]byte(nil), content[start:middle]...)
	d.snapshot = append([]byte(nil), content[middle:end]...)
}

func (d *disk) save(state, snapshot []byte) {
	d.Lock()
	d.state, d.snapshot, d.isDirty = state, snapshot, true
	d.Unlock()
	if !d.waitsForFlush {
		d.flush()
	}
}

func (d *disk) flush() {
	d.Lock()
	defer d.Unlock()
	if !d.isDirty {
		return
	}
	d.isDirty = false
	d.saves++
	head := header{d.saves, uint64(len(d.state)), uint64(len(d.snapshot))}
	record := bytes.NewBuffer(make([]byte, checksumBytes, 64+len(d.state)+len(d.snapshot)))
	wire.Check(binary.Write(record, binary.LittleEndian, head))
	record.Write(d.state)
	record.Write(d.snapshot)
	content := record.Bytes()
	binary.LittleEndian.PutUint32(content, crc32.ChecksumIEEE(content[checksumBytes:]))
	_, err := d.files[d.saves%2].WriteAt(content, 0)
	wire.Check(err)
	d.reportSizes()
}

func (d *disk) reportSizes() {
	wire.Report(wire.Fields{"type": "sizes", "log_bytes": sizeWithLabCommands(d.state),
		"snapshot_bytes": len(d.snapshot), "snapshot_index": indexOfSnapshot(d.snapshot)})
}
