// SPDX-License-Identifier: Apache-2.0
// The keys of power_loss and corrupt_file.
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

// One of the first `count` words of the enumeration.
template <class Enum>
Value among_first(Enum& field, std::size_t count = node::words_of(Enum{}).size()) {
  const auto words = node::words_of(field);
  return word(
      {words.begin(), words.begin() + count}, [&field] { return static_cast<std::size_t>(field); },
      [&field](std::size_t i) { field = static_cast<Enum>(i); });
}

// Under the key `after` or `before`.
Value point_value(std::optional<node::DiskPoint>& field, bool after) {
  Value value = maybe<node::DiskPoint>(field, [after](node::DiskPoint& point) {
    if (after) point.after = true;
    return map("a point of a disk", [&point](Form& f) {
      f.optional("call", among_first(point.call, static_cast<std::size_t>(node::DiskCall::read)));
      f.optional("file", text(point.file, node::kMaxFilePatternLength));
      f.optional("nth", number(point.nth, 1, 1'000'000'000));
    });
  });
  value.write = [&field, after, write = value.write] {
    return field && field->after == after ? write() : std::nullopt;
  };
  return value;
}

}  // namespace

void power_loss_fields(Form& f, KillFault& field) {
  f.optional("loses", among_first(field.power.loses));
  f.optional("model", among_first(field.power.model));
  f.optional("before", point_value(field.point, false));
  f.optional("after", point_value(field.point, true));
  f.check(!f.has("before") || !f.has("after"), {"after"}, "give either 'before' or 'after'");
  f.optional("by", as_aim(maybe<Target>(field.by, target)));
  if (field.point || !f.writing()) {
    f.optional("timeout", as_criterion(duration(field.timeout, std::chrono::milliseconds(1),
                                                std::chrono::hours(24))));
  }
  for (const char* key : {"by", "timeout"})
    f.check(field.point || !f.has(key), {key}, fmt::format("'{}' needs 'before' or 'after'", key));
}

void corrupt_file_fields(Form& f, node::CorruptFile& field) {
  f.optional("file", text(field.file, node::kMaxFilePatternLength));
  f.optional("damage", among_first(field.damage));
  f.optional("part", among_first(field.part));
}

}  // namespace scenario
