// SPDX-License-Identifier: Apache-2.0
#include "node/server/server.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "node/protocol/message_codec.h"
#include "node/server/settings_text.h"
#include "raft/assert.h"
#include "raft/random.h"

namespace node {
namespace {

using raft::Index;
using raft::NodeId;

// Raft returns a request's MessageId together with the reply to it. The id packs the sender's
// incarnation and message number into one integer, so that the reply can be addressed to exactly
// that incarnation. Example: n2 asks, crashes and restarts; the reply names incarnation 1 of n2,
// and the network drops it.
constexpr unsigned kIdBits = 40;

raft::MessageId pack(std::uint32_t incarnation, proxy::MessageId id) {
  return {std::uint64_t{incarnation} << kIdBits | id};
}

struct TypeOf {
  using Type = proxy::MessageType;
  Type operator()(const raft::RequestVote& m) const {
    return m.pre_vote ? Type::pre_vote : Type::request_vote;
  }
  Type operator()(const raft::RequestVoteReply& m) const {
    return m.pre_vote ? Type::pre_vote : Type::request_vote;
  }
  Type operator()(const raft::AppendEntries&) const { return Type::append_entries; }
  Type operator()(const raft::AppendEntriesReply&) const { return Type::append_entries; }
  Type operator()(const raft::InstallSnapshot&) const { return Type::install_snapshot; }
  Type operator()(const raft::InstallSnapshotReply&) const { return Type::install_snapshot; }
  Type operator()(const raft::TimeoutNow&) const { return Type::timeout_now; }
  Type operator()(const raft::ReadIndex&) const { return Type::read_index; }
  Type operator()(const raft::ReadIndexReply&) const { return Type::read_index; }
};

// The log entries that a message carries or acknowledges.
std::uint32_t entries_in(const raft::Message& message) {
  if (const auto* append = std::get_if<raft::AppendEntries>(&message)) {
    return static_cast<std::uint32_t>(append->entries.size());
  }
  const auto* reply = std::get_if<raft::AppendEntriesReply>(&message);
  if (reply == nullptr || !reply->success) return 0;
  return static_cast<std::uint32_t>(reply->match_index.value - reply->prev_log_index.value);
}

}  // namespace

std::string connection_id(const ServerSettings& settings) {
  return fmt::format("{}.{}.{:x}", node_name(settings.raft.self), settings.incarnation,
                     raft::mix(settings.seed));
}

proxy::MessageType envelope_type(const raft::Message& message) {
  return std::visit(TypeOf{}, message);
}

std::uint32_t envelope_entries(const raft::Message& message) {
  return entries_in(message);
}

Sizes sizes_of(const raft::Log& log, const std::optional<raft::Snapshot>& snapshot,
               const Store& store) {
  Sizes sizes{.state_bytes = store.state_bytes(),
              .snapshot_bytes = snapshot ? snapshot->data->size() : 0};
  for (Index i = log.first_index(); i <= log.last_index(); ++i) {
    const raft::Entry& entry = log.at(i);
    ++sizes.log_entries;
    sizes.log_bytes +=
        sizeof entry.term + sizeof entry.kind + (entry.command ? entry.command->size() : 0);
  }
  return sizes;
}

void Output::clear() {
  evidence.clear();
  writes.clear();
  sends.clear();
  frames.clear();
  replies.clear();
  wake_at.reset();
  stop = false;
}

Server::Server(const ServerSettings& settings, raft::Restored restored, RecoveryNotes notes)
    : settings_(settings),
      notes_(notes),
      raft_(settings.raft, std::move(restored), settings.seed),
      store_(settings.max_sessions),
      evidence_(settings.raft.self, settings.incarnation),
      logged_term_(raft_.term()),
      logged_role_(raft_.role()) {
  if (raft_.snapshot()) chain_.reset(raft_.snapshot()->index, load_snapshot(*raft_.snapshot()));
  for (Index i = chain_.last_index().next(); i <= raft_.log().last_index(); ++i)
    chain_.append(raft_.log().at(i));
}

Output& Server::start(Instant now) {
  begin_step(now);
  status_due_ = now.mono;
  auto started = evidence_.line(
      "started", evidence_.sentence("starts its incarnation ", settings_.incarnation), raft_.term(),
      raft_.role());
  started.field("pid", settings_.pid)
      .field("seed", DigestText(settings_.seed))
      .field("cluster", DigestText(settings_.cluster))
      .raw("settings", settings_text(settings_))
      .end_line();
  auto recovered = evidence_.line(
      "recovered",
      evidence_.sentence("recovers its log up to index ", raft_.log().last_index().value),
      raft_.term(), raft_.role());
  add_node(recovered, "voted_for", raft_.hard_state().voted_for);
  const auto& snapshot = raft_.snapshot();
  recovered.field("log_index", raft_.log().last_index().value)
      .field("log_term", raft_.log().last_term().value)
      .field("digest", DigestText(chain_.at(chain_.last_index())))
      .field("snapshot_index", snapshot ? snapshot->index.value : 0)
      .field("snapshot_term", snapshot ? snapshot->term.value : 0)
      .field("snapshot_digest", DigestText(applied_digest_))
      .field("state_digest", DigestText(store_.state_digest()))
      .field("wal_bytes", notes_.wal_bytes)
      .field("torn_bytes", notes_.torn_bytes)
      .end_line();
  out_.replies.push_back(Ready{settings_.raft.self, settings_.incarnation, settings_.pid});
  return finish_step();
}

Output& Server::step(Instant now, Input&& input) {
  begin_step(now);
  log_late_wake_up();
  if (auto* message = std::get_if<PeerMessage>(&input)) {
    on_peer_message(*message);
  } else if (const auto* bytes = std::get_if<PeerBytes>(&input)) {
    if (auto decoded = decode_message(bytes->payload)) {
      PeerMessage from_another_kind{bytes->envelope, *std::move(decoded)};
      on_peer_message(from_another_kind);
    }
  } else if (const auto* damaged = std::get_if<DamagedFrame>(&input)) {
    on_damaged_frame(*damaged);
  } else if (auto* requests = std::get_if<Requests>(&input)) {
    on_requests(*requests);
  } else if (const auto* control = std::get_if<Control>(&input)) {
    on_control(*control);
  } else if (const auto* written = std::get_if<Written>(&input)) {
    on_written(*written);
  } else if (!now.timers_frozen) {
    run_raft(raft::Tick{}, TimerCause{});
  }
  compact_if_due();
  report_status();
  return finish_step();
}

void Server::on_peer_message(PeerMessage& input) {
  const proxy::Envelope& envelope = input.envelope;
  const NodeId src{static_cast<std::uint64_t>(envelope.src)};
  const auto incarnation = static_cast<std::uint32_t>(envelope.src_incarnation);
  raft::Receive receive{src, pack(incarnation, envelope.id), std::move(input.message)};
  // The message moves into Raft. The evidence needs its fields and the number of its entries.
  const auto* append = std::get_if<raft::AppendEntries>(&receive.message);
  const std::size_t entries = append != nullptr ? append->entries.size() : 0;
  const raft::Message fields = without_entries(receive.message);
  run_raft(std::move(receive), MessageCause{src, incarnation, envelope.id, &fields, entries});
}

void Server::on_damaged_frame(const DamagedFrame& input) {
  const std::string_view error = proxy::decode_error_name(input.error);
  evidence_
      .line("discarded", evidence_.sentence("discards a damaged message: ", error), raft_.term(),
            raft_.role(), "warn")
      .field("reason", error)
      .field("bytes", input.bytes)
      .field("discarded", ++damaged_frames_)
      .end_line();
}

void Server::on_control(const Control& input) {
  if (std::holds_alternative<Go>(input.message)) return run_raft(raft::Begin{}, BeginCause{});
  if (const auto* request = std::get_if<StatusRequest>(&input.message)) {
    Status answer = status(request->id);
    answer.sizes = sizes_of(raft_.log(), raft_.snapshot(), store_);
    answer.received_bytes = raft_.received_snapshot_bytes();
    answer.key = request->key;
    if (!answer.key.empty()) answer.value = store_.get(answer.key).value;
    out_.replies.push_back(std::move(answer));
    return;
  }
  if (const auto* change = std::get_if<ChangeMembers>(&input.message)) {
    return change_members(*change);
  }
  if (const auto* transfer = std::get_if<TransferLeadership>(&input.message)) {
    return transfer_leadership(*transfer);
  }
  if (const auto* watch = std::get_if<Watch>(&input.message)) {
    reports_progress_at_once_ = watch->progress;
    return evidence_.watch(watch->events);
  }
  if (!std::holds_alternative<Stop>(input.message)) return;
  const Status end = status(1);
  evidence_.line("stopped", evidence_.sentence("stops as requested"), raft_.term(), raft_.role())
      .field("log_index", end.log_index.value)
      .field("commit_index", end.commit_index.value)
      .field("applied_index", end.applied_index.value)
      .field("digest", DigestText(end.digest))
      .field("state_digest", DigestText(end.state_digest))
      .end_line();
  out_.stop = true;
}

void Server::on_written(const Written& input) {
  // One sync can complete several writes. The newest of them describes the durable state.
  auto done = std::find_if(writes_.begin(), writes_.end(),
                           [&](const InFlightWrite& w) { return w.id > input.up_to; });
  if (done != writes_.begin()) {
    const InFlightWrite& newest = *std::prev(done);
    // A slow disk delays a server like a busy processor does.
    const auto took = now_.mono - newest.submitted;
    if (took > settings_.stall_limit) log_stall("waited for its disk", took);
    evidence_.record({newest.hard_state.current_term, raft_.role()},
                     evidence::Persisted{newest.hard_state.voted_for, newest.log_index,
                                         newest.digest, newest.snapshot_index, newest.id});
    writes_.erase(writes_.begin(), done);
  }
  run_raft(raft::Persisted{input.up_to}, WriteCause{input.up_to});
}

void Server::run_raft(raft::Input&& input, const Cause& cause) {
  const raft::HardState before = raft_.hard_state();
  on_raft_output(raft_.step(now_.mono, std::move(input)), cause, before);
}

void Server::on_raft_output(raft::Output&& output, const Cause& cause,
                            const raft::HardState& before) {
  log_transitions(output.transitions, cause, before);
  if (output.refused) {
    auto line = evidence_.line("refused",
                               evidence_.sentence("drops an impossible message: ", output.refused),
                               raft_.term(), raft_.role(), "warn");
    line.field("reason", output.refused);
    add_cause(line, cause, before);
    line.end_line();
  }
  if (output.write) {
    writes_.push_back({output.write->id, raft_.hard_state(), raft_.log().last_index(),
                       chain_.at(chain_.last_index()),
                       raft_.snapshot() ? raft_.snapshot()->index : Index{}, now_.mono});
    out_.writes.push_back(std::move(*output.write));
  }
  send(output.messages);
  if (output.restore) restore(*output.restore);
  apply(output.apply);
  for (const raft::ReadAnswer& answer : output.reads)
    on_read_answer(answer);
  serve_reads(cause);
  raft_wake_at_ = output.wake_at;
}

void Server::send(std::vector<raft::Outgoing>& messages) {
  for (raft::Outgoing& outgoing : messages) {
    proxy::Envelope envelope{
        .type = std::visit(TypeOf{}, outgoing.message),
        .kind = raft::is_reply(outgoing.message) ? proxy::MessageKind::reply
                                                 : proxy::MessageKind::request,
        .src = static_cast<proxy::Address>(settings_.raft.self.value),
        .src_incarnation = static_cast<proxy::Incarnation>(settings_.incarnation),
        .dst = static_cast<proxy::Address>(outgoing.to.value),
        .dst_incarnation = proxy::Incarnation::unknown,
        .id = ++last_message_id_,
        .in_reply_to = outgoing.reply_to.value & ((std::uint64_t{1} << kIdBits) - 1),
        .term = raft::term_of(outgoing.message).value,
        .entries = entries_in(outgoing.message)};
    if (outgoing.reply_to != raft::MessageId{}) {
      envelope.dst_incarnation =
          static_cast<proxy::Incarnation>(outgoing.reply_to.value >> kIdBits);
    }
    out_.sends.push_back({envelope, std::move(outgoing.message)});
  }
}

Status Server::status(std::uint64_t id) const {
  return Status{.id = id,
                .node = settings_.raft.self,
                .incarnation = settings_.incarnation,
                .role = raft_.role(),
                .term = raft_.term(),
                .leader = raft_.leader_id(),
                .log_index = raft_.log().last_index(),
                .commit_index = raft_.commit_index(),
                .applied_index = raft_.last_applied(),
                .digest = applied_digest_,
                .state_digest = id == 0 ? 0 : store_.state_digest(),
                .snapshot_index = raft_.snapshot() ? raft_.snapshot()->index : Index{},
                .configuration = raft_.configuration(),
                .configuration_index = raft_.configuration_index(),
                .voted_for = raft_.hard_state().voted_for,
                .log_term = raft_.log().last_term()};
}

// Sends a status without a request: at once when the role, term, vote or leader changed, and at
// most every status_interval when only the applied index or the configuration advanced. A Watch can
// ask for all progress at once.
void Server::report_status() {
  const bool role_changed = raft_.role() != reported_.role || raft_.term() != reported_.term ||
                            raft_.leader_id() != reported_.leader ||
                            raft_.hard_state().voted_for != reported_.voted_for.value_or(NodeId{});
  const bool progressed = progressed_since_report();
  const bool is_due = reports_progress_at_once_ || now_.mono >= status_due_;
  if (!role_changed && !(progressed && is_due)) return;
  reported_ = status(0);
  status_due_ = now_.mono + settings_.status_interval;
  out_.replies.push_back(reported_);
}

bool Server::progressed_since_report() const {
  if (raft_.last_applied() != reported_.applied_index ||
      raft_.configuration_index() != reported_.configuration_index) {
    return true;
  }
  return reports_progress_at_once_ && (raft_.log().last_index() != reported_.log_index ||
                                       raft_.commit_index() != reported_.commit_index);
}

void Server::log_late_wake_up() {
  if (!wake_at_ || now_.mono <= *wake_at_ + settings_.stall_limit) return;
  log_stall("was woken late", now_.mono - *wake_at_);
}

void Server::log_stall(std::string_view reason, raft::Duration late) {
  evidence_
      .line(
          "stalled",
          evidence_.sentence(reason, ": ", static_cast<std::uint64_t>(late.count() / 1000), " ms"),
          raft_.term(), raft_.role(), "warn")
      .field("late_us", late.count())
      .end_line();
}

void Server::begin_step(Instant now) {
  now_ = now;
  evidence_.set_time(now);
  out_.clear();
}

Output& Server::finish_step() {
  if (now_.timers_frozen && raft_wake_at_ && *raft_wake_at_ <= now_.mono) {
    raft_wake_at_ = now_.mono + kThawInterval;
  }
  wake_at_ = raft_wake_at_;
  if (progressed_since_report() && (!wake_at_ || status_due_ < *wake_at_)) wake_at_ = status_due_;
  for (std::string& event : evidence_.watched())
    out_.replies.push_back(Logged{std::move(event)});
  evidence_.swap_lines(out_.evidence);
  out_.wake_at = wake_at_;
  return out_;
}

}  // namespace node
