// SPDX-License-Identifier: Apache-2.0
// The grammars and the openings, embedded so that `squall soak` needs no file.
#include "orchestrator/search/grammar/grammar.h"
#include "orchestrator/search/grammar/openings.h"
#include "proxy/wire/strings.h"

namespace search {
namespace {

using squall::embedded_text;

constexpr unsigned char kDefault[] = {
#embed "../../../scenarios/soak/default.yaml"
};
constexpr unsigned char kGentle[] = {
#embed "../../../scenarios/soak/gentle.yaml"
};
constexpr unsigned char kBrutal[] = {
#embed "../../../scenarios/soak/brutal.yaml"
};
constexpr unsigned char kPrograms[] = {
#embed "../../../scenarios/soak/programs.yaml"
};
constexpr unsigned char kServices[] = {
#embed "../../../scenarios/soak/services.yaml"
};
constexpr unsigned char kBlackbox[] = {
#embed "../../../scenarios/soak/blackbox.yaml"
};
constexpr unsigned char kServers[] = {
#embed "../../../scenarios/soak/servers.yaml"
};

// Each opening has three voters.
constexpr unsigned char kLastNewEntry[] = {
#embed "../../../scenarios/guide/commit_up_to_the_last_new_entry.yaml"
};
constexpr unsigned char kConflict[] = {
#embed "../../../scenarios/guide/conflict_removes_the_tail.yaml"
};
constexpr unsigned char kLongerLog[] = {
#embed "../../../scenarios/guide/longer_log_is_not_newer.yaml"
};
constexpr unsigned char kConflictingLog[] = {
#embed "../../../scenarios/production/snapshot_over_a_conflicting_log.yaml"
};
constexpr unsigned char kNewLeader[] = {
#embed "../../../scenarios/production/read_at_a_new_leader.yaml"
};
constexpr unsigned char kTwoCandidates[] = {
#embed "../../../scenarios/production/restart_between_two_candidates.yaml"
};
constexpr unsigned char kLargeTail[] = {
#embed "../../../scenarios/production/tail_larger_than_a_message.yaml"
};
constexpr unsigned char kInstalling[] = {
#embed "../../../scenarios/snapshots/power_loss_while_installing.yaml"
};
constexpr unsigned char kBrokenTransfer[] = {
#embed "../../../scenarios/snapshots/transfer_is_broken_off.yaml"
};

}  // namespace

std::string_view built_in_grammar_text(std::string_view name) {
  if (name == "default") return embedded_text(kDefault);
  if (name == "gentle") return embedded_text(kGentle);
  if (name == "brutal") return embedded_text(kBrutal);
  if (name == "programs") return embedded_text(kPrograms);
  if (name == "services") return embedded_text(kServices);
  if (name == "blackbox") return embedded_text(kBlackbox);
  if (name == "servers") return embedded_text(kServers);
  return {};
}

std::vector<std::string_view> opening_texts() {
  return {
      embedded_text(kLastNewEntry),   embedded_text(kConflict),   embedded_text(kLongerLog),
      embedded_text(kConflictingLog), embedded_text(kNewLeader),  embedded_text(kTwoCandidates),
      embedded_text(kLargeTail),      embedded_text(kInstalling), embedded_text(kBrokenTransfer)};
}

}  // namespace search
