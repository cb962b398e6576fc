// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/service_failure_report.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <map>
#include <optional>

#include <fmt/format.h>

#include "node/output/crash_identity.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/fields.h"
#include "orchestrator/evidence/printed_lines.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

constexpr std::size_t kMaxOperationsShown = 3;
constexpr std::size_t kTraceEntriesAtEnd = 5;
constexpr std::size_t kMaxTraceEntriesOfNodes = 8;
constexpr std::chrono::seconds kLongWait{2};

using node::LineType;

// A step of an operation, in the log of the clerks or of a node.
struct TraceEntry {
  raft::Time at{};
  std::string node;  // empty: the clerks
  node::LineFacts facts;

  bool is_of_node() const { return !node.empty(); }
  std::string text() const { return is_of_node() ? node + ": " + facts.detail : facts.detail; }
};

struct ServiceEvidence final : evidence::Observer {
  struct Call {
    raft::Time invoked_at{};
    raft::Time ended_at{};
    std::string summary;
    bool is_answered = false;
  };

  struct Progress {
    raft::Index applied;
    raft::Time applied_at{};
    bool leads = false;  // by its last line
  };

  void on_fault(const evidence::FaultEvent& event) override {
    began = began.value_or(event.at);
    const auto* expectation = std::get_if<evidence::Expectation>(&event.detail);
    if (expectation != nullptr && !expectation->met && !unmet) unmet = *expectation;
  }

  void on_operation(const evidence::Operation& event) override {
    const std::string name = evidence::request_name(event.client, event.request);
    names[event.where.line] = name;
    Call& call = calls[name];
    call.ended_at = event.at;
    call.is_answered = event.phase == evidence::Operation::Phase::ok || event.error;
    if (event.phase != evidence::Operation::Phase::invoke) return;
    call.invoked_at = event.at;
    call.summary = fmt::format("{} of {}", event.verb(), evidence::in_quotes(event.key));
  }

  void on_node(const evidence::NodeEvent& event) override {
    const std::string node = node::node_name(event.node);
    Progress& progress = nodes[node];
    if (std::holds_alternative<evidence::Applied>(event.detail)) {
      const raft::Index index =
          std::get<evidence::Applied>(event.detail).entries.back().entry.index;
      if (index > last_index) last_commit_at = event.at;
      last_index = std::max(last_index, index);
      progress = {index, event.at};
    }
    progress.leads = event.role == raft::Role::leader;
    const auto* printed = std::get_if<evidence::Printed>(&event.detail);
    if (printed == nullptr) return;
    // A service can survive such a delivery, although Raft should not make it.
    if (remark.empty() && printed->facts.type == LineType::repeated_delivery)
      remark = fmt::format("on {}, {}", node, printed->text);
    keep_if_trace({.at = event.at, .node = node, .facts = printed->facts});
  }

  // The clerks' log has the lines of a node's log, but is not evidence for any check.
  void read_clerks(const std::filesystem::path& log) {
    std::ifstream lines(log);
    json::JsonRecord record;
    for (std::string text; std::getline(lines, text);) {
      if (!record.parse(text)) continue;
      evidence::Fields line(record.root());
      if (line.view("event") != node::kPrinted) continue;
      node::LineFacts facts = evidence::read_printed(line).facts;
      if (facts.type == LineType::note) notes_of_clerks.push_back(facts.detail);
      keep_if_trace({.at = line.time("mono_us"), .node = {}, .facts = std::move(facts)});
    }
  }

  void keep_if_trace(const TraceEntry& entry) {
    if (entry.facts.is_trace()) moments[entry.facts.subject].push_back(entry);
  }

  std::optional<raft::Time> began;
  std::optional<evidence::Expectation> unmet;  // the first
  std::map<std::uint32_t, std::string> names;  // by the line of the history
  std::map<std::string, Call> calls;
  std::map<std::string, std::vector<TraceEntry>> moments;  // by operation
  std::map<std::string, Progress> nodes;
  raft::Index last_index;
  raft::Time last_commit_at{};  // when a node first applied that index
  std::string remark;
  std::vector<std::string> notes_of_clerks;
};

const checks::CheckResult* first_with(checks::Verdict verdict, unsigned subjects,
                                      const checks::Result& result) {
  const auto found = std::ranges::find_if(result.checks, [&](const checks::CheckResult& check) {
    return check.verdict == verdict && checks::is_about(check.name, subjects);
  });
  return found == result.checks.end() ? nullptr : &*found;
}

