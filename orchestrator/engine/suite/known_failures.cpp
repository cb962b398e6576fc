// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/known_failures.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <functional>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/output/crash_identity.h"
#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/combinations.h"
#include "orchestrator/scenario/encodings.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/yaml_tree.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/strings.h"

namespace engine {
namespace {

constexpr std::string_view kWhen = "when ";
constexpr std::string_view kPanicLine = "panic:";

bool has_panic_as_detail(const checks::BrokenRule& broken) {
  const bool is_of_sanitizer =
      broken.rule == checks::kForbiddenText.id &&
      (broken.detail.contains("Sanitizer") || broken.detail.contains(": runtime error"));
  return is_of_sanitizer || broken.rule == checks::kCrashed.id ||
         broken.rule == checks::kClerksFailed.id;
}

bool is_digit_at(std::string_view text, std::size_t at) {
  return at < text.size() && std::isdigit(static_cast<unsigned char>(text[at])) != 0;
}

// As it comes back from a line of a file.
std::string as_in_entry(std::string_view detail) {
  std::string text = report::printable(detail);
  return text.erase(text.find_last_not_of(' ') + 1).erase(0, text.find_first_not_of(' '));
}

// The extension tells a scenario from a fault of the same name.
bool names_scenario(const std::string& word, std::string_view path) {
  const std::filesystem::path end = std::filesystem::path(word).lexically_normal();
  const auto ends_so = [&end](std::string_view one) {
    return one == end.string() || one.ends_with('/' + end.string());
  };
  const auto with_parts = scenario::file_with_parts_of(path);
  return end.has_extension() && (ends_so(path) || (with_parts && ends_so(with_parts->string())));
}

}  // namespace

BrokenRules rules_broken_in(const checks::Result& result, std::string_view first_check) {
  BrokenRules all;
  for (const checks::CheckResult& check : result.checks) {
    if (check.verdict != checks::Verdict::fail) continue;
    all.insert(check.name == first_check ? all.begin() : all.end(), check.broken.begin(),
               check.broken.end());
  }
  return all;
}

std::string signature_of(const checks::BrokenRule& broken) {
  return broken.detail.empty() ? broken.rule : fmt::format("{}: {}", broken.rule, broken.detail);
}

void add_rules(proxy::JsonLine& line, const BrokenRules& broken, bool is_known) {
  const checks::BrokenRule first = broken.empty() ? checks::BrokenRule{} : broken.front();
  line.field("rule", first.rule).field("detail", first.detail);
  line.array("rules", broken, std::mem_fn(&checks::BrokenRule::rule)).field("known", is_known);
}

squall::Result<void> KnownFailures::add_list(std::string_view list) {
  while (true) {
    const std::size_t comma = list.find(',');
    if (auto added = add_rule(list.substr(0, comma)); !added || comma == list.npos) return added;
    if (!entries_.back().detail.empty()) {
      entries_.pop_back();
      return add_rule(list);
    }
    list.remove_prefix(comma + 1);
  }
}

squall::Result<void> KnownFailures::add_rule(std::string_view text) {
  if (text.starts_with(kWhen)) return add_narrowed(text.substr(kWhen.size()));
  const std::string_view id = text.substr(0, text.find(": "));
  if (checks::find_rule(id) != nullptr) {
    const std::string detail = id == text ? "" : as_in_entry(text.substr(id.size() + 1));
    entries_.push_back({std::string(id), false, {}, detail});
    return {};
  }
  std::vector<std::string_view> ids;
  std::vector<std::string_view> of_check;
  for (const checks::Rule* rule : checks::all_rules()) {
    ids.push_back(rule->id);
    if (rule->check() == id) of_check.push_back(rule->id);
  }
  if (!of_check.empty()) {
    return squall::Error{
        fmt::format("'{}' is a check; name one of its rules: {}", id, fmt::join(of_check, ", "))};
  }
  const std::string hint = scenario::did_you_mean(id, ids);
  return squall::Error{fmt::format("no rule has the id '{}'{}", report::brief(id, 80),
                                   hint.empty() ? "; 'squall explain rules' lists them" : hint)};
}

squall::Result<void> KnownFailures::add_panic(std::string_view text) {
  // An end without words is the only detail in which a number counts.
  const bool is_bare_end = (text.starts_with("signal ") || text.starts_with("exit code ")) &&
                           text.find_first_not_of("0123456789", text.rfind(' ') + 1) == text.npos &&
                           std::ranges::count(text, ' ') == (text.starts_with('s') ? 1 : 2);
  const std::string words = is_bare_end ? std::string(text) : node::without_values(text);
  const auto is_letter = [](unsigned char c) {
    return c >= 0x80 || (std::isalpha(c) != 0 && c != 'N');
  };
  if (std::ranges::none_of(words, is_letter))
    return squall::Error{
        fmt::format("the text of a panic needs a word, found '{}'", report::brief(text))};
  entries_.push_back({words, true});
  return {};
}

squall::Result<void> KnownFailures::add_lines(std::string_view text) {
  if (text.size() > scenario::kMaxFileBytes)
    return squall::Error{
        fmt::format("the file is larger than {} MiB", scenario::kMaxFileBytes >> 20)};
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);  // a byte order mark
  const squall::Result<std::string> decoded = scenario::as_utf8_lines(std::string(text));
  if (!decoded) return squall::Error{decoded.error()};
  std::istringstream lines(*decoded);
  int number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    constexpr std::string_view kNoBreakSpace = "\xC2\xA0";  // as text from a web page has it
    line = squall::replaced(line, kNoBreakSpace, " ");
    line.erase(line.find_last_not_of(" \t\r") + 1).erase(0, line.find_first_not_of(" \t"));
    if (line.empty() || line.starts_with('#')) continue;
    const bool is_panic = line.starts_with(kPanicLine);
    if (is_panic) line.erase(0, line.find_first_not_of(" \t", kPanicLine.size()));
    if (const auto added = is_panic ? add_panic(line) : add_rule(line); !added)
      return squall::Error{fmt::format("line {}: {}", number, added.error())};
  }
  return {};
}

