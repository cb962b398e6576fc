// SPDX-License-Identifier: Apache-2.0
// The chain from an acknowledged write to the read that misses it.
//
// The wire shows digests of entries, not their commands. But a replicated write is among the
// entries that a leader first sent while its client waited, and often there is just one.
#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/why/why.h"

namespace report::why {
namespace {

bool is_ok(const Call& call) {
  return call.ended.phase == evidence::Operation::Phase::ok;
}

// `put "k1" by c1/7`
std::string call_text(const Call& call) {
  const bool shows_value =
      node::is_of_register(call.ended.op) && !call.reads && !call.ended.deletes;
  return fmt::format("{} {}{} by {}", call.ended.verb(), evidence::in_quotes(call.invoked.key),
                     shows_value ? " = " + evidence::in_quotes(call.invoked.value) : "",
                     evidence::request_name(call.ended.client, call.ended.request));
}

Clue snapshot_clue(const Message& snapshot, const Call& answered) {
  return snapshot.clue(
      "snapshot", snapshot.node,
      fmt::format("{} received {} from {}, before it answered {}.", name(snapshot.node),
                  snapshot.content(), name(snapshot.peer), call_text(answered)));
}

class MissedWrite {
 public:
  MissedWrite(const Trace& trace, const Group& group, const Call& write, const Call& read)
      : trace_(trace), group_(group), write_(write), read_(read) {}

  Clues explain() && {
    find_entries();
    explain_write();
    if (sent_ != nullptr) {
      explain_commit();
      explain_later_leaders();
    }
    add_faults();
    explain_snapshot();
    explain_forgetting(trace_, group_, clues_);
    explain_read();
    return std::move(clues_);
  }

 private:
  void find_entries() {
    std::map<std::uint64_t, std::uint64_t> highest;  // by term
    for (const Message& m : group_.messages) {
      if (m.at > write_.ended.at) break;
      if (!m.is_sent || m.entry_count == 0 || m.end.index <= highest[m.term]) continue;
      if (m.at >= write_.invoked.at) {
        if (sent_ == nullptr || sent_->term != m.term) {
          sent_ = &m;
          first_ = std::max(highest[m.term], m.log_index.value_or(0)) + 1;
          if (m.node == write_.ended.node) explain_rival(m, first_);
        }
        last_ = m.end.index;
      }
      highest[m.term] = m.end.index;
    }
  }

  void explain_write() {
    std::string text =
        fmt::format("{} acknowledged {}. ", name(write_.ended.node), call_text(write_));
    if (sent_ == nullptr) {
      text += "No leader had sent a new entry since the request.";
    } else {
      std::map<NodeId, std::uint64_t> acknowledged;
      for (const Message& m : group_.messages) {
        if (m.at <= write_.ended.at && m.reached(sent_->node) && m.term == sent_->term &&
            m.acknowledges() && m.end.index >= first_)
          acknowledged[m.peer] = std::max(acknowledged[m.peer], m.end.index);
      }
      std::string acks;
      for (const auto& [peer, index] : acknowledged)
        acks += fmt::format("{} from {} up to index {}", acks.empty() ? "acks" : ",", name(peer),
                            index);
      text +=
          fmt::format("Since the request, {} had sent {} as the leader of term {}, and had {}.",
                      name(sent_->node),
                      first_ == last_ ? fmt::format("entry {}", first_)
                                      : fmt::format("entries {} to {}", first_, last_),
                      sent_->term, acks.empty() ? fmt::format("no ack of index {}", first_) : acks);
    }
    clues_.push_back({"write", write_.ended.node, write_.ended.at, write_.ended.where, text});
  }

  // The entry was on its leader alone, and that had learned of a commit by its successor.
  void explain_rival(const Message& append, std::uint64_t index) {
    const Found told = group_.find(append.at, write_.ended.at, [&](const Message& m) {
      return m.reached(append.node) && m.term > append.term && m.commit_index >= index;
    });
    const Found acks = group_.find(append.at, write_.ended.at, [&](const Message& m) {
      return m.is_sent && m.term == append.term && m.acknowledges() && m.end.index >= index;
    });
    if (!told || acks) return;
    clues_.push_back(told.first->clue(
        "other_entry", append.node,
        fmt::format("During the write {} sent entry {} of term {}, which no node acknowledged. "
                    "Here it got {} with the commit index {} from {}, the leader of term {}, and "
                    "then it answered its client with success.",
                    name(append.node), index, append.term, told.first->content(),
                    told.first->commit_index.value_or(0), name(told.first->peer),
                    told.first->term)));
  }

