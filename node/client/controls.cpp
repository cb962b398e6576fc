// SPDX-License-Identifier: Apache-2.0
#include "node/client/controls.h"

#include <algorithm>

#include "node/wire/rpc/mapping/vocabulary.h"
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

// No control shows the timeout of a leader that resigns first, or that holds a lease. So a number
// that was never below a majority, nor above all nodes, is taken to count them.
void mark_counts(Samples& samples, std::int64_t nodes) {
  const std::int64_t majority = nodes / 2 + 1;
  const auto is_confirmed = [](const Sample& one) {
    return one.meaning == Meaning::done || one.meaning == Meaning::missing;
  };
  for (Sample& sample : samples) {
    if (majority == 1 || !is_confirmed(sample)) continue;
    const auto counts_nodes = [&](const Tree& field) {
      const auto is_in_range = [&](const Sample& one) {
        const auto same = std::ranges::find(one.fields.children, field.key, &Tree::key);
        return !is_confirmed(one) || same == one.fields.children.end() ||
               (same->integer() >= majority && same->integer() <= nodes);
      };
      const bool has_other_job = field.key == kStatusKey || rpc::names_a_status(field.key) ||
                                 rpc::names_a_quantity(field.key) || field.key == sample.place.text;
      return !has_other_job && std::ranges::all_of(samples, is_in_range);
    };
    const auto count = std::ranges::find_if(sample.fields.children, counts_nodes);
    if (count == sample.fields.children.end()) continue;
    const auto is_no_fewer = [&](const Sample& one) {
      const auto same = std::ranges::find(one.fields.children, count->key, &Tree::key);
      return one.decisive == count->key && !is_confirmed(one) && same->integer() >= majority;
    };
    // A control has shown that another field decides, or that this one is a code.
    if ((!sample.decisive.empty() && sample.decisive != count->key) ||
        std::ranges::any_of(samples, is_no_fewer))
      continue;
    sample.decisive = count->key;
    sample.least = majority;
  }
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
  mark_counts(all, std::ssize(of_nodes));
  return all;
}

}  // namespace node::client
