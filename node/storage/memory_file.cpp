// SPDX-License-Identifier: Apache-2.0
#include "node/storage/memory_file.h"

#include <algorithm>
#include <cerrno>
#include <exception>
#include <utility>

#include "node/disk/crash_image.h"

namespace node {
namespace {

FolderEntry entry_named(std::string_view name) {
  return {MemoryMedium::kFolder, std::string(name)};
}

}  // namespace

class MemoryDirectory::OpenFile final : public File {
 public:
  OpenFile(MemoryDirectory& folder, std::string_view name, std::shared_ptr<FileId> id)
      : folder_(folder), medium_(folder.medium_), name_(name), id_(std::move(id)) {}

  const std::string& name() const override { return name_; }
  std::uint64_t size() override { return medium_.size(*id_); }
  std::string read_all() override {
    folder_.require(DiskCall::read, "read", name_);
    return medium_.contents.at(*id_).read_all();
  }

  void write_at(std::uint64_t offset, std::string_view bytes) override {
    while (!bytes.empty()) {
      const Admission admission = folder_.admit(DiskCall::write, name_, bytes.size());
      if (admission.error != 0) throw DiskError("write", name_, admission.error);
      undo().before_write(medium_, *id_, name_, offset, admission.bytes);
      medium_.write(*id_, offset, bytes.substr(0, admission.bytes));
      bytes.remove_prefix(admission.bytes);
      offset += admission.bytes;
    }
  }

  void allocate(std::uint64_t new_size) override {
    if (new_size > size()) resize("make room in", new_size, new_size - size());
  }
  void truncate(std::uint64_t new_size) override { resize("truncate", new_size, 0); }

  void sync() override {
    const int error = folder_.admit(DiskCall::sync, name_).error;
    if (error == 0) return undo().file_synced(*id_);
    undo().file_sync_failed(medium_, *id_);
    throw DiskError("sync", name_, error);
  }

 private:
  UndoLog& undo() { return folder_.disk_.undo(); }

  void resize(std::string_view action, std::uint64_t new_size, std::uint64_t reserved) {
    const int error = folder_.admit(DiskCall::resize, name_, reserved).error;
    if (error != 0) throw DiskError(action, name_, error);
    undo().before_resize(medium_, *id_, name_, new_size);
    medium_.resize(*id_, new_size);
  }

  MemoryDirectory& folder_;
  MemoryMedium& medium_;
  std::string name_;
  std::shared_ptr<FileId> id_;
};

Admission MemoryDirectory::admit(DiskCall call, std::string_view name, std::uint64_t bytes) {
  if (interruption_ != nullptr) {
    // Reservoir sampling: the n-th sync replaces the chosen one with probability 1/n, so all syncs
    // are equally likely.
    const bool syncs = call == DiskCall::sync || call == DiskCall::sync_folder;
    if (syncs && interruption_->random.below(++interruption_->syncs) == 0)
      interruption_->chosen = Copy{medium_, disk_.undo()};
    return {0, bytes};
  }
  if (!at_halt_ && disk_.halts(call, name)) at_halt_ = Copy{medium_, disk_.undo()};
  return at_halt_ ? Admission{0, bytes} : disk_.admit(call, name, bytes);
}

void MemoryDirectory::require(DiskCall call, std::string_view action, std::string_view name) {
  if (const int error = admit(call, name).error; error != 0) throw DiskError(action, name, error);
}

FileId MemoryDirectory::id_of(std::string_view action, std::string_view name) const {
  const auto entry = medium_.names.find(name);
  if (entry == medium_.names.end()) throw DiskError(action, name, ENOENT);
  return entry->second;
}

std::vector<std::string> MemoryDirectory::list() {
  std::vector<std::string> names;
  for (const auto& [name, file] : medium_.names)
    names.push_back(name);
  return names;
}

bool MemoryDirectory::exists(std::string_view name) {
  return medium_.names.contains(name);
}

std::unique_ptr<File> MemoryDirectory::open(std::string_view name) {
  const FileId file = id_of("open", name);
  std::shared_ptr<FileId> id = opened_[file].lock();
  if (!id) opened_[file] = id = std::make_shared<FileId>(file);
  return std::make_unique<OpenFile>(*this, name, std::move(id));
}

std::unique_ptr<File> MemoryDirectory::create(std::string_view name) {
  if (exists(name)) throw DiskError("create", name, EEXIST);
  require(DiskCall::create, "create", name);
  forget_unused_files();
  const FileId file = ++medium_.last_id;
  medium_.contents[file] = {};
  medium_.link(entry_named(name), file);
  disk_.undo().name_changed({.file = file, .to = entry_named(name), .path = std::string(name)});
  return open(name);
}

void MemoryDirectory::rename(std::string_view from, std::string_view to) {
  NameChange change{id_of("rename", from), entry_named(from), entry_named(to), {}, std::string(to)};
  if (from == to) return;
  require(DiskCall::rename, "rename", to);
  if (exists(to)) change.replaced = id_of("rename", to);
  medium_.rename(*change.from, *change.to);
  disk_.undo().name_changed(std::move(change));
}

void MemoryDirectory::remove(std::string_view name) {
  const FileId file = id_of("remove", name);
  require(DiskCall::remove, "remove", name);
  medium_.unlink(entry_named(name));
  disk_.undo().name_changed({.file = file, .from = entry_named(name), .path = std::string(name)});
}

void MemoryDirectory::sync() {
  require(DiskCall::sync_folder, "sync", ".");
  disk_.undo().folder_synced(MemoryMedium::kFolder);
}

void MemoryDirectory::forget_unused_files() {
  std::erase_if(opened_, [](const auto& opened) { return opened.second.expired(); });
  std::erase_if(medium_.contents, [this](const auto& content) {
    const FileId file = content.first;
    const auto names_it = [file](const auto& name) { return name.second == file; };
    return !opened_.contains(file) && !disk_.undo().mentions(file) &&
           std::ranges::none_of(medium_.names, names_it);
  });
}

void MemoryDirectory::return_to(std::optional<Copy>& copy) {
  if (!copy) return;
  medium_ = std::move(copy->medium);
  disk_.undo() = std::move(copy->undo);
  copy.reset();
}

void MemoryDirectory::process_ended() {
  return_to(at_halt_);
  disk_.process_ended(medium_);
}

void MemoryDirectory::crash(std::optional<std::uint64_t> seed) {
  return_to(at_halt_);
  const PowerLoss how{seed ? Loses::bytes : Loses::all, FileSystem::posix};
  for (DiskReport& loss :
       make_crash_image(medium_, disk_.undo().release(), how, seed.value_or(0))) {
    if (loss.call == DiskCall::sync) disk_.report(std::move(loss));  // follows from a disk_error
  }
}

std::exception_ptr MemoryDirectory::interrupt(const std::function<void()>& work,
                                              raft::Random& random) {
  if (disk_.is_halted()) return nullptr;
  Interruption interruption{random};
  std::exception_ptr failed;
  interruption_ = &interruption;
  try {
    work();
  } catch (...) {
    failed = std::current_exception();
  }
  interruption_ = nullptr;
  return_to(interruption.chosen);
  return failed;
}

void MemoryDirectory::crash_during(const std::function<void()>& work, raft::Random& random) {
  const std::exception_ptr failed = interrupt(work, random);
  crash(random.next());
  if (failed) std::rethrow_exception(failed);
}

void MemoryDirectory::wipe() {
  at_halt_.reset();
  medium_.names.clear();
  disk_.wiped();
}

}  // namespace node