  void explain_commit() {
    const Found commit = group_.find(sent_->at, read_.ended.at, [this](const Message& m) {
      return m.is_sent && m.term == sent_->term && m.is_append() && m.commit_index >= last_;
    });
    if (!commit) return;
    clues_.push_back(
        commit.first->clue("commit", commit.first->node,
                           fmt::format("{} announced commit index {}.", name(commit.first->node),
                                       commit.first->commit_index.value_or(0))));
  }

  // The first leader that lacks the entry, or else the last one. A server that forgets its term may
  // lead an old one again.
  void explain_later_leaders() {
    std::optional<Clue> clue;
    std::map<NodeId, const Message*> candidacies;
    for (const Message& m : group_.messages) {
      if (!m.is_sent || m.at < sent_->at || m.at > read_.ended.at) continue;
      if (m.type == WireType::request_vote) candidacies[m.node] = &m;
      if (!m.replicates() || !candidacies.contains(m.node) ||
          candidacies.at(m.node)->term != m.term)
        continue;
      const Message& request = *candidacies.extract(m.node).mapped();
      // A leader that took over before the answer may have appended the write itself.
      const bool lacks_it =
          request.at > write_.ended.at && request.log_index && request.end.index < first_;
      clue = m.clue(
          lacks_it ? "leader_lacks_write" : "new_leader", m.node,
          fmt::format("{} took over in term {}{}{}.", name(m.node), m.term,
                      request.log_index ? ", with a log up to " + entry_text(request.end) : "",
                      lacks_it ? fmt::format(", which lacks index {}", first_) : ""));
      if (lacks_it) break;
    }
    if (clue) clues_.push_back(*clue);
  }

  // The last one before the write, and the first and last ones until the read.
  void add_faults() {
    constexpr std::ptrdiff_t kLastFaults = 5;
    auto first = std::ranges::upper_bound(trace_.faults, write_.invoked.at, {}, &Clue::at);
    const auto end = std::ranges::upper_bound(trace_.faults, read_.ended.at, {}, &Clue::at);
    if (first != trace_.faults.begin()) --first;
    for (auto fault = first; fault != end; ++fault) {
      if (fault - first < 2 || end - fault <= kLastFaults) clues_.push_back(*fault);
    }
  }

  void explain_snapshot() {
    const NodeId node = read_.ended.node;
    const Found got = group_.find(write_.invoked.at, read_.ended.at, [node](const Message& m) {
      return m.reached(node) && m.type == WireType::install_snapshot;
    });
    if (!got) return;
    clues_.push_back(snapshot_clue(*got.last, read_));
    const Found newer = group_.find(write_.invoked.at, got.last->at, [&](const Message& m) {
      return m.left(node) && m.acknowledges() && m.end.index >= first_;
    });
    if (sent_ == nullptr || !got.last->log_index || got.last->end.index >= first_ || !newer) return;
    clues_.push_back(got.last->clue(
        "late_snapshot", node,
        fmt::format("{} had acknowledged index {}, with the write, when an older snapshot arrived "
                    "here, up to index {}. That must not replace its state.",
                    name(node), newer.last->end.index, got.last->end.index)));
  }

  std::string knowledge_of_reader() const {
    const NodeId node = read_.ended.node;
    const Time started = trace_.machines.at(node).started;
    const bool has_restarted = write_.ended.at < started && started <= read_.ended.at;
    const Time from = has_restarted ? started : Time{};
    const Found own =
        group_.find(from, read_.ended.at, [node](const Message& m) { return m.node == node; });
    std::string text =
        has_restarted ? fmt::format("It had restarted at {}. ", seconds_text(started)) : "";
    if (!own) return text + "It had exchanged no Raft message.";
    const Found spoke =
        group_.find(from, read_.ended.at, [node](const Message& m) { return m.left(node); });
    if (spoke)
      text += fmt::format("It had last spoken as {} in term {}, at {}. ",
                          evidence::words(raft::name_of(spoke.last->state.role)), spoke.last->term,
                          seconds_text(spoke.last->at));
    const Found held =
        group_.find(std::max(from, write_.invoked.at), read_.ended.at, [&](const Message& m) {
          return m.node == node && m.carries_log() && m.end.index >= first_;
        });
    const Found told = group_.find(from, read_.ended.at, [node](const Message& m) {
      return m.node == node && m.is_append() && m.commit_index;
    });
    if (sent_ != nullptr) {
      text += held ? fmt::format("It had {} {} at {}. ", held.first->is_sent ? "sent" : "received",
                                 held.first->content(), seconds_text(held.first->at))
                   : fmt::format("No message had brought it index {}. ", first_);
    }
    if (told)
      text += fmt::format("The last commit index that it had {} was {}.",
                          told.last->is_sent ? "sent" : "received",
                          told.last->commit_index.value_or(0));
    const bool leads_without_commit = sent_ != nullptr && told && told.last->is_sent &&
                                      told.last->term > sent_->term &&
                                      told.last->commit_index < first_;
    if (leads_without_commit) text += " So it had announced no commit in its own term yet.";
    return text;
  }

