// SPDX-License-Identifier: Apache-2.0
// The invariants of the workloads find the answers that no correct store gives.
#include "orchestrator/run/clients/workload_model.h"

#include <gmock/gmock.h>

namespace run {
namespace {

using Type = WorkloadModel::Type;
using Op = node::OpKind;

// A successful operation. `seen` is the answer, and for a compare-and-set the expected value.
struct Done {
  Op op;
  const char* seen;
  const char* written = "";
};

std::string violation(Type type, std::initializer_list<Done> history) {
  WorkloadModel model(type);
  for (const Done& done : history) {
    evidence::Operation event;
    event.op = done.op;
    event.value = done.written;
    event.expected = done.seen;
    model.on_history(event, true);
    event.phase = evidence::Operation::Phase::ok;
    event.value = done.seen;
    event.swapped = done.op == Op::cas;
    model.on_history(event, true);
  }
  return model.violation().value_or("");
}

TEST(WorkloadModel, finds_lost_and_repeated_changes_of_numbers) {
  const Done increment{Op::cas, "", "1 c1.1"};
  EXPECT_EQ(violation(Type::counter, {increment, {Op::get, "1 c1.1"}}), "");
  EXPECT_THAT(violation(Type::counter, {increment, {Op::get, ""}}), testing::HasSubstr("got 0"));
  EXPECT_THAT(violation(Type::counter, {increment, {Op::get, "2"}}), testing::HasSubstr("got 2"));
  EXPECT_THAT(violation(Type::unique_ids, {increment, increment}), testing::HasSubstr("the id 1"));
  EXPECT_THAT(violation(Type::bank, {{Op::cas, "", "93 c1.1"}, {Op::get, ""}}),
              testing::HasSubstr("got 100, but the changes so far give 93 to 93"));
}

TEST(WorkloadModel, finds_lost_repeated_and_reordered_elements) {
  const auto after = [](const char* first, const char* second) {
    return violation(
        Type::list_append,
        {{Op::append, "", "a "}, {Op::append, "", "b "}, {Op::get, first}, {Op::get, second}});
  };
  EXPECT_EQ(after("a b ", "a b "), "");
  EXPECT_THAT(after("a b ", "a "), testing::HasSubstr("without the acknowledged 'b '"));
  EXPECT_THAT(after("b ", "b "), testing::HasSubstr("without the acknowledged 'a '"));
  EXPECT_THAT(after("a b ", "a b a "), testing::HasSubstr("twice"));
  EXPECT_THAT(after("a b ", "b a "), testing::HasSubstr("contradicts"));
}

}  // namespace
}  // namespace run
