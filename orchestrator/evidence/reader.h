// SPDX-License-Identifier: Apache-2.0
// Reads the evidence files of a run. `kill -9` may tear the line that a process is writing. The
// reader skips such a line: it is either the last one and has no newline, or the first line of the
// next incarnation follows it directly. Any other line that docs/reference/evidence.md doesn't
// allow is damage, for example one with a wrong number or checksum. The reader then returns no more
// events of that file. So the events that it does return are a prefix of those that were written,
// and no check sees a node that looks faulty because a line is missing. Folders of earlier releases
// give the same events (format.h).
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/evidence/event_queue.h"
#include "orchestrator/evidence/events.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/evidence/format_1.h"
#include "orchestrator/evidence/history_order.h"
#include "orchestrator/evidence/line_reader.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/json/json_record.h"
#include "proxy/wire/result.h"

namespace evidence {

class MemoryLogs;

// Reads the events of one file. Event is NodeEvent, Operation, FaultEvent or NetworkEvent.
template <class Event>
class EventReader {
 public:
  // `folder` is the run's folder and `file` a number as in Where. A missing file has no events.
  // Neither has one of a newer format, and result() says so.
  EventReader(const std::filesystem::path& folder, std::uint32_t file, ReadCounter reads = nullptr)
      : EventReader(folder, file, std::move(reads), format_of(folder)) {}
  EventReader(const std::filesystem::path& folder, std::uint32_t file, ReadCounter reads,
              Format format);
  // These events have no text(), and none can be skipped.
  explicit EventReader(EventQueue<Event>& queue) : lines_({}), file_(0), queue_(&queue) {}

  // The next event, valid until the next call. Null at the end of the file and at damage.
  const Event* next();
  // The event that next() will return. Null like next().
  const Event* peek() {
    if (queue_ == nullptr) return peek_in_file();
    if (!peeked_) take_from_queue();
    return peeked_ ? taken_ : nullptr;
  }
  // Skips lines without reading them, so that the next one is `line` or a later one. Call it before
  // the first next().
  void skip_to(std::uint32_t line);
  // The caller found that the last event can't be right. Its line counts as damaged.
  void reject(const std::string& why);
  // An error names the damaged line and what is wrong with it.
  const squall::Result<void>& result() const { return result_; }
  std::uint64_t lines() const { return line_; }
  // The line of the event that next() returned last, without its newline.
  std::string_view text() const { return text_; }
  // Null unless the file has format 1.
  const Format1Decoder* format_1() const { return format_1_.get(); }

 private:
  const Event* peek_in_file();
  void take_from_queue();
  bool read_line();
  squall::Result<void> check_line();
  squall::Result<void> decode_line();
  squall::Result<void> check_sequence() const;

  LineReader lines_;
  std::string_view text_;
  std::uint32_t file_;
  EventQueue<Event>* queue_ = nullptr;  // in place of `lines_`
  const Event* taken_ = nullptr;        // in place of `event_`
  std::uint32_t line_ = 0;
  json::JsonRecord record_;
  std::unique_ptr<Format1Decoder> format_1_;
  bool needs_upgrade_ = false;
  Event event_;
  bool peeked_ = false;   // `event_` was not returned yet
  bool skipped_ = false;  // the lines before the next one are unknown
  bool torn_ = false;     // the line follows the torn one of an earlier incarnation
  // Of the last event of a node.
  std::uint32_t incarnation_ = 0;
  Time at_{};
  squall::Result<void> result_;
};

struct Damage {
  std::vector<std::string> found;  // damaged lines and missing files
  std::uint64_t lines = 0;         // read from all files
};

// Reads all events of a run.
class RunReader {
 public:
  // Throws std::runtime_error if the folder is not the folder of a run, or has a newer format.
  explicit RunReader(std::filesystem::path folder);
  // Reads what `logs` has published.
  explicit RunReader(MemoryLogs& logs);

  // Whether the events so far have this fact wherever it matters.
  bool records(Fact fact) const;

  // Passes the events written since the last call to `observer`, a short time of the run after the
  // other: of each time first the orchestrator's files, then one node after the other, then
  // Observer::on_caught_up(). If a client's request was written before a node handled it, its event
  // comes first here, too.
  void read(Observer& observer) { read_before(Time::max(), observer); }
  // Like read(), while the files grow: they are complete only before `written`. It stops at the
  // first span of time that may be incomplete, so the order of events is that of one read().
  void read_before(Time written, Observer& observer);
  // To be called when the run is over. A missing node log is not reported: only the caller knows
  // whether the node was ready and must have one.
  Damage damage() const;
  // See HistoryOrder.
  std::string client_without_outcome() const { return order_.client_without_outcome(); }

 private:
  // The time of the earliest event that is left; nullopt if there is none.
  std::optional<Time> next_time();
  void pass_until(Time limit, Observer& observer);
  void pass(const NodeEvent& event, Observer& observer);
  void on_fault(const FaultEvent& event);
  void close_format_1(Observer& observer);

  RunFolder folder_;  // empty for logs in memory
  Format format_;
  ReadCounter reads_ = std::make_shared<std::uint64_t>();
  EventReader<FaultEvent> faults_;
  EventReader<Operation> history_;
  EventReader<NetworkEvent> network_;
  std::map<NodeId, EventReader<NodeEvent>> nodes_;
  HistoryOrder order_;
  std::vector<NodeKilled> wipes_;  // of nodes that have not started since
  std::optional<LogsClosed> closed_;
  Time last_fault_at_{};
  std::optional<Format1Run> format_1_run_;
};

}  // namespace evidence
