// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/log_bytes.h"

#include <system_error>
#include <vector>

#include <fmt/format.h>
#include <zstd.h>

#include "proxy/edge/log_file.h"

namespace evidence {
namespace {

constexpr std::size_t kInputBytes = std::size_t{1} << 17;

}  // namespace

class LogBytes::Decompressor {
 public:
  // Returns 0 at the end of the file. Throws std::runtime_error if the file is damaged.
  std::size_t read(std::ifstream& in, char* to, std::size_t size) {
    ZSTD_outBuffer out{to, size, 0};
    for (;;) {
      // The decoder may still hold bytes when it has read all input.
      if (frame_is_open_ || input_.pos < input_.size) {
        const std::size_t left = ZSTD_decompressStream(context_.get(), &out, &input_);
        if (ZSTD_isError(left) != 0) throw std::runtime_error(ZSTD_getErrorName(left));
        frame_is_open_ = left != 0;
        unpacked_ += out.pos;
        if (unpacked_ > kMostUnpackedBytes) {
          throw std::runtime_error(
              fmt::format("it unpacks to more than {} MiB", kMostUnpackedBytes >> 20));
        }
        if (out.pos > 0) return out.pos;
      }
      if (input_.pos == input_.size && !read_more(in)) {
        if (frame_is_open_) throw std::runtime_error("it ends too early");
        return 0;
      }
    }
  }

 private:
  struct Free {
    void operator()(ZSTD_DCtx* context) const { ZSTD_freeDCtx(context); }
  };

  bool read_more(std::ifstream& in) {
    in.read(bytes_.data(), static_cast<std::streamsize>(bytes_.size()));
    input_ = {bytes_.data(), static_cast<std::size_t>(in.gcount()), 0};
    return input_.size > 0;
  }

  std::unique_ptr<ZSTD_DCtx, Free> context_{ZSTD_createDCtx()};
  std::vector<char> bytes_ = std::vector<char>(kInputBytes);
  ZSTD_inBuffer input_{nullptr, 0, 0};
  std::size_t unpacked_ = 0;
  bool frame_is_open_ = true;  // an empty file is damaged, too
};

bool log_exists(const std::filesystem::path& log) {
  std::error_code error;
  return std::filesystem::is_regular_file(log, error) || proxy::is_log_part_finished(log, 1);
}

LogBytes::LogBytes(std::filesystem::path log) : log_(std::move(log)) {}
LogBytes::~LogBytes() = default;
LogBytes::LogBytes(LogBytes&&) noexcept = default;

std::size_t LogBytes::read(char* to, std::size_t size) {
  while (problem_.empty()) {
    if (!in_.is_open() && !open_part()) return 0;
    if (const std::size_t count = read_part(to, size))
      return keeps_line_limit({to, count}) ? count : 0;
    if (finished_) {
      in_.close();
      ++part_;
    } else if (proxy::is_log_part_finished(log_, part_)) {
      finished_ = true;  // its writer may have appended lines since the last read
    } else {
      return 0;
    }
  }
  return 0;
}

bool LogBytes::keeps_line_limit(std::string_view bytes) {
  const std::size_t newline = bytes.rfind('\n');
  line_bytes_ = newline == bytes.npos ? line_bytes_ + bytes.size() : bytes.size() - newline - 1;
  if (line_bytes_ <= kMostLineBytes) return true;
  const std::string name = log_.filename().string();
  problem_ = fmt::format("{}{} has a line of more than {} MiB",
                         finished_ ? proxy::log_part(name, part_) : name,
                         compressed_ ? proxy::kCompressed : "", kMostLineBytes >> 20);
  return false;
}

// The part is first PATH, then PATH.0001, then PATH.0001.zst. So this order of attempts can't miss
// it, unless it is renamed after the second one.
bool LogBytes::open_part() {
  const std::string part = proxy::log_part(log_, part_);
  compressed_.reset();
  in_.open(part, std::ios::binary);
  if (!in_.is_open()) {
    in_.open(part + std::string(proxy::kCompressed), std::ios::binary);
    if (in_.is_open()) compressed_ = std::make_unique<Decompressor>();
  }
  finished_ = in_.is_open();
  if (finished_) return true;
  in_.open(log_, std::ios::binary);
  if (!in_.is_open() || !proxy::is_log_part_finished(log_, part_)) return in_.is_open();
  in_.close();  // it may be the next part already
  return open_part();
}

std::size_t LogBytes::read_part(char* to, std::size_t size) {
  in_.clear();  // an earlier call may have reached the end of the file
  if (!compressed_) {
    in_.read(to, static_cast<std::streamsize>(size));
    return static_cast<std::size_t>(in_.gcount());
  }
  try {
    return compressed_->read(in_, to, size);
  } catch (const std::runtime_error& error) {
    problem_ = fmt::format("{}{} is damaged: {}", proxy::log_part(log_.filename(), part_),
                           proxy::kCompressed, error.what());
    return 0;
  }
}

}  // namespace evidence
