// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/polled_roles.h"

namespace run {

node::Status PolledRoles::numbered(node::Status status) {
  Leadership& own = latest_[status.node];
  const bool leads = status.role == raft::Role::leader;
  const bool may_have_been_replaced = own.was_unasked && own.term != term_;
  if (leads && (own.incarnation != status.incarnation || may_have_been_replaced))
    own = {status.incarnation, ++term_};
  own.was_unasked = status.last_known_role == raft::Role::leader;
  if (!leads && !own.was_unasked) own.incarnation = 0;
  status.term = status.leader == raft::NodeId{} ? term_ : latest_[status.leader].term;
  const bool names_members = !status.configuration.voters.empty();
  knows_members_ |= leads && names_members;
  if (leads && names_members && own.term == term_ && status.configuration != configuration_) {
    configuration_ = status.configuration;
    ++configuration_index_;
  }
  if (!names_members) status.configuration = configuration_;
  // A node that names other members than the leader must not outdate the leader's list.
  status.configuration_index =
      status.configuration == configuration_ ? configuration_index_ : raft::Index{};
  status.commit_index = configuration_index_;
  return status;
}

}  // namespace run
