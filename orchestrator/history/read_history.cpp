// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/read_history.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/history/failed_writes.h"
#include "orchestrator/history/formats/etcd.h"
#include "orchestrator/history/formats/event_order.h"
#include "orchestrator/history/formats/foreign.h"
#include "orchestrator/history/formats/prefixes.h"
#include "orchestrator/history/formats/survey.h"
#include "orchestrator/history/models/etcd_replay.h"
#include "orchestrator/history/models/set.h"
#include "orchestrator/history/models/unique_ids.h"
#include "orchestrator/text/printable.h"

namespace linearizability {
namespace {

using squall::Error;
using squall::Result;

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

std::string_view without_mark(std::string_view text) {
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  return text;
}

// The value that the user means by an argument: 0, true, nil and :a as they are; a word is a
// string, with or without quotes.
Value value_from(const std::string& argument, History& history) {
  FormReader reader(argument);
  Form form;
  Scalar scalar{Scalar::Kind::text, argument};
  if (reader.read(form) && form.is_scalar() && reader.peek() == '\0') scalar = form.scalar();
  const std::string_view text = scalar.text;
  const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
  const bool number = !digits.empty() && digits[0] >= '0' && digits[0] <= '9';
  const bool literal = number || text == "true" || text == "false" || text.starts_with(':');
  if (scalar.kind == Scalar::Kind::atom && !literal) scalar.kind = Scalar::Kind::text;
  std::string scratch;
  return history.values.intern(history.verbatim ? literal_of(scalar, scratch) : scalar.text);
}

Result<ReadHistory> read_etcd(std::span<const HistoryFile> files, const ReadOptions& options) {
  etcd::Report requests;
  for (const HistoryFile& file : files) {
    const std::string folder = std::filesystem::path(file.name).parent_path().filename().string();
    const Result<void> added =
        requests.add(without_mark(file.text), folder.empty() ? "client" : folder);
    if (!added) return Error{fmt::format("{}:{}", file.name, added.error())};
  }
  ReadHistory read;
  read.model = Model::cas_register;
  etcd::KeyHistory by_key = etcd::history_by_key(requests);
  read.left_out = by_key.left_out;
  read.history = std::move(by_key.history);
  read.notes.emplace_back(
      "etcd's requests are checked key by key, and then all together in the order of their "
      "revisions; watches are not read");
  if (options.initial.value_or("nil") != "nil") {
    read.doubts.emplace_back(
        "with --initial the first revisions are not known, so only the values of single keys are "
        "judged");
    return read;
  }
  etcd::ReplayResult replayed = etcd::replay(requests, options.replay_budget);
  read.anomaly = std::move(replayed.anomaly);
  if (!replayed.doubt.empty()) read.doubts.push_back(std::move(replayed.doubt));
  return read;
}

// The reason why a history cannot be read, with a model that has its functions.
std::string with_better_model(std::string reason, std::string_view text, Model given) {
  const Survey surveyed = survey(text);
  if (surveyed.fits(given)) return reason;
  if (!surveyed.model) return fmt::format("{}: {}", surveyed.line, surveyed.reason);
  return fmt::format("{}; use --model {}", reason, name_of(*surveyed.model));
}

// Adds all events to a new builder, in their order. `notes` says so if that is not the file's
// order.
template <class Builder, class... Arguments>
Result<void> build(std::string_view text, std::vector<std::string>& notes,
                   std::optional<Builder>& builder, const Arguments&... arguments) {
  const EventSink sink = {[&] { builder.emplace(arguments...); },
                          [&](const Event& event) { return builder->add(event); }};
  const Result<bool> sorted = read_in_order(text, sink);
  if (!sorted) return Error{sorted.error()};
  if (*sorted) notes.emplace_back("the events are sorted by their index, not by their line");
  return {};
}

template <class Builder, class... Arguments>
Result<void> judge(std::string_view text, ReadHistory& read, const Arguments&... arguments) {
  std::optional<Builder> builder;
  Result<void> built = build(text, read.notes, builder, arguments...);
  if (!built) return built;
  if (std::string doubt = builder->unjudged(); !doubt.empty())
    read.doubts.push_back(std::move(doubt));
  read.judgement = builder->judge();
  if (!read.judgement->doubt.empty()) read.doubts.push_back(read.judgement->doubt);
  return {};
}

// Writes that nothing reads afterwards are linearizable whatever the store did with them, unless
// they return versions.
bool has_only_unread_writes(const History& history) {
  std::vector<Timestamp> first_write(history.keys.size(), kNever);  // its call
  for (const Operation& operation : history.operations) {
    if (operation.kind != Kind::read && operation.outcome == Outcome::ok)
      first_write[operation.key] = std::min(first_write[operation.key], operation.call);
  }
  const auto observes = [&](const Operation& operation) {
    if (!operation.completed()) return false;
    return operation.kind == Kind::cas ||
           (operation.kind == Kind::read &&
            (operation.output != history.initial || operation.ret > first_write[operation.key]));
  };
  return !history.versioned &&
         std::ranges::any_of(first_write, [](Timestamp call) { return call != kNever; }) &&
         std::ranges::none_of(history.operations, observes);
}

Result<void> read_register(std::string_view text, const ReadOptions& options, ReadHistory& read) {
  std::optional<HistoryBuilder> builder;
  Result<void> added = build(text, read.notes, builder, read.model, options.failed_cas);
  if (!added) return added;
  HistoryBuilder::Built built = builder->finish();
  read.history = std::move(built.history);
  read.left_out = built.left_out;
  const bool has_unread_writes = has_only_unread_writes(read.history);
  if (options.initial) read.history.initial = value_from(*options.initial, read.history);
  // Before its first write, a key is missing whatever value it is said to have.
  for (const std::size_t index : built.without_key) {
    Operation& operation = read.history.operations[index];
    operation.output = read.history.initial;
    if (operation.expected != operation.output || operation.kind != Kind::cas) continue;
    operation.kind = Kind::read;  // a cas cannot fail on the value that it expects
    operation.outcome = Outcome::ok;
  }
  if (!built.without_key.empty()) {
    read.notes.push_back(
        fmt::format("{} failed with :key-does-not-exist, read as: the key had not been written",
                    built.without_key.size()));
  }
  read.anomaly = std::move(built.stale_version);
  if (!read.anomaly) read.anomaly = read_of_failed_write(read.history, built.failed_writes);
  if (has_unread_writes) {
    // A test that never tried to read has lost no evidence. But adds alone may be those of a set.
    const bool is_as_planned = built.has_only_writes && read.model != Model::counter;
    (is_as_planned ? read.notes : read.doubts)
        .emplace_back(
            "no read completed after a write, so nothing shows what became of the writes");
  }
  if (!built.unordered_keys.empty()) {
    read.doubts.push_back(fmt::format(
        "the versions of key {}{} are not checked, only the values: squall cannot tell which "
        "operations made them",
        report::brief(read.history.keys[built.unordered_keys.front()]),
        built.unordered_keys.size() == 1
            ? ""
            : fmt::format(" and {} more", built.unordered_keys.size() - 1)));
  }
  if (built.found_another == 0) return {};
  read.notes.push_back(fmt::format(
      "{} failed cas read as: the register held another value than expected{}", built.found_another,
      options.failed_cas ? ""
                         : " (so Jepsen's logs before 2015; else use --failed-cas no-effect)"));
  return {};
}

Result<void> read_model(std::string_view text, const ReadOptions& options, ReadHistory& read) {
  switch (read.model) {
    case Model::set:
      return judge<SetBuilder>(text, read);
    case Model::unique_ids:
      return judge<UniqueIdsBuilder>(text, read);
    case Model::list_append:
      return judge<TransactionBuilder>(
          text, read, options.consistency.value_or(Consistency::strict_serializable));
    default:
      return read_register(text, options, read);
  }
}

Result<ReadHistory> read_events(std::string_view text, const ReadOptions& options) {
  ReadHistory read;
  const std::optional<Unprefixed> plain = without_prefixes(text);
  if (plain) {
    text = plain->text;
    read.notes.push_back(fmt::format("the events follow a logger's prefix; other lines skipped: {}",
                                     plain->skipped));
  }
  if (options.model) {
    read.model = *options.model;
  } else {
    const Survey surveyed = survey(text);
    if (!surveyed.model) return Error{fmt::format("{}: {}", surveyed.line, surveyed.reason)};
    read.model = *surveyed.model;
  }
  const Result<void> done = read_model(text, options, read);
  if (!done) return Error{with_better_model(done.error(), text, read.model)};
  return read;
}

}  // namespace

Result<ReadHistory> read_history(std::span<const HistoryFile> files, const ReadOptions& options) {
  const HistoryFile& first = files.front();
  const std::string_view text = without_mark(first.text);
  if (const std::string reason = foreign_file(text); !reason.empty()) {
    return Error{fmt::format("{}: {}", first.name, reason)};
  }
  const bool of_etcd = files.size() > 1 || etcd::is_report(text);
  Result<ReadHistory> read = of_etcd ? read_etcd(files, options) : read_events(text, options);
  if (!read && !of_etcd) return Error{fmt::format("{}:{}", first.name, read.error())};
  if (!read) return read;
  if (options.initial) {
    History& history = read->history;
    history.initial = value_from(*options.initial, history);
    const std::string_view initial = history.values.at(history.initial);
    const bool is_number = std::to_string(static_cast<std::int64_t>(number_in(initial))) == initial;
    if (!initial.empty() && (read->judgement || (history.counts && !is_number))) {
      return Error{fmt::format("{}: the model {} cannot begin with --initial {}", first.name,
                               name_of(read->model), report::brief(*options.initial))};
    }
  }
  return read;
}

}  // namespace linearizability
