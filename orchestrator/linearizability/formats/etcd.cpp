// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/formats/etcd.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace linearizability {
namespace {

constexpr std::size_t kMostAbsences = 1'000;

std::string_view text_of(const Form& form) {
  return form.scalar().text;
}

std::uint64_t number_of(const Form& form) {
  return number_from(form.scalar()).value_or(0);
}

std::optional<Timestamp> time_from(const Form& form) {
  const std::string_view text = text_of(form);
  Timestamp time = 0;
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, time);
  return !text.empty() && error == std::errc{} && rest == end ? std::optional(time) : std::nullopt;
}

bool is_within(std::string_view key, std::string_view begin, std::string_view end) {
  return key >= begin && (key < end || end == std::string_view("\0", 1));
}

}  // namespace

bool is_etcd(std::string_view text) {
  FormReader reader(text);
  Form record;
  if (reader.peek() != '{' || !reader.read(record)) return false;
  return !text_of(record.field("Input").field("Type")).empty() &&
         !record.field("Call").is_absent() && !record.field("Return").is_absent();
}

EtcdHistory::EtcdHistory() {
  history_.verbatim = true;
  history_.versioned = true;
}

bool EtcdHistory::fail(std::string error) {
  error_ = std::move(error);
  return false;
}

squall::Result<void> EtcdHistory::add(std::string_view text, const std::string& client) {
  const auto number = static_cast<std::uint32_t>(history_.clients.size());
  history_.clients.push_back(client);
  FormReader reader(text);
  while (reader.peek() != '\0') {
    Operation times;
    times.line = reader.line();
    times.client = number;
    Form record;
    reader.clear();
    if (!reader.read(record)) break;
    if (!add_record(record, times)) {
      return squall::Error{fmt::format("{}: {}", times.line, error_)};
    }
  }
  if (reader.error().empty()) return {};
  return squall::Error{fmt::format("{}: {}", reader.line(), reader.error())};
}

bool EtcdHistory::add_record(const Form& record, Operation times) {
  const Form input = record.field("Input");
  const Form output = record.field("Output");
  const auto call = time_from(record.field("Call"));
  const auto ret = time_from(record.field("Return"));
  if (!input.is_map() || !output.is_map() || !call || !ret || *ret < *call) {
    return fail("an operation has the fields Input, Call, Output and a later Return");
  }
  times.call = *call;
  times.ret = *ret;
  times.log_index = number_of(output.field("Revision"));
  const std::string_view type = text_of(input.field("Type"));
  const bool answered =
      text_of(output.field("Error")).empty() && text_of(output.field("ClientError")).empty();
  if (type == "range") {
    const Form range = input.field("Range");
    if (!answered || number_of(range.field("Revision")) != 0) {
      ++left_out_;
      return true;
    }
    Effects effects;
    read_range(range, output.field("Range"), times, effects);
    add_effects(effects, times);
    return true;
  }
  if (type == "txn") {
    const Form transaction = input.field("Txn");
    if (answered) return execute(transaction, output.field("Txn"), times);
    add_unanswered(transaction.field("OperationsOnSuccess"), times);
    add_unanswered(transaction.field("OperationsOnFailure"), times);
    return true;
  }
  if (type == "leaseGrant" || type == "leaseRevoke" || type == "defragment" || type == "compact") {
    ++left_out_;
    return true;
  }
  return fail(fmt::format("squall does not know the request type {} of etcd", report::brief(type)));
}

void EtcdHistory::read_range(const Form& options, const Form& result, Operation times,
                             Effects& effects) {
  const Form found = result.field("KVs");
  std::vector<std::uint32_t> keys;
  for (Form item = found.first(); !item.is_absent(); item = item.next()) {
    const std::uint32_t key = key_of(item.field("Key"));
    const Value value = value_of(item.field("Value"));
    keys.push_back(key);
    Effect& effect = effects[key];
    if (effect.written) continue;  // the transaction reads its own write
    effect.observed = value;
    sightings_.push_back({key, number_of(item.field("ModRevision")), value});
  }
  const std::string_view end = text_of(options.field("End"));
  if (end.empty()) {
    Effect& effect = effects[key_of(options.field("Start"))];
    if (keys.empty() && !effect.written) effect.observed = kNil;
  } else if (number_of(options.field("Limit")) == 0 && effects.size() == keys.size()) {
    times.kind = Kind::read;
    times.outcome = Outcome::ok;
    std::sort(keys.begin(), keys.end());
    ranges_.push_back(
        {times, std::string(text_of(options.field("Start"))), std::string(end), std::move(keys)});
  }
}

bool EtcdHistory::execute(const Form& transaction, const Form& response, const Operation& times) {
  const bool failed = text_of(response.field("Failure")) == "true";
  Effects effects;
  for (Form condition = transaction.field("Conditions").first(); !failed && !condition.is_absent();
       condition = condition.next()) {
    if (number_of(condition.field("ExpectedVersion")) != 0) continue;
    Effect& effect = effects[key_of(condition.field("Key"))];
    effect.expected_revision = number_of(condition.field("ExpectedRevision"));
    if (effect.expected_revision == 0) effect.observed = kNil;
  }
  const Form operations = transaction.field(failed ? "OperationsOnFailure" : "OperationsOnSuccess");
  Form result = response.field("Results").first();
  for (Form operation = operations.first(); !operation.is_absent(); operation = operation.next()) {
    if (!execute_one(operation, result, times, effects)) return false;
    result = result.next();
  }
  add_effects(effects, times);
  return true;
}

