// SPDX-License-Identifier: Apache-2.0
// A server produces no output that its kind forbids. The node's host finds it, and the policy
// decides whether a fault explains it.
//
// Example: a kind forbids "checksum mismatch". The line fails a run with partitions. It passes
// after a `corrupt_file` on that node if the kind lists this fault as its explanation.
#include <fmt/format.h>

#include "orchestrator/checks/servers/from_servers.h"
#include "orchestrator/evidence/describe.h"

namespace checks::from_servers {
namespace {

const Rule kFailedAssertion{"forbidden_output.assertion", Rule::safety, "The kind",
                            "a server fails no Antithesis assertion.",
                            by::kWipe | by::kListedFault};

constexpr Metric kNoForbiddenText{&kForbiddenText, {}, "forbidden lines explained"};

class NoForbiddenOutput final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    const auto* found = std::get_if<evidence::Forbidden>(&event.detail);
    if (found == nullptr) return;
    ++seen_;
    const std::string name = node::node_name(event.node);
    report({.broken = {found->is_assertion ? kFailedAssertion : kForbiddenText, found->name},
            .account =
                found->is_assertion
                    ? fmt::format("{} failed its assertion '{}', at {}", name, found->name,
                                  found->text)
                    : fmt::format("{} printed a line that its kind forbids: {}", name, found->text),
            .lines = {event.where},
            .seen = event.at,
            .nodes = {{event.node, event.at}},
            .counted = kNoForbiddenText.counted,
            .subject_at = event.at,
            .explained_by = found->explained_by});
  }

 private:
  Conclusion conclude(const Ending& /*ending*/) override {
    for (const auto& notice : run().incidents().notices()) {
      if (notice.detail == node::Notice::unreadable_assertion)
        return cannot_tell(node::node_name(notice.node) +
                           " wrote an assertion that squall cannot read");
    }
    return {.saw = evidence::count(seen_, "forbidden line"),
            .applies = seen_ > 0,
            .tallies = {{kNoForbiddenText, seen_}}};
  }

  std::uint64_t seen_ = 0;
};

}  // namespace

std::unique_ptr<Check> forbidden_output() {
  return std::make_unique<NoForbiddenOutput>();
}

}  // namespace checks::from_servers
