// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/account.h"

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/amounts.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/policy/ledger.h"
#include "orchestrator/report/excerpt.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

using checks::CheckResult;
using checks::Verdict;

constexpr std::size_t kNameColumn = 11;   // after "  unknown  "
constexpr std::size_t kLeastExcerpt = 4;  // lines
constexpr std::size_t kMostConsequences = 3;
constexpr std::size_t kMostInapplicable = 3;              // more are only counted
constexpr std::size_t kLongestSentence = 8 * kPageWidth;  // it may quote any output of a node

std::vector<const CheckResult*> with_verdict(const checks::Result& result, Verdict verdict) {
  std::vector<const CheckResult*> found;
  for (const CheckResult& check : result.checks) {
    if (check.verdict == verdict) found.push_back(&check);
  }
  return found;
}

// A check that failed, or that could not decide.
struct Problem {
  const CheckResult* check = nullptr;
  std::optional<raft::Duration> at{};  // the time of its first wrong line
  bool is_further = false;             // another rule of a check that is listed before it

  std::string where() const {
    if (check->lines.empty()) return {};
    const evidence::Where line = check->lines.front();
    return fmt::format("{}:{}", evidence::file_name(line.file), line.line);
  }
  // "election_safety.two_leaders, at 0.897516 in nodes/n2.jsonl:15"
  std::string heading() const {
    const bool has_rule = check->verdict == Verdict::fail && !check->broken.empty();
    std::string text = has_rule ? check->broken.front().rule : check->name;
    if (at) text += fmt::format(", at {:.6f}", squall::in_seconds(*at));
    if (!check->lines.empty()) text += " in " + where();
    return text;
  }
};

// A symptom's first line is often innocent and early, such as the write that is lost later. So a
// wrong message goes before every symptom. A server's own crash is none, and keeps its place.
void put_wrong_message_first(std::vector<Problem>& failures) {
  const auto names_mistake = [](const Problem& one) {
    return checks::is_about(one.check->name, checks::about::kRaft) ||
           std::ranges::any_of(one.check->broken, [](const auto& broken) {
             return broken.rule == "only_written_values.refused_write";
           });
  };
  if (std::ranges::none_of(failures, names_mistake)) return;
  const auto cause = std::ranges::find_if(failures, [&](const Problem& one) {
    return names_mistake(one) ||
           checks::is_about(one.check->name, checks::about::kCrashes | checks::about::kOutput);
  });
  std::rotate(failures.begin(), cause, cause + 1);
}

// The cause, the other failures in the order of their first wrong lines, then the unknown verdicts.
std::vector<Problem> problems(const checks::Result& result, const std::filesystem::path& folder) {
  std::vector<Problem> found;
  for (const CheckResult* check : with_verdict(result, Verdict::fail)) {
    found.push_back({check});
    std::set<std::string_view> rules;
    if (!check->broken.empty()) rules.insert(check->broken.front().rule);
    for (const CheckResult& further : check->further) {
      if (rules.insert(further.broken.front().rule).second) found.push_back({&further, {}, true});
    }
  }
  std::vector<evidence::Where> lines;
  for (const Problem& problem : found) {
    if (!problem.check->lines.empty()) lines.push_back(problem.check->lines.front());
  }
  if (!folder.empty()) {
    const auto times = evidence::times_of(folder, lines);
    for (Problem& problem : found) {
      if (problem.check->lines.empty()) continue;
      const auto time = times.find(problem.check->lines.front());
      if (time != times.end()) problem.at = time->second;
    }
  }
  std::stable_sort(found.begin(), found.end(), [](const Problem& a, const Problem& b) {
    if (a.is_further != b.is_further) return b.is_further;
    if (!a.at || !b.at) return a.at.has_value() && !b.at;
    return std::pair(*a.at, a.check->lines.front()) < std::pair(*b.at, b.check->lines.front());
  });
  if (result.operations.wire.messages > 0) put_wrong_message_first(found);
  std::vector<const CheckResult*> unknown = with_verdict(result, Verdict::unknown);
  std::stable_sort(unknown.begin(), unknown.end(), [](const CheckResult* a, const CheckResult* b) {
    return rank_of_unknown(a->name) < rank_of_unknown(b->name);
  });
  for (const CheckResult* check : unknown)
    found.push_back({check});
  return found;
}

