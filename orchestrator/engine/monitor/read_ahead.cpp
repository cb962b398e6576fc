// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/read_ahead.h"

#include <system_error>
#include <utility>

#include "proxy/edge/blocked_signals.h"

namespace engine {

ReadAhead::~ReadAhead() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void ReadAhead::read_before(raft::Time written) {
  if (const std::lock_guard lock(mutex_); task_) return;
  wait();
  try {
    if (!thread_.joinable()) {
      const proxy::BlockedSignals blocked;
      thread_ = std::thread([this] { serve(); });
    }
  } catch (const std::system_error&) {  // no thread is free
    return judge_.read_before(written);
  }
  {
    const std::lock_guard lock(mutex_);
    task_ = written;
  }
  changed_.notify_all();
}

checks::Judge& ReadAhead::wait() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return !task_; });
  if (error_) std::rethrow_exception(std::exchange(error_, nullptr));
  if (memory_ != nullptr) memory_->publish();
  return judge_;
}

void ReadAhead::serve() {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return task_ || is_ending_; });
    if (!task_) return;
    const raft::Time written = *task_;
    lock.unlock();
    try {
      judge_.read_before(written);
    } catch (...) {
      error_ = std::current_exception();
    }
    lock.lock();
    task_.reset();
    changed_.notify_all();
  }
}

}  // namespace engine
