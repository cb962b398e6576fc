// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/result.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <ranges>
#include <stdexcept>
#include <system_error>

#include <fmt/format.h>

#include "orchestrator/checks/amounts.h"
#include "orchestrator/evidence/fields.h"
#include "orchestrator/evidence/log_bytes.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/policy/ledger.h"
#include "orchestrator/report/account.h"
#include "proxy/wire/json.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

using checks::CheckResult;
using checks::Verdict;

void add_broken(proxy::JsonLine& line, const std::vector<checks::BrokenRule>& broken) {
  if (broken.empty()) return;
  line.field("rule", broken.front().rule);
  if (!broken.front().detail.empty()) line.field("detail", broken.front().detail);
  line.begin_array("rules");
  for (const checks::BrokenRule& one : broken)
    line.element(one.rule);
  line.end_array();
}

void add_excused(proxy::JsonLine& line, const std::vector<checks::Excused>& excused) {
  if (excused.empty()) return;
  line.begin_array("excused");
  for (const checks::Excused& one : excused) {
    line.begin_object().field("rule", one.rule).field("excuse", one.excuse);
    line.field("count", one.count);
    if (!one.fault.empty()) line.field("fault", one.fault);
    if (one.line.line != 0)
      line.field("file", evidence::file_name(one.line.file)).field("line", one.line.line);
    line.end_object();
  }
  line.end_array();
}

void add_check(proxy::JsonLine& line, const CheckResult& check) {
  line.begin_object()
      .field("name", check.name)
      .field("verdict", checks::name_of(check.verdict))
      .field("saw", check.saw)
      .field("message", check.message)
      .begin_array("lines");
  for (const evidence::Where& where : check.lines) {
    line.begin_object()
        .field("file", evidence::file_name(where.file))
        .field("line", where.line)
        .end_object();
  }
  line.end_array();
  add_broken(line, check.broken);
  add_documented(line, check.documented);
  add_excused(line, check.excused);
  if (!check.further.empty()) {
    line.begin_array("further");
    for (const CheckResult& further : check.further)
      add_check(line, further);
    line.end_array();
  }
  line.end_object();
}

void add_ledger(proxy::JsonLine& line, const std::vector<checks::LedgerEntry>& ledger) {
  line.begin_array("ledger");
  for (const checks::LedgerEntry& entry : ledger) {
    line.begin_object().field("rule", entry.rule).field("state", entry.state());
    line.field("judged", entry.judged);
    if (entry.is_suspended()) {
      line.field("since", entry.since).field("reason", entry.reason);
    } else if (!entry.why_inapplicable.empty()) {
      line.field("reason", entry.why_inapplicable).field("evidence", entry.evidence);
      if (entry.is_optional) line.field("optional", true);
    }
    if (!entry.allowed.empty()) {
      line.begin_array("allowed");
      for (const checks::Allowance& one : entry.allowed)
        line.begin_object().field("what", one.what).field("count", one.count).end_object();
      line.end_array();
    }
    line.end_object();
  }
  line.end_array();
}

void add_latencies(proxy::JsonLine& line, const checks::Operations& operations) {
  if (operations.latencies.empty()) return;
  const auto add_figure = [&line](const char* name, const checks::Latency::Figure& figure) {
    line.begin_object(name).field("ms", figure.ms);
    if (figure.max_ms) line.field("max_ms", *figure.max_ms);
    line.field("text", figure.text()).end_object();
  };
  line.begin_array("latency");
  for (const checks::Latency& one : operations.latencies) {
    line.begin_object().field("class", one.of).field("from", operations.measured_from);
    line.field("open_loop", one.is_paced).field("answered", one.answered);
    line.field("unanswered", one.unanswered).field("unsent", one.unsent);
    add_figure("p50", one.p50);
    add_figure("p99", one.p99);
    add_figure("max", one.max);
    line.end_object();
  }
  line.end_array();
}

void add_restarts(proxy::JsonLine& line, const checks::Restarts& restarts) {
  if (restarts.by_means.empty()) return;
  line.begin_object("restarts").field("longest_down_ms", restarts.longest_down_ms);
  line.field("longest_catch_up_ms", restarts.longest_catch_up_ms);
  for (const auto& [means, count] : restarts.by_means)
    line.field(means, count);
  line.end_object();
}

// A reader takes result.json as one line of limited length.
std::vector<checks::Outage> longest_among(std::vector<checks::Outage> outages) {
  constexpr std::size_t kMaxListed = 500;
  if (outages.size() <= kMaxListed) return outages;
  std::ranges::stable_sort(outages, std::greater(), &checks::Outage::longest_seconds);
  outages.resize(kMaxListed);
  std::ranges::stable_sort(outages, {}, &checks::Outage::from);
  return outages;
}

