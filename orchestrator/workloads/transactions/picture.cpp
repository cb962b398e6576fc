// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/transactions/picture.h"

#include <fmt/format.h>

namespace workloads {
namespace {

const char* words_for(linearizability::Dependency dependency) {
  switch (dependency) {
    case linearizability::kWriteWrite:
      return "write-write";
    case linearizability::kWriteRead:
      return "write-read";
    case linearizability::kReadWrite:
      return "read-write";
    case linearizability::kRealTime:
      break;
  }
  return "real time";
}

// "append t1 c3.17, read t2"
std::string steps_of(const Call& call, const Record& record) {
  std::string text;
  for (const ListStep& step : call.steps) {
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", step.appends ? "append" : "read",
                        record.keys.texts()[step.key]);
    if (step.appends) text += ' ' + record.elements.texts()[step.element];
    if (step.answered && step.list.empty()) text += " (empty)";
    if (!step.list.empty()) text += " up to " + record.elements.texts()[step.list.back()];
  }
  return text;
}

}  // namespace

Picture picture_of_transactions(const Record& record, const std::vector<const Call*>& calls,
                                const std::vector<Exhibit>& exhibits,
                                const std::map<const Call*, WrongTransaction>& wrong) {
  Picture picture = Picture::titled("Transactions", {{Severity::good, "committed"},
                                                     {Severity::plain, "failed"},
                                                     {Severity::open, "outcome unknown"}});
  for (const auto& [name, involved, to_next, violations] : exhibits) {
    const std::size_t first = picture.shapes.size();
    for (const Call* call : involved) {
      picture.shapes.push_back({picture.add_lane(call->name()), call->began.at, call->ended.at,
                                violations.empty() ? Severity::documented : Severity::good,
                                call->ended.line, steps_of(*call, record), violations});
    }
    for (std::size_t i = 0; i < to_next.size(); ++i)
      picture.arrows.push_back(
          {first + i, first + (i + 1) % to_next.size(), words_for(to_next[i])});
    picture.title += (to_next.empty() ? ", with an anomaly: " : ", with a cycle: ") + name;
  }
  std::map<std::string, std::size_t> lanes;
  for (const Call* call : calls) {
    const auto [lane, is_new] = lanes.try_emplace(call->client, picture.lanes.size());
    if (is_new) picture.add_lane(call->client);
    const Severity severity = call->ok()       ? Severity::good
                              : call->failed() ? Severity::plain
                                               : Severity::open;
    const auto [fate, violations] = wrong.contains(call) ? wrong.at(call) : WrongTransaction{};
    picture.shapes.push_back({lane->second, call->began.at, call->ended.at, severity,
                              call->ended.line, fate, violations});
  }
  return picture;
}

}  // namespace workloads
