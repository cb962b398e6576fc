// SPDX-License-Identifier: Apache-2.0
// The runs in progress, as a table at the bottom of the terminal. Forked workers write their
// progress into memory that they share with this process.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "orchestrator/engine/run_scenario.h"

namespace engine {

class LiveTable {
 public:
  // For at most `jobs` runs at a time. Throws std::system_error.
  explicit LiveTable(std::size_t jobs);
  ~LiveTable();
  LiveTable(const LiveTable&) = delete;
  LiveTable& operator=(const LiveTable&) = delete;

  // Call add() before the worker of the task is forked.
  void add(std::uint64_t task, std::string scenario);
  RunProgress& progress_of(std::uint64_t task) { return *rows_.at(task).progress; }
  void remove(std::uint64_t task) { rows_.erase(task); }

  // Replaces the table on stderr, which must be a terminal. Rows that do not fit are left out.
  void draw(const std::string& footer);
  // Call it before anything else is printed.
  void erase();

 private:
  struct Row {
    std::string scenario;
    RunProgress* progress = nullptr;
  };
  std::string pop_eraser();

  std::size_t bytes_;
  void* shared_;
  std::map<std::uint64_t, Row> rows_;  // by task
  std::size_t drawn_ = 0;              // lines on the terminal
};

}  // namespace engine