void add_outages(proxy::JsonLine& line, const checks::Operations& operations) {
  if (!operations.longest_outage) return;
  const auto add_list = [&line](const char* name, const std::vector<checks::Outage>& outages) {
    line.begin_array(name);
    for (const checks::Outage& outage : outages) {
      add_outage(line.begin_object(), outage);
      line.end_object();
    }
    line.end_array();
  };
  add_outage(line.begin_object("longest_outage"), *operations.longest_outage);
  line.end_object();
  add_list("outages", operations.outages);
  line.field("outage_count", operations.all_outages.size());
  add_list("all_outages", longest_among(operations.all_outages));
  line.begin_array("recoveries");
  for (auto [fault, times] : operations.recoveries) {
    std::ranges::sort(times);
    line.begin_object().field("fault", fault).field("count", times.size());
    line.field("median_ms", times.at((times.size() - 1) / 2))
        .field("max_ms", times.back())
        .end_object();
  }
  line.end_array();
}

void add_indeterminate(proxy::JsonLine& line, const std::vector<checks::Indeterminate>& all) {
  if (all.empty()) return;
  line.begin_array("indeterminate");
  for (const checks::Indeterminate& one : all) {
    line.begin_object();
    if (!one.request.empty()) line.field("request", one.request).field("reply", one.reply);
    line.field("count", one.count).field("text", one.advice).end_object();
  }
  line.end_array();
}

void add_clues(proxy::JsonLine& line, const std::vector<checks::Clue>& clues) {
  if (clues.empty()) return;
  line.begin_array("why");
  for (const checks::Clue& clue : clues) {
    line.begin_object().field("clue", clue.id);
    if (clue.node != raft::NodeId{}) line.field("node", node::node_name(clue.node));
    line.field("at", squall::in_seconds(clue.at)).field("text", clue.text);
    line.field("file", evidence::file_name(clue.line.file))
        .field("line", clue.line.line)
        .end_object();
  }
  line.end_array();
}

void add_test_cases(proxy::JsonLine& line, const std::vector<node::TestCase>& tests) {
  if (tests.empty()) return;
  line.begin_array("tests");
  for (const node::TestCase& test : tests) {
    line.begin_object().field("name", test.name).field("outcome", name_of(test.outcome));
    line.field("output", test.output).end_object();
  }
  line.end_array();
}

const char* word(Verdict verdict) {
  return verdict == Verdict::not_applicable ? "n/a" : checks::name_of(verdict);
}

const char* colour_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::pass:
      return "\x1b[32m";
    case Verdict::fail:
      return "\x1b[1;31m";
    case Verdict::unknown:
      return "\x1b[33m";
    case Verdict::not_applicable:
      return "\x1b[2m";
  }
  return "";
}

std::string text_of_result(const std::filesystem::path& folder) {
  std::ifstream in(evidence::RunFolder{folder}.result(), std::ios::binary);
  std::string text;
  std::array<char, 4096> piece{};
  while (in && text.size() <= evidence::kMostLineBytes) {
    in.read(piece.data(), piece.size());
    text.append(piece.data(), static_cast<std::size_t>(in.gcount()));
  }
  return text;
}

// For the results of releases that named no cause.
std::string deciding_check(json::JsonValue list) {
  std::string unknown;
  for (json::JsonValue check = list.first(); check; check = check.next()) {
    std::string name(check.field("name").text().value_or(""));
    const auto verdict = check.field("verdict").text().value_or("");
    if (verdict == checks::name_of(Verdict::fail)) return name;
    const bool is_earlier = unknown.empty() || rank_of_unknown(name) < rank_of_unknown(unknown);
    if (verdict == checks::name_of(Verdict::unknown) && is_earlier) unknown = name;
  }
  return unknown;
}

std::vector<checks::Amount> amounts_in(json::JsonValue list) {
  std::vector<checks::Amount> amounts;
  for (json::JsonValue check = list.first(); check; check = check.next()) {
    for (json::JsonValue one = check.field("documented").first(); one; one = one.next()) {
      evidence::Fields f(one);
      checks::Amount amount{f.text("what"), f.number("count"), f.number("of"), f.text("detail")};
      if (f.result()) amounts.push_back(std::move(amount));
    }
  }
  return amounts;
}

// Releases differ in when a check applies. If it finds nothing either way, that changes no verdict.
bool is_same_finding(Verdict a, Verdict b) {
  const auto is_clear = [](Verdict v) {
    return v == Verdict::pass || v == Verdict::not_applicable;
  };
  return a == b || (is_clear(a) && is_clear(b));
}

