// SPDX-License-Identifier: Apache-2.0
#include "node/disk/corruption.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "raft/assert.h"

namespace node {
namespace {

// A non-zero byte before `end`, chosen uniformly.
std::optional<std::uint64_t> written_byte(Medium& medium, FileId file, std::uint64_t begin,
                                          std::uint64_t end, raft::Random& random) {
  constexpr std::uint64_t kPart = 1 << 16;
  std::optional<std::uint64_t> chosen;
  std::uint64_t seen = 0;
  for (std::uint64_t at = begin; at < end; at = medium.skip_hole(file, at + kPart)) {
    const std::string bytes = medium.read(file, at, std::min(kPart, end - at));
    const auto written = bytes.size() - static_cast<std::size_t>(std::ranges::count(bytes, '\0'));
    if (written == 0) continue;
    seen += written;
    std::uint64_t skipped = random.below(seen);
    if (skipped >= written) continue;
    std::size_t within = bytes.find_first_not_of('\0');
    while (skipped-- > 0)
      within = bytes.find_first_not_of('\0', within + 1);
    chosen = at + within;
  }
  return chosen;
}

// It may be a zero, as the high bytes of a length are. Damage before the tail has fewer excuses.
std::optional<std::uint64_t> header_byte(std::vector<std::uint64_t> starts, std::uint64_t tail,
                                         std::uint64_t size, raft::Random& random) {
  if (size == 0) return std::nullopt;
  const std::uint64_t end = tail > 0 ? std::min(tail, size) : size;
  std::erase_if(starts, [end](std::uint64_t start) { return start >= end; });
  const std::uint64_t start = starts.empty() ? 0 : starts[random.below(starts.size())];
  const std::uint64_t header_bytes = 16U << random.below(3);
  return start + random.below(std::min(header_bytes, end - start));
}

DiskReport damage_at(Medium& medium, const NamedFile& file, Damage damage, std::uint64_t offset,
                     std::uint64_t tail, raft::Random& random) {
  const auto report = [&file](bool looks_torn, const std::string& text) {
    return DiskReport{looks_torn ? DiskEffect::torn : DiskEffect::damaged, DiskCall::any, file.path,
                      fmt::format("file `{}` {}", file.path, text)};
  };
  if (damage == Damage::remove) {
    medium.unlink(file.entry);
    return report(true, "was removed");
  }
  if (damage == Damage::truncate) {
    medium.resize(file.id, offset);
    return report(true, fmt::format("was cut off at byte {}", offset));
  }
  if (damage == Damage::zero_block) {
    const std::uint64_t from = offset / kSectorBytes * kSectorBytes;
    const std::uint64_t to = std::min(from + kSectorBytes, medium.size(file.id));
    medium.write(file.id, from, std::string(to - from, '\0'));
    return report(to > tail, fmt::format("has zeros from byte {} to {}", from, to - 1));
  }
  const std::uint64_t bit = random.below(8);
  std::string byte = medium.read(file.id, offset, 1);
  byte[0] = static_cast<char>(static_cast<unsigned char>(byte[0]) ^ (1U << bit));
  medium.write(file.id, offset, byte);
  return report(offset >= tail, fmt::format("has bit {} of byte {} flipped", bit, offset));
}

}  // namespace

DiskReport corrupt_file(Medium& medium, const UndoLog& undo, const CorruptFile& how,
                        raft::Random& random) {
  RAFT_ASSERT(undo.bytes() == 0);  // or a later power loss could repair the damage
  std::vector<NamedFile> files = medium.files();
  std::erase_if(files, [&](const NamedFile& file) {
    const auto matches = [&file](const std::string& one) { return is_file_of(one, file.path); };
    return !matches(how.file) || (!how.among.empty() && std::ranges::none_of(how.among, matches));
  });
  const bool has_files = !files.empty();
  while (!files.empty()) {
    const auto file = files.begin() + static_cast<std::ptrdiff_t>(random.below(files.size()));
    const std::uint64_t size = medium.size(file->id);
    const std::uint64_t tail = undo.tail_of(file->id).value_or(UINT64_MAX);
    const std::uint64_t body =
        how.damage == Damage::zero_block ? tail / kSectorBytes * kSectorBytes : tail;
    const auto offset =
        how.part == FilePart::header
            ? header_byte(undo.write_starts_of(file->id), body, size, random)
            : written_byte(medium, file->id, how.part == FilePart::tail ? tail : 0,
                           how.part == FilePart::body ? std::min(body, size) : size, random);
    if (offset) return damage_at(medium, *file, how.damage, *offset, tail, random);
    files.erase(file);
  }
  const std::string patterns =
      how.among.empty() ? how.file : fmt::format("{}", fmt::join(how.among, "`, `"));
  return {DiskEffect::undamaged, DiskCall::any, how.file,
          has_files ? fmt::format("files `{}` have no data there to damage", patterns)
                    : fmt::format("state folder has no file `{}` to damage", patterns)};
}

}  // namespace node
