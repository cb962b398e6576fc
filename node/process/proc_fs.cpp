// SPDX-License-Identifier: Apache-2.0
#include "node/process/proc_fs.h"

#include <algorithm>

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>

#include "proxy/wire/numbers.h"

namespace node {
namespace {

template <class... Ids>
proxy::Descriptor open_in_proc(fmt::format_string<Ids...> pattern, Ids... ids) {
  std::array<char, 64> path{};
  fmt::format_to_n(path.data(), path.size() - 1, pattern, std::move(ids)...);
  const int fd = ::open(path.data(), O_RDONLY | O_CLOEXEC);
  return fd < 0 ? proxy::Descriptor() : proxy::Descriptor(fd, {});
}

std::optional<TaskStat> read_stat(const proxy::Descriptor& file) {
  std::array<char, 512> bytes{};  // enough for the fields of TaskStat
  const ssize_t size = ::read(file.get(), bytes.data(), bytes.size());
  if (size <= 0) return std::nullopt;
  return parse_stat({bytes.data(), static_cast<std::size_t>(size)});
}

}  // namespace

std::string_view stat_fields(std::string_view stat) {
  return stat.substr(stat.rfind(')') + 1);
}

std::optional<TaskStat> parse_stat(std::string_view stat) {
  // Counted from the state, which is field 3 of the man page.
  enum Field : std::uint8_t { state, ppid, utime = 11, stime, cutime, cstime, count };
  std::string_view rest = stat_fields(stat);
  const std::size_t name_begin = stat.find('(') + 1;
  const std::size_t name_end = stat.size() - rest.size();
  if (name_begin == 0 || name_end <= name_begin) return std::nullopt;
  std::array<std::string_view, count> fields;
  for (std::string_view& field : fields) {
    if (rest.size() < 2) return std::nullopt;
    field = rest.substr(1, rest.find(' ', 1) - 1);
    rest.remove_prefix(field.size() + 1);
  }
  if (fields[state].empty()) return std::nullopt;
  const auto ticks = [&](Field field) {
    return squall::leading_number<long>(fields[field]).value_or(0);
  };
  TaskStat task{.pid = squall::leading_number<pid_t>(stat).value_or(0),
                .parent = squall::leading_number<pid_t>(fields[ppid]).value_or(0),
                .state = fields[state].front(),
                .own_ticks = ticks(utime) + ticks(stime),
                .reaped_ticks = ticks(cutime) + ticks(cstime)};
  stat.copy(task.comm.data(), std::min(name_end - 1 - name_begin, task.comm.size() - 1),
            name_begin);
  return task;
}

std::optional<TaskStat> process_stat(pid_t pid) {
  return read_stat(open_in_proc("/proc/{}/stat", pid));
}

std::optional<TaskStat> thread_stat(pid_t tid) {
  return read_stat(open_in_proc("/proc/{0}/task/{0}/stat", tid));
}

std::chrono::milliseconds time_of_ticks(long ticks) {
  return std::chrono::milliseconds(ticks * 1000 / ::sysconf(_SC_CLK_TCK));
}

TaskIds::TaskIds(pid_t process)
    : folder_(process == 0 ? open_in_proc("/proc") : open_in_proc("/proc/{}/task", process)) {}

std::optional<pid_t> TaskIds::next() {
  for (;;) {
    if (at_ >= size_) {
      at_ = 0;
      size_ = ::getdents64(folder_.get(), entries_.data(), entries_.size());
      if (size_ <= 0) return std::nullopt;
    }
    const auto* entry = reinterpret_cast<const dirent64*>(entries_.data() + at_);
    at_ += entry->d_reclen;
    if (const auto id = squall::leading_number<pid_t>(entry->d_name).value_or(0); id > 0) return id;
  }
}

}  // namespace node
