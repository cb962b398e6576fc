// SPDX-License-Identifier: Apache-2.0
// The options of `squall check-history`.
#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "orchestrator/commands/check_history.h"
#include "orchestrator/commands/options.h"

namespace command_line {

namespace {

// The options that say how to interpret a history.
void add_history_meaning(CLI::App* check,
                         const std::shared_ptr<commands::CheckHistoryOptions>& options) {
  const auto set_model = [options](const std::string& text) {
    options->read.model = linearizability::model_from(text);
    if (!options->read.model) {
      throw CLI::ValidationError("--model", text + " is not " + linearizability::model_names());
    }
  };
  check
      ->add_option_function<std::string>(
          "--model", set_model,
          "the data model to check against: register, cas (a register with compare-and-set), kv "
          "(string values by key), counter, set, unique-ids or list-append (transactions)")
      ->type_name("MODEL")
      ->default_str("the simplest model that covers the history");
  check
      ->add_option("--initial", options->read.initial,
                   "the value of every key before its first write")
      ->type_name("VALUE")
      ->default_str("nil");
  const auto set_failed_cas = [options](const std::string& text) {
    if (text == "no-effect") {
      options->read.failed_cas = linearizability::FailedCas::no_effect;
    } else if (text == "found-another") {
      options->read.failed_cas = linearizability::FailedCas::found_another;
    } else {
      throw CLI::ValidationError("--failed-cas", text + " is not no-effect or found-another");
    }
  };
  check
      ->add_option_function<std::string>(
          "--failed-cas", set_failed_cas,
          "how to read a failed compare-and-set: it had no effect (no-effect), or it saw "
          "a value other than the expected one (found-another)")
      ->type_name("MEANING")
      ->default_str("no-effect, except in Jepsen's logs before 2015");
  const auto set_consistency = [options](const std::string& text) {
    options->read.consistency = linearizability::consistency_from(text);
    if (!options->read.consistency) {
      throw CLI::ValidationError("--consistency",
                                 text + " is not " + linearizability::consistency_names());
    }
  };
  check
      ->add_option_function<std::string>(
          "--consistency", set_consistency,
          "the isolation level of transactions: " + linearizability::consistency_names())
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
  add_history_meaning(&check, options);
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
