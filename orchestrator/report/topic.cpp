// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/topic.h"

#include <algorithm>
#include <iterator>

namespace report {
namespace {

struct Look {
  Topic topic;
  std::string_view name;  // at most 6 letters
  const char* colour;
};
constexpr Look kLooks[] = {
    {Topic::start, "start", "\x1b[1m"},      {Topic::timer, "timer", "\x1b[90m"},
    {Topic::term, "term", "\x1b[32m"},       {Topic::vote, "vote", "\x1b[36m"},
    {Topic::leader, "leader", "\x1b[1;33m"}, {Topic::log, "log", "\x1b[34m"},
    {Topic::commit, "commit", "\x1b[35m"},   {Topic::disk, "disk", "\x1b[37m"},
    {Topic::error, "error", "\x1b[31m"},     {Topic::fault, "fault", "\x1b[91m"},
    {Topic::step, "step", "\x1b[2m"},        {Topic::client, "client", "\x1b[92m"},
    {Topic::net, "net", "\x1b[94m"},         {Topic::output, "stderr", "\x1b[33m"},
};

struct TopicOf {
  const evidence::NodeEvent& event;

  Topic operator()(const evidence::Started&) const { return Topic::start; }
  Topic operator()(const evidence::Recovered&) const { return Topic::start; }
  Topic operator()(const evidence::Stopped&) const { return Topic::start; }
  Topic operator()(const evidence::Persisted&) const { return Topic::disk; }
  Topic operator()(const evidence::TimedOut&) const { return Topic::timer; }
  Topic operator()(const evidence::TermAdvanced&) const { return Topic::term; }
  Topic operator()(const evidence::RoleChanged& e) const {
    const bool concerns_leader =
        event.role == raft::Role::leader || e.from_role == raft::Role::leader;
    return concerns_leader ? Topic::leader : Topic::term;
  }
  Topic operator()(const evidence::VoteGranted&) const { return Topic::vote; }
  Topic operator()(const evidence::VoteDenied&) const { return Topic::vote; }
  Topic operator()(const evidence::EntriesAppended&) const { return Topic::log; }
  Topic operator()(const evidence::LogTruncated&) const { return Topic::log; }
  Topic operator()(const evidence::AppendRejected&) const { return Topic::log; }
  Topic operator()(const evidence::ProgressChanged&) const { return Topic::log; }
  Topic operator()(const evidence::SnapshotInstalled&) const { return Topic::log; }
  Topic operator()(const evidence::ConfigChanged&) const { return Topic::leader; }
  Topic operator()(const evidence::Transfer&) const { return Topic::leader; }
  Topic operator()(const evidence::CommitAdvanced&) const { return Topic::commit; }
  Topic operator()(const evidence::Applied&) const { return Topic::commit; }
  Topic operator()(const evidence::ReadServed&) const { return Topic::commit; }
  Topic operator()(const evidence::Restored&) const { return Topic::commit; }
  Topic operator()(const evidence::SnapshotTaken&) const { return Topic::disk; }
  Topic operator()(const evidence::Refused&) const { return Topic::error; }
  Topic operator()(const evidence::Printed&) const { return Topic::output; }
  Topic operator()(const evidence::MessageSent&) const { return Topic::net; }
  Topic operator()(const evidence::ReplicaSample&) const { return Topic::commit; }
  Topic operator()(const evidence::NamedLeader&) const { return Topic::term; }
  Topic operator()(const evidence::NamedMembers&) const { return Topic::leader; }
  Topic operator()(const evidence::OnWire&) const { return Topic::net; }
  Topic operator()(const evidence::LogSynced&) const { return Topic::disk; }
  Topic operator()(const evidence::WireTotals&) const { return Topic::net; }
  Topic operator()(const evidence::Noticed&) const { return Topic::start; }
  Topic operator()(const evidence::Forbidden&) const { return Topic::error; }
  Topic operator()(const evidence::Discarded&) const { return Topic::error; }
  Topic operator()(const evidence::Stalled&) const { return Topic::error; }
};

// Whatever happens to the cluster from outside is a fault; the rest is the scenario's progress.
struct TopicOfFault {
  Topic operator()(const evidence::NodeStarted& e) const {
    return e.incarnation > 1 ? Topic::fault : Topic::start;
  }
  Topic operator()(const evidence::NodeReady&) const { return Topic::start; }
  Topic operator()(const evidence::NodeKilled&) const { return Topic::fault; }
  Topic operator()(const evidence::NodeExited& e) const {
    return e.expected ? Topic::start : Topic::fault;
  }
  Topic operator()(const evidence::FaultStarted&) const { return Topic::fault; }
  Topic operator()(const evidence::FaultEnded&) const { return Topic::fault; }
  Topic operator()(const evidence::DiskEvent& e) const {
    if (e.report.effect == node::DiskEffect::held) return Topic::timer;
    return node::is_only_traced(e.report.effect) ? Topic::disk : Topic::fault;
  }
  Topic operator()(const evidence::Stalled&) const { return Topic::error; }
  template <class Other>
  Topic operator()(const Other&) const {
    return Topic::step;
  }
};

const Look& look_of(Topic topic) {
  return *std::find_if(std::begin(kLooks), std::end(kLooks),
                       [&](const Look& look) { return look.topic == topic; });
}

}  // namespace

Topic topic_of(const evidence::NodeEvent& event) {
  return std::visit(TopicOf{event}, event.detail);
}

Topic topic_of(const evidence::FaultEvent& event) {
  return std::visit(TopicOfFault{}, event.detail);
}

std::string_view name_of(Topic topic) {
  return look_of(topic).name;
}

std::optional<Topic> topic_from(std::string_view name) {
  const auto look = std::find_if(std::begin(kLooks), std::end(kLooks),
                                 [&](const Look& one) { return one.name == name; });
  return look == std::end(kLooks) ? std::nullopt : std::optional(look->topic);
}

std::vector<std::string_view> topic_names() {
  std::vector<std::string_view> names;
  for (const Look& look : kLooks)
    names.push_back(look.name);
  return names;
}

const char* colour_of(Topic topic) {
  return look_of(topic).colour;
}

}  // namespace report
