// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/disk_calls.h"

namespace supervisor {
namespace {

// The frequent calls.
bool moves_data(Syscall call) {
  return call == Syscall::write || call == Syscall::pwrite || call == Syscall::writev ||
         call == Syscall::pwritev || call == Syscall::pwritev2 || call == Syscall::read ||
         call == Syscall::readv;
}

Answer serve_if_reachable(Call& call) {
  const char* how = "by a program for another architecture";
  try {
    if (call.syscall != Syscall::foreign) return serve_call(call);
  } catch (const Unreachable&) {
    how = "by a process that forbids tracing";
  }
  const Request& request = call.request;
  if (request.is_alive()) {
    call.disk.undo().stop_tracking_all(how);
    // The node would seem to reply before its sync.
    if (call.disk.watches_syncs())
      call.report_once(node::DiskEffect::differed, ".",
                       std::string("syncs ") + how + " are hidden from squall");
  }
  return request.written ? Answer::of(request.written->bytes) : Answer::pass();
}

}  // namespace

Answer DiskCalls::serve(Request& request, Syscall syscall, const Caller& caller,
                        std::chrono::microseconds now, DiskPace pace) {
  const std::size_t held_files = folder.held();
  request.poll_again_at = node::kHangs;
  Call call{model, folder, request, syscall, caller, now, pace};
  const Answer answer = serve_if_reachable(call);
  if (syncs) syncs->note_elsewhere(request.listener->elsewhere);
  // Pruning searches the log, and a plain write ends no mention.
  const bool is_plain = moves_data(syscall) && !request.written;
  if (!is_plain || folder.held() != held_files) folder.prune(model.undo());
  return answer;
}

bool DiskCalls::process_ended() {
  const bool has_lost_power = model.process_ended(folder);
  folder.prune(model.undo());
  return has_lost_power;
}

void DiskCalls::wipe() {
  model.wiped();
  folder.wipe();
}

void DiskCalls::watch_syncs(const SyncWatch& watch) {
  model.watch_syncs(watch.files);
  syncs = node::SyncCounter::create(watch.counter);
}

void DiskCalls::publish_syncs(std::chrono::microseconds true_time) const {
  if (!syncs) return;
  syncs->set_marks({model.undo().written_mark(), model.undo().durable_mark()});
  syncs->advance_to(model.watched_syncs(), true_time);
}

}  // namespace supervisor
