// SPDX-License-Identifier: Apache-2.0
#include "node/process/sync_counter.h"

#include <array>
#include <atomic>
#include <system_error>

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "proxy/edge/descriptor.h"

namespace node {

struct SyncCounter::Page {
  std::atomic<std::uint64_t> count;
  std::atomic<std::uint64_t> written;
  std::atomic<std::uint64_t> durable;
  std::array<std::atomic<std::int64_t>, 256> times;
  std::atomic<FilesElsewhere> elsewhere;
};

SyncCounter::SyncCounter(const std::filesystem::path& file, bool creates)
    : own_file_(creates ? file : "") {
  const proxy::Descriptor opened(
      ::open(file.c_str(), O_CLOEXEC | (creates ? O_RDWR | O_CREAT | O_TRUNC : O_RDONLY), 0644),
      file);
  // On a full disk, a store into a hole would raise SIGBUS.
  if (const int error = creates ? ::posix_fallocate(opened.get(), 0, sizeof(Page)) : 0)
    throw std::system_error(error, std::generic_category(), file);
  void* const mapped = ::mmap(nullptr, sizeof(Page), PROT_READ | (creates ? PROT_WRITE : 0),
                              MAP_SHARED, opened.get(), 0);
  if (mapped == MAP_FAILED) throw std::system_error(errno, std::generic_category(), file);
  page_ = static_cast<Page*>(mapped);
}

std::unique_ptr<SyncCounter> SyncCounter::create(const std::filesystem::path& file) {
  return std::unique_ptr<SyncCounter>(file.empty() ? nullptr : new SyncCounter(file, true));
}

std::unique_ptr<const SyncCounter> SyncCounter::open(const std::filesystem::path& file) {
  return std::unique_ptr<SyncCounter>(std::filesystem::exists(file) ? new SyncCounter(file, false)
                                                                    : nullptr);
}

SyncCounter::~SyncCounter() {
  ::munmap(page_, sizeof(Page));
  if (!own_file_.empty()) ::unlink(own_file_.c_str());
}

void SyncCounter::advance_to(std::uint64_t syncs, std::chrono::microseconds now) {
  for (; page_->count < syncs; ++page_->count)
    page_->times[page_->count % page_->times.size()] = now.count();
}

void SyncCounter::set_marks(Marks marks) {
  page_->written = marks.written;
  page_->durable = marks.durable;
}

SyncCounter::Marks SyncCounter::marks() const {
  return {page_->written, page_->durable};
}

void SyncCounter::note_elsewhere(FilesElsewhere done) {
  if (done > page_->elsewhere) page_->elsewhere = done;
}

FilesElsewhere SyncCounter::elsewhere() const {
  return page_->elsewhere;
}

std::uint64_t SyncCounter::count() const {
  return page_->count;
}

std::chrono::microseconds SyncCounter::time_after(std::uint64_t syncs) const {
  return std::chrono::microseconds(page_->times[syncs % page_->times.size()].load());
}

}  // namespace node
