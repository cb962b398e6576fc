// SPDX-License-Identifier: Apache-2.0
// Applies the fault rules (rule.h) to messages. Pure.
//
// Every rule in force judges every message, even one that another rule has dropped already. So a
// rule's random decisions and its counts depend on the traffic alone, not on the other rules. If
// several rules drop a message, the first of them is its reason, and nothing else happens to it.
// Otherwise delays add up, each rule may add a copy, and the first of several rules that hold or
// damage the message does so.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "proxy/effect.h"
#include "proxy/rule.h"
#include "proxy/selection.h"
#include "proxy/stalled_segments.h"
#include "proxy/sums.h"
#include "proxy/wire/envelope.h"
#include "proxy/wire/result.h"

namespace proxy {

// The rules in force, and the counts of all rules that ever were.
class RuleSet {
 public:
  // Links lead between the clients and n1 to n<nodes>.
  RuleSet(std::uint64_t seed, std::uint32_t nodes);

  // Fails, and changes nothing, if the rule is not valid or, unless it `replaces`, its id is in
  // force. A rule that was removed and is added again continues its random decisions and its
  // totals, but not what it remembers of a link: `next: 1` selects one more message.
  squall::Result<void> add(const Rule& rule, bool replaces = false);
  // Fails if no rule with this id is in force.
  squall::Result<void> remove(std::string_view id);
  void clear();
  // Later random decisions come from this seed.
  void reseed(std::uint64_t seed);

  // What a rule does to one message.
  struct Touch {
    std::string_view rule;  // its id; valid as long as the RuleSet
    Effect effect;
    bool is_by_content = false;  // it has selected a message in a TCP segment
  };
  // Judges a message that enters the network. Returns the rules that affect it, in the order in
  // which they were added; if one drops the message, that one alone. The reference is valid until
  // the next call. Precondition: the link is one of the cluster.
  const std::vector<Touch>& judge(const Envelope& envelope, std::uint64_t bytes, Time now);
  // The hold rules that selected the last judged message, after the one that has touched it.
  const std::vector<std::string_view>& further_holders() const { return further_holders_; }
  // Judges a message that has been in flight: returns the first partition that cuts it now, or an
  // empty text. This counts a match only for partitions that began after the message entered; an
  // earlier one would have dropped it.
  std::string_view cut(const Envelope& envelope);
  // Counts a message that the rule has affected without judge(). Precondition: the rule was added.
  void count_effect(std::string_view id);
  // Whether a partition is in force on the link. It counts no match.
  bool is_partitioned(Link link);

  // In the order in which the rules were first added.
  std::vector<RuleSum> sums() const;

 private:
  // A rule's work on one link.
  struct OnLink {
    std::uint64_t stream = 0;   // of random numbers
    std::uint64_t ordinal = 0;  // messages that the rule ever applied to
    std::uint64_t seen = 0;     // since it was added: messages that meet its conditions
    std::uint64_t taken = 0;    // and those of them that it counted
    LinkMemory memory{};
    StalledSegments stalled{};
  };
  struct Record {
    std::string id;
    std::uint64_t stream = 0;
    Fault fault{};
    Selection selection{};
    bool counts = false;                                 // the selection does
    MessageSet messages = 0;                             // of the selection
    std::vector<bool> links{};                           // by link_index
    std::uint64_t selected = 0;                          // since the rule was added
    std::unordered_map<std::size_t, OnLink> on_links{};  // those with messages; addresses stay
    std::uint64_t matched = 0;
    std::uint64_t affected = 0;
  };
  // The rules in force that apply to a link. Most rules concern a few links or types of message, so
  // this and `messages` let a message pass many rules at almost no cost.
  struct Candidate {
    MessageSet messages;
    Record* rule;
    OnLink* link;
  };
  struct Route {
    std::uint64_t version = 0;  // of in_force_, from which the candidates were made
    std::vector<Candidate> candidates;
  };

  squall::Result<void> check(const Rule& rule) const;
  bool exists(Address node) const { return node <= Address{nodes_}; }
  std::size_t link_index(Link link) const;
  std::vector<bool> links_of(const Match& match) const;
  std::vector<Candidate>& candidates(Link link);
  static bool selects(const Candidate& candidate, const Envelope& envelope);
  static bool selects_by_content(const Candidate& candidate, const Envelope& packet);

  std::uint64_t seed_;
  std::uint32_t nodes_;
  std::deque<Record> records_;     // all rules ever, in order of first addition; addresses stay
  std::vector<Record*> in_force_;  // in order of addition
  std::uint64_t version_ = 1;      // counts the changes of in_force_
  std::vector<Route> routes_;      // by link_index
  std::vector<Touch> touches_;     // the result of judge()
  std::vector<std::string_view> further_holders_;
  std::vector<Record*> touching_;  // their rules
};

}  // namespace proxy
