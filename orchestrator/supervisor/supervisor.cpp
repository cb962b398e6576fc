// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/supervisor.h"

#include <algorithm>
#include <condition_variable>
#include <list>
#include <mutex>
#include <thread>
#include <utility>

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>

#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/supervisor/disk_calls.h"
#include "orchestrator/supervisor/time/real_time_clock.h"
#include "proxy/edge/blocked_signals.h"
#include "raft/assert.h"

namespace supervisor {
namespace {

proxy::Descriptor new_event() {
  return {::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), "eventfd"};
}

Modes modes_of(const SupervisorSettings& settings) {
  return (settings.serves_disk ? kDiskFaults : 0) |
         (settings.serves_disk && settings.sees_reads ? kReadFaults : 0) |
         (settings.serves_clock ? kClockFaults : 0);
}

void clear_event(const proxy::Descriptor& event) {
  eventfd_t count = 0;
  ::eventfd_read(event.get(), &count);
}

}  // namespace

class Supervisor::Impl {
 public:
  explicit Impl(const SupervisorSettings& settings)
      : name_("the supervisor of " + settings.folder.string()),
        guards_answers_(settings.guards_answers),
        filter_(modes_of(settings)),
        disk_{StateFolder(settings.folder, {}, settings.private_dirs),
              node::Disk(settings.seed, settings.reports_calls)} {
    disk_.watch_syncs(settings.syncs);
    if (settings.serves_clock) clock_.emplace(settings.host);
    const proxy::BlockedSignals blocked;
    // The caller forks next. A thread that is still starting may hold a lock of the allocator,
    // which AddressSanitizer does not release in the child.
    std::unique_lock lock(mutex_);
    thread_ = std::thread([this] { run(); });
    began_.wait(lock, [this] { return has_begun_; });
  }

  ~Impl() {
    {
      const std::lock_guard lock(mutex_);
      is_ending_ = true;
    }
    ::eventfd_write(wake_.get(), 1);
    thread_.join();
  }

  bool enter() const noexcept { return filter_.enter(); }
  int descriptor() const { return news_.get(); }

  // Runs `act` on the disk, between two calls of the node.
  template <class Act>
  auto locked(const Act& act) {
    const std::lock_guard lock(mutex_);
    if (!failure_.empty()) throw evidence::HarnessError(failure_);
    try {
      return act(disk_.model);
    } catch (const std::exception& error) {  // a failed assertion is no verdict on the node
      throw evidence::HarnessError(name_ + " failed: " + error.what());
    }
  }

  // ---- These need the lock.

  // Lets the thread try all held calls again.
  void reconsider(bool delay_has_changed) {
    for (Request& request : held_)
      request.needs_delay = request.needs_delay || delay_has_changed;
    retries_all_ = true;
    ::eventfd_write(wake_.get(), 1);
  }

  void process_ended() {
    accept_listeners();
    if (disk_.process_ended()) {
      for (Listener& listener : listeners_)
        listener.is_cut_off = true;
    }
    if (clock_) clock_->reset();
    announce_reports();
    reconsider(false);
  }

  void write_back() { disk_.write_back(); }
  void wipe() { disk_.wipe(); }

  void set_clock(const node::SetClock& clock) {
    clock_.value().set(clock);
    ::eventfd_write(wake_.get(), 1);
  }

  void notice_signals() {
    if (clock_) clock_->notice_signals();
  }

  bool holds_calls() const {
    return std::any_of(held_.begin(), held_.end(), [](const auto& r) { return r.is_alive(); });
  }

  std::vector<node::DiskReport> pop_reports() {
    if (std::exchange(has_announced_, false)) clear_event(news_);
    return disk_.model.pop_reports();
  }

 private:
  static constexpr std::size_t kFirstListener = 3;  // among the watched descriptors

