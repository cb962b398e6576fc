// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/transactions/lists.h"

#include <algorithm>
#include <optional>

namespace workloads {
namespace {

using Elements = std::vector<std::uint32_t>;

const FinalList* longest_final(const Lists& lists, std::uint32_t key) {
  const auto finals = lists.finals_of(key);
  const auto longest = std::ranges::max_element(
      finals, {}, [](const FinalList& one) { return one.step->list.size(); });
  return longest == finals.end() ? nullptr : &*longest;
}

std::optional<Fork> fork_of(const Lists& lists, const std::set<const Call*>& aside,
                            const Call& reader, const ListStep& step) {
  const FinalList* final = longest_final(lists, step.key);
  if (final == nullptr) return std::nullopt;
  const auto is_prefix = [](const Elements& part, const Elements& whole) {
    return std::ranges::mismatch(part, whole).in1 == part.end();
  };
  if (is_prefix(step.list, final->step->list)) return std::nullopt;
  // A snapshot shows the reader's own appends at its end, wherever they land later.
  const auto of_others = [&](Elements list) {
    std::erase_if(list, [&](std::uint32_t element) {
      const Call* writer = lists.writer_of(step.key, element);
      return writer == nullptr || writer == &reader || aside.contains(writer);
    });
    return list;
  };
  const Elements read = of_others(step.list);
  Elements kept = of_others(final->step->list);
  if (is_prefix(read, kept)) return std::nullopt;

  const std::set in_read(read.begin(), read.end());
  while (!kept.empty() && !in_read.contains(kept.back()))
    kept.pop_back();
  Elements in_one;
  std::ranges::set_symmetric_difference(in_read, std::set(kept.begin(), kept.end()),
                                        std::back_inserter(in_one));
  Fork fork{&reader, final, step.key};
  for (const std::uint32_t element : in_one) {
    const Call* writer = lists.writer_of(step.key, element);
    if (fork.missing != nullptr && fork.missing->began.line > writer->began.line) continue;
    fork.missing = writer;
    fork.element = element;
  }
  return fork;
}

}  // namespace

Lists::Lists(const Record& record, bool has_final_reads) : finals(record.keys.texts().size()) {
  for (const Call& call : record.calls) {
    if (call.op != node::OpKind::txn) continue;
    calls.push_back(&call);
    for (const ListStep& step : call.steps) {
      if (step.appends) {
        const ListElement element{step.key, step.element};
        if (!writers.emplace(element, &call).second) second_writer = &call;
      }
      if (!has_final_reads || !call.is_final() || !step.answered) continue;
      std::vector<FinalList>& reads = finals[step.key];
      const auto same =
          std::ranges::find(reads, call.node, [](const FinalList& one) { return one.call->node; });
      if (same == reads.end()) {
        reads.push_back({&call, &step, &call});
      } else {
        *same = {&call, &step, same->first, same->call};
      }
    }
  }
}

Survivors survivors_of(const Lists& lists, const std::set<const Call*>& aside) {
  Survivors survivors;
  for (const auto& [append, writer] : lists.writers) {
    const FinalList* final = longest_final(lists, append.first);
    if (final != nullptr && !std::ranges::contains(final->step->list, append.second))
      survivors.undone.insert(writer);
  }
  for (const Call* call : lists.calls) {
    if (aside.contains(call)) continue;
    for (const ListStep& step : call->steps) {
      const auto fork = step.answered ? fork_of(lists, aside, *call, step) : std::nullopt;
      if (!fork) continue;
      survivors.forks.push_back(*fork);
      break;
    }
  }
  return survivors;
}

}  // namespace workloads
