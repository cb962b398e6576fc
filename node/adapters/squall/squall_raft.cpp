// SPDX-License-Identifier: Apache-2.0
// squall's own Raft as a log kind. It uses every part of squall_kind.h that a log kind has, and
// offers all evidence. Its messages are those of squall-node, so a cluster may mix the two.
#include <deque>
#include <map>
#include <span>

#include "node/hosts/library/library.h"
#include "node/protocol/json_nodes.h"
#include "node/protocol/message_codec.h"
#include "node/server/server.h"
#include "node/server/settings_text.h"

namespace node {
namespace {

raft::Command shared_copy(squall_bytes bytes) {
  return std::make_shared<const std::string>(bytes.data, bytes.size);
}

squall_entry view_of(const raft::Entry& entry) {
  const std::string_view bytes = entry.command ? *entry.command : std::string_view();
  return {entry.term.value, static_cast<std::uint32_t>(entry.kind), {bytes.data(), bytes.size()}};
}

raft::Settings settings_from(const squall_start& start) {
  ServerSettings defaults;
  defaults.raft.self = {start.self};
  return read_settings(start.settings, defaults)->raft;
}

raft::Restored restored_from(const squall_start& start) {
  raft::Restored disk{
      {{start.term}, {start.voted_for}}, {}, {start.base_index}, {start.base_term}, {}};
  if (const squall_snapshot* s = start.snapshot) {
    disk.snapshot = {
        {s->index}, {s->term}, *raft::decode_configuration(s->members), shared_copy(s->state)};
  }
  for (const squall_entry& e : std::span(start.entries, start.count)) {
    disk.entries.push_back({{e.term},
                            static_cast<raft::EntryKind>(e.type),
                            e.type == SQUALL_NOOP ? nullptr : shared_copy(e.bytes)});
  }
  return disk;
}

class SquallRaft {
 public:
  SquallRaft(squall_host* host, const squall_start& start)
      : host_(host),
        raft_(settings_from(start), restored_from(start), start.seed),
        saved_(raft_.hard_state()) {
    on(raft::ConfigurationChanged{raft_.configuration_index(), raft_.configuration()});
  }

  void tick() { std::exchange(begun_, true) ? step(raft::Tick{}) : step(raft::Begin{}); }

  void receive(const squall_message& given) {
    auto message = codec_.decode({given.bytes.data, given.bytes.size});
    if (!message) return;
    const raft::Message cause = without_entries(*message);
    const raft::Output out = raft_.step(
        raft::Time(host_->now), raft::Receive{{given.peer}, {given.id}, *std::move(message)});
    // Most messages lead to no line of evidence.
    if (!out.transitions.empty() || out.refused || !out.reads.empty() || out.restore ||
        out.apply.first <= out.apply.last) {
      auto fields = object();
      add_message_fields(fields, cause, given.entries);
      host_->cause(host_, text(fields));
    }
    perform(out);
  }

  void durable(std::uint64_t write) {
    raft::WriteId up_to;
    for (; !writes_.empty() && writes_.front().first <= write; writes_.pop_front())
      up_to = writes_.front().second;
    if (up_to != raft::WriteId{}) step(raft::Persisted{up_to});
  }

  void propose(std::span<const squall_bytes> commands) {
    raft::Propose input;
    for (const squall_bytes command : commands)
      input.commands.push_back(shared_copy(command));
    step(std::move(input));
  }

  void read(std::uint64_t id) {
    const raft::ReadId own = raft_.next_read_id();
    reads_[own] = id;
    step(raft::Read{own});
  }

  void compact(std::uint64_t index) {
    step(raft::Compact{{index}, shared_copy(host_->state(host_))});
  }

  void change_members(const char* members) {
    const raft::Configuration wanted = *raft::decode_configuration(members);
    step(raft::ChangeMembers{wanted.voters, wanted.learners});
  }

