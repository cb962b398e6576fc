// SPDX-License-Identifier: Apache-2.0
#include "node/disk_thread.h"

#include <utility>

#include <sys/eventfd.h>
#include <unistd.h>

namespace node {

DiskThread::DiskThread(Directory& directory, const Recovered& recovered, std::uint64_t rewrite_from)
    : wal_(directory, recovered, rewrite_from),
      event_(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC), "eventfd"),
      thread_([this] { run(); }) {}

DiskThread::~DiskThread() {
  end();
}

void DiskThread::finish() {
  end();
  rethrow_error();
}

void DiskThread::end() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    ending_ = true;
  }
  submitted_.notify_one();
  thread_.join();
}

void DiskThread::submit(raft::Write write) {
  {
    const std::lock_guard lock(mutex_);
    queue_.push_back(std::move(write));
  }
  submitted_.notify_one();
}

std::optional<raft::WriteId> DiskThread::pop_completed() {
  std::uint64_t count = 0;
  // Reset the event before reading completed_, so that a write that completes in between makes the
  // descriptor readable again. Reading fails if no event is pending, which is fine.
  [[maybe_unused]] const ssize_t got = ::read(event_.get(), &count, sizeof count);
  const std::lock_guard lock(mutex_);
  return std::exchange(completed_, std::nullopt);
}

void DiskThread::rethrow_error() {
  const std::lock_guard lock(mutex_);
  if (error_) std::rethrow_exception(error_);
}

void DiskThread::run() {
  try {
    while (await_batch()) {
      for (const raft::Write& write : batch_)
        wal_.append(write);
      wal_.sync();
      {
        const std::lock_guard lock(mutex_);
        completed_ = batch_.back().id;
      }
      signal_event();
    }
  } catch (const std::exception&) {
    {
      const std::lock_guard lock(mutex_);
      error_ = std::current_exception();
    }
    signal_event();
  }
}

// Waits for writes and moves them all into batch_. Returns false when the thread should end.
bool DiskThread::await_batch() {
  batch_.clear();
  std::unique_lock lock(mutex_);
  submitted_.wait(lock, [this] { return ending_ || !queue_.empty(); });
  std::swap(batch_, queue_);
  return !batch_.empty();
}

void DiskThread::signal_event() {
  const std::uint64_t one = 1;
  // Fails only if the counter overflows its 64 bits.
  [[maybe_unused]] const ssize_t written = ::write(event_.get(), &one, sizeof one);
}

}  // namespace node
