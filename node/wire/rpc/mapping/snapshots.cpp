// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/snapshots.h"

#include <algorithm>
#include <span>

#include "node/wire/rpc/mapping/guess.h"
#include "node/wire/rpc/mapping/mapper.h"

namespace node::rpc {
namespace {

using enum WireType;

struct ReadCall {
  const ObservedCall* observed = nullptr;
  std::optional<WireMessage> message;
  bool is_in_doubt = false;
  bool is_new = false;  // it has content, and the mapping lacks it

  bool brings_entries() const {
    return !observed->is_sent && message && !message->entries.empty() && message->log_index &&
           message->log_term;
  }
};

ReadCall read_call(const RpcSpec& spec, Mapper& mapper, const ObservedCall& one) {
  decoders::Decoded out;
  mapper.read(one.call, out);
  const auto has_rule = [&one](const auto& rule) {
    return rule.second.contains("call") && matches(rule.second.at("call"), one.call.name);
  };
  return {&one, out.messages.empty() ? std::nullopt : std::optional(out.messages.front()),
          !out.doubt.empty(),
          one.call.has_content() && !is_ignored(spec, one.call) &&
              std::ranges::none_of(spec.mapping, has_rule)};
}

// Of the entries that appends have brought without a gap.
std::uint64_t last_appended(std::span<const ReadCall> calls) {
  std::uint64_t last = 0;
  for (const ReadCall& one : calls) {
    const WireMessage append = one.brings_entries() ? one.message.value() : WireMessage{};
    if (append.log_index <= last)
      last = std::max(last, append.log_index.value_or(0) + append.entries.size());
  }
  return last;
}

std::optional<SnapshotTransfer> transfer_to_node(const RpcSpec& spec,
                                                 const std::vector<ReadCall>& calls) {
  const auto may_be_chunk = [&spec](const ReadCall& one) {
    const Call& call = one.observed->call;
    return one.is_new && !one.observed->is_sent && !call.is_reply &&
           Shape(call).has_term_of(spec.mapping);
  };
  const auto after = std::find_if(calls.rbegin(), calls.rend(), may_be_chunk).base();
  if (after == calls.begin()) return std::nullopt;
  const ReadCall& chunk = *std::prev(after);
  const std::span later(after, calls.end());

  if (std::ranges::none_of(later, &ReadCall::brings_entries)) return std::nullopt;
  const ReadCall& next = *std::ranges::min_element(later, {}, [](const ReadCall& one) {
    return one.brings_entries() ? one.message.value().log_index.value() : UINT64_MAX;
  });
  const WireMessage& append = next.message.value();
  const bool skips_entries = append.log_index > last_appended({calls.begin(), after});
  const bool goes_on = std::ranges::any_of(later, [&append](const ReadCall& one) {
    return !one.observed->is_sent && one.message && one.message->is_append() &&
           one.message->log_index > append.log_index;
  });
  if (!skips_entries || !goes_on) return std::nullopt;

  const auto reply = std::ranges::find_if(later, [&chunk](const ReadCall& one) {
    return one.is_new && one.observed->is_sent && one.observed->peer == chunk.observed->peer &&
           !one.observed->call.body.children.empty();
  });
  const bool has_reply = reply != later.end();
  const bool fits_its_names = chunk.message && chunk.message->type == install_snapshot &&
                              chunk.message->log_index == append.log_index &&
                              chunk.message->log_term == append.log_term &&
                              !(has_reply && reply->is_in_doubt);
  return SnapshotTransfer{
      chunk.observed->call,    has_reply ? std::optional(reply->observed->call) : std::nullopt,
      next.observed->call,     append.log_index.value(),
      append.log_term.value(), fits_its_names};
}

// A field that has passed its validation in an append, or in its reply, means the same here.
CallRule::Roles with_namesakes(CallRule::Roles roles, const Shape& shape, const CallRule& tried) {
  for (const Role role : {Role::term, Role::success, Role::group}) {
    Selector same = tried[role];
    same.path = shape.namesake_of(same.path);
    if (same.is_mapped()) roles.try_emplace(std::string(name_of(role)), same.text());
  }
  return roles;
}

}  // namespace

std::optional<SnapshotTransfer> transfer_in(const RpcSpec& spec,
                                            const std::vector<ObservedCall>& calls) {
  std::map<raft::NodeId, Mapper> mappers;
  std::map<raft::NodeId, std::vector<ReadCall>> of_nodes;
  for (const ObservedCall& one : calls)
    of_nodes[one.node].push_back(
        read_call(spec, mappers.try_emplace(one.node, spec).first->second, one));
  for (const auto& [node, own] : of_nodes)
    if (auto transfer = transfer_to_node(spec, own)) return transfer;
  return std::nullopt;
}

RpcSpec::Mapping snapshot_rules(const RpcSpec::Mapping& known, const SnapshotTransfer& first,
                                const SnapshotTransfer& second) {
  if (first.request.name != second.request.name || first.index == second.index ||
      first.term == second.term)
    return {};
  Shape shape(first.request);
  shape.add(second.request);
  const CallRule append = rule_in(known, append_entries);
  const Shape of_append(first.next_append);
  CallRule::Roles roles = with_namesakes(rule_in(known, install_snapshot).roles(), shape, append);

  // A last index is counted as that of a vote is.
  const std::int64_t index_offset = rule_in(known, request_vote).log_index.offset;
  for (const auto& [role, offset, position] :
       {std::tuple(Role::log_index, index_offset, &SnapshotTransfer::index),
        std::tuple(Role::log_term, append.term.offset, &SnapshotTransfer::term)}) {
    std::vector<Selector> fitting;
    for (const Shape::Field& field : shape.fields) {
      Selector selector(field.path);
      selector.offset = offset;
      // Such as the commit index, or the id of a leader that happens to equal its term.
      const std::string in_append = of_append.namesake_of(field.path);
      const bool has_other_job =
          !in_append.empty() && in_append != append[role].path && in_append != append.term.path;
      const auto fits = [&, own = position](const SnapshotTransfer& one) {
        return std::cmp_equal(selector.number(one.request.body), one.*own);
      };
      const bool is_term = roles.contains("term") && Selector(roles.at("term")).path == field.path;
      if (!has_other_job && !is_term && fits(first) && fits(second)) fitting.push_back(selector);
    }
    if (fitting.size() != 1) return {};
    roles.try_emplace(std::string(name_of(role)), fitting.front().text());
  }
  Guess request = guess_rule(install_snapshot, shape, roles);
  if (!request.questions.empty()) return {};
  // A larger state may come in chunks, and no name has shown which is the last.
  if (!request.rule.done.is_mapped()) request.rule.done = Selector("false");
  RpcSpec::Mapping rules{{std::string(name_of(install_snapshot)), request.rule.roles()}};

  if (first.reply && second.reply && first.reply->name == second.reply->name) {
    const Shape answer(*first.reply);
    const Guess reply = guess_rule(install_snapshot_reply, answer,
                                   with_namesakes(rule_in(known, install_snapshot_reply).roles(),
                                                  answer, rule_in(known, append_entries_reply)));
    if (reply.questions.empty() && reply.rule.term.is_mapped())
      rules.emplace(name_of(install_snapshot_reply), reply.rule.roles());
  }
  return rules;
}

}  // namespace node::rpc
