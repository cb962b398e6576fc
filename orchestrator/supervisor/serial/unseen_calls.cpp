// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/unseen_calls.h"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include <dirent.h>
#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/utsname.h>

#include "orchestrator/supervisor/serial/address_layout.h"
#include "orchestrator/supervisor/serial/deterministic_syscalls.h"
#include "orchestrator/supervisor/socket_messages.h"

namespace supervisor {
namespace {

// The copy of the descriptor shares its position.
Answer list_directory(const Caller& caller, const Arguments& arguments) {
  const std::optional<Handle> folder = caller.fetch(static_cast<int>(arguments[0]));
  struct statfs system{};
  if (!folder || ::fstatfs(folder->get(), &system) != 0 || system.f_type == PROC_SUPER_MAGIC)
    return Answer::pass();
  const std::span<char> records = transfer_buffer(static_cast<unsigned>(arguments[2]));
  const ssize_t size = ::getdents64(folder->get(), records.data(), records.size());
  if (size <= 0) return size == 0 ? result_of(0) : Answer::pass();
  shuffle_directory_entries(records.first(static_cast<std::size_t>(size)));
  return result_of(
      caller.write(arguments[1], records.data(), static_cast<std::size_t>(size)) ? size : -EFAULT);
}

// Only the thread itself sees its node's host name.
void name_kernel(Tracee& tracee, std::uint64_t address) {
  const std::int64_t result = tracee.call(SYS_uname, {address, 0, 0, 0, 0, kFilterBypass});
  const Caller caller(tracee.tid());
  if (std::optional<utsname> names = result == 0 ? caller.load<utsname>(address) : std::nullopt) {
    std::strncpy(names->release, kVirtualKernelRelease, sizeof names->release);
    std::strncpy(names->version, kVirtualKernelBuild, sizeof names->version);
    caller.store(address, *names);
  }
  tracee.finish(result);
}

}  // namespace

void serve_unseen_call(const Request& request, Syscall call, const Filter& filter) try {
  const Caller caller(static_cast<pid_t>(request.notification.pid));
  const Arguments arguments = arguments_of(request.notification.data);
  if (call == Syscall::getdents) return send_answer(request, list_directory(caller, arguments));
  const std::optional<std::uint64_t> address =
      call == Syscall::mmap ? fixed_address_for(caller, arguments) : arguments[0];
  const std::unique_ptr<Tracee> tracee = address ? Tracee::of_held(request, &filter) : nullptr;
  if (!tracee) return send_answer(request, Answer::pass());
  if (call == Syscall::mmap) return tracee->finish(map_at(*tracee, arguments, *address));
  name_kernel(*tracee, *address);
} catch (const Unreachable&) {  // it has ended, or forbids inspection
  send_answer(request, Answer::pass());
}

void shuffle_directory_entries(std::span<char> records) {
  constexpr std::size_t kPositionAt = offsetof(dirent64, d_off);
  constexpr std::size_t kPositionBytes = sizeof(dirent64::d_off);
  std::vector<std::string> entries;
  for (std::size_t at = 0; at < records.size(); at += entries.back().size()) {
    std::uint16_t size = 0;
    std::memcpy(&size, &records[at + offsetof(dirent64, d_reclen)], sizeof size);
    entries.emplace_back(&records[at], size);
  }
  const std::string end = entries.back().substr(kPositionAt, kPositionBytes);
  std::ranges::sort(entries, {}, [](const std::string& entry) {
    const std::string_view name(&entry[offsetof(dirent64, d_name)]);
    return std::tuple(name != ".", name != "..", std::hash<std::string_view>()(name), name);
  });
  // A reader may go on from the position in the last record.
  entries.back().replace(kPositionAt, kPositionBytes, end);
  auto next = records.begin();
  for (const std::string& entry : entries)
    next = std::ranges::copy(entry, next).out;
}

}  // namespace supervisor
