// SPDX-License-Identifier: Apache-2.0
// Each step that a node logs is one that Raft allows in the node's state (conformance/ has the
// specification). This finds a wrong step even if it does no damage in this run.
#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/conformance/reliances.h"
#include "orchestrator/checks/conformance/specification.h"
#include "orchestrator/checks/received.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

std::string cause_of(const evidence::Cause& cause) {
  if (const auto* received = std::get_if<evidence::MessageCause>(&cause)) {
    return fmt::format(", on {}", describe(*received));
  }
  return is<evidence::TimerCause>(cause)     ? ", on a timeout"
         : is<evidence::RequestCause>(cause) ? ", on a client's request"
         : is<evidence::WriteCause>(cause)   ? ", after a write became durable"
                                             : "";
}

std::string text_of(const spec::State& state) {
  return fmt::format("{} of term {} with its vote for {}, log up to {}{}, commit index {}",
                     raft::name_of(state.role), state.term.value,
                     evidence::name_of_node(state.voted_for), state.log.last_index().value,
                     state.log.last_index() == raft::Index{}
                         ? ""
                         : fmt::format(" (term {})", state.log.last_term().value),
                     state.commit.value);
}

class Conformance final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    spec::Specification& node = nodes_.get(event.node, event.node);
    const auto breach = node.on_node(event, run().node(event.node));
    if (!breach) return reliances_.add(node.reliance(), event, node.state());
    std::vector<Involved> sender;
    if (const auto* received = std::get_if<evidence::MessageCause>(&event.cause)) {
      sender.push_back({received->src, event.at});
    }
    violated(
        {*breach->rule},
        fmt::format("{} {} ({}) took the step {} in term {}{}: {}.", breach->rule->with_source(),
                    node::node_name(event.node), text_of(node.state()), event.name,
                    event.term.value, cause_of(event.cause), breach->detail),
        {event.where}, std::move(sender));
  }

  void settle(const replay::Horizon&) override { reliances_.thin_out(run()); }

  Conclusion conclude(const Ending& ending) override {
    std::string unknown;
    if (ending.whole) {
      reliances_.judge(run(), [this](Violation wrong) {
        if (!failed()) report(std::move(wrong));
      });
    }
    std::uint64_t transitions = 0;
    std::uint64_t nodes = 0;
    bool offered = nodes_.empty();
    for (const auto& [name, node] : nodes_) {
      offered = offered || node.offered();
      transitions += node.judged();
      if (node.judged() > 0) ++nodes;
      if (!node.counted_unknown_members()) continue;
      unknown = fmt::format("{} counted a quorum, but its lines don't show the members",
                            node::node_name(name));
    }
    if (!offered) {
      Conclusion none;
      none.applies = false;
      return none;
    }
    if (transitions == 0) return {};
    Conclusion conclusion =
        having_seen(fmt::format("{} of {}", evidence::count(transitions, "transition"),
                                evidence::count(nodes, "node")),
                    unknown);
    conclusion.judged = transitions;
    return conclusion;
  }

 private:
  replay::ByNode<spec::Specification> nodes_;
  spec::Reliances reliances_;
};

}  // namespace

std::unique_ptr<Check> conformance() {
  return std::make_unique<Conformance>();
}

}  // namespace checks
