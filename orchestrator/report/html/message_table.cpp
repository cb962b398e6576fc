// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/html/message_table.h"

#include <algorithm>

#include "orchestrator/report/html/table.h"

namespace report {

std::int64_t MessageTable::serial_of(const Id& id, std::int64_t at, raft::NodeId dst) {
  const auto [found, is_new] = serials_.try_emplace(id, forgotten_ + std::ssize(rows_));
  if (is_new) rows_.push_back({.id = id, .at = at, .dst = static_cast<std::uint32_t>(dst.value)});
  return found->second;
}

std::uint32_t MessageTable::number_of(const Fate& fate) {
  const auto found = std::find(fates_.rbegin(), fates_.rend(), fate);
  if (found != fates_.rend()) return static_cast<std::uint32_t>(fates_.rend() - found - 1);
  fates_.push_back(fate);
  return static_cast<std::uint32_t>(fates_.size() - 1);
}

void MessageTable::on_network(std::int64_t at, const std::string& event, const std::string& type,
                              const evidence::MessageEvent& message) {
  using Kind = evidence::MessageEvent::Fate;
  const Id id{message.src.value, message.incarnation, message.number, message.copy};
  Row& its = row(serial_of(id, at, message.dst));
  its.type = types_.number(type);
  if (!its.received) {
    its.took = message.fate == Kind::held ? -1 : at - its.at + message.latency.count();
  }
  // The first rule that touched the message explains it, unless it was lost in the end.
  const bool lost = message.fate == Kind::dropped || message.fate == Kind::corrupted;
  if (lost || (message.fate != Kind::forwarded && its.fate == 0)) {
    its.fate = number_of({event, message.reason, message.rule});
  }
}

std::int64_t MessageTable::on_received(std::int64_t at, raft::NodeId node,
                                       const evidence::MessageCause& cause) {
  Id id{cause.src.value, cause.incarnation, cause.number, 0};
  std::int64_t serial = serial_of(id, at, node);
  // The receiver does not know which copy it has got. It is the last one that has arrived.
  for (++id[3]; serials_.contains(id); ++id[3]) {
    const Row& copy = row(serials_.at(id));
    if (copy.took > row(serial).took && copy.at + copy.took <= at) serial = serials_.at(id);
  }
  Row& its = row(serial);
  if (its.received) return serial;
  its.received = true;
  its.took = at - its.at;
  its.type = types_.number(read_fields(cause, its));
  return serial;
}

std::int64_t MessageTable::on_wire(std::int64_t at, const evidence::NodeEvent& event,
                                   const evidence::OnWire& wire) {
  if (!wire.is_sent) {
    const auto sent =
        under_way_.extract({wire.peer.value, wire.connection, wire.number, event.node.value});
    if (!sent) return -1;
    Row& its = row(sent.mapped());
    its.took = at - its.at;
    its.fate = 0;
    return sent.mapped();
  }
  const node::WireMessage& message = wire.message;
  const auto known = [](std::optional<std::uint64_t> number) {
    return number ? static_cast<std::int64_t>(*number) : -1;
  };
  const std::int64_t serial = forgotten_ + std::ssize(rows_);
  under_way_[{event.node.value, wire.connection, wire.number, wire.peer.value}] = serial;
  // A link to the message has its id. `wire.number` counts in each connection, so the id is made of
  // the line in the sender's log, and lies above the ids of the packets.
  constexpr std::uint64_t kFirstId = 1'000'000'000;
  rows_.push_back(
      {.id = {event.node.value, event.incarnation, kFirstId + event.where.line, 0},
       .at = at,
       .term = message.term == 0 ? -1 : known(message.term),
       .log_index = known(message.log_index),
       .log_term = known(message.log_term),
       .commit_index = known(message.commit_index),
       .entries = message.is_append() && message.log_term && message.commit_index
                      ? static_cast<std::int32_t>(message.entries.size())
                      : -1,
       .dst = static_cast<std::uint32_t>(wire.peer.value),
       .type = types_.number(std::string(squall::json_value(message.type))),
       .fate = number_of({"dropped", "not_seen_to_arrive", ""}),
       .granted = static_cast<std::int8_t>(message.success ? int{*message.success} : -1)});
  return serial;
}

const char* MessageTable::read_fields(const evidence::MessageCause& cause, Row& to) {
  const auto number = [](auto strong) { return static_cast<std::int64_t>(strong.value); };
  to.term = std::visit([&](const auto& message) { return number(message.term); }, cause.message);
  if (const auto* m = std::get_if<evidence::RequestVote>(&cause.message)) {
    to.log_index = number(m->last_log_index);
    to.log_term = number(m->last_log_term);
    return m->pre_vote ? "pre_vote" : "request_vote";
  }
  if (const auto* m = std::get_if<evidence::RequestVoteReply>(&cause.message)) {
    to.granted = m->vote_granted ? 1 : 0;
    return m->pre_vote ? "pre_vote_reply" : "request_vote_reply";
  }
  if (const auto* m = std::get_if<evidence::AppendEntries>(&cause.message)) {
    to.log_index = number(m->prev_log_index);
    to.log_term = number(m->prev_log_term);
    to.entries = static_cast<std::int32_t>(m->entries);
    to.commit_index = number(m->leader_commit);
    return "append_entries";
  }
  if (const auto* m = std::get_if<evidence::AppendEntriesReply>(&cause.message)) {
    to.granted = m->success ? 1 : 0;
    to.log_index = number(m->success ? m->match_index : m->prev_log_index);
    return "append_entries_reply";
  }
  if (const auto* m = std::get_if<evidence::InstallSnapshot>(&cause.message)) {
    to.log_index = number(m->last_included_index);
    to.log_term = number(m->last_included_term);
    return "install_snapshot";
  }
  if (const auto* m = std::get_if<evidence::ReadIndexReply>(&cause.message)) {
    to.granted = m->granted ? 1 : 0;
    to.log_index = number(m->log_index);
    return "read_index_reply";
  }
  if (std::holds_alternative<evidence::TimeoutNow>(cause.message)) return "timeout_now";
  if (std::holds_alternative<evidence::ReadIndex>(cause.message)) return "read_index";
  return "install_snapshot_reply";
}

void MessageTable::forget_before(std::int64_t at) {
  for (; !rows_.empty() && rows_.front().at < at; ++forgotten_) {
    serials_.erase(rows_.front().id);
    rows_.pop_front();
  }
  std::erase_if(under_way_, [this](const auto& one) { return one.second < forgotten_; });
}

void MessageTable::write(proxy::JsonLine& json, bool packed) const {
  using Delta = TableWriter::Delta;
  types_.write(json, "types");
  json.begin_array("fates");
  for (const auto& [fate, reason, rule] : fates_)
    json.begin_object()
        .field("fate", fate)
        .field("reason", reason)
        .field("rule", rule)
        .end_object();
  json.end_array();
  const auto of = [this](auto member) {
    return [this, member](std::size_t i) { return std::int64_t{rows_[i].*member}; };
  };
  const auto of_id = [this](std::size_t part) {
    return [this, part](std::size_t i) { return static_cast<std::int64_t>(rows_[i].id[part]); };
  };
  TableWriter table(json, "messages", rows_.size(), packed);
  table.groups("src", of_id(0));
  table.numbers("inc", Delta::group, of_id(1));
  table.numbers("msg_id", Delta::group, of_id(2));
  table.numbers("dst", Delta::none, of(&Row::dst));
  table.numbers("at", Delta::row, of(&Row::at));
  table.numbers("took", Delta::none, of(&Row::took));
  table.numbers("type", Delta::none, of(&Row::type));
  table.numbers("fate", Delta::none, of(&Row::fate));
  table.numbers("term", Delta::row, of(&Row::term));
  table.numbers("log_index", Delta::group, of(&Row::log_index));
  table.numbers("log_term", Delta::row, of(&Row::log_term));
  table.numbers("entries", Delta::none, of(&Row::entries));
  table.numbers("commit_index", Delta::group, of(&Row::commit_index));
  table.numbers("granted", Delta::none, of(&Row::granted));
  table.end();
}

}  // namespace report
