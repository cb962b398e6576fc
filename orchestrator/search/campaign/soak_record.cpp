// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_record.h"

#include <utility>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace search {
namespace {

// A job that a scheduler may repeat has --resume from its first start on.
std::string why_no_fresh_start(const SoakOptions& options) {
  const std::optional<Campaign> other = last_unfinished_in(options.out);
  if (!other) return {};
  if (options.must_resume)
    return fmt::format("{} changed since that soak ran",
                       other->commit != options.commit ? "squall has" : "its grammar or kind has");
  if (other->commit != options.commit || options.shard.count > 1) return {};
  // That soak's secrets are not those of this command.
  return "the unfinished soak has other options" +
         (report::is_in_ci() ? "" : ": " + command_of(*other)) +
         " (--resume alone continues that one. Omit --resume to start this one.)";
}

}  // namespace

CampaignFile& SoakRecord::file() {
  if (file_) return *file_;
  const Shard& shard = options_.shard;
  const std::string part =
      shard.count == 1 ? "" : fmt::format("-{}-of-{}", shard.index, shard.count);
  return file_.emplace(options_.out / fmt::format("campaign-{}{}.json", id_, part));
}

squall::Result<std::optional<Campaign>> SoakRecord::resume(report::ConsoleLog& console) {
  if (options_.limits.length && !is_saved())
    return squall::Error{
        "cannot resume one long run: its cluster has stopped. Omit --resume to run again."};
  const auto text = file().resume();
  if (!text) {
    if (const std::string why = why_no_fresh_start(options_); !why.empty())
      return squall::Error{"cannot resume: " + why};
    console.warn(
        "No earlier soak has these options and this commit, so this one starts from scratch.");
    return std::optional<Campaign>();
  }
  const auto earlier = campaign_from(*text);
  if (!earlier)
    return squall::Error{
        fmt::format("cannot resume {}: {}", file().path().string(), earlier.error())};
  console.warn(fmt::format("Resuming after {}. --seeds and --for include that work.",
                           evidence::count(earlier->seeds, "seed")));
  return std::optional(*earlier);
}

void SoakRecord::save(const Campaign& campaign, report::ConsoleLog& console) try {
  if (!is_saved()) return;
  if (const auto earlier = file().save(to_json(campaign)))
    console.warn("The record of an earlier soak is now " + earlier->string());
} catch (const std::exception& error) {
  if (!std::exchange(has_warned_, true))
    console.warn(fmt::format("warning: the campaign was not saved: {}", error.what()));
}

}  // namespace search
