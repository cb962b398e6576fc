// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/compressor.h"

#include <algorithm>
#include <cctype>
#include <fstream>
#include <memory>
#include <string>
#include <system_error>

#include <zstd.h>

#include "proxy/edge/blocked_signals.h"
#include "proxy/edge/log_file.h"

namespace evidence {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kChunk = std::size_t{1} << 20;  // bytes
constexpr int kLevel = 1;  // makes the logs as small as level 3 does, in half the time

// "n1.jsonl.0007"
bool is_part(const std::string& name) {
  const std::size_t dot = name.rfind('.');
  return dot != std::string::npos && name.substr(0, dot).ends_with(".jsonl") &&
         std::all_of(name.begin() + static_cast<std::ptrdiff_t>(dot) + 1, name.end(),
                     [](unsigned char c) { return std::isdigit(c) != 0; });
}

struct Free {
  void operator()(ZSTD_CCtx* context) const { ZSTD_freeCCtx(context); }
};

// Returns false if the copy can't be written, or was stopped.
bool write_compressed(const fs::path& part, const fs::path& copy,
                      const std::atomic<bool>& stopped) {
  const std::unique_ptr<ZSTD_CCtx, Free> context(ZSTD_createCCtx());
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, kLevel);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  std::ifstream in(part, std::ios::binary);
  std::ofstream out(copy, std::ios::binary | std::ios::trunc);
  std::vector<char> text(kChunk);
  std::vector<char> packed(ZSTD_CStreamOutSize());
  while (in && out && !stopped) {
    in.read(text.data(), static_cast<std::streamsize>(text.size()));
    ZSTD_inBuffer input{text.data(), static_cast<std::size_t>(in.gcount()), 0};
    for (bool done = false; !done;) {
      ZSTD_outBuffer output{packed.data(), packed.size(), 0};
      const std::size_t left = ZSTD_compressStream2(context.get(), &output, &input,
                                                    in.eof() ? ZSTD_e_end : ZSTD_e_continue);
      if (ZSTD_isError(left) != 0) return false;
      out.write(packed.data(), static_cast<std::streamsize>(output.pos));
      done = in.eof() ? left == 0 : input.pos == input.size;
    }
  }
  out.close();
  return in.eof() && out;
}

}  // namespace

Compressor::~Compressor() {
  stopped_ = true;
  join();
}

void Compressor::look() {
  if (busy_) return;
  join();
  std::vector<fs::path> parts = finished_parts();
  if (parts.empty()) return;
  busy_ = true;
  const proxy::BlockedSignals blocked;
  thread_ = std::thread([this, parts = std::move(parts)] {
    compress(parts);
    busy_ = false;
  });
}

void Compressor::finish() {
  join();
  compress(finished_parts());
}

std::vector<fs::path> Compressor::finished_parts() const {
  std::vector<fs::path> parts;
  for (const fs::path& folder : {folder_.root, folder_.nodes()}) {
    std::error_code missing;
    for (const auto& entry : fs::directory_iterator(folder, missing)) {
      const fs::path& part = entry.path();
      if (!is_part(part.filename().string())) continue;
      // The writer of the log may need the last line of the part that it finished.
      std::error_code none;
      const auto size = fs::file_size(fs::path(part).replace_extension(), none);
      if (!none && size > 0) parts.push_back(part);
    }
  }
  return parts;
}

// On a full disk the part stays as it is, and the writer of the log reports the error.
void Compressor::compress(const std::vector<fs::path>& parts) {
  for (const fs::path& part : parts) {
    if (stopped_) return;
    const std::string compressed = part.string() + std::string(proxy::kCompressed);
    const fs::path unfinished = compressed + ".unfinished";
    std::error_code error;
    if (write_compressed(part, unfinished, stopped_)) {
      fs::rename(unfinished, compressed, error);
      if (!error) fs::remove(part, error);
    } else {
      fs::remove(unfinished, error);
    }
  }
}

void Compressor::join() {
  if (thread_.joinable()) thread_.join();
}

}  // namespace evidence
