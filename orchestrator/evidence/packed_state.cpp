// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/packed_state.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <string>
#include <system_error>
#include <tuple>
#include <vector>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zstd.h>

#include "node/protocol/way_in.h"
#include "proxy/edge/descriptor.h"
#include "proxy/edge/log_file.h"

namespace evidence {
namespace {

namespace fs = std::filesystem;

// Each chunk of a file becomes a frame of its own, so that all holes can share one.
constexpr off_t kChunkBytes = off_t{1} << 20;

class FrameCompressor {
 public:
  FrameCompressor() {
    ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_compressionLevel, 1);
    ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_checksumFlag, 1);
    of_a_hole_ = compressed(std::string(kChunkBytes, '\0'));
  }

  // For these bytes of the file. Throws std::system_error.
  std::string frame(int file, off_t from, off_t bytes) {
    const off_t data = ::lseek(file, from, SEEK_DATA);
    const bool is_hole = data < 0 ? errno == ENXIO : data >= from + bytes;
    if (is_hole && bytes == kChunkBytes) return of_a_hole_;
    piece_.resize(static_cast<std::size_t>(bytes));
    if (::pread(file, piece_.data(), piece_.size(), from) != bytes)
      throw std::system_error(std::make_error_code(std::errc::io_error));
    return compressed(piece_);
  }

 private:
  std::string compressed(std::string_view bytes) {
    const std::size_t size =
        ZSTD_compress2(context_.get(), room_.data(), room_.size(), bytes.data(), bytes.size());
    if (ZSTD_isError(size) != 0) throw std::system_error(std::make_error_code(std::errc::io_error));
    return room_.substr(0, size);
  }

  std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context_{ZSTD_createCCtx(), ZSTD_freeCCtx};
  std::string room_ = std::string(ZSTD_compressBound(kChunkBytes), '\0');
  std::string piece_;
  std::string of_a_hole_;
};

// Symlinks are not followed: they may lead to files that are not the run's.
std::vector<fs::path> large_files_of(const RunFolder& folder) {
  std::vector<fs::path> files;
  for (const raft::NodeId node : folder.logged_nodes()) {
    const fs::path work = folder.node_state(node) / node::kWorkFolder;
    std::error_code error;
    if (!fs::is_directory(fs::symlink_status(work, error))) continue;
    fs::recursive_directory_iterator entry(work, fs::directory_options::skip_permission_denied,
                                           error);
    for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
      std::error_code none;
      if (fs::is_regular_file(entry->symlink_status(none)) &&
          entry->file_size(none) >= kMinPackedBytes && !none)
        files.push_back(entry->path());
    }
  }
  return files;
}

// A process that has escaped its node may still write the file, or replace it.
bool is_unchanged(const fs::path& file, const struct stat& before) {
  struct stat now{};
  return ::lstat(file.c_str(), &now) == 0 && now.st_ino == before.st_ino &&
         now.st_size == before.st_size && now.st_mtim.tv_sec == before.st_mtim.tv_sec &&
         now.st_mtim.tv_nsec == before.st_mtim.tv_nsec;
}

// Returns whether the copy is complete, synced, and worth having. Throws std::system_error.
bool write_frames(const fs::path& file, int copy, const std::function<bool()>& is_stopped) {
  const proxy::Descriptor in(::open(file.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC), file);
  struct stat status{};
  if (::fstat(in.get(), &status) != 0) return false;
  FrameCompressor frames;
  off_t room = status.st_size - status.st_size / 10;
  for (off_t from = 0; from < status.st_size; from += kChunkBytes) {
    const std::string frame =
        frames.frame(in.get(), from, std::min(kChunkBytes, status.st_size - from));
    room -= std::ssize(frame);
    if (room < 0 || is_stopped()) return false;
    if (::write(copy, frame.data(), frame.size()) != std::ssize(frame)) return false;
  }
  // `zstd -d` passes these on to the file that it restores.
  const std::array times = {status.st_atim, status.st_mtim};
  std::ignore = ::fchown(copy, status.st_uid, status.st_gid);
  ::fchmod(copy, status.st_mode & ACCESSPERMS);
  ::futimens(copy, times.data());
  return ::fsync(copy) == 0 && is_unchanged(file, status);
}

void pack_file(const RunFolder& folder, const fs::path& file,
               const std::function<bool()>& is_stopped) {
  const fs::path copy = file.string() + std::string(proxy::kCompressed);
  const std::string name = copy.lexically_relative(folder.root).string();
  std::error_code ignored;
  // If FILE.zst were packed, the copy of FILE could take its name.
  if (file.string().ends_with(proxy::kCompressed)) return;
  if (name.contains('\n') || fs::exists(fs::symlink_status(copy, ignored))) return;
  fs::path written = copy.string() + ".unfinished";
  const int opened = ::open(written.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (opened < 0) return;
  try {
    const proxy::Descriptor out(opened, written);
    if (write_frames(file, out.get(), is_stopped)) {
      fs::rename(written, copy);
      written = copy;
      proxy::AppendFile(folder.root / "packed.txt").append(name + '\n');
      fs::remove(file);
      return;
    }
  } catch (const std::system_error&) {  // the file stays
  }
  fs::remove(written, ignored);
}

}  // namespace

void pack_state(const RunFolder& folder, const std::function<bool()>& is_stopped) {
  for (const fs::path& file : large_files_of(folder)) {
    if (is_stopped()) return;
    pack_file(folder, file, is_stopped);
  }
}

}  // namespace evidence
