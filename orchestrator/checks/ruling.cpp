// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/ruling.h"

#include <algorithm>
#include <map>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/checks/amounts.h"
#include "orchestrator/policy/causes.h"
#include "orchestrator/replay/wire/wire_state.h"
#include "raft/assert.h"

namespace checks {
namespace {

// The violations of one rule that have the same excuse, or none.
struct Cases {
  const Tally* tally = nullptr;  // null if they are not counted
  std::optional<Excuse> excuse;  // of the first one
  std::vector<const Violation*> violations;

  bool fails() const { return !excuse; }
  bool is_doubtful() const { return excuse && !excuse->is_documented(); }
  bool has_statement() const { return tally != nullptr && !tally->metric.title.empty(); }
};

// By the severity of their rule, and then by time. Those that are not counted follow in their
// order.
std::vector<std::pair<const Violation*, const Tally*>> in_order_of_severity(
    const Findings& findings) {
  std::vector<std::pair<const Violation*, const Tally*>> all;
  for (const Violation& violation : findings.violations) {
    const auto tally = std::ranges::find(findings.tallies, violation.counted,
                                         [](const Tally& one) { return one.metric.counted; });
    all.emplace_back(&violation, tally == findings.tallies.end() ? nullptr : &*tally);
  }
  std::ranges::stable_sort(all, {}, [&findings](const auto& one) {
    const auto& [violation, tally] = one;
    if (tally == nullptr) return std::pair(std::ssize(findings.tallies), raft::Time{});
    return std::pair(tally - findings.tallies.data(), violation->subject_at);
  });
  return all;
}

void note_excuse(std::vector<Excused>& all, const Violation& violation, const Excuse& excuse) {
  auto same = std::ranges::find_if(all, [&](const Excused& one) {
    return one.rule == violation.broken.rule->id && one.excuse == excuse.id &&
           one.line == excuse.where;
  });
  if (same == all.end()) {
    same = all.insert(same, {std::string(violation.broken.rule->id), std::string(excuse.id),
                             excuse.fault, excuse.where});
  }
  ++same->count;
}

std::vector<Cases> sort_into_cases(const Findings& findings, const Policy& policy,
                                   std::vector<Excused>& excused) {
  std::vector<Cases> all;
  std::map<std::tuple<const Tally*, std::string_view, std::string_view, std::string_view>,
           std::size_t>
      places;
  for (const auto& [violation, tally] : in_order_of_severity(findings)) {
    std::optional<Excuse> excuse = policy.excuse_for(*violation);
    if (excuse) note_excuse(excused, *violation, *excuse);
    const std::string_view reason = !excuse ? "" : excuse->is_loss ? "loss" : excuse->id;
    const auto [place, is_new] = places.try_emplace(
        {tally, violation->broken.rule->id, violation->broken.detail, reason}, all.size());
    if (is_new) all.push_back({tally, std::move(excuse), {}});
    all[place->second].violations.push_back(violation);
  }
  return all;
}

Amount amount_of(const Cases& cases, const replay::Incidents& incidents) {
  RAFT_ASSERT(cases.tally != nullptr && !cases.violations.empty());
  const Tally& tally = *cases.tally;
  const std::string first = incidents.clock(cases.violations.front()->subject_at);
  const std::string last = incidents.clock(cases.violations.back()->subject_at);
  std::string detail =
      first == last ? "at " + first : fmt::format("between {} and {}", first, last);
  if (cases.excuse && cases.excuse->is_documented() && !cases.excuse->fault.empty())
    detail += ", after " + cases.excuse->fault;
  return {std::string(tally.metric.counted), cases.violations.size(), tally.of, std::move(detail)};
}

std::vector<Amount> documented_amounts(const Findings& findings, const std::vector<Cases>& all,
                                       const replay::Incidents& incidents) {
  std::vector<Amount> amounts;
  for (const Tally& tally : findings.tallies) {
    const bool is_unbroken = !std::ranges::contains(all, &tally, &Cases::tally);
    if (is_unbroken && tally.shows_zero && tally.of > 0 &&
        may_be_documented(*tally.metric.rule, incidents.terms())) {
      amounts.push_back({std::string(tally.metric.counted), 0, tally.of});
    }
    for (const Cases& cases : all) {
      if (cases.tally == &tally && cases.excuse && cases.excuse->is_documented())
        amounts.push_back(amount_of(cases, incidents));
    }
  }
  amounts.append_range(findings.measured);
  return amounts;
}

std::string message_of(const Cases& cases, const replay::Incidents& incidents) {
  const Violation& first = *cases.violations.front();
  if (!cases.has_statement()) return first.account;
  const Metric& metric = cases.tally->metric;
  std::string text =
      fmt::format("{}: {} {}. {}.", metric.title,
                  metric.special_case.empty() ? metric.rule->statement : metric.special_case,
                  text_of(amount_of(cases, incidents)), first.account);
  text += text_of_faults("Faults at that time", first, incidents);
  if (cases.violations.size() > 1)
    text += fmt::format(" The last case: {}.", cases.violations.back()->account);
  return text;
}

void cite_causes(CheckResult& result, const Violation& violation, const replay::Replay& run) {
  const auto events =
      events_to_cite(violation, run.disks(), run.wire().milestones(), run.incidents());
  if (!events.empty() && !result.message.ends_with('.')) result.message += '.';
  for (const replay::DiskHistory::Effect& event : events) {
    result.message += fmt::format(" {}.", event.sentence);
    result.lines.push_back(event.where);
  }
}

void describe_cases(CheckResult& result, const Cases& cases, const replay::Replay& run) {
  const Violation& first = *cases.violations.front();
  result.verdict = Verdict::fail;
  result.message = message_of(cases, run.incidents());
  result.lines = first.lines;
  result.involved = first.nodes;
  result.broken = {{std::string(first.broken.rule->id), first.broken.detail}};
}

void describe_failure(CheckResult& result, const std::vector<Cases>& all,
                      const replay::Replay& run) {
  constexpr std::size_t kMaxDetails = 10;  // a suite of tests may have thousands
  const Cases& gravest = *std::ranges::find_if(all, &Cases::fails);
  describe_cases(result, gravest, run);
  for (const Cases& cases : all) {
    if (!cases.fails() || &cases == &gravest) continue;
    const Offence& offence = cases.violations.front()->broken;
    const BrokenRule broken{std::string(offence.rule->id), offence.detail};
    const bool is_new_rule = !std::ranges::contains(result.broken, broken.rule, &BrokenRule::rule);
    if (cases.has_statement()) {
      result.message += fmt::format(" Also {}.", text_of(amount_of(cases, run.incidents())));
    } else if (!is_new_rule && !broken.detail.empty()) {
      result.message += fmt::format(" Also found: {}.", broken.detail);
    }
    if (std::ranges::contains(result.broken, broken)) continue;
    result.broken.push_back(broken);
    if (!is_new_rule && result.further.size() >= kMaxDetails) continue;
    CheckResult further{result.name, Verdict::fail, {}, {}, {}};
    describe_cases(further, cases, run);
    result.further.push_back(std::move(further));
  }
  // Lost progress has no line at which an earlier harm could have struck.
  if (const Violation& first = *gravest.violations.front(); !first.late)
    cite_causes(result, first, run);
}

}  // namespace

CheckResult rule_on(std::string check, const Findings& findings, const replay::Replay& run,
                    const Ending& ending) {
  CheckResult result{std::move(check), Verdict::pass, findings.saw, {}, {}};
  std::vector<Cases> all;
  if (!findings.violations.empty())
    all = sort_into_cases(findings, Policy(run, ending), result.excused);
  result.documented = documented_amounts(findings, all, run.incidents());
  const auto doubtful = std::ranges::find_if(all, &Cases::is_doubtful);
  if (std::ranges::any_of(all, &Cases::fails)) {
    describe_failure(result, all, run);
  } else if (doubtful != all.end()) {
    result.verdict = Verdict::unknown;
    result.message = fmt::format("{}. That may explain this: {}", doubtful->excuse->doubt,
                                 message_of(*doubtful, run.incidents()));
    result.lines = doubtful->violations.front()->lines;
  } else if (!findings.applies) {
    result.verdict = Verdict::not_applicable;
  } else if (!findings.unknown.empty() || findings.saw.empty()) {
    result.verdict = Verdict::unknown;
    result.message = findings.unknown.empty() ? "saw nothing to check" : findings.unknown;
    result.gist = findings.gist;
  }
  RAFT_ASSERT((result.verdict == Verdict::fail) == !result.broken.empty());
  RAFT_ASSERT(result.verdict != Verdict::pass || !result.saw.empty());
  return result;
}

}  // namespace checks
