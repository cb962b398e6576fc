// SPDX-License-Identifier: Apache-2.0
// The proxy forwarded each message that a node names as a cause: to this node, and earlier. The
// comparison ends where network.jsonl stops listing forwarded messages, or after kMost of them.
#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/checks/consistency/comparison.h"

namespace checks {
namespace {

class ReceiptComparison final : public Comparison {
 public:
  void on_network(const evidence::NetworkEvent& event) override {
    if (event.at >= until_) return;
    if (const auto* message = std::get_if<evidence::MessageEvent>(&event.detail)) {
      if (message->fate != evidence::MessageEvent::Fate::forwarded) return;
      forwarded_.push_back(
          {{message->number, message->src.value, message->incarnation, message->dst.value},
           event.at,
           event.where});
      if (forwarded_.size() == kMost) until_ = event.at;
    } else if (const auto* capped = std::get_if<evidence::Capped>(&event.detail)) {
      if (capped->lines == "forwarded") until_ = event.at;
    }
  }
  void on_node(const evidence::NodeEvent& event) override {
    const auto* cause = std::get_if<evidence::MessageCause>(&event.cause);
    if (!cause || event.at >= until_) return;
    received_.push_back({{cause->number, cause->src.value, cause->incarnation, event.node.value},
                         event.at,
                         event.where});
  }

 private:
  static constexpr std::size_t kMost = 100'000;
  struct Passage {
    std::array<std::uint64_t, 4> message{};  // its number, sender, sender's incarnation, receiver
    raft::Time at{};
    evidence::Where where;
  };

  void conclude() override {
    const auto before = [](const Passage& a, const Passage& b) { return a.message < b.message; };
    std::stable_sort(forwarded_.begin(), forwarded_.end(), before);
    for (const Passage& receipt : received_) {
      if (receipt.at >= until_) continue;
      const auto first = std::lower_bound(forwarded_.begin(), forwarded_.end(), receipt, before);
      if (first != forwarded_.end() && first->message == receipt.message && first->at <= receipt.at)
        continue;
      const auto& [number, src, incarnation, dst] = receipt.message;
      return contradiction(receipt.where,
                           fmt::format("the proxy had not forwarded message n{}.{}.{} to n{}", src,
                                       incarnation, number, dst));
    }
  }

  std::vector<Passage> forwarded_;
  std::vector<Passage> received_;
  raft::Time until_ = raft::Time::max();
};

}  // namespace

std::unique_ptr<Comparison> compare_receipts() {
  return std::make_unique<ReceiptComparison>();
}

}  // namespace checks