// At most `most` lines of `text`; the last one is "..." if some are missing.
std::string capped(const std::string& text, std::size_t most) {
  if (lines_in(text) <= most) return text;
  std::size_t end = 0;
  for (std::size_t line = 1; line < most; ++line)
    end = text.find('\n', end) + 1;
  return text.substr(0, end) + std::string(kNameColumn, ' ') + "...\n";
}

// The offsets at which a sentence or a line of the message ends. A quotation stays whole.
std::vector<std::size_t> sentence_ends(std::string_view message) {
  std::vector<std::size_t> ends;
  bool is_quoted = false;
  for (std::size_t at = 0; at < message.size(); ++at) {
    const std::string_view before = message.substr(0, at);
    const bool follows_stop =
        (before.ends_with('.') && !before.ends_with("..")) || before.ends_with(".\"");
    if (message[at] == '"') is_quoted = !is_quoted;
    if (message[at] == '\n' || (message[at] == ' ' && follows_stop && !is_quoted))
      ends.push_back(at);
  }
  ends.push_back(message.size());
  return ends;
}

// A message begins with its rule and ends with the node's deed, so a long one loses the sentences
// in between. The first and the last one may take `spare` lines more. Later paragraphs draw a
// counterexample, and a part of that would be none.
std::string abridged(const std::string& message, std::size_t most, std::size_t spare) {
  const std::string first_paragraph = message.substr(0, message.find("\n\n"));
  std::string text = indented(message, kNameColumn);
  const std::vector<std::size_t> ends = sentence_ends(first_paragraph);
  for (std::size_t i = 1; i + 1 < ends.size() && lines_in(text) > most; ++i) {
    if (message.size() - ends[i] > most * kPageWidth && i + 2 < ends.size()) continue;
    text = indented(message.substr(0, ends[0]) + " [...]" + message.substr(ends[i]), kNameColumn);
  }
  if (lines_in(text) <= most + spare || first_paragraph == message)
    return capped(text, most + spare);
  return abridged(first_paragraph, most, spare) +
         indented("'squall check' prints the rest.", kNameColumn);
}

// The first line of the message if it is short, or else its first sentence.
std::string gist_of(std::string message) {
  message.erase(std::min(message.find('\n'), message.size()));
  if (message.size() > 2 * kPageWidth) message.erase(sentence_ends(message).front());
  return shortened(printable(message), kLongestSentence);
}

// The wrong lines, and their neighbours if there is room for them.
std::string excerpt_in(std::size_t room, const CheckResult& check,
                       const std::filesystem::path& folder) {
  for (const Context context : {Context{.before = 2, .after = 1}, {.before = 1, .after = 1}}) {
    std::string text = Excerpts(folder, context).text_for(check);
    if (lines_in(text) <= room) return text;
  }
  return capped(Excerpts(folder, {.before = 0, .after = 0}).text_for(check), room);
}

std::string names_of(const std::vector<const CheckResult*>& checks) {
  std::string text;
  for (const CheckResult* check : checks)
    text += (text.empty() ? "" : ", ") + check->name;
  return text;
}

std::string names_on_one_line(std::vector<const CheckResult*> checks) {
  std::string text = names_of(checks);
  for (std::size_t more = 1; text.size() > kPageWidth - kNameColumn; ++more) {
    checks.pop_back();
    text = fmt::format("{} and {} more", names_of(checks), more);
  }
  return text;
}

std::string row(Verdict verdict, const std::string& text, bool colour) {
  return fmt::format("  {}  {}\n", verdict_text(verdict, 7, colour), hanging(text, kNameColumn));
}

std::string numbers_text(const checks::Numbers& numbers) {
  return indented(
      fmt::format(
          "{:.1f} s, {} and {} between {}{}", numbers.seconds,
          evidence::count(numbers.messages, "message"), evidence::count(numbers.bytes, "byte"),
          evidence::count(numbers.peers, "node"),
          numbers.committed == 0
              ? ""
              : ", " + evidence::count(numbers.committed, "entry", "entries") + " committed"),
      2);
}

