// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/advice.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/kinds/capabilities.h"

namespace scenario {
namespace {

KindLine open_line(std::string path, std::string form = {}) {
  return {.path = std::move(path), .value = std::move(form), .is_open = true};
}

Advice just(KindLine line) {
  return {.lines = {std::move(line)}};
}

KindLine list_with_all(std::string path, NodeKind::Words words, const NodeKind::Words& further) {
  for (const std::string& word : further)
    if (!std::ranges::contains(words, word)) words.push_back(word);
  return {std::move(path), fmt::format("[{}]", fmt::join(words, ", "))};
}

KindLine list_with(std::string path, NodeKind::Words words, std::string_view word) {
  return list_with_all(std::move(path), std::move(words), {std::string(word)});
}

bool has_own_driver(const NodeKind& kind) {
  return kind.takes_requests() && !kind.server().spec.has_client;
}

// A `client` has an operation as soon as it describes the request.
Advice operation(const NodeKind& kind, const std::string& name) {
  if (!kind.takes_requests()) return advice::requests(kind);
  return just(kind.server().spec.has_client ? open_line("client." + name)
                                            : list_with("operations", kind.operations, name));
}

// The driver sends these requests to the leader.
Advice served_by_driver(const NodeKind& kind, const NodeKind::Words& words) {
  if (!has_own_driver(kind)) return advice::driver(kind);
  Advice all = just(list_with_all("serves", kind.serves, words));
  if (!has(kind, can::kLeader)) all.lines.append_range(advice::leader(kind).lines);
  return all;
}

}  // namespace

std::string KindLine::yaml() const {
  const std::size_t dot = path.find('.');
  if (dot == std::string::npos) return value.empty() ? path : path + ": " + value;
  return fmt::format("{}: {{{}: {}}}", path.substr(0, dot), path.substr(dot + 1),
                     value.empty() ? "..." : value);
}

std::string KindLine::text() const {
  return fmt::format("`{}`{}", yaml(),
                     replaces.empty() ? "" : " in place of " + KindLine{replaces}.text());
}

std::string Advice::text() const {
  std::string text;
  for (const KindLine& line : lines)
    text += (text.empty() ? "" : is_choice ? " or " : " and ") + line.text();
  return text;
}

namespace advice {

Advice wire(const NodeKind& /*kind*/) {
  return just(open_line("wire"));
}

Advice requests(const NodeKind& /*kind*/) {
  return {.lines = {open_line("client"), open_line("driver")}, .is_choice = true};
}

Advice driver(const NodeKind& /*kind*/) {
  return just(open_line("driver"));
}

Advice leader(const NodeKind& kind) {
  if (!kind.takes_requests()) return requests(kind);
  return just(kind.server().spec.has_client ? open_line("client.status")
                                            : list_with("evidence", kind.evidence, "leader"));
}

Advice roles(const NodeKind& kind) {
  if (!kind.takes_requests()) return wire(kind);
  return {.lines = {open_line("wire"), leader(kind).lines.front()}, .is_choice = true};
}

Advice steered_clocks(const NodeKind& kind) {
  return has(kind, can::kLeader) ? just(clock_rates(kind)) : wire(kind);
}

Advice cas(const NodeKind& kind) {
  return operation(kind, "cas");
}

Advice append(const NodeKind& kind) {
  return has_own_driver(kind) ? operation(kind, "append") : driver(kind);
}

Advice deletes(const NodeKind& kind) {
  return operation(kind, "delete");
}

Advice sessions(const NodeKind& kind) {
  if (!kind.takes_requests()) return requests(kind);
  Advice all = just({"sessions", "true"});
  if (kind.server().spec.has_client && !kind.server().writes_have_ids)
    all.lines.push_back(open_line("client.write", "... {id} ..."));
  return all;
}

Advice members(const NodeKind& kind) {
  if (!kind.takes_requests()) return requests(kind);
  if (has_own_driver(kind)) return served_by_driver(kind, {"members"});
  return {.lines = {open_line("client.add_member"), open_line("client.remove_member"),
                    open_line("client.status", "{voters: ...}")}};
}

Advice learners(const NodeKind& kind) {
  return served_by_driver(kind, {"members", "learners"});
}

Advice transfer(const NodeKind& kind) {
  return served_by_driver(kind, {"transfer"});
}

Advice watches(const NodeKind& kind) {
  return has_own_driver(kind) ? just(open_line("watches")) : driver(kind);
}

Advice administration(const NodeKind& kind) {
  return has_own_driver(kind) ? just(open_line("administration")) : driver(kind);
}

Advice workload(const NodeKind& kind, std::string_view name) {
  if (!has_own_driver(kind)) return driver(kind);
  return just(list_with("workloads", kind.server().workloads, name));
}

Advice snapshots(const NodeKind& /*kind*/) {
  return just(open_line("fixed.snapshot_threshold", "N"));
}

Advice threshold_setting(const NodeKind& kind) {
  KindLine line = list_with("settings", kind.settings, "snapshot_threshold");
  if (kind.server().fixed.snapshot_threshold > 0) line.replaces = "fixed.snapshot_threshold";
  return just(std::move(line));
}

Advice settings(const NodeKind& /*kind*/) {
  return just(open_line("settings"));
}

Advice pre_vote(const NodeKind& /*kind*/) {
  return just({"fixed.pre_vote", "true"});
}

Advice resignation(const NodeKind& /*kind*/) {
  return just({"promises.leader_resigns", "true"});
}

Advice persistence(const NodeKind& /*kind*/) {
  return just({"persists", "true"});
}

Advice any_size(const NodeKind& kind) {
  KindLine line = open_line("command", "[..., \"{peers:...}\"]");
  if (kind.server().fixed.nodes > 0) line.replaces = "fixed.nodes";
  return just(std::move(line));
}

KindLine clock_rates(const NodeKind& kind) {
  return list_with("promises.clocks", kind.server().tolerated_clocks, "rate");
}

KindLine stale_reads(const NodeKind& kind) {
  NodeKind::Words stale;
  if (!kind.server().promises.fresh_set_reads) stale.emplace_back("read_set");
  if (!kind.server().promises.fresh_fetches) stale.emplace_back("fetch");
  return list_with("promises.stale", stale, "read");
}

KindLine majority_serves() {
  return {"promises.available", "majority"};
}

KindLine posix_disks() {
  return {"promises.disk_model", "posix"};
}

KindLine joining_starts() {
  return {"starts", "joining"};
}

KindLine hex_values() {
  return {"client.value_encoding", "hex"};
}

KindLine todays_date() {
  return {"start_date", "now"};
}

KindLine private_dirs(const NodeKind& kind, const std::vector<std::string>& further) {
  return list_with_all("private_dirs", kind.server().spec.private_dirs, further);
}

KindLine departure(const std::vector<std::string>& stated, std::string_view rule) {
  return list_with("wire.departs_from", stated, rule);
}

}  // namespace advice
}  // namespace scenario
