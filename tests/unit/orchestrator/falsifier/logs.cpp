// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/falsifier/logs.h"

#include <fstream>

#include <fmt/format.h>

#include "proxy/wire/log_line.h"

namespace falsifier {
namespace {

namespace fs = std::filesystem;

constexpr const char* kFaults = "faults.jsonl";
constexpr std::string_view kCounts = "\"lines\":{";

Lines read_lines(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  Lines lines;
  for (std::string line; std::getline(in, line);)
    lines.push_back(line.substr(0, line.rfind(",\"seq\":")) + '}');
  return lines;
}

void write_lines(const fs::path& path, const Lines& lines) {
  std::string text;
  std::uint64_t seq = 0;
  for (const std::string& line : lines)
    proxy::append_log_line(text, line, ++seq);
  std::ofstream(path, std::ios::binary | std::ios::trunc) << text;
}

// Gives the line `logs_closed` the number of lines that the logs have.
void count_lines(Logs& logs) {
  Lines& faults = logs[kFaults];
  if (faults.empty() || event_of(faults.back()) != "logs_closed") return;
  std::string counts;
  for (const auto& [name, lines] : logs) {
    if (name != kFaults)
      counts += fmt::format("{}\"{}\":{}", counts.empty() ? "" : ",", name, lines.size());
  }
  std::string& last = faults.back();
  last = last.substr(0, last.find(kCounts) + kCounts.size()) + counts + "}}";
}

}  // namespace

std::string event_of(const std::string& line) {
  constexpr std::string_view kEvent = "\"event\":\"";
  const std::size_t start = line.find(kEvent);
  if (start == std::string::npos) return {};
  const std::size_t word = start + kEvent.size();
  return line.substr(word, line.find('"', word) - word);
}

Logs read_logs(const fs::path& run) {
  Logs logs;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(run)) {
    if (entry.path().extension() != ".jsonl") continue;
    logs[entry.path().lexically_relative(run).string()] = read_lines(entry.path());
  }
  return logs;
}

void write_logs(const fs::path& run, const Logs& logs, const Logs& written) {
  Logs counted = logs;
  count_lines(counted);
  for (const auto& [name, lines] : counted) {
    const auto before = written.find(name);
    if (name == kFaults || before == written.end() || before->second != lines)
      write_lines(run / name, lines);
  }
  for (const auto& [name, lines] : written)
    if (!logs.contains(name)) fs::remove(run / name);
}

}  // namespace falsifier
