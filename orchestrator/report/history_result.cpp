// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/history_result.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/linearizability/picture.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/json.h"

namespace report {
namespace {

using checks::Verdict;
using linearizability::KeyResult;
using linearizability::Operation;
using linearizability::Tier;
using KeyVerdict = linearizability::Verdict;

constexpr std::size_t kMaxDrawings = 3;
constexpr std::size_t kMaxOperationsDrawn = 20;
constexpr std::size_t kMaxKeysListed = 10;
constexpr std::array kTiers = {Tier::witness, Tier::zones, Tier::search};
constexpr std::array kVerdicts = {KeyVerdict::linearizable, KeyVerdict::not_linearizable,
                                  KeyVerdict::unknown};

const char* word(KeyVerdict verdict) {
  switch (verdict) {
    case KeyVerdict::linearizable:
      return "linearizable";
    case KeyVerdict::not_linearizable:
      return "not linearizable";
    case KeyVerdict::unknown:
    case KeyVerdict::not_applicable:
      break;
  }
  return "unknown";
}

double in_milliseconds(std::chrono::microseconds time) {
  return static_cast<double>(time.count()) / 1000;
}

std::uint64_t unknown_outcomes(const linearizability::History& history) {
  const auto& operations = history.operations;
  return static_cast<std::uint64_t>(std::count_if(
      operations.begin(), operations.end(), [](const Operation& o) { return !o.completed(); }));
}

// The keys that one checker decided in one way.
struct Share {
  Tier tier{};
  KeyVerdict verdict{};
  std::uint64_t keys = 0;
  std::uint64_t operations = 0;
};

std::vector<Share> shares(const linearizability::HistoryResult& checked) {
  std::vector<Share> shares;
  for (const Tier tier : kTiers) {
    for (const KeyVerdict verdict : kVerdicts) {
      Share share{tier, verdict};
      for (const KeyResult& key : checked.keys) {
        if (key.tier != tier || key.verdict != verdict) continue;
        ++share.keys;
        share.operations += key.operations;
      }
      if (share.keys > 0) shares.push_back(share);
    }
  }
  return shares;
}

std::string key_name(const HistoryResult& result, const KeyResult& key) {
  return brief(result.read.history.keys.at(key.key));
}

std::string model_name(const HistoryResult& result) {
  const linearizability::ReadHistory& read = result.read;
  return read.workload.empty() ? linearizability::name_of(read.model) : printable(read.workload);
}

// The size of a history of any model.
linearizability::ModelResult size_of(const HistoryResult& result) {
  if (result.read.judgement) return *result.read.judgement;
  const linearizability::History& history = result.read.history;
  return {.operations = history.operations.size(),
          .clients = history.clients.size(),
          .keys = result.checked.keys.size(),
          .unknown_outcomes = unknown_outcomes(history),
          .left_out = result.read.left_out,
          .anomalies = result.read.anomaly ? std::vector{*result.read.anomaly}
                                           : std::vector<linearizability::Anomaly>()};
}

std::string head(const HistoryResult& result) {
  const linearizability::ModelResult size = size_of(result);
  std::string text = fmt::format(
      "{}, {} by {} on {}, {} of unknown outcome", model_name(result),
      evidence::count(size.operations, "operation"), evidence::count(size.clients, "client"),
      evidence::count(size.keys, "key"), evidence::grouped(size.unknown_outcomes));
  if (size.left_out > 0) {
    text += fmt::format("; left out {} that had no effect or were unanswered reads",
                        evidence::grouped(size.left_out));
  }
  text = indented(text, 0);
  const linearizability::History& history = result.read.history;
  if (history.initial != linearizability::kNil) {
    text += indented("initial value " + printable(history.values.at(history.initial)), 2);
  }
  for (const std::string& note : result.read.notes)
    text += indented(note, 2);
  return text;
}

bool no_known_outcome(const HistoryResult& result) {
  const linearizability::ModelResult size = size_of(result);
  return size.unknown_outcomes == size.operations;
}

std::string anomalies_text(const linearizability::ModelResult& judgement) {
  std::string text;
  for (const linearizability::Anomaly& anomaly : judgement.anomalies)
    text += '\n' + indented(anomaly.name, 0) + indented(anomaly.account, 2);
  return text;
}

std::string tier_table(const HistoryResult& result) {
  std::string text = fmt::format("\n  {:<8} {:>9} {:>14}\n", "checker", "keys", "operations");
  for (const Share& share : shares(result.checked)) {
    text += fmt::format("  {:<8} {:>9} {:>14}  {}\n", linearizability::name_of(share.tier),
                        evidence::grouped(share.keys), evidence::grouped(share.operations),
                        word(share.verdict));
  }
  return text;
}

std::string failure_text(const HistoryResult& result, const KeyResult& key, bool picture) {
  std::string text = fmt::format("\nkey {} is not linearizable\n", key_name(result, key));
  text += indented(key.rule, 2);
  if (!picture) return text;
  std::span<const linearizability::OpIndex> drawn = key.counterexample;
  if (drawn.size() > kMaxOperationsDrawn) {
    text += indented(fmt::format("the last {} of its {} operations; --json lists all",
                                 kMaxOperationsDrawn, drawn.size()),
                     2);
    drawn = drawn.last(kMaxOperationsDrawn);
  }
  return text + '\n' + linearizability::draw(result.read.history, drawn, kPageWidth);
}

// The undecided keys, grouped by reason.
std::string unknown_text(const HistoryResult& result) {
  std::map<std::string, std::vector<std::string>> keys;
  for (const KeyResult& key : result.checked.keys) {
    if (key.verdict == KeyVerdict::unknown) keys[key.rule].push_back(key_name(result, key));
  }
  std::string text;
  for (auto& [why, names] : keys) {
    const std::size_t count = names.size();
    if (count > kMaxKeysListed) names.resize(kMaxKeysListed);
    text += '\n' + indented(fmt::format("{} unknown ({}{}): {}", evidence::count(count, "key"),
                                        fmt::join(names, ", "),
                                        count > kMaxKeysListed ? ", ..." : "", why),
                            0);
  }
  return text;
}

void add_operations(proxy::JsonLine& line, const HistoryResult& result,
                    const std::vector<linearizability::OpIndex>& places) {
  std::vector<std::uint32_t> numbers;
  for (const linearizability::OpIndex place : places)
    numbers.push_back(result.read.history.operations[place].line);
  // A failed write is no operation of the history, but it explains the read of its value.
  if (const auto& anomaly = result.read.anomaly;
      anomaly && std::ranges::contains(numbers, anomaly->lines.back()) &&
      !std::ranges::contains(numbers, anomaly->lines.front()))
    numbers.push_back(anomaly->lines.front());
  line.begin_array("lines");
  for (const std::uint32_t number : numbers)
    line.element(number);
  line.end_array();
}

void add_key(proxy::JsonLine& line, const HistoryResult& result, const KeyResult& key) {
  line.begin_object()
      .field("key", result.read.history.keys.at(key.key))
      .field("operations", key.operations)
      .field("ruling", word(key.verdict))
      .field("tier", linearizability::name_of(key.tier))
      .field("rule", key.rule);
  add_operations(line, result, key.counterexample);
  if (key.log_order_flaw) {
    line.begin_object("log_is_no_witness").field("rule", key.log_order_flaw->rule);
    add_operations(line, result, key.log_order_flaw->operations);
    line.end_object();
  }
  line.end_object();
}

}  // namespace

Verdict verdict_of(const HistoryResult& result) {
  if (result.read.judgement && !result.read.judgement->anomalies.empty()) return Verdict::fail;
  if (result.read.anomaly) return Verdict::fail;
  if (no_known_outcome(result)) return Verdict::unknown;
  if (result.read.judgement) return result.read.doubts.empty() ? Verdict::pass : Verdict::unknown;
  switch (result.checked.verdict) {
    case KeyVerdict::linearizable:
      return result.read.doubts.empty() ? Verdict::pass : Verdict::unknown;
    case KeyVerdict::not_linearizable:
      return Verdict::fail;
    case KeyVerdict::unknown:
    case KeyVerdict::not_applicable:
      break;
  }
  return Verdict::unknown;
}

std::string history_text(const HistoryResult& result, bool colour) {
  std::string text = head(result);
  if (!result.checked.keys.empty()) text += tier_table(result);
  std::size_t failed = 0;
  for (const KeyResult& key : result.checked.keys) {
    if (key.verdict == KeyVerdict::not_linearizable) {
      text += failure_text(result, key, ++failed <= kMaxDrawings);
    }
    if (!key.log_order_flaw) continue;
    text +=
        '\n' + indented(fmt::format("key {}: the order of the log does not explain the answers: {}",
                                    key_name(result, key), key.log_order_flaw->rule),
                        0);
  }
  text += unknown_text(result);
  text += anomalies_text(size_of(result));
  for (const std::string& doubt : result.read.doubts)
    text += '\n' + indented(doubt, 0);
  if (!result.hint.empty()) text += '\n' + indented(result.hint, 0);
  if (size_of(result).operations == 0) {
    text += "\nthe history has no operations\n";
  } else if (no_known_outcome(result)) {
    text += "\nno operation has a known outcome\n";
  }
  return text + fmt::format("\n{}: {} (read in {:.1f} ms, checked in {:.1f} ms)\n",
                            verdict_text(verdict_of(result), 0, colour), printable(result.file),
                            in_milliseconds(result.reading), in_milliseconds(result.checking));
}

std::string history_json(const HistoryResult& result) {
  const linearizability::ModelResult size = size_of(result);
  std::string out;
  proxy::JsonLine line(out);
  line.field("verdict", checks::name_of(verdict_of(result)))
      .field("file", result.file)
      .field("model", model_name(result))
      .field("operations", size.operations)
      .field("clients", size.clients)
      .field("keys", size.keys)
      .field("unknown_outcomes", size.unknown_outcomes)
      .field("left_out", size.left_out)
      .field("hint", result.hint)
      .field("read_us", result.reading.count())
      .field("judged_us", result.checking.count())
      .begin_array("notes");
  for (const std::string& note : result.read.notes)
    line.element(note);
  line.end_array().begin_array("doubts");
  for (const std::string& doubt : result.read.doubts)
    line.element(doubt);
  line.end_array().begin_array("tiers");
  for (const Share& share : shares(result.checked)) {
    line.begin_object()
        .field("tier", linearizability::name_of(share.tier))
        .field("ruling", word(share.verdict))
        .field("keys", share.keys)
        .field("operations", share.operations)
        .end_object();
  }
  line.end_array().begin_array("not_proven");
  for (const KeyResult& key : result.checked.keys) {
    if (key.verdict != KeyVerdict::linearizable || key.log_order_flaw) add_key(line, result, key);
  }
  line.end_array().begin_array("anomalies");
  for (const linearizability::Anomaly& anomaly : size.anomalies) {
    line.begin_object().field("name", anomaly.name).field("account", anomaly.account);
    line.begin_array("lines");
    for (const std::uint32_t number : anomaly.lines)
      line.element(number);
    line.end_array().end_object();
  }
  line.end_array().end_line();
  return out;
}

HistoryRow history_row(const HistoryResult& result) {
  const linearizability::ModelResult size = size_of(result);
  return {.file = result.file,
          .error = {},
          .verdict = verdict_of(result),
          .model = model_name(result),
          .operations = size.operations,
          .keys = size.keys,
          .time = result.reading + result.checking};
}

std::string history_table(const std::vector<HistoryRow>& rows, bool colour) {
  std::size_t width = 8;
  for (const HistoryRow& row : rows)
    width = std::max(width, row.model.size());
  std::string text = fmt::format("{:<8} {:<{}} {:>10} {:>7} {:>9}  {}\n", "verdict", "model", width,
                                 "operations", "keys", "ms", "file");
  std::map<Verdict, std::size_t> counts;
  for (const HistoryRow& row : rows) {
    if (!row.error.empty()) continue;
    ++counts[row.verdict];
    text +=
        fmt::format("{} {:<{}} {:>10} {:>7} {:>9.1f}  {}\n", verdict_text(row.verdict, 8, colour),
                    row.model, width, evidence::grouped(row.operations),
                    evidence::grouped(row.keys), in_milliseconds(row.time), printable(row.file));
  }
  std::size_t read = 0;
  std::string summary;
  for (const auto& [verdict, count] : counts) {
    read += count;
    summary += fmt::format(", {} {}", evidence::grouped(count), checks::name_of(verdict));
  }
  if (read < rows.size()) summary += fmt::format(", {} not read", rows.size() - read);
  text += '\n' + evidence::count(rows.size(), "file") + summary + '\n';
  for (const HistoryRow& row : rows) {
    if (!row.error.empty()) text += indented(row.error, 2);
  }
  return text;
}

}  // namespace report
