// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/live_table.h"

#include <algorithm>
#include <cerrno>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "orchestrator/engine/suite/suite_report.h"
#include "orchestrator/report/wrap.h"

namespace engine {

LiveTable::LiveTable(std::size_t jobs)
    : bytes_(jobs * sizeof(RunProgress)),
      shared_(::mmap(nullptr, bytes_, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0)) {
  if (shared_ == MAP_FAILED) throw std::system_error(errno, std::generic_category(), "mmap");
}

LiveTable::~LiveTable() {
  erase();
  ::munmap(shared_, bytes_);
}

void LiveTable::add(std::uint64_t task, std::string scenario) {
  auto* free = static_cast<RunProgress*>(shared_);
  while (
      std::ranges::any_of(rows_, [free](const auto& row) { return row.second.progress == free; }))
    ++free;
  rows_[task] = {std::move(scenario), std::construct_at(free)};
}

// A line that wraps or scrolls away could not be erased.
void LiveTable::draw(const std::string& footer) {
  report::standard_error().print("");
  if (report::standard_error().kept_bytes() > 0) return;  // the terminal is stopped
  winsize size{};
  if (::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col < 8) size = {24, 80, 0, 0};
  std::vector<std::string> lines{"", progress_heading()};
  for (const auto& [task, row] : rows_) {
    if (lines.size() + 2 < size.ws_row) lines.push_back(progress_row(row.scenario, *row.progress));
  }
  lines.push_back(footer);
  std::string text = pop_eraser();
  for (const std::string& line : lines)
    text += report::shortened(line, size.ws_col - 1U) + "\n";
  drawn_ = lines.size();
  report::standard_error().print(text);
}

void LiveTable::erase() {
  report::standard_error().print(pop_eraser());
}

std::string LiveTable::pop_eraser() {
  return drawn_ == 0 ? "" : fmt::format("\r\x1b[{}A\x1b[J", std::exchange(drawn_, 0));
}

}  // namespace engine
