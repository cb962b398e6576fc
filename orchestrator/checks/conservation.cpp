// SPDX-License-Identifier: Apache-2.0
// Each message that entered the network, and each copy that the network made, was delivered or
// dropped exactly once. The check follows each message through the lines of network.jsonl, and
// compares its own counts with the proxy's totals for each link and each rule. A difference is a
// fault of squall and not of the system under test, so the verdict is unknown.
//
// A process numbers its messages in ascending order, and they enter a link in that order. So the
// check remembers only the highest number of each link and the messages that are under way.
//
// After a `capped` line the log omits deliveries. Copies, drops and rules are still recounted.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

class Conservation final : public Check {
 public:
  void on_network(const evidence::NetworkEvent& event) override {
    if (!problem_.empty()) return;
    if (event.at != now_) just_forwarded_.clear();
    now_ = event.at;
    line_ = event.where.line;
    std::visit([this](const auto& detail) { on_line(detail); }, event.detail);
  }

  Conclusion conclude(const Ending& ending) override {
    if (links_.empty()) return {{}, {}, false};
    if (!ending.whole) return cannot_tell("the evidence is incomplete");
    compare_totals();
    if (!problem_.empty()) return cannot_tell(problem_);
    proxy::Outcomes all;
    for (const auto& [ends, link] : links_)
      all += link.counted;
    const std::string copies = evidence::count(all.duplicated.messages, "copy", "copies");
    const std::string dropped = evidence::grouped(all.dropped_in_all().messages);
    const std::string delivered = evidence::grouped(all.delivered.messages);
    Conclusion conclusion = having_seen(
        capped_ && all.delivered.messages == 0 ? fmt::format("{}, {} dropped", copies, dropped)
        : capped_
            ? fmt::format("{}, {} dropped, the first {} delivered", copies, dropped, delivered)
            : fmt::format("{} sent, {}, {} dropped", evidence::grouped(all.sent.messages), copies,
                          dropped));
    conclusion.judged = links_.size();
    return conclusion;
  }

 private:
  using Fate = evidence::MessageEvent::Fate;
  struct Id {
    raft::NodeId src;
    raft::NodeId dst;
    std::uint32_t incarnation = 0;
    std::uint64_t number = 0;
    std::uint32_t copy = 0;
    friend auto operator<=>(const Id&, const Id&) = default;
  };
  struct Link {
    proxy::Outcomes counted;
    proxy::Outcomes total;                        // according to the proxy
    std::map<std::uint32_t, std::uint64_t> next;  // by incarnation: lower numbers have entered
  };
  struct Rule {
    std::uint64_t lines = 0;
    std::uint64_t affected = 0;  // according to the proxy
  };

  void on_line(const evidence::Capped& capped) { capped_ = capped_ || capped.lines == "forwarded"; }
  void on_line(const evidence::RuleAdded& added) { rules_.try_emplace(added.rule); }
  void on_line(const evidence::RuleTotal& total) { rules_[total.rule].affected = total.affected; }
  void on_line(const evidence::LinkTotal& total) {
    links_[{total.src, total.dst}].total = total.outcomes;
  }
  template <class Other>
  void on_line(const Other&) {}

  void on_line(const evidence::MessageEvent& message) {
    const Id id{message.src, message.dst, message.incarnation, message.number, message.copy};
    Link& link = links_[{message.src, message.dst}];
    bool needs_rule = message.fate != Fate::forwarded;
    if (message.fate == Fate::duplicated) link.counted.duplicated.add(message.bytes);
    if (message.fate == Fate::dropped) {
      const auto reason = proxy::drop_reason_from(message.reason);
      if (!reason) return note(id, "was dropped for an unknown reason");
      link.counted.dropped[static_cast<std::size_t>(*reason)].add(message.bytes);
      using Reason = proxy::DropReason;
      needs_rule = reason == Reason::loss || reason == Reason::partition ||
                   reason == Reason::overflow || reason == Reason::limit_data;
    }
    if (needs_rule) {
      const auto rule = rules_.find(message.rule);
      if (rule == rules_.end()) return note(id, "was affected, but by no known rule");
      ++rule->second.lines;
    }
    if (!capped_) follow(id, message, link);
  }

