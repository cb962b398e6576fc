// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "raft/types.h"

namespace scenario {

using Duration = std::chrono::microseconds;

// The nodes that a step applies to, resolved when the step starts. Voters and members are those of
// the latest committed configuration.
struct Target {
  enum class Kind : std::uint8_t {
    nodes,        // n3, [n1, n2]
    leader,       // the leader of the highest term among nodes that are up and not isolated
    leader_plus,  // leader+K: the K-th voter after the leader, wrapping around, like the lab's
                  // (leader + K) % n
    follower,     // a random voter other than the leader
    followers,    // all voters other than the leader
    one,          // a random member
    random,      // {random: K}: K independent draws among the members, so a node may be drawn twice
    majority,    // random voters, as few as form a majority
    minority,    // random voters, as many as do not form a majority
    all,         // all nodes, members or not
    remembered,  // ID: the nodes that the earlier step with this id resolved to.
                 // ID+K: the K-th voter after the leader that a wait_for found
    clients,     // only at the end of a link: the clients whose messages pass the network
    old_leader,  // the latest leader other than `leader`
    up,          // the nodes whose processes run
    down,
    connected,  // up and not isolated
    isolated,
    longest_log,  // of the voters that run; each of these three is one node
    shortest_log,
    oldest_log,  // the longest of those whose last entry has the lowest term
    some,        // each member with a chance of one half
    list,        // [first, first+1]: the nodes of all parts
    difference,  // {of: A, except: B}: the nodes of parts[0] that are not in parts[1]
    leader_of,   // {leader_of: q1}: the leader of a queue or of another Raft group
  };
  Kind kind = Kind::all;
  std::vector<raft::NodeId> nodes{};
  unsigned number = 0;  // K; 0 for a plain ID
  std::string id{};     // remembered; leader_of: the queue or group
  std::vector<Target> parts{};
  friend bool operator==(const Target&, const Target&) = default;
};

// As a scenario spells it: "leader+1".
std::string target_text(const Target& target);

}  // namespace scenario