std::string note_rows(const checks::Result& result) {
  std::string out;
  for (const std::string& note : result.operations.notes())
    out += padded("  note", kNameColumn) + hanging(note, kNameColumn) + '\n';
  // Other verdicts need the room for their evidence.
  if (result.verdict == Verdict::pass) {
    std::vector<std::string> notes = checks::suspension_notes(checks::ledger_of(result.checks));
    for (const CheckResult& check : result.checks) {
      // The rows "as documented" have these.
      if (!check.documented.empty()) continue;
      std::ranges::move(checks::allowance_notes(check.ledger), std::back_inserter(notes));
    }
    for (const std::string& note : notes)
      out += padded("  note", kNameColumn) + hanging(note, kNameColumn) + '\n';
  }
  for (const checks::Growth& growth : result.growth)
    out += padded("  note", kNameColumn) + hanging(growth.text, kNameColumn) + '\n';
  return out;
}

std::string documented_rows(const std::vector<checks::Amount>& amounts) {
  std::string out;
  for (const checks::Amount& amount : amounts)
    out += indented("as documented: " + checks::text_of(amount), kNameColumn);
  return out;
}

std::string account_of_pass(const checks::Result& result, bool colour) {
  const auto passed = with_verdict(result, Verdict::pass);
  const checks::Numbers& numbers = result.numbers;
  std::string tested =
      fmt::format("{} on {}: {:.1f} s, {}", evidence::count(passed.size(), "check"),
                  evidence::count(numbers.peers, "node"), numbers.seconds,
                  evidence::count(numbers.messages, "message"));
  if (numbers.committed > 0) tested += ", " + evidence::count(numbers.committed, "commit");
  std::string out = row(Verdict::pass, tested, colour);
  const auto passed_about = [&passed](unsigned subject) {
    return std::ranges::find_if(
        passed, [subject](auto* one) { return checks::is_about(one->name, subject); });
  };
  const auto tests = passed_about(checks::about::kTests);
  const auto not_applicable = with_verdict(result, Verdict::not_applicable);
  if (tests != passed.end()) out += row(Verdict::pass, "tests: " + (*tests)->saw, colour);
  const auto points = passed_about(checks::about::kPoints);
  if (points != passed.end()) out += row(Verdict::pass, "reached " + (*points)->saw, colour);
  // If tests stand in for a driver, the caller says in plain words what that leaves unchecked.
  if (!not_applicable.empty() && (tests == passed.end() || result.operations.longest_outage)) {
    out += row(Verdict::not_applicable, names_on_one_line(not_applicable), colour);
  }
  return out + documented_rows(documented_in(result));
}

// One line for each further failure, and one for the checks that are unknown.
std::string consequences(const std::vector<Problem>& found, bool colour) {
  std::string out;
  std::size_t failures = 0;
  std::vector<const CheckResult*> unknown;
  for (std::size_t i = 1; i < found.size(); ++i) {
    const CheckResult& check = *found[i].check;
    if (check.verdict == Verdict::unknown) {
      unknown.push_back(&check);
    } else if (++failures <= kMostConsequences) {
      if (found[i].is_further && !found[i - 1].is_further) out += "  Also violated:\n";
      if (failures == 1 && !found[i].is_further) {
        const bool is_earlier = found[i].at && found[i].at < found[0].at;
        out +=
            is_earlier ? "  Perhaps as a consequence:\n" : "  Later, perhaps as a consequence:\n";
      }
      out += row(Verdict::fail, found[i].heading(), colour);
      // No other line tells the cause of this crash.
      if (checks::is_about(check.name, checks::about::kCrashes) && !check.broken.empty() &&
          !check.broken.front().detail.empty())
        out += capped(indented(check.broken.front().detail, kNameColumn), 3);
    }
  }
  if (failures > kMostConsequences) {
    out += indented(fmt::format("and {} more", failures - kMostConsequences), kNameColumn);
  }
  return unknown.empty() ? out : out + row(Verdict::unknown, names_on_one_line(unknown), colour);
}

}  // namespace

