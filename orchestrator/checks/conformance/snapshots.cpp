// SPDX-License-Identifier: Apache-2.0
// Guards of snapshots (section 7, Figure 13).
#include "orchestrator/checks/conformance/guards.h"

namespace checks::spec {
namespace {

const Rule kCompact{"conformance.snapshot_taken", Rule::safety, "Log compaction (section 7)",
                    "\"Each server takes snapshots independently, covering just the committed "
                    "entries in its log.\""};
const Rule kInstall{"conformance.snapshot_installed", Rule::safety,
                    "InstallSnapshot (Figure 13, paraphrased)",
                    "when all chunks have arrived, save the snapshot, discard the entire log, "
                    "reset the state machine using snapshot contents."};
const Rule kRetain{"conformance.log_retained", Rule::safety, "InstallSnapshot (Figure 13)",
                   "\"If existing log entry has same index and term as snapshot's last included "
                   "entry, retain log entries following it and reply\"."};

}  // namespace

void guard(Rules& rules, const State& s, const evidence::NodeEvent&,
           const evidence::SnapshotTaken& e) {
  const raft::Index index = e.last.index;
  rules.require(index <= s.applied && !s.restoring, kCompact,
                "it has not applied the snapshot's last entry");
  rules.require(index > s.snapshot, kCompact,
                "it already has a snapshot up to this index or a later one");
  if (index > s.applied || index < s.log.base_index()) return;
  rules.require(s.log.term_at(index) == e.last.term && s.log.digest_at(index) == e.last.digest,
                kCompact, "the snapshot's last entry is not the one in its log");
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::SnapshotInstalled& e) {
  const auto* chunk = message_of<evidence::InstallSnapshot>(event.cause);
  rules.require(s.role == raft::Role::follower && chunk && chunk->term == s.term, kInstall,
                "it received no snapshot from the leader of its term");
  if (chunk == nullptr) return;
  rules.require(std::get<evidence::MessageCause>(event.cause).src == e.leader &&
                    chunk->last_included_index == e.last.index &&
                    chunk->last_included_term == e.last.term,
                kInstall, "its leader sent another snapshot");
  rules.require(chunk->offset + chunk->bytes == chunk->size, kInstall, "the last chunk is missing");
  rules.require(e.last.index > s.commit, kInstall,
                "it has already committed all entries in the snapshot");
  rules.require(e.last.index < s.log.base_index() || !has_entry(s, e.last.index, e.last.term),
                kRetain, "its log has the snapshot's last entry");
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent&, const evidence::Restored& e) {
  rules.require(s.restoring && s.restoring->index == e.log_index && s.restoring->digest == e.digest,
                kInstall, "the loaded state is not that of the installed snapshot");
  rules.require(s.durable_snapshot >= e.log_index, kInstall, "the snapshot is not durable");
}

}  // namespace checks::spec
