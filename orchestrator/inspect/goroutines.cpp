// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/inspect/stacks.h"

namespace inspect {
namespace {

// The words of runtime.g. Its id is one of the last two, and its status is in the word before.
enum GoroutineWord : std::uint8_t {
  kStackBottom = 0,
  kStackTop = 1,
  kSavedSp = 7,
  kSavedPc = 8,
  kItself = 9,
  kGoroutineWords = 21,
};
using Goroutine = std::vector<std::uint64_t>;

constexpr std::uint64_t kRunning = 2;

// Null for one that has ended.
const char* name_of_status(std::uint64_t status) {
  switch (status) {
    case 1:
    case 9:  // preempted
      return "runnable";
    case kRunning:
    case 8:  // its stack is growing
      return "running";
    case 3:
      return "syscall";
    case 4:
    case 10:  // leaked
      return "waiting";
    default:
      return nullptr;
  }
}

// Empty if there is none at the address.
Goroutine goroutine_at(pid_t process, std::uint64_t address) {
  Goroutine words = read_words(process, address, kGoroutineWords);
  return !words.empty() && words[kItself] == address ? words : Goroutine();
}

// runtime.allgs has no symbol in a stripped binary. It is the longest slice of goroutines.
std::vector<Goroutine> all_goroutines(pid_t process, const GoBinary& binary) {
  constexpr std::uint64_t kMaxGoroutines = 1 << 22;
  const std::vector<std::uint64_t> bss = binary.bss();
  std::vector<Goroutine> longest;
  for (std::size_t at = 0; at + 2 < bss.size(); ++at) {
    const std::uint64_t length = bss[at + 1];
    if (length <= longest.size() || length > bss[at + 2] || bss[at + 2] > kMaxGoroutines) continue;
    std::vector<Goroutine> found;
    for (const std::uint64_t address : read_words(process, bss[at], length)) {
      Goroutine one = goroutine_at(process, address);
      if (one.empty()) break;
      found.push_back(std::move(one));
    }
    if (found.size() == length) longest = std::move(found);
  }
  return longest;
}

std::string frames_from(pid_t process, const GoBinary& binary, ThreadPosition at,
                        bool is_return_address) {
  constexpr int kMaxFrames = 100;
  const auto read_word = [process](std::uint64_t address) {
    const std::vector<std::uint64_t> words = read_words(process, address, 1);
    return words.empty() ? std::nullopt : std::optional(words.front());
  };
  std::string text;
  for (int frames = 0; frames < kMaxFrames; ++frames) {
    const std::optional<GoBinary::Frame> frame = binary.frame_at(at.pc, is_return_address);
    if (!frame || frame->is_outermost) return text;
    for (const GoBinary::Call& call : frame->calls) {
      if (!call.function.starts_with("runtime.gopark"))
        text += fmt::format("  {} at {}:{}\n", call.function, call.file, call.line);
    }
    const auto caller =
        supervisor::cpu::caller_of({at, frame->bytes, frames > 0 && !is_return_address}, read_word);
    if (!caller) return text;
    at = *caller;
    // A signal handler has faked these calls.
    const std::string& callee = frame->calls.back().function;
    is_return_address = callee != "runtime.asyncPreempt" && callee != "runtime.sigpanic";
  }
  return text + "  ...\n";
}

std::string frames_of(pid_t process, const GoBinary& binary, const Goroutine& goroutine,
                      std::uint64_t status, const std::vector<ThreadPosition>& threads) {
  const auto thread = std::ranges::find_if(threads, [&goroutine](const ThreadPosition& one) {
    return one.sp >= goroutine[kStackBottom] && one.sp < goroutine[kStackTop];
  });
  std::string text;
  if (status == kRunning && thread != threads.end()) {
    text = frames_from(process, binary, *thread, false);
  } else if (goroutine[kSavedSp] != 0) {
    text = frames_from(process, binary, {goroutine[kSavedSp], goroutine[kSavedPc]}, true);
  }
  return text.empty() ? "  its stack is not available\n" : text;
}

std::string heading_of(const std::vector<std::uint64_t>& ids, std::string_view status) {
  constexpr std::size_t kShown = 5;
  if (ids.size() == 1) return fmt::format("goroutine {} [{}]:\n", ids.front(), status);
  return fmt::format("{} goroutines: {}{} [{}]:\n", ids.size(),
                     fmt::join(std::span(ids).first(std::min(ids.size(), kShown)), ", "),
                     ids.size() > kShown ? ", ..." : "", status);
}

}  // namespace

std::string goroutine_stacks(pid_t process, const GoBinary& binary,
                             const std::vector<ThreadPosition>& threads) {
  const std::vector<Goroutine> all = all_goroutines(process, binary);
  if (all.empty()) return {};
  // The first goroutine has the id 1. Where the id comes earlier, the last word is a pointer.
  const std::size_t id_at = all.front().back() == 1 ? kGoroutineWords - 1 : kGoroutineWords - 2;
  using Stack = std::pair<std::string_view, std::string>;
  std::map<Stack, std::vector<std::uint64_t>> ids;
  for (const Goroutine& goroutine : all) {
    constexpr std::uint64_t kStatusBits = 0xfff;  // without the flag of the garbage collector
    const std::uint64_t status = goroutine[id_at - 1] & kStatusBits;
    if (const char* const name = name_of_status(status))
      ids[{name, frames_of(process, binary, goroutine, status, threads)}].push_back(
          goroutine[id_at]);
  }
  std::map<std::uint64_t, std::string> paragraphs;
  for (auto& [stack, its_ids] : ids) {
    std::ranges::sort(its_ids);
    paragraphs[its_ids.front()] = heading_of(its_ids, stack.first) + stack.second;
  }
  std::string text;
  for (const auto& [id, paragraph] : paragraphs)
    text += paragraph + '\n';
  return text;
}

}  // namespace inspect
