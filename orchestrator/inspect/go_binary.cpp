// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/inspect/go_binary.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>
#include <sys/uio.h>

#include "orchestrator/supervisor/caller.h"

namespace inspect {
namespace {

constexpr std::uint32_t kMagicOfGo118 = 0xfffffff0;
constexpr std::uint32_t kMagicOfGo120 = 0xfffffff1;
constexpr std::size_t kPcUnitAt = 6;  // in runtime.pcHeader

// The words of runtime.moduledata. A slice has three: its address, length and capacity.
enum ModuleWord : std::uint8_t {
  kHeader = 0,
  kNames = 1,
  kUnits = 4,
  kFiles = 7,
  kPcTables = 10,
  kFunctions = 13,
  kIndex = 16,
  kText = 22,
  kBss = 28,
  kEndOfBss = 29,
  kFunctionDataBefore120 = 38,
  kFunctionData = 40,
  kModuleWords = 41,
};

// Offsets in runtime._func.
enum FunctionField : std::uint8_t {
  kNameField = 4,
  kFrameSizes = 16,
  kFileNumbers = 20,
  kLineNumbers = 24,
  kTableCount = 28,
  kUnitField = 32,
};

// 0 beyond the end: the tables are another program's memory, and may hold anything.
std::uint32_t number_in(const std::string& bytes, std::size_t offset) {
  std::uint32_t number = 0;
  if (offset + sizeof number <= bytes.size())
    std::memcpy(&number, bytes.data() + offset, sizeof number);
  return number;
}

std::string text_in(const std::string& table, std::size_t offset) {
  return offset < table.size() ? table.c_str() + offset : "?";
}

std::uint32_t read_varint(const std::string& bytes, std::size_t& at) {
  std::uint32_t value = 0;
  for (unsigned shift = 0; at < bytes.size() && shift < 32; shift += 7) {
    const auto byte = static_cast<unsigned char>(bytes[at++]);
    value |= (byte & 0x7fU) << shift;
    if (byte < 0x80) break;
  }
  return value;
}

// The contents of the writable mappings of the process's executable.
std::vector<std::vector<std::uint64_t>> data_segments_of(pid_t process) {
  std::error_code gone;
  const std::string program =
      std::filesystem::read_symlink(fmt::format("/proc/{}/exe", process), gone);
  std::vector<std::vector<std::uint64_t>> segments;
  std::ifstream maps(fmt::format("/proc/{}/maps", process));
  for (std::string line; !gone && std::getline(maps, line);) {
    const supervisor::Mapping one = supervisor::parse_mapping(line);
    if (one.rights == "rw-p" && line.ends_with(program))
      segments.push_back(read_words(process, one.from, (one.to - one.from) / sizeof one.from));
  }
  return segments;
}

// The names directly follow the header, and the first slices are full.
bool may_be_module(const std::uint64_t* words) {
  constexpr std::uint64_t kMaxHeaderBytes = 256;
  return words[kNames] - words[kHeader] - 1 < kMaxHeaderBytes && words[kNames + 1] > 0 &&
         words[kNames + 1] == words[kNames + 2] && words[kUnits + 1] == words[kUnits + 2];
}

}  // namespace

std::string read_memory(pid_t process, std::uint64_t address, std::uint64_t bytes) {
  constexpr std::uint64_t kMaxBytes = 256 << 20;
  if (bytes > kMaxBytes) return {};
  std::string content(bytes, '\0');
  const iovec local{content.data(), bytes};
  const iovec remote = supervisor::remote_part(address, bytes);
  if (::process_vm_readv(process, &local, 1, &remote, 1, 0) != std::ssize(content)) content.clear();
  return content;
}

std::vector<std::uint64_t> read_words(pid_t process, std::uint64_t address, std::uint64_t count) {
  const std::string bytes = read_memory(process, address, count * sizeof count);
  std::vector<std::uint64_t> words(bytes.size() / sizeof count);
  if (!words.empty()) std::memcpy(words.data(), bytes.data(), bytes.size());
  return words;
}

std::optional<GoBinary> GoBinary::of(pid_t process) {
  for (const std::vector<std::uint64_t>& words : data_segments_of(process)) {
    for (std::size_t at = 0; at + kModuleWords <= words.size(); ++at) {
      if (!may_be_module(&words[at])) continue;
      const std::uint32_t magic = number_in(read_memory(process, words[at], sizeof magic), 0);
      if (magic != kMagicOfGo118 && magic != kMagicOfGo120) continue;
      return GoBinary(process, {&words[at], &words[at] + kModuleWords}, magic == kMagicOfGo118);
    }
  }
  return std::nullopt;
}

GoBinary::GoBinary(pid_t process, std::vector<std::uint64_t> module, bool is_before_1_20)
    : process_(process),
      module_(std::move(module)),
      is_before_1_20_(is_before_1_20),
      pc_unit_(number_in(read_memory(process, module_[kHeader], 12), kPcUnitAt) & UINT8_MAX),
      names_(read_memory(process, module_[kNames], module_[kNames + 1])),
      units_(read_memory(process, module_[kUnits], module_[kUnits + 1] * sizeof(std::uint32_t))),
      files_(read_memory(process, module_[kFiles], module_[kFiles + 1])),
      pc_tables_(read_memory(process, module_[kPcTables], module_[kPcTables + 1])),
      functions_(read_memory(process, module_[kFunctions], module_[kFunctions + 1])),
      index_(read_words(process, module_[kIndex], module_[kIndex + 1])) {}

std::vector<std::uint64_t> GoBinary::bss() const {
  return read_words(process_, module_[kBss],
                    (module_[kEndOfBss] - module_[kBss]) / sizeof(std::uint64_t));
}

// The last entry of the index is the end of the text.
std::optional<GoBinary::Function> GoBinary::function_at(std::uint64_t pc) const {
  const auto entry_of = [this](std::uint64_t pair) { return module_[kText] + (pair & UINT32_MAX); };
  const auto next = std::ranges::upper_bound(index_, pc, {}, entry_of);
  if (next == index_.begin() || next == index_.end()) return std::nullopt;
  return Function{entry_of(*std::prev(next)), *std::prev(next) >> 32};
}

std::uint32_t GoBinary::field(const Function& function, std::size_t offset) const {
  return number_in(functions_, function.record + offset);
}

// A table has pairs of varints: the change of the value in zigzag encoding, and that of the pc.
std::int32_t GoBinary::value_at(const Function& function, std::uint32_t table,
                                std::uint64_t pc) const {
  std::uint32_t value = UINT32_MAX;
  std::uint64_t end = function.entry;
  for (std::size_t at = table; table != 0 && at < pc_tables_.size();) {
    const std::uint32_t change = read_varint(pc_tables_, at);
    if (change == 0 && end != function.entry) break;
    value += (change & 1) != 0 ? ~(change >> 1) : change >> 1;
    end += read_varint(pc_tables_, at) * pc_unit_;
    if (pc < end) return static_cast<std::int32_t>(value);
  }
  return -1;
}

GoBinary::Call GoBinary::call_at(const Function& function, std::uint32_t name,
                                 std::uint64_t pc) const {
  const std::int32_t file = value_at(function, field(function, kFileNumbers), pc);
  const std::size_t place = field(function, kUnitField) + static_cast<std::size_t>(file);
  return {text_in(names_, name),
          file < 0 ? "?" : text_in(files_, number_in(units_, place * sizeof(std::uint32_t))),
          value_at(function, field(function, kLineNumbers), pc)};
}

// A function's record ends with the offsets of its further tables, and then those of its data. One
// of the tables leads into its array of runtime.inlinedCall.
std::vector<GoBinary::Call> GoBinary::calls_at(const Function& function, std::uint64_t pc) const {
  constexpr std::size_t kInlineTable = 2;
  constexpr std::size_t kInlineData = 3;
  constexpr std::size_t kMaxInlined = 100;
  const std::size_t fixed_bytes = is_before_1_20_ ? 40 : 44;
  const std::size_t inlined_bytes = is_before_1_20_ ? 20 : 16;
  const std::size_t name_at = is_before_1_20_ ? 12 : 4;  // the parent's pc follows
  const std::size_t tables = field(function, kTableCount);
  const std::uint32_t table =
      tables > kInlineTable ? field(function, fixed_bytes + 4 * kInlineTable) : 0;
  const std::uint64_t array = module_[is_before_1_20_ ? kFunctionDataBefore120 : kFunctionData] +
                              field(function, fixed_bytes + 4 * (tables + kInlineData));
  std::vector<Call> calls;
  for (std::int32_t index = 0;
       (index = value_at(function, table, pc)) >= 0 && calls.size() < kMaxInlined;) {
    const std::string inlined = read_memory(
        process_, array + static_cast<std::size_t>(index) * inlined_bytes, inlined_bytes);
    if (inlined.empty()) break;
    calls.push_back(call_at(function, number_in(inlined, name_at), pc));
    pc = function.entry + number_in(inlined, name_at + 4);
  }
  calls.push_back(call_at(function, field(function, kNameField), pc));
  return calls;
}

std::optional<GoBinary::Frame> GoBinary::frame_at(std::uint64_t pc, bool is_return_address) const {
  const std::optional<Function> function = function_at(pc);
  if (!function) return std::nullopt;
  const std::int32_t bytes = value_at(*function, field(*function, kFrameSizes), pc);
  if (bytes < 0) return std::nullopt;
  constexpr std::uint32_t kTopFrameFlag = 1 << 8;
  const bool follows_call = is_return_address && pc > function->entry;
  return Frame{calls_at(*function, follows_call ? pc - 1 : pc), static_cast<std::uint64_t>(bytes),
               (field(*function, is_before_1_20_ ? 36 : 40) & kTopFrameFlag) != 0};
}

}  // namespace inspect
