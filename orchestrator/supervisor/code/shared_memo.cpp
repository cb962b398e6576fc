// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/code/shared_memo.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <string_view>

#include <sys/mman.h>

namespace supervisor {
namespace {

// It only grows, and takes no lock, since a worker may be killed at any moment.
struct MemoTable {
  struct Entry {
    std::atomic<bool> is_whole;
    std::size_t at, key_size, value_size;
  };
  std::atomic<std::size_t> entries_taken, bytes_taken;
  std::array<Entry, 1024> entries;
  std::array<char, 1 << 20> bytes;
};

// It is mapped before main(), and so before any fork. The kernel fills it with zeros.
void* const kMemoPages =
    ::mmap(nullptr, sizeof(MemoTable), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

}  // namespace

std::string memoized(const std::string& key, const std::function<std::string()>& compute) {
  if (kMemoPages == MAP_FAILED) return compute();
  MemoTable& table = *static_cast<MemoTable*>(kMemoPages);
  for (std::size_t i = 0; i < std::min(table.entries_taken.load(), table.entries.size()); ++i) {
    const MemoTable::Entry& entry = table.entries[i];
    if (entry.is_whole && key == std::string_view(&table.bytes[entry.at], entry.key_size))
      return {table.bytes.data() + entry.at + entry.key_size, entry.value_size};
  }
  std::string value = compute();
  const std::size_t slot = table.entries_taken++;
  const std::size_t at = table.bytes_taken.fetch_add(key.size() + value.size());
  if (slot >= table.entries.size() || at + key.size() + value.size() > table.bytes.size())
    return value;
  std::ranges::copy(key + value, &table.bytes[at]);
  MemoTable::Entry& entry = table.entries[slot];
  entry.at = at;
  entry.key_size = key.size();
  entry.value_size = value.size();
  entry.is_whole = true;
  return value;
}

}  // namespace supervisor
