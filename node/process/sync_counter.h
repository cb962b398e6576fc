// SPDX-License-Identifier: Apache-2.0
// Counts the syncs of a server's log in shared memory. The supervisor counts each before the
// syscall returns, so the node's host can put syncs and packets in order without comparing clocks.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>

namespace node {

// The most that a server has done to a file outside its state folder.
enum class FilesElsewhere : std::uint8_t { none, written, synced };

// The functions throw std::system_error.
class SyncCounter {
 public:
  // The file lasts as long as the result. Null for an empty path.
  static std::unique_ptr<SyncCounter> create(const std::filesystem::path& file);
  // Null if there is no such file.
  static std::unique_ptr<const SyncCounter> open(const std::filesystem::path& file);
  ~SyncCounter();
  SyncCounter(const SyncCounter&) = delete;
  SyncCounter& operator=(const SyncCounter&) = delete;

  void advance_to(std::uint64_t syncs, std::chrono::microseconds now);
  // As in ChangeMarks.
  struct Marks {
    std::uint64_t written = 0;
    std::uint64_t durable = 0;
  };
  void set_marks(Marks marks);
  Marks marks() const;
  void note_elsewhere(FilesElsewhere done);
  std::uint64_t count() const;
  FilesElsewhere elsewhere() const;
  // The time of the sync that followed so many, or of a later one if that is long ago.
  std::chrono::microseconds time_after(std::uint64_t syncs) const;

 private:
  struct Page;
  SyncCounter(const std::filesystem::path& file, bool creates);

  std::filesystem::path own_file_;
  Page* page_ = nullptr;
};

}  // namespace node
