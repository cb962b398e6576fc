// SPDX-License-Identifier: Apache-2.0
// The one place that decides whether a rule applies on the terms of a run. Checks, steps, the soak
// and `kinds --verify` ask here, so they cannot disagree, and every answer comes with its reason.
//
//   the terms                                          the rule                 its status
//   the strongest promises                             early_ack                checked
//   `survives: [failover]`                             early_ack                inapplicable
//   `stale: [read]`                                    stale_read               waived
//   a power loss at the reply has done no harm         early_ack                waived
//
// Whether a fault explains one violation of a checked rule is a question for policy/.
#pragma once

#include <cstdint>
#include <string_view>

#include "node/protocol/terms.h"
#include "orchestrator/catalog/rule.h"

namespace checks {

struct RuleStatus {
  enum State : std::uint8_t {
    checked,       // a violation fails the run
    waived,        // a violation is reported, and the run can pass
    inapplicable,  // the system does not owe it, so nobody looks for a violation
  };
  enum Source : std::uint8_t { none, kind, scenario, experiment };

  State state = checked;
  Source source = none;
  std::string_view reason{};    // completes "because ..."
  std::string_view evidence{};  // the field of `promises` in the run's first line that says so
  std::string_view waiver{};    // the id of the excuse, if the kind waives the rule
  bool is_optional = false;     // only a kind that says so promises it

  bool is_checked() const { return state == checked; }
  bool applies() const { return state != inapplicable; }
  bool is_waived_by(Source by) const { return state == waived && source == by; }
  // An experiment has found the rule harmless, in place of the checks.
  bool is_left_to_experiment() const;
  // The server breaks it routinely without any known harm, so squall may misread its messages.
  bool may_be_misread() const { return state == checked && source == experiment; }
};

// `detail` is that of a violation, if there is one.
RuleStatus status_of(const Rule& rule, const node::Terms& terms, std::string_view detail = {});
// For whatever else relies on these bits of `on`, such as the expectation of a step.
RuleStatus status_of(unsigned relies_on, const node::Terms& terms);

inline bool can_rely_on(unsigned bits, const node::Terms& terms) {
  return status_of(bits, terms).applies();
}

}  // namespace checks