  void run() {
    std::unique_lock lock(mutex_);
    has_begun_ = true;
    began_.notify_one();
    try {
      while (!is_ending_)
        turn(lock);
    } catch (const std::exception& error) {
      failure_ = name_ + " failed: " + error.what();
      ::eventfd_write(news_.get(), 1);
    }
    // Without a listener each trapped call fails with ENOSYS, so no process hangs.
    held_.clear();
    clock_.reset();
    listeners_.clear();
    filter_.stop_receiving();
  }

  void turn(std::unique_lock<std::mutex>& lock) {
    watched_ = {
        {wake_.get(), POLLIN, 0}, {filter_.descriptor(), POLLIN, 0}, {timer_.get(), POLLIN, 0}};
    for (const Listener& listener : listeners_)
      watched_.push_back({listener.descriptor.get(), POLLIN, 0});
    const std::size_t end_of_listeners = watched_.size();
    if (clock_) clock_->watch(watched_);
    lock.unlock();
    ::poll(watched_.data(), watched_.size(), -1);
    lock.lock();

    if (watched_[0].revents != 0) clear_event(wake_);
    if (watched_[1].revents != 0) accept_listeners();
    retry_held();
    if (clock_) clock_->tend();
    if (clock_) clock_->report_unmodelled_to(disk_.model);
    // The main thread only appends listeners, so the first ones are those watched.
    auto listener = listeners_.begin();
    for (std::size_t i = kFirstListener; i < end_of_listeners; ++i) {
      RAFT_ASSERT(listener != listeners_.end() && listener->descriptor.get() == watched_[i].fd);
      if ((watched_[i].revents & POLLHUP) != 0) {  // all its processes have ended
        std::erase_if(held_, [&](const auto& request) { return request.listener == &*listener; });
        if (clock_) clock_->forget(*listener);
        listener = listeners_.erase(listener);
        continue;
      }
      if ((watched_[i].revents & POLLIN) != 0) receive(*listener);
      ++listener;
    }
    set_timer();
    announce_reports();
    check_invariants();
  }

  // They hold between two turns, whatever a supervised process does.
  void check_invariants() const {
    RAFT_ASSERT(has_announced_ || !disk_.model.has_reports());
    for (const Request& request : held_) {
      const auto is_its = [&request](const auto& one) { return &one == request.listener; };
      RAFT_ASSERT(std::ranges::any_of(listeners_, is_its));
      // A delay is served once. After it, only an order or a pipe makes the call wait.
      RAFT_ASSERT(!request.has_waited || request.due == node::kHangs);
    }
  }

  void accept_listeners() {
    while (std::optional<proxy::Descriptor> listener = filter_.take_listener()) {
      enable_sync_wakeup(*listener);
      listeners_.push_back({std::move(*listener), SignalTracer(filter_), guards_answers_});
    }
  }

  void receive(Listener& listener) {
    Request request{&listener};
    if (::ioctl(listener.descriptor.get(), SECCOMP_IOCTL_NOTIF_RECV, &request.notification) < 0) {
      // ENOENT: a signal has interrupted the call.
      if (errno != ENOENT && errno != EINTR) checked(-1, "receive a system call");
      return;
    }
    note_interruption(listener, request.notification.id);
    const SyscallRule& rule = rule_of(request);
    if (rule.handler != Handler::disk && rule.handler != Handler::transfers)
      return clock_.value().serve(request, rule);
    if (!attempt(request)) held_.push_back(request);
  }

  const SyscallRule& rule_of(const Request& request) const {
    const SyscallRule* const rule = filter_.rule_of(request.notification.data);
    RAFT_ASSERT(rule != nullptr);
    return *rule;
  }

  // The kernel numbers the calls, so a gap shows that a signal has interrupted one.
  void note_interruption(Listener& listener, std::uint64_t id) {
    const bool has_gap = std::exchange(listener.next_id, id + 1).value_or(id) != id;
    if (!has_gap || listener.is_cut_off || !listener.may_see_eintr) return;
    const std::string text =
        "call may have failed with EINTR, which Linux would not give: a signal handler lacks "
        "SA_RESTART, and squall cannot trace its process";
    if (listener.reported.insert(text).second)
      disk_.model.report({node::DiskEffect::differed, node::DiskCall::any, ".", text});
  }

