// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/merge.h"

#include <type_traits>

#include "orchestrator/evidence/look_up.h"

namespace report {

using evidence::Where;

// At equal times the first source comes first: in a simulation a node logs its step at the moment
// in which clients ask it and in which its messages leave.
Merge::Merge(const std::filesystem::path& folder, const Files& files) : to_(files.to) {
  const auto add = [&](auto type, std::uint32_t file) {
    const bool skips = file != Where::kFaults && files.from > raft::Time{};
    const std::uint32_t skipped = skips ? evidence::lines_before(folder, file, files.from) : 0;
    sources_.emplace_back(std::in_place_type<Source<typename decltype(type)::type>>, folder, file,
                          skipped + 1);
  };
  add(std::type_identity<evidence::FaultEvent>{}, Where::kFaults);
  if (files.history) add(std::type_identity<evidence::Operation>{}, Where::kHistory);
  for (const raft::NodeId node : files.nodes)
    add(std::type_identity<evidence::NodeEvent>{}, evidence::file_of(node));
  if (files.network) add(std::type_identity<evidence::NetworkEvent>{}, Where::kNetwork);
}

std::optional<LogEvent> Merge::next(raft::Time until) {
  // The caller has used the event that was returned last only now.
  if (returned_) {
    std::visit([](auto& source) { source.event = source.reader.next(); }, *returned_);
    returned_ = nullptr;
  }
  std::optional<LogEvent> first;
  raft::Time first_at{};
  for (AnySource& any : sources_) {
    std::visit(
        [&](auto& source) {
          if (!source.event || source.event->at > until) return;
          if (source.event->at > to_ && source.event->where.file != Where::kFaults) return;
          if (first && source.event->at >= first_at) return;
          first = source.event;
          first_at = source.event->at;
          returned_ = &any;
        },
        any);
  }
  if (const auto* of_node = first ? std::get_if<const evidence::NodeEvent*>(&*first) : nullptr)
    omissions_.add(**of_node);
  return first;
}

void Merge::look_again() {
  for (AnySource& any : sources_) {
    std::visit(
        [](auto& source) {
          if (!source.event) source.event = source.reader.next();
        },
        any);
  }
}

std::string Merge::why_unreadable() const {
  for (const AnySource& any : sources_) {
    if (std::visit([](const auto& source) { return source.event != nullptr; }, any)) return {};
  }
  const std::vector<std::string> found = damage();
  return found.empty() ? "its logs have no lines" : found.front();
}

std::string_view Merge::line() const {
  if (!returned_) return {};
  return std::visit([](const auto& source) { return source.reader.text(); }, *returned_);
}

std::vector<std::string> Merge::damage() const {
  std::vector<std::string> found;
  for (const AnySource& any : sources_) {
    std::visit(
        [&](const auto& source) {
          if (!source.reader.result()) found.push_back(source.reader.result().error());
        },
        any);
  }
  return found;
}

}  // namespace report