std::string clue_rows(const checks::Result& result) {
  std::string out = result.why.empty() ? "" : "  Why, from the servers' messages:\n";
  for (const checks::Clue& clue : result.why)
    out +=
        fmt::format("{:9.3f}  {}\n", squall::in_seconds(clue.at), hanging(clue.text, kNameColumn));
  return out;
}

std::string short_account(const checks::Result& result, const std::filesystem::path& folder,
                          bool colour, std::size_t most) {
  const std::vector<Problem> found = problems(result, folder);
  if (found.empty()) return account_of_pass(result, colour) + note_rows(result);
  const CheckResult& first = *found.front().check;
  std::string out = row(first.verdict, found.front().heading(), colour);
  std::string rest = consequences(found, colour);
  const std::size_t passed = with_verdict(result, Verdict::pass).size();
  if (passed > 0) rest += row(Verdict::pass, evidence::count(passed, "check"), colour);
  rest += note_rows(result) + numbers_text(result.numbers);
  const auto room = [&] { return std::max(most, kLeastAccount) - lines_in(out) - lines_in(rest); };
  out += abridged(first.message, room() - kLeastExcerpt, kLeastExcerpt);
  // The clues say more than the lines that happen to precede the failure.
  if (!result.why.empty()) return out + clue_rows(result) + rest;
  if (!folder.empty() && room() > 1) out += excerpt_in(room(), first, folder);
  return out + rest;
}

std::string full_account(const checks::Result& result, const std::filesystem::path& folder,
                         bool colour) {
  const std::size_t inapplicable = with_verdict(result, Verdict::not_applicable).size();
  const auto is_listed = [inapplicable](const CheckResult& check) {
    return check.verdict != Verdict::not_applicable || inapplicable <= kMostInapplicable;
  };
  std::size_t width = 0;
  for (const CheckResult& check : result.checks)
    width = std::max(width, is_listed(check) ? check.name.size() : 0);
  std::string out;
  for (const CheckResult& check : result.checks) {
    if (!is_listed(check)) continue;
    out += fmt::format("  {}  {}", verdict_text(check.verdict, 7, colour), check.name);
    if (!check.saw.empty()) {
      out.append(width + 2 - check.name.size(), ' ');
      out += hanging(check.saw, kNameColumn + width + 2);
    }
    out += '\n';
  }
  if (inapplicable > kMostInapplicable)
    out += row(Verdict::not_applicable, fmt::format("{} checks; --json names them", inapplicable),
               colour);
  out += documented_rows(documented_in(result)) + note_rows(result);
  std::optional<Excerpts> excerpts;
  if (!folder.empty()) excerpts.emplace(folder, Context{});
  for (const Problem& problem : problems(result, folder)) {
    const CheckResult& check = *problem.check;
    out += '\n' + row(check.verdict, problem.heading(), colour);
    if (!check.message.empty()) out += indented(check.message, kNameColumn);
    if (excerpts) out += excerpts->text_for(check);
  }
  return result.why.empty() ? out : out + '\n' + clue_rows(result);
}

// An impossible step, a node that was ended from outside or damaged evidence leaves other checks
// with nothing to judge. The reader needs the cause.
std::ptrdiff_t rank_of_unknown(std::string_view check) {
  using namespace checks::about;
  constexpr std::array kCauses{kDeclaredEvidence, kSteps, kCrashes, kEvidenceFiles};
  return std::ranges::find(kCauses, checks::traits_of(check).subject) - kCauses.begin();
}

Reason reason_for(const checks::Result& result, const std::filesystem::path& folder) {
  const std::vector<Problem> found = problems(result, folder);
  if (result.verdict == Verdict::pass) return {};
  if (found.empty()) return {"checks", "checks: none of the chosen checks applies", {}};
  const CheckResult& first = *found.front().check;
  const std::string& line = first.gist.empty() ? first.message : first.gist;
  return {first.name, fmt::format("{}: {}", first.name, gist_of(line)), found.front().where()};
}

}  // namespace report
