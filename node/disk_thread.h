// SPDX-License-Identifier: Apache-2.0
// Writes to the log on a separate thread, so that the event loop continues during a sync. Writes
// that are submitted during a sync form the next batch and share one sync.
#pragma once

#include <condition_variable>
#include <exception>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "node/storage/wal.h"
#include "proxy/edge/descriptor.h"

namespace node {

class DiskThread {
 public:
  // Opens the log (see Wal) in the calling thread. Throws DiskError.
  DiskThread(Directory& directory, const Recovered& recovered,
             std::uint64_t rewrite_from = kRewriteSize);
  // Completes all submitted writes, like finish(), but ignores errors.
  ~DiskThread();
  DiskThread(const DiskThread&) = delete;
  DiskThread& operator=(const DiskThread&) = delete;

  // Returns once all submitted writes are durable, and ends the thread. Throws the thread's error.
  void finish();

  // Never waits for the disk.
  void submit(raft::Write write);

  // Becomes readable when pop_completed() or rethrow_error() has news.
  int event_fd() const { return event_.get(); }
  // The newest write that has become durable since the last call. All earlier writes are durable
  // too.
  std::optional<raft::WriteId> pop_completed();
  // Throws the error that stopped the thread, if there is one. No write becomes durable after it.
  void rethrow_error();

 private:
  void end();
  void run();
  bool await_batch();
  void signal_event();

  Wal wal_;  // used by the thread only
  proxy::Descriptor event_;
  std::vector<raft::Write> batch_;  // used by the thread only

  std::mutex mutex_;  // guards the members below, except thread_
  std::condition_variable submitted_;
  std::vector<raft::Write> queue_;
  std::optional<raft::WriteId> completed_;
  std::exception_ptr error_;
  bool ending_ = false;

  std::thread thread_;  // the last member: it starts after all others are constructed
};

}  // namespace node
