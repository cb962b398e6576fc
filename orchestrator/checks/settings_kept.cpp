// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/settings_kept.h"

#include <algorithm>

#include <fmt/format.h>

#include "node/server/settings_text.h"

namespace checks {
namespace {

constexpr const char* kSettingsRule = "Settings: a node keeps the limits that it was started with.";

std::optional<raft::Settings> logged_settings(raft::NodeId self, const evidence::Started& started) {
  node::ServerSettings defaults;
  defaults.raft.self = self;
  const auto read = node::read_settings(started.settings, defaults);
  return read && started.protocol ? std::optional(read->raft) : std::nullopt;
}

}  // namespace

void SettingsKept::on_fault(const evidence::FaultEvent& event) {
  if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail)) {
    if (run->cluster != "simulated") unlogged_lateness_ = node::ServerSettings{}.stall_limit;
  } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
    if (fault->machine) disturbed_.insert(fault->targets.begin(), fault->targets.end());
  }
}

void SettingsKept::on_node(const evidence::NodeEvent& event, const replay::Node& state) {
  Server& server = servers_[event.node];
  if (const auto* started = std::get_if<evidence::Started>(&event.detail)) {
    Sender& self = senders_[{event.node, event.incarnation}];
    self.settings = logged_settings(event.node, *started);
    self.started = event.where;
    server.self = &self;
    server.followers = 0;
    server.interrupted = std::max({server.interrupted, server.term, event.term});
  }
  if (!server.self || !server.self->settings) return;
  count_heartbeats(server, event, state);
  if (const auto* timed_out = std::get_if<evidence::TimedOut>(&event.detail)) {
    judge_timeout(*server.self, event, *timed_out);
  } else if (const auto* persisted = std::get_if<evidence::Persisted>(&event.detail)) {
    while (!server.unanswered.empty() && server.unanswered.front() <= persisted->log_index)
      server.unanswered.pop_front();
  } else if (std::holds_alternative<evidence::ConfigChanged>(event.detail)) {
    senders_[{event.node, event.incarnation}].reconfigured.try_emplace(event.term, event.at);
  } else if (const auto* cause = std::get_if<evidence::MessageCause>(&event.cause)) {
    on_message(server, event, *cause);
  }
}

void SettingsKept::judge_timeout(const Sender& self, const evidence::NodeEvent& event,
                                 const evidence::TimedOut& timed_out) {
  const raft::Duration least = self.settings->election_timeout_min;
  const raft::Duration most = self.settings->election_timeout_max;
  const raft::Duration drawn = timed_out.timeout;
  if (timeout_ || drawn == raft::Duration{}) return;
  if (least <= drawn && drawn <= most && timed_out.waited >= drawn) return;
  const auto ms = [](raft::Duration time) { return static_cast<double>(time.count()) / 1e3; };
  timeout_ = Breach{fmt::format("{} {} drew an election timeout of {} ms and waited {} ms; its "
                                "election_timeout is {} to {} ms.",
                                kSettingsRule, node::node_name(event.node), ms(drawn),
                                ms(timed_out.waited), ms(least), ms(most)),
                    {event.where, self.started}};
}

// Counts the time between two lines of a leader, unless the second one says that it ran late.
void SettingsKept::count_heartbeats(Server& server, const evidence::NodeEvent& event,
                                    const replay::Node& state) const {
  if (server.followers > 0 && !std::holds_alternative<evidence::Stalled>(event.detail)) {
    const std::chrono::duration<double> led = event.at - server.last_line;
    server.heartbeats += static_cast<double>(server.followers) *
                         (led / (server.self->settings->heartbeat_interval + unlogged_lateness_));
  }
  server.last_line = event.at;
  const replay::Placed* latest =
      event.role == raft::Role::leader ? state.configuration.in_log().latest() : nullptr;
  server.followers = latest ? latest->configuration.voters.size() - 1 : 0;
}

// A follower answers entries when they are durable. Until then they are certainly in flight. After
// a rejection the leader opens a new window, so the count proves nothing in the rest of the term.
void SettingsKept::on_message(Server& server, const evidence::NodeEvent& event,
                              const evidence::MessageCause& cause) {
  if (const auto* chunk = std::get_if<evidence::InstallSnapshot>(&cause.message)) {
    senders_[{cause.src, cause.incarnation}].chunk_bytes.raise(chunk->bytes, event);
    server.interrupted = event.term;
  }
  const auto* append = std::get_if<evidence::AppendEntries>(&cause.message);
  if (!append) return;
  Sender& sender = senders_[{cause.src, cause.incarnation}];
  sender.entries.raise(append->entries, event);
  if (std::holds_alternative<evidence::AppendRejected>(event.detail))
    server.interrupted = event.term;
  if (!std::holds_alternative<evidence::EntriesAppended>(event.detail)) return;
  if (std::exchange(server.term, event.term) != event.term) server.unanswered.clear();
  if (event.term <= server.interrupted) return;
  // The leader repeats an unanswered probe, perhaps with more entries. That is one message.
  const bool repeats =
      std::exchange(server.last_prev, append->prev_log_index) == append->prev_log_index;
  if (repeats && !server.unanswered.empty()) server.unanswered.pop_back();
  server.unanswered.push_back(append->last_new());
  sender.in_flight[event.term].raise(server.unanswered.size(), event);
}

std::optional<SettingsKept::Breach> SettingsKept::breach() const {
  std::optional<Breach> found = timeout_;
  for (const auto& one : senders_) {
    const Sender& sender = one.second;
    if (!sender.settings) continue;
    const auto judge = [&](const Peak& peak, const char* unit, const char* name,
                           std::uint64_t most) {
      if (found || peak.value <= most) return;
      found = Breach{fmt::format("{} {} sent {} {}; its {} is {}.", kSettingsRule,
                                 node::node_name(one.first.first), peak.value, unit, name, most),
                     {peak.where, sender.started}};
    };
    const raft::Settings& settings = *sender.settings;
    judge(sender.entries, "entries in one message", "max_append_entries",
          settings.max_append_entries);
    judge(sender.chunk_bytes, "bytes of a snapshot in one message", "snapshot_chunk_bytes",
          settings.snapshot_chunk_bytes);
    for (const auto& [term, peak] : sender.in_flight) {
      // The first probe is outside the window, and a member that is added again gets a new window.
      const auto changed = sender.reconfigured.find(term);
      if (changed != sender.reconfigured.end() && changed->second <= peak.at) continue;
      if (peak.value - 1 <= settings.max_in_flight) continue;
      judge(peak, "messages with entries to one follower without an answer", "max_in_flight",
            settings.max_in_flight);
    }
  }
  return found;
}

std::uint64_t SettingsKept::messages_per_retry(std::uint64_t entries, std::uint64_t bytes) const {
  std::uint64_t most = 1;
  for (const auto& [process, sender] : senders_) {
    if (!sender.settings) continue;
    const raft::Settings& limits = *sender.settings;
    const std::uint64_t per_message =
        std::clamp<std::uint64_t>(limits.max_append_bytes / bytes, 1, limits.max_append_entries);
    most = std::max(most, std::min<std::uint64_t>(entries / per_message, limits.max_in_flight));
  }
  return most;
}

std::uint64_t SettingsKept::heartbeats_owed() const {
  double owed = 0;
  for (const auto& [node, server] : servers_)
    if (!disturbed_.contains(node)) owed += server.heartbeats;
  return static_cast<std::uint64_t>(owed);
}

}  // namespace checks
