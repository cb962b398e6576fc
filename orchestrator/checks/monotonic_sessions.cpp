// SPDX-License-Identifier: Apache-2.0
// The log indexes that one client gets never go back, whichever nodes answer. A client has one open
// operation at a time. So each write has a higher index than all earlier operations of its client,
// and each read sees at least the state that the client saw or wrote before. These are the session
// guarantees of Terry et al. (1994), which linearizability implies.
#include <unordered_map>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kWentBack{"monotonic_sessions.went_back", Rule::safety, "Section 8",
                     "a client's operations take effect in their order."};

constexpr const char* kMonotonicRule =
    "Sessions (section 8; Terry et al., 1994): a client reads its own writes, and what it reads or "
    "writes comes after all that it has read or written before.";

class MonotonicSessions final : public Check {
 public:
  void on_operation(const evidence::Operation& operation) override {
    if (operation.phase != evidence::Operation::Phase::ok || !operation.log_index) return;
    ++answers_;
    Answer& last = sessions_[operation.client];
    const raft::Index index = *operation.log_index;
    const bool reads = operation.op == node::OpKind::get;
    // Two reads that bypass the log may see the same state, and so have the same index.
    if (last.request != 0 && (reads ? index < last.index : index <= last.index)) {
      violated(
          {kWentBack},
          fmt::format("{} {} ({} of {}) got index {} from {}, although the client's earlier "
                      "operation {} had got index {}.",
                      kMonotonicRule, evidence::request_name(operation.client, operation.request),
                      node::name_of(operation.op), operation.key, index.value,
                      evidence::name_of_node(operation.node),
                      evidence::request_name(operation.client, last.request), last.index.value),
          {operation.where, last.where});
    }
    if (operation.request <= last.request) {
      violated({kWentBack},
               fmt::format("{} {} was acknowledged after the later operation {}.", kMonotonicRule,
                           evidence::request_name(operation.client, operation.request),
                           evidence::request_name(operation.client, last.request)),
               {operation.where, last.where});
    }
    last = {operation.request, index, operation.where};
  }

  Conclusion conclude(const Ending&) override {
    Conclusion conclusion;
    ledger().count(kWentBack, answers_);
    conclusion.applies = answers_ > 0;
    conclusion.saw = fmt::format("{} of {}", evidence::count(answers_, "answer"),
                                 evidence::count(sessions_.size(), "client"));
    return conclusion;
  }

 private:
  struct Answer {
    std::uint64_t request = 0;
    raft::Index index;
    evidence::Where where;
  };
  std::unordered_map<std::string, Answer> sessions_;  // the last answer, by client
  std::uint64_t answers_ = 0;
};

}  // namespace

std::unique_ptr<Check> monotonic_sessions() {
  return std::make_unique<MonotonicSessions>();
}

}  // namespace checks
