// SPDX-License-Identifier: Apache-2.0
// A client history in any supported file format. The first byte chooses the model, or none; the
// rest is the file. A short history is also checked for linearizability, with a small budget.
#include "orchestrator/history/read_history.h"
#include "orchestrator/linearizability/check.h"
#include "tests/fuzz/fuzz.h"

namespace {

using namespace linearizability;

constexpr std::size_t kMostChecked = 64;  // operations

void must_be_consistent(const History& history) {
  Timestamp last = std::numeric_limits<Timestamp>::min();
  for (const Operation& operation : history.operations) {
    fuzz::must(operation.call >= last, "operations are sorted by call");
    last = operation.call;
    fuzz::must(operation.ret >= operation.call, "an operation returns after its call");
    fuzz::must(operation.completed() == (operation.ret != kNever),
               "an operation returns if and only if its result is known");
    fuzz::must(operation.completed() || operation.kind != Kind::read,
               "a history has no reads without a result");
    fuzz::must(operation.key < history.keys.size() && operation.client < history.clients.size(),
               "every key and client has a name");
    for (const Value value : {operation.argument, operation.expected, operation.output})
      fuzz::must(value < history.values.size(), "every value has a text");
  }
}

void must_have_consistent_result(const History& history) {
  const HistoryResult result = check(history, {.configurations = 5000, .bytes = 1 << 24});
  std::size_t operations = 0;
  for (const KeyResult& key : result.keys) {
    operations += key.operations;
    fuzz::must((key.verdict == Verdict::not_linearizable) == !key.counterexample.empty(),
               "exactly the keys that are not linearizable have a counterexample");
  }
  fuzz::must(operations == history.operations.size(), "every operation belongs to one key");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  ReadOptions options;
  if (data[0] % 4 < 3) options.model = static_cast<Model>(data[0] % 4);
  const std::vector<HistoryFile> files = {
      {"history", std::string(fuzz::text_of(data + 1, size - 1))}};
  const node::AllocationMeter meter;
  const squall::Result<ReadHistory> read = read_history(files, options);
  // An operation of 16 bytes can add a client, a key and a value to growing tables, hence the
  // factor 100.
  fuzz::must(meter.total() <= 100 * size + 400'000,
             "a decoder allocates memory in proportion to its input");
  if (!read) return 0;
  must_be_consistent(read->history);
  if (read->history.operations.size() <= kMostChecked) must_have_consistent_result(read->history);
  return 0;
}