bool is_of_same_run(json::JsonValue written, const checks::Result& result) {
  evidence::Fields f(written);
  evidence::Fields numbers = f.nested("numbers");
  return f.text("scenario") == result.scenario && f.number("seed") == result.seed &&
         f.text("cluster") == result.cluster && f.text("commit") == result.commit &&
         f.text("run_again") == result.run_again &&
         numbers.number("peers") == result.numbers.peers &&
         numbers.number("messages") == result.numbers.messages &&
         numbers.number("bytes") == result.numbers.bytes &&
         numbers.number("committed") == result.numbers.committed;
}

}  // namespace

std::string verdict_text(Verdict verdict, std::size_t width, bool colour) {
  const std::string text = fmt::format("{:<{}}", word(verdict), width);
  return colour ? fmt::format("{}{}\x1b[0m", colour_of(verdict), text) : text;
}

std::vector<checks::Amount> documented_in(const checks::Result& result) {
  std::vector<checks::Amount> amounts;
  for (const CheckResult& check : result.checks)
    amounts.insert(amounts.end(), check.documented.begin(), check.documented.end());
  return amounts;
}

void add_documented(proxy::JsonLine& line, const std::vector<checks::Amount>& amounts) {
  if (amounts.empty()) return;
  line.begin_array("documented");
  for (const checks::Amount& amount : amounts) {
    line.begin_object()
        .field("what", amount.what)
        .field("count", amount.count)
        .field("of", amount.of)
        .field("detail", amount.detail)
        .end_object();
  }
  line.end_array();
}

std::string documented_text(const std::vector<checks::Amount>& amounts) {
  std::string text;
  for (const checks::Amount& amount : amounts)
    text += fmt::format("as documented: {}\n", checks::text_of(amount));
  return text;
}

void add_growth(proxy::JsonLine& line, const std::vector<checks::Growth>& growth) {
  if (growth.empty()) return;
  line.begin_array("growth");
  for (const checks::Growth& one : growth) {
    line.begin_object().field("resource", one.resource).begin_array("nodes");
    for (const raft::NodeId node : one.nodes)
      line.element(node::node_name(node));
    line.end_array().field("node", node::node_name(one.node));
    line.field("from", one.from).field("to", one.to).field("seconds", one.seconds);
    line.field("faults", one.faults).field("text", one.text).end_object();
  }
  line.end_array();
}

void add_outage(proxy::JsonLine& line, const checks::Outage& outage) {
  constexpr std::size_t kMaxFaults = 20;
  line.field("seconds", outage.seconds).field("from", outage.from).field("fault", outage.fault);
  line.field("class", outage.of);
  if (!outage.queue.empty()) line.field("queue", outage.queue);
  if (!outage.node.empty()) line.field("node", outage.node);
  line.field("max_seconds", outage.max_seconds);
  if (outage.is_unended) line.field("unended_from", outage.unended_from);
  if (outage.narrower) {
    line.begin_object("narrower").field("class", outage.narrower->of);
    line.field("from", outage.narrower->from)
        .field("seconds", outage.narrower->seconds)
        .end_object();
  }
  line.field("more_faults", outage.more_faults).begin_array("faults");
  for (const checks::Outage::Fault& fault : outage.faults | std::views::take(kMaxFaults))
    line.begin_object().field("fault", fault.text).field("at", fault.at).end_object();
  line.end_array();
}

void add_points(proxy::JsonLine& line, const checks::PointCounts& points) {
  line.begin_object("points");
  for (const checks::Situation& situation : checks::situations_and_cells())
    if (points[situation.point] > 0) line.field(situation.id, points[situation.point]);
  line.end_object();
}

std::string result_json(const checks::Result& result, const std::filesystem::path& folder) {
  std::string out;
  proxy::JsonLine line(out);
  line.field("verdict", checks::name_of(result.verdict)).begin_array("checks");
  for (const CheckResult& check : result.checks)
    add_check(line, check);
  line.end_array()
      .begin_object("numbers")
      .field("seconds", result.numbers.seconds)
      .field("peers", result.numbers.peers)
      .field("messages", result.numbers.messages)
      .field("bytes", result.numbers.bytes)
      .field("committed", result.numbers.committed)
      .end_object()
      .field("scenario", result.scenario)
      .field("seed", result.seed)
      .field("cluster", result.cluster)
      .field("run_again", result.run_again)
      .field("commit", result.commit);
  if (!result.ended.empty()) line.field("ended", result.ended);
  if (result.verdict != Verdict::pass) line.field("cause", reason_for(result, folder).check);
  if (result.is_not_reached) line.field("not_reached", true);
  add_ledger(line, checks::ledger_of(result.checks));
  add_points(line, result.points);
  add_growth(line, result.growth);
  add_test_cases(line, result.tests);
  add_clues(line, result.why);
  add_outages(line, result.operations);
  add_latencies(line, result.operations);
  add_restarts(line, result.operations.restarts);
  if (!result.operations.effects.empty()) {
    line.begin_object("effects");
    for (const auto& [fault, count] : result.operations.effects)
      line.field(fault, count);
    line.end_object();
  }
  add_indeterminate(line, result.operations.indeterminate);
  if (result.operations.lacks_peer_traffic) line.field("no_peer_traffic", true);
  if (result.operations.lacks_writes) line.field("no_client_writes", true);
  if (const std::string& why = result.operations.why_not_deterministic; !why.empty())
    line.field("not_deterministic", why);
  if (const checks::WireCoverage& wire = result.operations.wire; !wire.is_absent()) {
    line.begin_object("wire").field("messages", wire.messages).field("decoded", wire.decoded);
    line.field("undecoded", wire.undecoded).field("problem", wire.problem).end_object();
  }
  if (result.confirmation) {
    line.begin_object("on_processes")
        .field("confirmed", result.confirmation->confirmed)
        .field("runs", result.confirmation->runs)
        .end_object();
  }
  line.end_line();
  return out;
}