  void step(raft::Input&& input) { perform(raft_.step(raft::Time(host_->now), std::move(input))); }

 private:
  void perform(const raft::Output& out) {
    for (const raft::Transition& transition : out.transitions)
      std::visit([this](const auto& detail) { on(detail); }, transition);
    if (out.write) writes_.emplace_back(last_write_, out.write->id);
    if (out.refused) report("refused", object().field("reason", out.refused));
    if (raft_.leader_id() != reported_leader_) report_role(raft_.role(), nullptr);
    if (out.proposal) {
      host_->answer(host_, static_cast<std::uint32_t>(out.proposal->refusal),
                    out.proposal->first_index.value);
    }
    for (const raft::Outgoing& outgoing : out.messages)
      send(outgoing);
    if (out.restore) host_->restore(host_);
    for (raft::Index i = out.apply.first; i <= out.apply.last; ++i) {
      const squall_entry entry = view_of(raft_.log().at(i));
      host_->apply(host_, i.value, &entry);
    }
    for (const raft::ReadAnswer& answer : out.reads)
      host_->allow_read(host_, reads_.extract(answer.id).mapped(), answer.granted,
                        answer.index.value);
    host_->wake_at(host_, out.wake_at ? static_cast<std::uint64_t>(out.wake_at->count()) : 0);
  }

  void send(const raft::Outgoing& outgoing) {
    const std::string_view bytes = codec_.encode(outgoing.message);
    const squall_message message{
        .peer = outgoing.to.value,
        .bytes = {bytes.data(), bytes.size()},
        .type = static_cast<std::uint32_t>(envelope_type(outgoing.message)),
        .is_reply = raft::is_reply(outgoing.message),
        .term = raft::term_of(outgoing.message).value,
        .entries = envelope_entries(outgoing.message),
        .id = outgoing.reply_to.value};
    host_->send(host_, &message);
  }

  // ---- Transitions that are writes

  void save(raft::HardState state) {
    saved_ = state;
    last_write_ = host_->save_term(host_, state.current_term.value, state.voted_for.value);
  }
  void on(const raft::TermAdvanced& t) { save({t.after, {}}); }
  void on(const raft::VoteGranted& t) {
    if (!t.pre_vote && saved_.voted_for != t.candidate) return save({t.term, t.candidate});
    auto fields = object();
    report("vote_granted", add_vote(fields, t));
  }
  void on(const raft::EntriesAppended& t) {
    entries_.clear();
    for (raft::Index i = t.first; i <= t.last; ++i)
      entries_.push_back(view_of(raft_.log().at(i)));
    last_write_ = host_->append(host_, entries_.data(), entries_.size());
  }
  void on(const raft::LogTruncated& t) { last_write_ = host_->truncate(host_, t.first.value); }
  void on(const raft::SnapshotTaken&) { save_snapshot({}); }
  void on(const raft::SnapshotInstalled& t) { save_snapshot(t.leader); }
  void save_snapshot(raft::NodeId leader) {
    const raft::Snapshot& s = *raft_.snapshot();
    const std::string members = raft::encode(s.configuration);
    const squall_snapshot snapshot{
        s.index.value, s.term.value, members.c_str(), {s.data->data(), s.data->size()}};
    last_write_ =
        host_->save_snapshot(host_, &snapshot, leader.value, s.index - raft_.log().base_index());
  }

  // ---- Transitions that are reports

