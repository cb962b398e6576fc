// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/host.h"

#include <fmt/format.h>

#include "node/hosts/kill_order.h"
#include "node/hosts/program/transcript.h"
#include "node/output/log_record.h"
#include "node/protocol/message_codec.h"
#include "node/server/settings_text.h"
#include "proxy/wire/carriage.h"

namespace node {
namespace {

// squall_message::id has the sender's incarnation above so many bits for the message's number.
constexpr unsigned kNumberBits = 40;

static_assert(SQUALL_READ_INDEX == static_cast<int>(proxy::MessageType::read_index));
static_assert(SQUALL_LEADER == static_cast<int>(raft::Role::leader));
static_assert(SQUALL_MEMBERS == static_cast<int>(raft::EntryKind::configuration));
static_assert(SQUALL_INVALID == static_cast<int>(raft::Proposal::Refusal::invalid));
static_assert(SQUALL_CAS == static_cast<int>(OpKind::cas));

}  // namespace

Host::Host(const ServerSettings& settings, std::uint64_t nodes)
    : settings_(settings), nodes_(nodes), evidence_(settings.raft.self, settings.incarnation) {
  status_.node = settings.raft.self;
  status_.incarnation = settings.incarnation;
  status_.configuration = settings.raft.first_configuration;
}

Output& Host::start(Instant now) {
  begin_step(now);
  line("started", "starts its incarnation ", settings_.incarnation)
      .field("pid", settings_.pid)
      .field("seed", DigestText(settings_.seed))
      .field("cluster", DigestText(settings_.cluster))
      .raw("settings", settings_text(settings_))
      .end_line();
  on_start();
  return finish_step();
}

Output& Host::step(Instant now, Input&& input) {
  const std::optional<raft::Time> due = out_.wake_at;
  begin_step(now);
  if (is_kill_order(input)) {
    on_kill_order();
    return finish_step();
  }
  if (due) log_stall(now.mono - *due);
  static_assert(std::variant_size_v<Input> == 7, "each input needs its line here");
  if (auto* in = std::get_if<PeerBytes>(&input)) on_peer_bytes(*in);
  if (auto* in = std::get_if<PeerMessage>(&input)) on_peer_message(*in);
  if (auto* in = std::get_if<DamagedFrame>(&input)) on_damaged_frame(*in);
  if (auto* in = std::get_if<Requests>(&input)) on_client_requests(*in);
  if (auto* in = std::get_if<Control>(&input)) on_control_message(*in);
  if (const auto* in = std::get_if<Written>(&input)) {
    cause_ = WriteCause{in->up_to};
    on_written(in->up_to);
  }
  if (std::holds_alternative<Wake>(input)) {
    cause_ = TimerCause{};
    on_wake();
  }
  if (!out_.stop) on_step_end();
  return finish_step();
}

void Host::on_peer_bytes(PeerBytes& input) {
  if (!going_ && !hears_before_go()) return;
  const proxy::Envelope& envelope = input.envelope;
  const raft::NodeId src{static_cast<std::uint64_t>(envelope.src)};
  if (envelope.id == proxy::kNoticeOfLoss)
    return on_loss(src, envelope.in_reply_to, envelope.kind == proxy::MessageKind::request);
  if (envelope.id == proxy::kNoticeOfReset) return on_peer_reset(envelope);
  if (proxy::carriage_of(envelope) != proxy::Carriage::plain) return on_marked_packet(input);
  const auto incarnation = static_cast<std::uint32_t>(envelope.src_incarnation);
  cause_ = MessageCause{src, incarnation, envelope.id, nullptr, 0};
  on_message({.peer = src.value,
              .bytes = {input.payload.data(), input.payload.size()},
              .type = static_cast<std::uint32_t>(envelope.type),
              .is_reply = envelope.kind == proxy::MessageKind::reply,
              .term = envelope.term,
              .entries = envelope.entries,
              .id = std::uint64_t{incarnation} << kNumberBits | envelope.id});
}

// From a simulated squall-node in a mixed cluster.
void Host::on_peer_message(PeerMessage& input) {
  PeerBytes bytes{input.envelope, encode_message(input.message)};
  on_peer_bytes(bytes);
}

void Host::on_damaged_frame(DamagedFrame& input) {
  line("discarded", "discards a damaged message")
      .field("reason", proxy::decode_error_name(input.error))
      .field("bytes", input.bytes)
      .field("discarded", ++damaged_frames_)
      .end_line();
}

void Host::on_client_requests(Requests& input) {
  if (going_) return on_requests(input.requests);
  for (const ClientRequest& request : input.requests)
    out_.replies.push_back(error_reply(request.client, request.request, ClientError::not_leader));
}

void Host::on_control_message(Control& input) {
  if (std::holds_alternative<Go>(input.message)) {
    cause_ = BeginCause{};
    if (!std::exchange(going_, true)) on_go();
  } else if (const auto* request = std::get_if<StatusRequest>(&input.message)) {
    on_status_request(*request);
  } else if (const auto* change = std::get_if<ChangeMembers>(&input.message)) {
    going_ ? on_change(*change) : Host::on_change(*change);
  } else if (const auto* transfer = std::get_if<TransferLeadership>(&input.message)) {
    going_ ? on_transfer(*transfer) : Host::on_transfer(*transfer);
  } else if (auto* watch = std::get_if<Watch>(&input.message)) {
    reports_output_ = std::erase(watch->events, kPrinted) > 0;
    reports_at_once_ = watch->progress;
    reports_wire_ = watch->wire;
    evidence_.watch(watch->events);
  } else if (const auto* reset = std::get_if<ResetConnections>(&input.message)) {
    on_reset(*reset);
  } else if (const auto* join = std::get_if<Join>(&input.message)) {
    on_join(*join);
  } else if (const auto* set = std::get_if<SetProcess>(&input.message)) {
    on_set_process(*set);
  } else if (const auto* sample = std::get_if<SampleReplica>(&input.message)) {
    on_sample(*sample);
  } else if (const auto* order = std::get_if<Maintain>(&input.message)) {
    on_maintain(*order);
  } else if (std::holds_alternative<Stop>(input.message)) {
    on_stop_request();
  }
}

void Host::on_status_request(const StatusRequest& request) {
  Status answer = status_;
  answer.id = request.id;
  answer.state_digest = state_digest();
  add_contents(answer, request.key);
  out_.replies.push_back(std::move(answer));
}

void Host::on_change(const ChangeMembers& change) {
  out_.replies.push_back(Answer{change.id, raft::Proposal::Refusal::not_leader, {}});
}

void Host::on_transfer(const TransferLeadership& transfer) {
  out_.replies.push_back(Answer{transfer.id, raft::Proposal::Refusal::not_leader, {}});
}

void Host::stop() {
  on_stop();
  line("stopped", "stops as requested")
      .field("log_index", status_.log_index.value)
      .field("commit_index", status_.commit_index.value)
      .field("applied_index", status_.applied_index.value)
      .field("digest", DigestText(status_.digest))
      .field("state_digest", DigestText(state_digest()))
      .end_line();
  out_.stop = true;
}

void Host::broke_contract(const std::string& how) {
  throw std::runtime_error("the kind broke its contract: " + how);
}

raft::NodeId Host::checked_node(std::uint64_t number, std::string_view use) const {
  if (number >= 1 && number <= nodes_) return {number};
  broke_contract(fmt::format("{} n{}, but the nodes are n1 to n{}", use, number, nodes_));
}

PeerBytes Host::addressed(const squall_message& message) {
  checked_node(message.peer, "it sends a message to");
  if (message.type > SQUALL_READ_INDEX) broke_contract("a message has an unknown type");
  if (message.bytes.size > proxy::kMaxPayload) broke_contract("a message exceeds 64 MiB");
  return {{.type = static_cast<proxy::MessageType>(message.type),
           .kind = message.is_reply ? proxy::MessageKind::reply : proxy::MessageKind::request,
           .src = static_cast<proxy::Address>(status_.node.value),
           .src_incarnation = static_cast<proxy::Incarnation>(status_.incarnation),
           .dst = static_cast<proxy::Address>(message.peer),
           .dst_incarnation = static_cast<proxy::Incarnation>(message.id >> kNumberBits),
           .id = ++last_message_id_,
           .in_reply_to = message.id & ((std::uint64_t{1} << kNumberBits) - 1),
           .term = message.term,
           .entries = message.entries},
          std::string(std::string_view(message.bytes.data, message.bytes.size))};
}

PeerBytes Host::addressed_packet(raft::NodeId dst, proxy::Ports ports, std::string_view bytes) {
  return {{.src = network_address(status_.node),
           .src_incarnation = static_cast<proxy::Incarnation>(status_.incarnation),
           .dst = network_address(dst),
           .id = ++last_message_id_,
           .ports = ports},
          std::string(bytes)};
}

std::uint32_t Host::incarnation_of_sender(const squall_message& message) {
  return static_cast<std::uint32_t>(message.id >> kNumberBits);
}

ClientReply Host::error_reply(std::string client, std::uint64_t request, ClientError error) const {
  return {std::move(client), request, error, {}, {}, status_.leader};
}

void Host::report_ready() {
  out_.replies.push_back(Ready{status_.node, status_.incarnation, settings_.pid});
}

void Host::begin_step(Instant now) {
  now_ = now;
  evidence_.set_time(now);
  out_.clear();
  cause_ = RequestCause{};
  before_ = {status_.term, voted_for_};
  message_fields_.clear();
}

Output& Host::finish_step() {
  log_applied();
  if (store() != nullptr) status_.voted_for = voted_for_;
  out_.wake_at = kind_wake_at_;
  if (going_) report_status();
  for (std::string& event : evidence_.watched())
    out_.replies.push_back(Logged{std::move(event)});
  evidence_.swap_lines(out_.evidence);
  return out_;
}

// As often as protocol.h promises.
void Host::report_status() {
  const auto differs = [this](auto... member) {
    return ((status_.*member != reported_.*member) || ...);
  };
  if (!differs(&Status::role, &Status::term, &Status::leader, &Status::voted_for, &Status::leads)) {
    const bool progressed =
        differs(&Status::applied_index, &Status::configuration_index, &Status::configuration) ||
        (reports_at_once_ && differs(&Status::log_index, &Status::commit_index));
    if (!progressed) return;
    if (!reports_at_once_ && now_.mono < status_due_) {
      out_.wake_at = std::min(status_due_, out_.wake_at.value_or(status_due_));
      return;
    }
  }
  reported_ = status_;
  status_due_ = now_.mono + settings_.status_interval;
  out_.replies.push_back(reported_);
}

void Host::log_output(Transcript& transcript, std::string_view raw, std::size_t prefix,
                      LineFacts facts) {
  const std::string text = std::string(raw.substr(0, prefix)) + without_colours(raw.substr(prefix));
  const auto shown = transcript.admit(text);
  if (!shown) return;
  const std::string whole = transcript.admit_whole(text);
  const LogRecord record = transcript.record_of(whole.empty() ? *shown : whole, prefix);
  const std::string_view level =
      kLogLevels.at(static_cast<std::size_t>(record.level.value_or(LogLevel::info)));
  const std::string message = record.message ? shown->substr(0, prefix) + *record.message : *shown;
  log_applied();
  auto out = evidence_.line(kPrinted, message, status_.term, status_.role, level);
  out.field("text", *shown);
  if (!whole.empty()) out.field("full_text", whole);
  facts.detail = Transcript::shortened(without_colours(facts.detail));
  add_facts(out, facts);
  if (transcript.is_full()) out.field("fills_log", true);
  if (record.level || !record.fields.empty()) {
    out.begin_object("log");
    if (record.level) out.field("level", level);
    if (record.message) out.field("message", *record.message);
    if (!record.fields.empty()) out.raw("fields", record.fields);
    out.end_object();
  }
  out.end_line();
}

void Host::log_remark(std::string_view text, const LineFacts& facts) {
  log_applied();
  auto out = evidence_.line(kPrinted, text, status_.term, status_.role);
  out.field("text", text);
  add_facts(out, facts);
  out.end_line();
}

void Host::add_facts(proxy::JsonLine& text, const LineFacts& facts) {
  text.begin_object("facts");
  text.field("type", squall::json_value(facts.type));
  if (!facts.subject.empty()) text.field("subject", facts.subject);
  if (!facts.detail.empty()) text.field("detail", facts.detail);
  if (facts.peer != raft::NodeId{}) text.field("peer", node_name(facts.peer));
  if (facts.number != 0) text.field("number", facts.number);
  text.end_object();
}

void Host::add_cause_of_step(proxy::JsonLine& text) {
  const auto* message = std::get_if<MessageCause>(&cause_);
  if (message == nullptr) {
    add_cause(text, cause_);
  } else if (message_fields_.empty()) {
    text.raw("cause", R"({"kind":"opaque"})");
  } else {
    add_sender(text.begin_object("cause"), *message);
    add_fields(text, message_fields_);
    text.end_object();
  }
}

void Host::end_with_cause(proxy::JsonLine& text) {
  add_cause_of_step(text);
  text.begin_object("before").field("term", before_.current_term.value);
  add_node(text, "voted_for", before_.voted_for);
  text.end_object().end_line();
}

void Host::add_position(proxy::JsonLine& text, const Position& position) {
  text.field("log_index", position.index.value)
      .field("log_term", position.term.value)
      .field("digest", DigestText(position.digest));
}

// The reader of the evidence validates the fields.
void Host::add_fields(proxy::JsonLine& text, std::string_view object) {
  if (object == "{}") return;
  const std::size_t colon = object.find("\":", 2);
  if (!object.starts_with("{\"") || !object.ends_with('}') || colon == object.npos ||
      object.find('\n') != object.npos) {
    broke_contract("reported fields are not a compact JSON object");
  }
  text.raw(object.substr(2, colon - 2), object.substr(colon + 2, object.size() - colon - 3));
}

void Host::log_recovered(const Position& last, const Position& snapshot, RecoveryNotes notes) {
  auto text = line("recovered", "recovers its log up to index ", last.index.value);
  add_node(text, "voted_for", voted_for_);
  add_position(text, last);
  text.field("snapshot_index", snapshot.index.value)
      .field("snapshot_term", snapshot.term.value)
      .field("snapshot_digest", DigestText(snapshot.digest))
      .field("state_digest", DigestText(state_digest()))
      .field("wal_bytes", notes.wal_bytes)
      .field("torn_bytes", notes.torn_bytes)
      .end_line();
}

void Host::log_role(raft::Role role, raft::Term term, const Position& last, const char* details) {
  if (role == status_.role && term == status_.term && details == nullptr) return;
  log_applied();
  const raft::Role from = std::exchange(status_.role, role);
  status_.term = term;
  auto text = evidence_.knows_role()
                  ? line("role_changed", "becomes ", raft::name_of(role), " in term ", term.value)
                  : line("role_changed", "has an unknown role in term ", term.value);
  text.field("from_role", raft::name_of(from));
  add_fields(text, details != nullptr ? details : R"({"reason":"unreported"})");
  add_position(text, last);
  end_with_cause(text);
}

void Host::log_commit(const Position& position, std::span<const squall_match> match) {
  auto text = line("commit_advanced", "advances its commit index to ", position.index.value);
  text.field("from_commit_index", status_.commit_index.value)
      .field("commit_index", position.index.value)
      .field("log_term", position.term.value)
      .field("digest", DigestText(position.digest));
  if (!match.empty()) {
    text.begin_object("match");
    for (const squall_match& one : match)
      text.field(node_name(checked_node(one.node, "it counts the copy of")), one.index);
    text.end_object();
  }
  end_with_cause(text);
  status_.commit_index = position.index;
}

void Host::log_restored() {
  const std::uint64_t index = status_.applied_index.value;
  line("restored", "loads the state of the snapshot up to index ", index)
      .field("log_index", index)
      .field("digest", DigestText(status_.digest))
      .field("state_digest", DigestText(state_digest()))
      .end_line();
}

void Host::log_stall(raft::Duration late) {
  if (late <= settings_.stall_limit) return;
  line("stalled", "is ", static_cast<std::uint64_t>(late.count() / 1000), " ms late")
      .field("late_us", late.count())
      .end_line();
}

// The digest covers the bytes that the kind applies, whatever it has written to its log.
Host::AppliedEntry& Host::note_applied(raft::Index index, const raft::Entry& entry) {
  return note_applied({index, entry.term, chain_digest(status_.digest, index, entry)}, entry.kind);
}

Host::AppliedEntry& Host::note_applied(const Position& position, raft::EntryKind kind) {
  status_.applied_index = position.index;
  status_.digest = position.digest;
  return applied_.emplace_back(AppliedEntry{position, raft::name_of(kind)});
}

void Host::write_applied() {
  std::vector<AppliedEntry> entries = std::exchange(applied_, {});
  const Position& last = entries.back().position;
  // A kind that reports no commits holds an entry to be committed when it applies it.
  if (last.index > status_.commit_index) log_commit(last, {});
  auto text = line("applied", "applies entries up to index ", last.index.value);
  text.field("commit_index", status_.commit_index.value).begin_array("entries");
  for (const auto& [position, type, client, request, effect] : entries) {
    text.begin_array().element(position.index.value).element(position.term.value);
    text.element(DigestText(position.digest)).element(client ? std::string_view(*client) : type);
    if (request != 0) text.element(request);
    if (effect != Effect::effective) text.element(name_of(effect));
    text.end_array();
  }
  text.end_array();
  if (checkpoint_) text.field("state_digest", DigestText(*checkpoint_));
  checkpoint_.reset();
  text.end_line();
  entries.clear();
  applied_ = std::move(entries);  // keeps the memory
}

}  // namespace node