bool EtcdHistory::execute_one(const Form& operation, const Form& result, const Operation& times,
                              Effects& effects) {
  const std::string_view type = text_of(operation.field("Type"));
  if (type == "range-operation") {
    read_range(operation.field("Range"), result, times, effects);
    return true;
  }
  if (type == "put-operation") {
    const Form put = operation.field("Put");
    const std::uint32_t key = key_of(put.field("Key"));
    effects[key].written = value_of(put.field("Value"));
    add_deletion_by_lease(key, put, times);
    return true;
  }
  if (type != "delete-operation") {
    return fail(
        fmt::format("squall does not know the operation type {} of etcd", report::brief(type)));
  }
  Effect& effect = effects[key_of(operation.field("Delete").field("Key"))];
  if (number_of(result.field("Deleted")) != 0) {
    effect.written = kNil;
  } else if (!effect.written) {
    effect.observed = kNil;
  }
  return true;
}

// Without an answer nobody knows which operations took effect.
void EtcdHistory::add_unanswered(const Form& operations, const Operation& times) {
  Operation write = times;
  write.kind = Kind::write;
  write.outcome = Outcome::unknown;
  write.ret = kNever;
  write.log_index = 0;
  for (Form operation = operations.first(); !operation.is_absent(); operation = operation.next()) {
    const std::string_view type = text_of(operation.field("Type"));
    const Form put = operation.field("Put");
    if (type == "put-operation") {
      write.key = key_of(put.field("Key"));
      write.argument = value_of(put.field("Value"));
      add_deletion_by_lease(write.key, put, times);
    } else if (type == "delete-operation") {
      write.key = key_of(operation.field("Delete").field("Key"));
      write.argument = kNil;
    } else {
      continue;
    }
    history_.operations.push_back(write);
  }
}

// The lease deletes the key when it ends, at an unknown time.
void EtcdHistory::add_deletion_by_lease(std::uint32_t key, const Form& put,
                                        const Operation& times) {
  if (number_of(put.field("LeaseID")) == 0) return;
  Operation deletion = times;
  deletion.kind = Kind::write;
  deletion.outcome = Outcome::unknown;
  deletion.ret = kNever;
  deletion.log_index = 0;
  deletion.key = key;
  history_.operations.push_back(deletion);
}

void EtcdHistory::add_effects(const Effects& effects, const Operation& times) {
  for (const auto& [key, effect] : effects) {
    if (!effect.observed && !effect.written) continue;
    Operation operation = times;
    operation.key = key;
    operation.outcome = Outcome::ok;
    operation.kind = !effect.written ? Kind::read : effect.observed ? Kind::cas : Kind::write;
    operation.argument = effect.written.value_or(kNil);
    (operation.kind == Kind::cas ? operation.expected : operation.output) =
        effect.observed.value_or(kNil);
    if (effect.written) sightings_.push_back({key, times.log_index, *effect.written});
    if (operation.kind == Kind::write && effect.expected_revision != 0) {
      expectations_.push_back({history_.operations.size(), effect.expected_revision});
    }
    history_.operations.push_back(operation);
  }
}

std::uint32_t EtcdHistory::key_of(const Form& name) {
  const auto [at, is_new] = keys_.try_emplace(std::string(text_of(name)),
                                              static_cast<std::uint32_t>(history_.keys.size()));
  if (is_new) history_.keys.push_back(at->first);
  return at->second;
}

// Of a long value the file has only a hash.
Value EtcdHistory::value_of(const Form& value) {
  const Form hash = value.field("Hash");
  return history_.values.intern(hash.is_absent()
                                    ? fmt::format("\"{}\"", text_of(value.field("Value")))
                                    : fmt::format("hash-{}", text_of(hash)));
}

// A compare-and-put whose expected value is known becomes a compare-and-set.
void EtcdHistory::resolve_expectations() {
  std::map<std::pair<std::uint32_t, std::uint64_t>, Value> values;
  for (const Sighting& sighting : sightings_)
    values.emplace(std::pair(sighting.key, sighting.version), sighting.value);
  for (const Expectation& expectation : expectations_) {
    Operation& operation = history_.operations[expectation.operation];
    const auto known = values.find({operation.key, expectation.revision});
    if (known == values.end()) continue;
    operation.kind = Kind::cas;
    operation.expected = known->second;
  }
}

// Many reads of many keys would need too much memory. Then only the keys that they returned count.
void EtcdHistory::add_absences() {
  if (ranges_.size() * history_.keys.size() > kMostAbsences + 16 * history_.operations.size()) {
    return;
  }
  for (const RangeRead& range : ranges_) {
    for (std::uint32_t key = 0; key < history_.keys.size(); ++key) {
      if (!is_within(history_.keys[key], range.begin, range.end)) continue;
      if (std::binary_search(range.found.begin(), range.found.end(), key)) continue;
      history_.operations.push_back(range.read);
      history_.operations.back().key = key;
    }
  }
}

History EtcdHistory::finish() {
  resolve_expectations();
  add_absences();
  std::stable_sort(history_.operations.begin(), history_.operations.end(),
                   [](const Operation& a, const Operation& b) { return a.call < b.call; });
  attribute_versions(history_, std::move(sightings_));
  return std::move(history_);
}

}  // namespace linearizability
