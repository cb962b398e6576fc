// SPDX-License-Identifier: Apache-2.0
#include "node/client/controls.h"

#include <algorithm>

#include "node/rpc/mapping/vocabulary.h"
#include "raft/assert.h"

namespace node::client {
namespace {

using Sample = ReplyShapes::Sample;
using Samples = std::vector<Sample>;

bool is_done_write(const Sample& sample) {
  return sample.request == "write" && sample.meaning == Meaning::done;
}

bool would_admit(const Sample& done, const Sample& control) {
  ReplyShapes shapes;
  shapes.add(done);
  return done.meaning == Meaning::done && done.request != "read" &&
         shapes.admits(done.request, Meaning::done, control);
}

// A counter differs too, but it differs among the successes as well, or only grows.
bool tells_apart(const Tree& failed, const Samples& samples) {
  constexpr std::int64_t kMostCopies = 9;
  if (rpc::names_a_quantity(failed.key)) return false;
  std::vector<Tree> done;
  for (const Sample& sample : samples) {
    const auto field = std::ranges::find(sample.fields.children, failed.key, &Tree::key);
    if (is_done_write(sample) && field != sample.fields.children.end()) done.push_back(*field);
  }
  const auto is_constant_and_other = [&](const Tree& one) {
    return one.shown() == done.front().shown() && one.shown() != failed.shown();
  };
  const auto counts_more = [&](const Tree& one) {
    return failed.integer() && failed.integer() < one.integer() && one.integer() <= kMostCopies;
  };
  return !done.empty() && (std::ranges::all_of(done, is_constant_and_other) ||
                           std::ranges::all_of(done, counts_more));
}

// Returns whether the control differs from each success of this node, as that was confirmed.
bool apply(Sample& control, Samples& samples) {
  RAFT_ASSERT(control.meaning == Meaning::without_quorum);
  const auto is_doubtful = [&control](const Sample& one) { return would_admit(one, control); };
  if (std::ranges::none_of(samples, is_doubtful)) return true;
  const bool has_other_success = std::ranges::any_of(
      samples, [&](const Sample& one) { return is_done_write(one) && !is_doubtful(one); });
  if (has_other_success) {
    std::erase_if(samples, is_doubtful);
    return false;
  }
  const auto decisive =
      std::ranges::find_if(control.fields.children,
                           [&samples](const Tree& field) { return tells_apart(field, samples); });
  if (decisive == control.fields.children.end()) return false;
  for (Sample& sample : samples) {
    if (is_doubtful(sample)) sample.decisive = decisive->key;
  }
  control.decisive = decisive->key;
  return true;
}

}  // namespace

Samples controlled(std::vector<Samples> of_nodes) {
  const auto is_control = [](const Sample& one) { return one.meaning == Meaning::without_quorum; };
  Samples controls;
  for (Samples& samples : of_nodes) {
    std::ranges::copy_if(samples, std::back_inserter(controls), is_control);
    std::erase_if(samples, is_control);
  }
  Samples failures;
  for (Sample& control : controls) {
    bool is_failure = true;
    for (Samples& samples : of_nodes)
      is_failure = apply(control, samples) && is_failure;
    control.meaning = Meaning::refuted;
    if (is_failure) failures.push_back(std::move(control));
  }
  Samples all;
  for (Samples& samples : of_nodes)
    std::ranges::move(samples, std::back_inserter(all));
  std::ranges::move(failures, std::back_inserter(all));
  return all;
}

}  // namespace node::client