  void follow(const Id& id, const evidence::MessageEvent& message, Link& link) {
    Id original = id;
    original.copy = 0;
    std::uint64_t& next = link.next[id.incarnation];
    const bool enters = id.number >= next;
    if (enters) {
      next = id.number + 1;
      link.counted.sent.add(message.bytes);
    }
    if (message.fate == Fate::forwarded || message.fate == Fate::dropped) {
      return on_outcome(id, message, (enters && id == original) || under_way_.erase(id) != 0, link);
    }
    if (enters) under_way_.insert(original);
    if (!under_way_.contains(original)) return note(id, "was affected after its outcome");
    if (message.fate == Fate::duplicated && !under_way_.insert(id).second)
      note(id, "was made twice");
  }

  // The receiver's connection may refuse a message in the moment in which it is forwarded.
  void on_outcome(const Id& id, const evidence::MessageEvent& message, bool under_way, Link& link) {
    if (under_way) {
      if (message.fate == Fate::dropped) return;
      link.counted.delivered.add(message.bytes);
      just_forwarded_.emplace_back(id, message.bytes);
      return;
    }
    const bool refused = message.fate == Fate::dropped &&
                         (message.reason == "peer_down" || message.reason == "backpressure") &&
                         std::erase(just_forwarded_, std::pair(id, message.bytes)) != 0;
    if (!refused) return note(id, "has an outcome, but was not under way");
    link.counted.delivered.remove(message.bytes);
  }

  void compare_totals() {
    if (!capped_ && !under_way_.empty()) note(*under_way_.begin(), "has no outcome");
    for (const auto& [ends, link] : links_) {
      const std::string name =
          fmt::format("from {} to {}", end_name(ends.first), end_name(ends.second));
      const auto compare = [&](std::string_view fate, proxy::Count counted, proxy::Count total) {
        if (counted == total) return;
        note(fmt::format("the lines show {} of {} bytes {} as {}, the totals {} of {} bytes",
                         evidence::count(counted.messages, "message"), counted.bytes, name, fate,
                         total.messages, total.bytes));
      };
      if (!capped_) compare("sent", link.counted.sent, link.total.sent);
      if (!capped_) compare("delivered", link.counted.delivered, link.total.delivered);
      compare("duplicated", link.counted.duplicated, link.total.duplicated);
      compare("in flight", {}, link.total.in_flight);
      for (std::size_t reason = 0; reason < proxy::kDropReasons; ++reason)
        compare("dropped", link.counted.dropped[reason], link.total.dropped[reason]);
      if (!link.total.balanced()) note(fmt::format("the totals {} do not add up", name));
    }
    for (const auto& [name, rule] : rules_) {
      if (rule.lines == rule.affected) continue;
      note(fmt::format("the fault '{}' affected {}, but has {}", name,
                       evidence::count(rule.affected, "message"),
                       evidence::count(rule.lines, "line")));
    }
  }

  static std::string end_name(raft::NodeId end) {
    return proxy::node_name(static_cast<proxy::Address>(end.value));
  }
  void note(const Id& id, std::string_view text) {
    note(fmt::format("{}message {}.{}.{} to {} {}",
                     id.copy == 0 ? "" : fmt::format("copy {} of ", id.copy), end_name(id.src),
                     id.incarnation, id.number, end_name(id.dst), text));
  }
  void note(const std::string& text) {
    if (!problem_.empty()) return;
    problem_ =
        fmt::format("{}:{}: {}", evidence::file_name(evidence::Where::kNetwork), line_, text);
  }

  std::map<std::pair<raft::NodeId, raft::NodeId>, Link> links_;
  std::map<std::string, Rule> rules_;
  std::set<Id> under_way_;
  std::vector<std::pair<Id, std::uint64_t>> just_forwarded_;  // at now_, with their bytes
  raft::Time now_{};
  std::uint32_t line_ = 0;
  bool capped_ = false;
  std::string problem_;  // the first one
};

}  // namespace

std::unique_ptr<Check> conservation() {
  return std::make_unique<Conservation>();
}

}  // namespace checks