squall::Result<void> KnownFailures::add_narrowed(std::string_view text) {
  const std::size_t colon = text.find(": ");
  std::istringstream words{std::string(text.substr(0, colon))};
  const std::vector<std::string> needs{std::istream_iterator<std::string>(words), {}};
  const std::size_t begin = colon == text.npos ? colon : text.find_first_not_of(' ', colon + 1);
  if (begin == text.npos || needs.empty() || text.substr(begin).starts_with(kWhen))
    return squall::Error{"write it as in 'when RANGES=past kill: set.lost_write'"};
  text.remove_prefix(begin);
  auto added = text.starts_with(kPanicLine)
                   ? add_panic(text.substr(
                         std::min(text.size(), text.find_first_not_of(' ', kPanicLine.size()))))
                   : add_rule(text);
  if (added) entries_.back().needs = needs;
  return added;
}

KnownFailures KnownFailures::for_run(const std::vector<std::string>& options,
                                     const std::vector<std::string>& faults,
                                     std::string_view path) const {
  KnownFailures known = *this;
  for (Entry& entry : known.entries_) {
    std::erase_if(entry.needs, [&](const std::string& word) {
      return std::ranges::contains(options, word) || std::ranges::contains(faults, word) ||
             names_scenario(word, path);
    });
  }
  return known;
}

bool KnownFailures::Entry::matches(const checks::BrokenRule& broken) const {
  if (!is_panic)
    return text == broken.rule && (detail.empty() || detail == as_in_entry(broken.detail));
  if (!has_panic_as_detail(broken)) return false;
  const std::string& panic = broken.detail;
  for (auto at = panic.find(text); at != std::string::npos; at = panic.find(text, at + 1)) {
    // raft.go:12 is not raft.go:120.
    if (!is_digit_at(text, text.size() - 1) || !is_digit_at(panic, at + text.size())) return true;
  }
  return false;
}

bool KnownFailures::lists(const checks::BrokenRule& broken) const {
  return std::ranges::any_of(
      entries_, [&](const Entry& entry) { return entry.needs.empty() && entry.matches(broken); });
}

bool KnownFailures::covers(const BrokenRules& broken) const {
  return !broken.empty() &&
         std::ranges::all_of(broken, [this](const auto& one) { return lists(one); });
}

std::optional<checks::Result> KnownFailures::news_in(const checks::Result& result,
                                                     std::string_view cause) const {
  const BrokenRules broken = rules_broken_in(result, cause);
  if (broken.empty() || !lists(broken.front()) || covers(broken)) return std::nullopt;
  checks::Result news = result;
  news.checks.clear();
  news.why.clear();  // the clues explain the cause
  for (const checks::CheckResult& check : result.checks) {
    if (check.verdict != checks::Verdict::fail || covers(check.broken)) continue;
    const auto is_new = [this](const checks::CheckResult& one) { return !lists(one.broken.at(0)); };
    const auto further = std::ranges::find_if(check.further, is_new);
    news.checks.push_back(is_new(check) || further == check.further.end() ? check : *further);
    news.checks.back().name = check.name;
    news.checks.back().further.clear();
  }
  return news;
}

BrokenRules KnownFailures::with_new_first(BrokenRules broken) const {
  std::ranges::stable_partition(broken, [this](const auto& one) { return !lists(one); });
  return broken;
}

std::string KnownFailures::unlisted_text(const BrokenRules& broken) const {
  std::string text;
  for (const checks::BrokenRule& one : broken) {
    // It is not wrapped, so that it can be copied.
    if (!empty() && !lists(one))
      text += fmt::format("not known: {}\n", signature_of({one.rule, as_in_entry(one.detail)}));
  }
  return text;
}

std::string KnownFailures::unused_text(const BrokenRules& seen) const {
  std::string text;
  for (const Entry& entry : entries_) {
    if (std::ranges::any_of(seen, [&](const auto& one) { return entry.matches(one); })) continue;
    text += report::indented(
        fmt::format("No failure matched the known {} '{}'.", entry.is_panic ? "panic" : "rule",
                    signature_of({entry.text, entry.detail})),
        0);
  }
  return text;
}

}  // namespace engine
