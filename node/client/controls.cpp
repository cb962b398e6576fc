// SPDX-License-Identifier: Apache-2.0
#include "node/client/controls.h"

#include <algorithm>

#include "node/rpc/mapping/vocabulary.h"
#include "raft/assert.h"

namespace node::client {
namespace {

using Sample = ReplyShapes::Sample;
using Samples = std::vector<Sample>;

bool would_admit(const Sample& confirmed, const Sample& control) {
  ReplyShapes shapes;
  shapes.add(confirmed);
  return shapes.admits(confirmed.request, confirmed.meaning, control);
}

// A counter differs too, but it differs among the successes as well, or only grows.
bool tells_apart(const Tree& failed, const Samples& confirmed) {
  constexpr std::int64_t kMostCopies = 9;
  const auto holds_the_value = [&failed](const Sample& one) {
    return one.place.text == failed.key;
  };
  if (rpc::names_a_quantity(failed.key) || std::ranges::any_of(confirmed, holds_the_value))
    return false;
  std::vector<Tree> done;
  for (const Sample& sample : confirmed) {
    const auto field = std::ranges::find(sample.fields.children, failed.key, &Tree::key);
    if (field != sample.fields.children.end()) done.push_back(*field);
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

// Returns whether the control differs from each reply that this node has confirmed with that
// meaning.
bool apply(Sample& control, Meaning meaning, Samples& samples) {
  RAFT_ASSERT(control.meaning == Meaning::without_quorum);
  const bool is_read = control.request == "read";
  const auto is_doubtful = [&](const Sample& one) {
    return one.meaning == meaning && (one.request == "read") == is_read &&
           would_admit(one, control);
  };
  if (std::ranges::none_of(samples, is_doubtful)) return true;
  Samples confirmed;
  std::ranges::copy_if(samples, std::back_inserter(confirmed), [&](const Sample& one) {
    return one.meaning == meaning && one.request == control.request;
  });
  const bool has_other_success = !is_read && !std::ranges::all_of(confirmed, is_doubtful);
  if (has_other_success) {
    std::erase_if(samples, is_doubtful);
    return false;
  }
  const auto decisive = std::ranges::find_if(
      control.fields.children,
      [&confirmed](const Tree& field) { return tells_apart(field, confirmed); });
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
    for (Samples& samples : of_nodes) {
      for (const Meaning meaning : {Meaning::done, Meaning::missing})
        is_failure = apply(control, meaning, samples) && is_failure;
    }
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
