// SPDX-License-Identifier: Apache-2.0
#include "node/disk/crash_image.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "raft/assert.h"
#include "raft/random.h"

namespace node {
namespace {

// Empty if nothing was lost.
std::string loss_text(const FileLoss& loss, std::string_view path) {
  RAFT_ASSERT(loss.kept <= loss.written);
  if (loss.kept == loss.written) {
    if (!loss.lost_size) return {};
    return fmt::format("new size of `{}` was not synced, and the power loss undid it", path);
  }
  const bool is_one = loss.writes == 1;
  const std::string part = loss.kept > 0 ? fmt::format("{} of the bytes", loss.written - loss.kept)
                           : is_one      ? "it"
                                         : "them";
  return fmt::format("{} of {} bytes to `{}` {} not synced, and the power loss removed {}",
                     is_one ? "write" : fmt::format("{} writes", loss.writes), loss.written, path,
                     is_one ? "was" : "were", part);
}

std::vector<bool> surviving_names(const std::vector<NameChange>& names, PowerLoss how,
                                  raft::Random& random) {
  RAFT_ASSERT(how.loses != Loses::random);  // the seed has chosen
  std::vector<bool> kept(names.size());
  const bool is_ordered = how.model == FileSystem::common || how.loses != Loses::sectors;
  const std::size_t first =
      how.loses != Loses::all && is_ordered ? random.below(names.size() + 1) : 0;
  for (std::size_t i = 0; i < names.size(); ++i) {
    kept[i] = i < first || (how.model == FileSystem::common && names[i].durable_on_linux);
    if (!is_ordered && random.below(2) == 0) keep_with_earlier(names, i, kept);
  }
  return kept;
}

DiskReport undo_name(Medium& medium, const NameChange& change) {
  RAFT_ASSERT(change.from || change.to);
  DiskCall call = DiskCall::create;
  const char* noun = "creation of";
  if (change.from && change.to) {
    medium.rename(*change.to, *change.from);
    call = DiskCall::rename;
    noun = "rename to";
  } else if (change.to) {
    medium.unlink(*change.to);
  } else {
    medium.link(*change.from, change.file);
    call = DiskCall::remove;
    noun = "removal of";
  }
  if (change.replaced) medium.link(*change.to, *change.replaced);
  return {DiskEffect::lost, call, change.path,
          fmt::format("{} `{}` was not synced, and the power loss undid it", noun, change.path)};
}

DiskReport unseen_report(const UndoLog::Unseen& unseen) {
  const std::string file = unseen.path.empty() ? "" : fmt::format(" to `{}`", unseen.path);
  return {DiskEffect::unseen, DiskCall::write, unseen.path,
          fmt::format("writes{} {} are hidden from squall, so the power loss removed none of them",
                      file, unseen.how)};
}

// The ids of real files differ from run to run, so they must not decide who draws first.
auto in_order_of_changes(const std::map<FileId, UnsyncedFile>& files) {
  std::vector<const std::pair<const FileId, UnsyncedFile>*> sorted;
  sorted.reserve(files.size());
  for (const auto& file : files)
    sorted.push_back(&file);
  std::ranges::sort(sorted, {}, [](const auto* file) { return file->second.number; });
  return sorted;
}

}  // namespace

std::vector<DiskReport> make_crash_image(Medium& medium, const UndoLog::Unsynced& unsynced,
                                         PowerLoss how, std::uint64_t seed) {
  raft::Random random(seed);
  if (how.loses == Loses::random) {
    // The loss of everything shows a missing sync most surely.
    constexpr Loses kChoices[] = {Loses::all, Loses::all, Loses::suffix, Loses::sectors};
    how.loses = kChoices[random.below(std::size(kChoices))];
  }
  const std::vector<bool> kept = surviving_names(unsynced.names, how, random);
  std::vector<DiskReport> reports;
  for (const auto* entry : in_order_of_changes(unsynced.files)) {
    const auto& [file, changes] = *entry;
    if (!medium.is_own(file)) {
      reports.push_back(unseen_report({changes.path, "with its link outside the state folder"}));
      continue;
    }
    const FileLoss loss = make_file_image(medium, file, changes, how, random);
    if (std::string text = loss_text(loss, changes.path); !text.empty())
      reports.push_back({DiskEffect::lost, DiskCall::write, changes.path, std::move(text)});
    // A node that has replaced the file for good has lost nothing.
    const auto may_return = [file](const NameChange& change) {
      return change.file == file || change.replaced == file;
    };
    if (changes.stale_pages.empty() ||
        (std::ranges::none_of(unsynced.names, may_return) &&
         !std::ranges::contains(medium.files(), file, &NamedFile::id)))
      continue;
    reports.push_back({DiskEffect::lost, DiskCall::sync, changes.path,
                       fmt::format("failed sync left data of `{}` in the cache alone, and the "
                                   "power loss removed it",
                                   changes.path)});
  }
  for (std::size_t i = kept.size(); i-- > 0;) {
    if (!kept[i]) reports.push_back(undo_name(medium, unsynced.names[i]));
  }
  for (const UndoLog::Unseen& unseen : unsynced.unseen)
    reports.push_back(unseen_report(unseen));
  return reports;
}

}  // namespace node
