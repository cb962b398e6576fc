// SPDX-License-Identifier: Apache-2.0
// The options of `squall check-history`.
#include <optional>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "orchestrator/commands/check_history.h"
#include "orchestrator/commands/options.h"

namespace command_line {

namespace {

std::optional<linearizability::FailedCas> failed_cas_from(const std::string& text) {
  if (text == "no-effect") return linearizability::FailedCas::no_effect;
  if (text == "found-another") return linearizability::FailedCas::found_another;
  return std::nullopt;
}

// The options that say how to interpret a history.
void add_history_meaning(CLI::App& check, linearizability::ReadOptions& read) {
  const auto add_word = [&check](const char* name, auto& field, auto parse,
                                 const std::string& words, const std::string& help) {
    const auto set = [name, &field, parse, words](const std::string& text) {
      field = parse(text);
      if (!field) throw CLI::ValidationError(name, text + " is not " + words);
    };
    return check.add_option_function<std::string>(name, set, help);
  };
  add_word("--model", read.model, linearizability::model_from, linearizability::model_names(),
           "the data model to check against: register, cas (a register with compare-and-set), kv "
           "(string values by key), counter, set, unique-ids or list-append (transactions)")
      ->type_name("MODEL")
      ->default_str("the simplest model that covers the history");
  check.add_option("--initial", read.initial, "the value of every key before its first write")
      ->type_name("VALUE")
      ->default_str("nil");
  add_word("--failed-cas", read.failed_cas, failed_cas_from, "no-effect or found-another",
           "how to read a failed compare-and-set: it had no effect (no-effect), or it saw "
           "a value other than the expected one (found-another)")
      ->type_name("MEANING")
      ->default_str("no-effect, except in Jepsen's logs before 2015");
  const std::string levels = linearizability::consistency_names();
  add_word("--consistency", read.consistency, linearizability::consistency_from, levels,
           "the isolation level of transactions: " + levels)
      ->type_name("LEVEL")
      ->default_str("strict-serializable, or what the kind of a run promises");
}

}  // namespace

Command declare_check_history(CLI::App& check) {
  auto options = std::make_shared<commands::CheckHistoryOptions>();
  check
      .add_option(
          "FILE", options->files,
          "Jepsen's EDN or text, JSON, a run's folder, or - for stdin; multiple files print a "
          "table")
      ->required();
  add_history_meaning(check, options->read);
  check
      .add_option("--budget", options->check.configurations,
                  "give up after the search has visited N configurations")
      ->check(whole_number(1, std::numeric_limits<std::uint64_t>::max()))
      ->type_name("N")
      ->capture_default_str();
  check.add_option("--memory", options->check.bytes, "memory limit for the search, such as 512MB")
      ->transform(CLI::AsSizeValue(false).description(""))
      ->type_name("SIZE")
      ->default_str(fmt::format("{}MB", options->check.bytes >> 20));
  check.add_flag("--every-key", options->check.every_key,
                 "check all keys, even if one is not linearizable");
  add_no_color(check, options->no_color);
  check.add_flag("--json", options->json, "print the result as a line of JSON");
  check.footer("Exit codes: 0 linearizable, 1 not linearizable, 2 unknown, 4 no history.");
  return [options] { return commands::check_history(*options); };
}

}  // namespace command_line