// The operation without an answer that has waited longest; empty if there is none.
std::string longest_unanswered(const ServiceEvidence& seen) {
  std::string longest;
  raft::Duration waited{};
  for (const auto& [name, call] : seen.calls) {
    if (call.is_answered || call.ended_at - call.invoked_at <= waited) continue;
    waited = call.ended_at - call.invoked_at;
    longest = name;
  }
  return longest;
}

std::vector<std::string> operations_in(const std::string& message,
                                       const std::vector<evidence::Where>& lines,
                                       const ServiceEvidence& seen) {
  std::vector<std::string> names;
  const auto add = [&](const std::string& name) {
    if (seen.calls.contains(name) && !std::ranges::contains(names, name) &&
        names.size() < kMaxOperationsShown)
      names.push_back(name);
  };
  for (const evidence::Where line : lines) {
    const auto name = seen.names.find(line.line);
    if (line.file == evidence::Where::kHistory && name != seen.names.end()) add(name->second);
  }
  std::ranges::for_each(node::matches_in(message, R"([\w.-]+/\d+)"), add);
  std::ranges::sort(names, {}, [&](const auto& name) { return seen.calls.at(name).invoked_at; });
  return names;
}

std::string seconds_text(raft::Time at, const ServiceEvidence& seen) {
  return fmt::format("{:.3f}", squall::in_seconds(at - seen.began.value_or(at)));
}

std::vector<TraceEntry> moments_of(const std::string& name, const ServiceEvidence& seen) {
  const auto found = seen.moments.find(name);
  if (found == seen.moments.end()) return {};
  std::vector<TraceEntry> moments = found->second;
  std::ranges::stable_sort(moments, {}, &TraceEntry::at);
  return moments;
}

// A clerk may try hundreds of times. The attempts that reached the log matter, and the end.
std::vector<bool> worth_showing(const std::vector<TraceEntry>& moments) {
  std::vector<bool> shown(moments.size(), moments.size() <= kTraceEntriesAtEnd * 2);
  std::size_t of_nodes = 0;
  std::size_t returns = 0;
  for (std::size_t place = 0; place < moments.size(); ++place) {
    if (moments[place].is_of_node() && of_nodes < kMaxTraceEntriesOfNodes) {
      ++of_nodes;
      shown[place] = shown[std::max<std::size_t>(place, 1) - 1] = true;
      shown[std::min(place + 1, moments.size() - 1)] = true;
    }
    if (moments[place].facts.type == LineType::trace_return && returns < kTraceEntriesAtEnd) {
      ++returns;
      shown[place] = true;
    }
    if (place == 0 || place + kTraceEntriesAtEnd >= moments.size()) shown[place] = true;
  }
  return shown;
}

std::string trace_of_operation(const std::string& name, const ServiceEvidence& seen) {
  constexpr std::size_t kTraceIndent = 12;
  const std::vector<TraceEntry> moments = moments_of(name, seen);
  const std::vector<bool> shown = worth_showing(moments);
  std::string text =
      fmt::format("  {}, {}:\n", printable(name), printable(seen.calls.at(name).summary));
  std::size_t left_out = 0;
  for (std::size_t place = 0; place < moments.size(); ++place) {
    if (!shown[place]) {
      ++left_out;
      continue;
    }
    if (left_out > 0) {
      text +=
          indented(fmt::format("({})", evidence::count(std::exchange(left_out, 0), "more line")),
                   kTraceIndent);
    }
    const std::string wrapped = indented(printable(moments[place].text()), kTraceIndent);
    text += fmt::format("{:>{}}  {}", seconds_text(moments[place].at, seen), kTraceIndent - 2,
                        wrapped.substr(std::min(kTraceIndent, wrapped.size())));
  }
  if (std::ranges::none_of(moments, &TraceEntry::is_of_node))
    text += indented("squall saw no call of Start for it", kTraceIndent);
  return text;
}

std::string blame_for_answers(const checks::Result& result, const ServiceEvidence& seen) {
  if (first_with(checks::Verdict::pass, checks::about::kReplicas, result) == nullptr)
    return "The check state_machine_safety did not apply to this run, so Raft or the service may "
           "be "
           "at fault.";
  if (!seen.remark.empty())
    return fmt::format(
        "Raft or the service broke its guarantee: {}, and the service must then not "
        "execute it.",
        seen.remark);
  return "The service broke its guarantee, in its server or in its clerk. Raft gave all nodes the "
         "same entry at each index, in order. squall cannot look into snapshots.";
}