  void on(const raft::RoleChanged& t) {
    auto fields = object();
    fields.field("reason", raft::name_of(t.reason));
    if (!t.votes.empty()) add_nodes(fields, "votes", t.votes);
    report_role(t.after, text(fields));
  }
  void on(const raft::CommitAdvanced& t) {
    match_.clear();
    for (const raft::Match& one : t.match)
      match_.push_back({one.node.value, one.index.value});
    host_->commit(host_, t.after.value, match_.data(), match_.size());
  }
  void on(const raft::ConfigurationChanged& t) {
    host_->members(host_, t.index.value, raft::encode(t.configuration).c_str());
  }
  void on(const raft::TimedOut& t) {
    auto fields = object();
    add_node(fields, "leader", t.leader);
    report("timed_out",
           fields.field("waited_us", t.waited.count()).field("timeout_us", t.timeout.count()));
  }
  void on(const raft::VoteDenied& t) {
    auto fields = object();
    report("vote_denied", add_vote(fields, t).field("reason", raft::name_of(t.reason)));
  }
  void on(const raft::AppendRejected& t) {
    report("append_rejected", object()
                                  .field("leader", node_name(t.leader))
                                  .field("leader_term", t.term.value)
                                  .field("prev_log_index", t.prev_log_index.value)
                                  .field("reason", raft::name_of(t.reason)));
  }
  void on(const raft::ProgressChanged& t) {
    report("progress_changed", object()
                                   .field("peer", node_name(t.peer))
                                   .field("from_replication", raft::name_of(t.before))
                                   .field("replication", raft::name_of(t.after))
                                   .field("match_index", t.match_index.value)
                                   .field("next_index", t.next_index.value));
  }
  void on(const raft::TransferChanged& t) {
    report("transfer",
           object().field("phase", raft::name_of(t.phase)).field("target", node_name(t.target)));
  }

  template <class Vote>
  static proxy::JsonLine& add_vote(proxy::JsonLine& fields, const Vote& vote) {
    return fields.field("candidate", node_name(vote.candidate))
        .field("candidate_term", vote.term.value)
        .field("pre_vote", vote.pre_vote);
  }
  void report_role(raft::Role role, const char* details) {
    reported_leader_ = raft_.leader_id();
    host_->role(host_, static_cast<std::uint32_t>(role), saved_.current_term.value,
                reported_leader_.value, details);
  }
  void report(const char* event, proxy::JsonLine& fields) {
    host_->event(host_, event, text(fields));
  }
  proxy::JsonLine object() {
    json_.clear();
    return proxy::JsonLine(json_);
  }
  const char* text(proxy::JsonLine& fields) {
    fields.end_line();
    json_.pop_back();
    return json_.c_str();
  }

  squall_host* host_;
  raft::Raft raft_;
  raft::HardState saved_;
  raft::NodeId reported_leader_;
  bool begun_ = false;
  std::uint64_t last_write_ = 0;
  std::deque<std::pair<std::uint64_t, raft::WriteId>> writes_;  // the host's number and Raft's
  std::map<raft::ReadId, std::uint64_t> reads_;

  // Buffers for the calls to the host.
  MessageCodec codec_;
  std::string json_;
  std::vector<squall_entry> entries_;
  std::vector<squall_match> match_;
};

SquallRaft* raft_of(void* node) {
  return static_cast<SquallRaft*>(node);
}

}  // namespace

const squall_kind kSquallRaft = {
    .version = SQUALL_KIND_VERSION,
    .create = [](squall_host* host, const squall_start* start) -> void* {
      return new SquallRaft(host, *start);
    },
    .destroy = [](void* n) { delete raft_of(n); },
    .tick = [](void* n) { raft_of(n)->tick(); },
    .receive = [](void* n, const squall_message* message) { raft_of(n)->receive(*message); },
    .durable = [](void* n, std::uint64_t write) { raft_of(n)->durable(write); },
    .propose =
        [](void* n, const squall_bytes* commands, std::size_t count) {
          raft_of(n)->propose({commands, count});
        },
    .request = nullptr,
    .read = [](void* n, std::uint64_t id) { raft_of(n)->read(id); },
    .compact = [](void* n, std::uint64_t index) { raft_of(n)->compact(index); },
    .change_members = [](void* n, const char* members) { raft_of(n)->change_members(members); },
    .transfer = [](void* n, std::uint64_t to) { raft_of(n)->step(raft::TransferLeadership{{to}}); },
};

}  // namespace node
