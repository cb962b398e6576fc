// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/reporting_host.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "node/protocol/clerk_calls.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr std::size_t kMaxReportedTextBytes = 4000;
constexpr std::size_t kMaxTraceFactsBytes = 1000;

std::string reported_text(const nlohmann::json& body) {
  const auto text = body.at("text").get<std::string>();
  return std::string(squall::first_bytes(text, kMaxReportedTextBytes));
}

}  // namespace

std::uint64_t number_in(const nlohmann::json& body, const char* name) {
  const auto found = body.find(name);
  return found != body.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
}

std::string string_in(const nlohmann::json& body, const char* name) {
  const auto found = body.find(name);
  return found != body.end() && found->is_string() ? found->get<std::string>() : "";
}

std::string ReportingHost::name_for_program(raft::NodeId node) const {
  if (node == raft::NodeId{}) return std::string(kClerks);
  return fmt::format("n{}", node.value - 1 + names_from_);
}

std::optional<raft::NodeId> ReportingHost::node_from_program(const std::string& name) const {
  for (raft::NodeId node{1}; node.value <= nodes_; ++node) {
    if (name == name_for_program(node)) return node;
  }
  return std::nullopt;
}

void ReportingHost::on_report(const std::string& type, const nlohmann::json& body) {
  cause_ = MessageCause{};  // unknown
  if (type == "role") return on_role_report(body);
  if (type == "applied") return on_applied_report(body);
  if (type == "restored") return on_restored_report(body);
  if (type == "stuck") {
    const std::string text = reported_text(body);
    return log_remark(text.empty() ? "squall: no longer stuck" : "squall: stuck: " + text,
                      {.type = LineType::stuck, .detail = text});
  }
  if (type == "note") {
    const std::string text = reported_text(body);
    return log_remark("squall: note: " + text, {.type = LineType::note, .detail = text});
  }
  if (type == "livelock") return on_livelock(reported_text(body));
  if (type != "sizes")
    refuse_line("reports neither role nor applied, restored, sizes, stuck, note or livelock");
  status_.snapshot_index = {number_in(body, "snapshot_index")};
  sizes_ = {.log_bytes = number_in(body, "log_bytes"),
            .snapshot_bytes = number_in(body, "snapshot_bytes")};
}

void ReportingHost::add_contents(Status& answer, const std::string& /*key*/) const {
  answer.sizes = sizes_;
}

raft::Index ReportingHost::reported_index(const nlohmann::json& body) const {
  const raft::Index index{number_in(body, "log_index")};
  if (index == raft::Index{}) refuse_line("needs a log_index from 1");
  return index;
}

void ReportingHost::on_role_report(const nlohmann::json& body) {
  const raft::Term term{body.at("term").get<std::uint64_t>()};
  const nlohmann::json leader = body.value("leader", nlohmann::json());
  evidence_.set_known({});
  status_.leader = {};
  if (!leader.is_null()) {
    const auto named = node_from_program(leader.get<std::string>());
    status_.leader = checked_node(named ? named->value : 0, "it follows");
  }
  for (int number = SQUALL_FOLLOWER; number <= SQUALL_LEADER; ++number) {
    const auto role = static_cast<raft::Role>(number);
    if (body.at("role") == raft::name_of(role)) return log_role(role, term, {}, nullptr);
  }
  refuse_line("reports an unknown role");
}

void ReportingHost::on_applied_report(const nlohmann::json& body) {
  const raft::Term term{body.value("term", std::uint64_t{0})};
  status_.log_index = reported_index(body);
  if (body.contains("digest")) {
    note_applied({status_.log_index, term, body.at("digest").get<std::uint64_t>()},
                 raft::EntryKind::command);
    return;
  }
  const auto entry = std::make_shared<const std::string>(body.at("entry").dump());
  note_applied(status_.log_index, {term, raft::EntryKind::command, entry});
}

void ReportingHost::on_restored_report(const nlohmann::json& body) {
  log_applied();
  status_.log_index = status_.applied_index = reported_index(body);
  status_.commit_index = std::max(status_.commit_index, status_.applied_index);
  status_.digest = body.value("digest", std::uint64_t{0});
  log_restored();
}

// "c3/17: calls n2: Get(x)", a tab, and {"squall":"trace_call","subject":"c3/17","peer":"n2"}
std::optional<ReportingHost::TracedLine> ReportingHost::traced_line_in(
    std::string_view line) const {
  const std::size_t tab = line.rfind(kFactsSuffix);
  if (tab == line.npos || line.size() - tab > kMaxTraceFactsBytes) return std::nullopt;
  const nlohmann::json fields = nlohmann::json::parse(line.substr(tab), nullptr, false);
  const auto types = words_of(LineType{});
  const auto* type = std::ranges::find(types, string_in(fields, "squall"));
  if (type == types.end()) return std::nullopt;

  const std::string_view text = line.substr(0, tab);
  LineFacts facts{.type = static_cast<LineType>(type - types.begin()),
                  .subject = string_in(fields, "subject"),
                  .peer = node_from_program(string_in(fields, "peer")).value_or(raft::NodeId{}),
                  .number = number_in(fields, "number")};
  // Checks read the other types, and no output may decide their verdict.
  if (!facts.is_trace() && facts.type != LineType::repeated_delivery) return std::nullopt;
  const std::string label = facts.subject + ": ";
  if (text.starts_with(label)) facts.detail = text.substr(label.size());
  return TracedLine{.text = text, .facts = std::move(facts)};
}

}  // namespace node
