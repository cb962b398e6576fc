// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/output_scanner.h"

#include <algorithm>

#include "node/hosts/server/user_tests/sdk_assertion.h"
#include "node/output/crash_identity.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr std::size_t kMaxScannedLine = 1 << 20;
constexpr std::size_t kMaxQuotedBytes = 500;
constexpr std::size_t kBytesBeforeMatch = 200;
constexpr std::string_view kUndefinedBehaviour = ": runtime error: ";

// These are forbidden for every kind. Go's race detector is ThreadSanitizer with another headline.
const std::vector<ForbiddenOutput>& sanitizer_reports() {
  static const std::vector<ForbiddenOutput> kReports{
      {"ERROR: AddressSanitizer"},  {"ERROR: LeakSanitizer"}, {"WARNING: ThreadSanitizer"},
      {"WARNING: MemorySanitizer"}, {"WARNING: DATA RACE"},   {std::string(kUndefinedBehaviour)}};
  return kReports;
}

// UBSan's text follows a place in the code, and not an address with its port. Go has the same words
// for a panic, from which the program may have recovered.
std::size_t find_report(std::string_view line, const ForbiddenOutput& report) {
  const std::size_t at = line.find(report.text);
  if (at == std::string_view::npos || report.text != kUndefinedBehaviour) return at;
  const std::string_view before = line.substr(0, at);
  const std::string_view file = before.substr(0, before.find_last_not_of(":0123456789") + 1);
  const std::string_view numbers = before.substr(file.size());
  const auto ends_file = [file](const char* suffix) { return file.ends_with(suffix); };
  const bool has_column =
      std::ranges::count(numbers, ':') == 2 && !ends_file(".go") && !ends_file(" ");
  const bool has_line =
      numbers.starts_with(':') &&
      (has_column ||
       std::ranges::any_of(std::array{".c", ".cc", ".cpp", ".cxx", ".h", ".hpp"}, ends_file));
  const bool is_place = has_line || before.ends_with("<unknown>");
  return is_place && !before.contains("panic") ? at : std::string_view::npos;
}

// Tells the reports of one sanitizer apart: by the error's type, and by its place if the line has
// it.
std::string name_of_report(std::string_view line, std::size_t at) {
  if (line.substr(at).starts_with(kUndefinedBehaviour)) {
    const std::size_t begin = line.rfind(' ', at) + 1;
    return without_values(
        line.substr(begin, line.find(':', at + kUndefinedBehaviour.size()) - begin));
  }
  line.remove_prefix(at);
  return without_values(line.substr(0, std::min(line.find(" on "), line.find(" (pid"))));
}

}  // namespace

void OutputScanner::fill_with(const OutputTail::Fill& fill) {
  for (const ForbiddenOutput& rule : forbidden_) {
    if (const std::string text = fill(rule.text); text != rule.text && !text.empty())
      filled_[&rule] = text;
  }
}

bool OutputScanner::wants_assertions() const {
  return std::ranges::any_of(forbidden_, &ForbiddenOutput::is_assertion);
}

std::vector<ForbiddenLine> OutputScanner::on_output(std::string_view bytes) {
  std::vector<ForbiddenLine> found;
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    unfinished_ += bytes.substr(0, end);
    bytes.remove_prefix(end == std::string_view::npos ? bytes.size() : end + 1);
    if (end == std::string_view::npos && unfinished_.size() < kMaxScannedLine) break;
    if (auto forbidden = on_line(unfinished_)) found.push_back(*std::move(forbidden));
    unfinished_.clear();
  }
  return found;
}

std::optional<ForbiddenLine> OutputScanner::on_line(std::string_view line) {
  // The kind's own rules come first, so that it can name faults that explain a report.
  for (const ForbiddenOutput& rule : forbidden_) {
    if (rule.is_assertion) continue;
    std::size_t at = line.find(rule.text);
    if (filled_.contains(&rule)) at = std::min(at, line.find(filled_.at(&rule)));
    if (at != std::string_view::npos) return excerpt(rule, rule.text, line, at);
  }
  for (const ForbiddenOutput& report : sanitizer_reports()) {
    const std::size_t at = find_report(line, report);
    if (at != std::string_view::npos) return excerpt(report, name_of_report(line, at), line, at);
  }
  // Only the summary of a report names its place.
  const std::size_t summary = line.find("SUMMARY: ");
  if (open_report_ != nullptr && summary != std::string_view::npos &&
      line.find("Sanitizer: ", summary) != std::string_view::npos)
    return excerpt(*open_report_, without_values(line.substr(summary)), line, summary);
  return std::nullopt;
}

std::optional<ForbiddenLine> OutputScanner::excerpt(const ForbiddenOutput& rule,
                                                    const std::string& name, std::string_view line,
                                                    std::size_t at) {
  const bool is_headline =
      rule.text.ends_with("Sanitizer") && name != rule.text && name.starts_with(rule.text);
  open_report_ = is_headline ? &rule : nullptr;
  if (!is_news(rule, name)) return std::nullopt;
  const std::string_view before = squall::last_bytes(line.substr(0, at), kBytesBeforeMatch);
  line.remove_prefix(at - before.size());
  return ForbiddenLine{&rule, name, std::string(squall::first_bytes(line, kMaxQuotedBytes))};
}

std::optional<ForbiddenLine> OutputScanner::on_sdk_line(std::string_view line) {
  const std::optional<SdkAssertion> assertion = read_sdk_assertion(line);
  if (!assertion) return std::nullopt;
  ++assertions_read_;
  if (assertion->state != SdkAssertion::State::failed) return std::nullopt;
  const std::string& message = assertion->message;
  const auto rule = std::ranges::find_if(forbidden_, [&message](const ForbiddenOutput& one) {
    return one.is_assertion &&
           (one.text == ForbiddenOutput::kAnyAssertion || message.contains(one.text));
  });
  if (rule == forbidden_.end() || !is_news(*rule, message)) return std::nullopt;
  return ForbiddenLine{&*rule, std::string(squall::first_bytes(message, kMaxQuotedBytes)),
                       assertion->place_and_details};
}

// An excused line must not hide a later one, which may have no excuse.
bool OutputScanner::is_news(const ForbiddenOutput& rule, const std::string& name) {
  constexpr std::uint64_t kMaxRepeats = 100;
  const std::uint64_t count = ++reported_[name];
  return count == 1 ||
         (!rule.explained_by.empty() && (count < kMaxRepeats || count % kMaxRepeats == 0));
}

}  // namespace node