  // A read is fresh only if a quorum has confirmed the leader after the request.
  std::string confirmation_of_read() {
    const NodeId node = read_.ended.node;
    const Found replies = group_.find(read_.invoked.at, read_.ended.at, [node](const Message& m) {
      return m.reached(node) && (m.answers_leader() || m.type == WireType::read_index_reply);
    });
    if (!replies) return "No reply of a peer reached it during the read.";
    const Message& last = *replies.last;
    const Found sent = group_.find(Time{}, last.at, [&last](const Message& m) {
      return m.left(last.peer, last.node) && m.type == last.type && m.term == last.term;
    });
    const bool is_old = sent && sent.last->at < read_.invoked.at;
    if (!is_old)
      return fmt::format("During the read it got {} from {}.", last.content(), name(last.peer));
    clues_.push_back(
        last.clue("old_reply", node,
                  fmt::format("{} got {} from {}.", name(node), last.content(), name(last.peer))));
    return fmt::format(
        "During the read it got {} from {}. That was sent before the read, at {}, and cannot "
        "confirm it.",
        last.content(), name(last.peer), seconds_text(sent.last->at));
  }

  void explain_read() {
    const Message* newest = nullptr;
    for (const Message& m : group_.messages) {
      if (m.at <= read_.ended.at && m.is_sent && m.replicates() &&
          (newest == nullptr || m.term >= newest->term))
        newest = &m;
    }
    const std::string leader = newest == nullptr
                                   ? ""
                                   : fmt::format(" The leader of the highest term, {}, was {}.",
                                                 newest->term, name(newest->node));
    const std::string value = node::is_of_register(read_.ended.op)
                                  ? " with " + evidence::in_quotes(read_.ended.value)
                                  : "";
    const std::string confirmation = confirmation_of_read();
    clues_.push_back(
        {"read", read_.ended.node, read_.ended.at, read_.ended.where,
         fmt::format("{} answered {}{}. {} {}{}", name(read_.ended.node), call_text(read_), value,
                     knowledge_of_reader(), confirmation, leader)});
  }

  const Trace& trace_;
  const Group& group_;
  const Call& write_;
  const Call& read_;
  const Message* sent_ = nullptr;  // the first append with a new entry while the write was open
  std::uint64_t first_ = 0;        // the indexes of those entries
  std::uint64_t last_ = 0;
  Clues clues_;
};

}  // namespace

Clues explain_missed_write(const Trace& trace, const Group& group,
                           const std::vector<evidence::Where>& cited) {
  const auto is_cited = [&cited](const Call& call) {
    return is_ok(call) && (std::ranges::contains(cited, call.ended.where) ||
                           std::ranges::contains(cited, call.invoked.where));
  };
  const auto read = std::find_if(trace.calls.rbegin(), trace.calls.rend(),
                                 [&](const Call& call) { return call.reads && is_cited(call); });
  if (read == trace.calls.rend() || !trace.machines.contains(read->ended.node)) return {};
  const auto write = std::find_if(read, trace.calls.rend(), [&](const Call& call) {
    return !call.reads && is_cited(call) && call.ended.at <= read->invoked.at &&
           call.invoked.value != read->ended.value;
  });
  if (write == trace.calls.rend() || write->invoked.at < group.complete_from) return {};
  return MissedWrite(trace, group, *write, *read).explain();
}

Clues explain_state_behind(const Trace& trace, const Group& group, evidence::Where answer) {
  const auto call =
      std::ranges::find(trace.calls, answer, [](const Call& one) { return one.ended.where; });
  if (call == trace.calls.end()) return {};
  const Found got = group.find(Time{}, call->ended.at, [&call](const Message& m) {
    return m.reached(call->ended.node) && m.type == WireType::install_snapshot;
  });
  return got ? Clues{snapshot_clue(*got.last, *call)} : Clues{};
}

}  // namespace report::why