void write_result(const std::filesystem::path& folder, const checks::Result& result) {
  const std::filesystem::path path = evidence::RunFolder{folder}.result();
  const std::filesystem::path fresh = folder / ".result.json";
  std::ofstream out(fresh, std::ios::binary | std::ios::trunc);
  out << result_json(result, folder);
  out.close();
  std::error_code error;
  if (out) std::filesystem::rename(fresh, path, error);
  if (!out || error) {
    throw std::runtime_error(fmt::format("cannot write {}{}{}", path.string(), error ? ": " : "",
                                         error ? error.message() : ""));
  }
}

std::optional<ResultSummary> read_result(const std::filesystem::path& folder) {
  json::JsonRecord record;
  if (!record.parse(text_of_result(folder))) return std::nullopt;
  evidence::Fields f(record.root());
  const auto verdict = checks::verdict_from(f.text("verdict"));
  ResultSummary summary;
  summary.scenario = f.text("scenario");
  summary.seed = f.number("seed");
  if (verdict && f.result() && f.has("error")) {
    summary.harness_error = true;
    return summary;
  }
  summary.simulated = record.root().field("cluster").text() == "simulated";
  summary.check = f.has("cause") ? f.text("cause") : deciding_check(f.array("checks"));
  if (f.has("ended")) summary.ended = f.text("ended");
  summary.documented = amounts_in(f.array("checks"));
  for (json::JsonValue check = f.array("checks").first(); check; check = check.next()) {
    for (json::JsonValue rule = check.field("rules").first(); rule; rule = rule.next())
      summary.rules.emplace_back(rule.text().value_or(""));
  }
  evidence::Fields numbers = f.nested("numbers");
  summary.seconds = numbers.real("seconds");
  if (!verdict || !f.result()) return std::nullopt;
  summary.verdict = *verdict;
  return summary;
}

// `squall check` judges the nodes' files only if asked to, so the two lists of checks may differ.
std::string contradiction_in_result(const std::filesystem::path& folder,
                                    const checks::Result& result) {
  json::JsonRecord record;
  const std::string text = text_of_result(folder);
  if (text.empty()) return {};
  if (!record.parse(text)) return "result.json is damaged";
  const json::JsonValue list = record.root().field("checks");
  if (!list.is_array()) return {};
  const auto verdict_of = [](json::JsonValue value) {
    return checks::verdict_from(value.field("verdict").text().value_or(""));
  };
  std::vector<CheckResult> written;
  for (json::JsonValue check = list.first(); check; check = check.next()) {
    const std::string name(check.field("name").text().value_or(""));
    const auto verdict = verdict_of(check);
    if (!verdict) return fmt::format("result.json has no verdict for {}", name);
    written.push_back({name, *verdict, {}, {}, {}});
    const auto now = std::find_if(result.checks.begin(), result.checks.end(),
                                  [&](const CheckResult& one) { return one.name == name; });
    if (now != result.checks.end() && !is_same_finding(now->verdict, *verdict)) {
      return fmt::format("result.json has the verdict {} for {}, but the evidence gives {}",
                         checks::name_of(*verdict), name, checks::name_of(now->verdict));
    }
  }
  if (!is_of_same_run(record.root(), result))
    return "result.json describes another run than the evidence";
  // A run may be unknown although no check is, because none of its scenario's checks applied.
  const auto verdict = verdict_of(record.root());
  const Verdict follows = checks::overall(written);
  const bool agrees =
      verdict == follows ||
      (verdict == Verdict::unknown && follows == Verdict::pass && result.verdict != Verdict::pass);
  return agrees ? "" : "the verdict in result.json does not follow from its checks";
}

}  // namespace report