// Whether a node still owes the index that its Start has returned. A follower that has the whole
// log owes nothing: its service must notice that it no longer leads.
bool is_still_owed(const TraceEntry& start, raft::Time end, const ServiceEvidence& seen) {
  const auto found = seen.nodes.find(start.node);
  if (found == seen.nodes.end()) return false;
  const ServiceEvidence::Progress& node = found->second;
  const raft::Index index{start.facts.number};
  return node.applied < index && node.applied_at + kLongWait < end &&
         (node.leads || node.applied < seen.last_index);
}

// Whether the clerk has made calls lately, and none of them to a node that leads.
bool misses_the_leader(const std::string& name, const ServiceEvidence& seen) {
  const raft::Time since = seen.calls.at(name).ended_at - kLongWait;
  std::size_t calls = 0;
  for (const TraceEntry& moment : moments_of(name, seen)) {
    if (moment.at < since || moment.facts.type != LineType::trace_call) continue;
    const auto node = seen.nodes.find(node::node_name(moment.facts.peer));
    if (node != seen.nodes.end() && node->second.leads) return false;
    ++calls;
  }
  return calls > 2 * seen.nodes.size();  // a slow clerk may still be on its round
}

std::string why_unanswered(const std::string& name, const ServiceEvidence& seen) {
  std::optional<TraceEntry> start;  // the last one, until its index is delivered
  bool is_delivered = false;        // that index, and the clerk has done nothing since
  for (const TraceEntry& moment : moments_of(name, seen)) {
    if (moment.facts.type == LineType::trace_start) start = moment;
    if (!moment.is_of_node()) is_delivered = false;
    if (moment.facts.type != LineType::trace_delivery) continue;
    start.reset();
    is_delivered = true;
  }
  if (is_delivered) return "Raft delivered its index, so the service left it unanswered.";
  if (std::ranges::none_of(seen.nodes, [](const auto& node) { return node.second.leads; }))
    return "Raft had no leader in the end.";
  if (misses_the_leader(name, seen))
    return "Raft has a leader, but the clerk keeps calling other servers.";
  const ServiceEvidence::Call& call = seen.calls.at(name);
  const bool is_owed = start && is_still_owed(*start, call.ended_at, seen);
  if (seen.last_commit_at > call.invoked_at + kLongWait && !is_owed)
    return "Raft went on with other entries, so the service left it unanswered.";
  if (start) {
    return "Raft accepted it, and owes its index, unless the service has stopped reading applyCh "
           "or holds Raft up.";
  }
  return "The log made no progress either, so Raft and the service may be waiting for each other.";
}

std::string blame_for_waiting(const std::string& name, const ServiceEvidence& seen) {
  const ServiceEvidence::Call& call = seen.calls.at(name);
  return fmt::format("{} got no answer from {} to {} s. {}", name,
                     seconds_text(call.invoked_at, seen), seconds_text(call.ended_at, seen),
                     why_unanswered(name, seen));
}

}  // namespace

std::string service_failure_report(const std::filesystem::path& folder,
                                   const checks::Result& result) {
  if (const auto* check = first_with(checks::Verdict::fail,
                                     checks::about::kLeaders | checks::about::kReplicas, result)) {
    return indented(
        fmt::format("Raft broke its guarantee ({}), so the service could not keep its own.",
                    check->name),
        2);
  }
  ServiceEvidence seen;
  evidence::RunReader(folder).read(seen);
  seen.read_clerks(evidence::RunFolder{folder}.clerks().replace_extension("jsonl"));

  std::string blame;
  std::vector<std::string> names;
  if (const auto* check = first_with(checks::Verdict::fail, checks::about::kAnswers, result)) {
    blame = blame_for_answers(result, seen);
    names = operations_in(check->message, check->lines, seen);
  } else if (seen.unmet && seen.unmet->about == evidence::Expectation::About::safety) {
    blame = blame_for_answers(result, seen);
    names = operations_in(seen.unmet->observed, {}, seen);
  } else if (first_with(checks::Verdict::fail, checks::about::kCrashes, result) == nullptr) {
    if (const std::string name = longest_unanswered(seen); !name.empty()) {
      blame = blame_for_waiting(name, seen);
      names = {name};
    }
  }
  std::string text = blame.empty() ? "" : indented(printable(blame), 2);
  for (const std::string& name : names)
    text += trace_of_operation(name, seen);
  for (const std::string& note : seen.notes_of_clerks)
    text += indented("Note on the clerk: " + printable(note), 2);
  return text;
}

}  // namespace report