  void retry_held() {
    const bool all = std::exchange(retries_all_, false);
    if (held_.empty()) return;
    const std::chrono::microseconds now = proxy::monotonic_now();
    for (auto request = held_.begin(); request != held_.end();) {
      const bool is_over =
          (all || request->wake_at() <= now) && (!request->is_alive() || attempt(*request));
      request = is_over ? held_.erase(request) : std::next(request);
    }
  }

  void set_timer() {
    std::chrono::microseconds due = clock_ ? clock_->wake_at() : node::kHangs;
    for (const Request& request : held_)
      due = std::min(due, request.wake_at());
    return due == node::kHangs ? timer_.disarm() : timer_.arm(due);
  }

  // Returns false if the call must wait.
  bool attempt(Request& request) {
    const Caller caller(static_cast<pid_t>(request.notification.pid));
    const Answer answer =
        disk_.serve(request, rule_of(request).call, caller, proxy::monotonic_now());
    if (answer.kind == Answer::Kind::hold) return false;
    disk_.publish_syncs(proxy::monotonic_now());
    send_answer(request, answer);
    return true;
  }

  void announce_reports() {
    if (disk_.model.has_reports() && !std::exchange(has_announced_, true))
      ::eventfd_write(news_.get(), 1);
  }

  const std::string name_;
  const bool guards_answers_;
  const proxy::Descriptor wake_ = new_event();  // for the thread
  const proxy::Descriptor news_ = new_event();  // for the main thread
  Filter filter_;

  std::mutex mutex_;
  DiskCalls disk_;
  std::optional<RealTimeClock> clock_;
  std::list<Listener> listeners_;
  std::list<Request> held_;  // oldest first
  bool retries_all_ = false;
  bool has_announced_ = false;
  std::condition_variable began_;
  bool has_begun_ = false;
  bool is_ending_ = false;
  std::string failure_;

  // Only the thread uses these two.
  proxy::TimerDescriptor timer_;
  std::vector<pollfd> watched_;
  std::thread thread_;
};

Supervisor::Supervisor(const SupervisorSettings& settings)
    : impl_(evidence::or_harness_error([&settings] { return std::make_unique<Impl>(settings); })) {}

Supervisor::~Supervisor() = default;

bool Supervisor::enter() const noexcept {
  return impl_->enter();
}

void Supervisor::order(const node::DiskOrder& order) {
  impl_->locked([&](node::Disk& disk) {
    disk.order(order);
    impl_->reconsider(std::holds_alternative<node::SlowDisk>(order));
  });
}

void Supervisor::process_started() {
  impl_->locked([](node::Disk& disk) { disk.process_started(); });
}

void Supervisor::process_stopping() {
  impl_->locked([this](node::Disk& disk) {
    disk.process_stopping();
    impl_->reconsider(true);
  });
}

void Supervisor::process_ended() {
  impl_->locked([this](node::Disk&) { impl_->process_ended(); });
}

void Supervisor::write_back() {
  impl_->locked([this](node::Disk&) { impl_->write_back(); });
}

void Supervisor::wipe() {
  impl_->locked([this](node::Disk&) { impl_->wipe(); });
}

void Supervisor::set_clock(const node::SetClock& clock) {
  impl_->locked([&](node::Disk&) { impl_->set_clock(clock); });
}

void Supervisor::notice_signals() {
  impl_->locked([this](node::Disk&) { impl_->notice_signals(); });
}

node::DiskExcuse Supervisor::excuse(bool copes_with_failed_syncs) const {
  return impl_->locked([=](node::Disk& disk) { return disk.excuse(copes_with_failed_syncs); });
}

bool Supervisor::holds_calls() const {
  return impl_->locked([this](node::Disk&) { return impl_->holds_calls(); });
}

int Supervisor::descriptor() const {
  return impl_->descriptor();
}

std::vector<node::DiskReport> Supervisor::pop_reports() {
  return impl_->locked([this](node::Disk&) { return impl_->pop_reports(); });
}

}  // namespace supervisor
