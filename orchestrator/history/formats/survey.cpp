// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/formats/survey.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "orchestrator/history/formats/events.h"
#include "orchestrator/text/printable.h"

namespace linearizability {
namespace {

// The simplest one first.
constexpr Model kSimplestFirst[] = {Model::plain_register, Model::cas_register, Model::key_value,
                                    Model::counter,        Model::set,          Model::unique_ids,
                                    Model::list_append};
constexpr std::size_t kMostFunctions = 16;  // a history has few

// Functions of data types without a model.
struct KnownName {
  std::string_view function;
  const char* of;
};
constexpr KnownName kOthers[] = {
    {"acquire", "a lock"},     {"release", "a lock"},          {"enqueue", "a queue"},
    {"dequeue", "a queue"},    {"drain", "a queue"},           {"remove", "a set that shrinks"},
    {"transfer", "a bank"},    {"watch", "watches"},           {"send", "a message log"},
    {"poll", "a message log"}, {"subscribe", "a message log"},
};

std::string reason_for(const std::vector<std::string>& functions) {
  for (const std::string& function : functions) {
    for (const KnownName& known : kOthers) {
      if (function == known.function) {
        return fmt::format(
            "the function {} belongs to {}, and squall has no model for it (only {})", function,
            known.of, model_names());
      }
    }
  }
  std::string names;
  for (const std::string& function : functions)
    names += (names.empty() ? "" : ", ") + report::brief(function);
  return fmt::format("no model has the functions {} (squall has {})", names, model_names());
}

}  // namespace

bool Survey::fits(Model other) const {
  if (texts && other != Model::key_value) return false;
  if (other == Model::counter ? lists : other == Model::set && !lists) return false;
  return std::all_of(functions.begin(), functions.end(),
                     [&](const std::string& it) { return has_function(other, it); });
}

Survey survey(std::string_view text) {
  Survey result;
  bool wrapped = false;
  EventReader reader(text);
  Event event;
  while (reader.next(event)) {
    if (event.function == "add") {
      wrapped = event.value.is_list();
      const Scalar added = (wrapped ? event.value.first().next() : event.value).scalar();
      result.lists =
          result.lists || added.kind == Scalar::Kind::text || added.text.starts_with(':');
    }
    if (event.function == "read" && event.type == "ok") {
      const Form& value = event.value;
      result.lists = result.lists || (wrapped ? value.first().next() : value).is_list();
    }
    std::vector<std::string>& functions = result.functions;
    const auto known = std::find(functions.begin(), functions.end(), event.function);
    if (known != functions.end() || functions.size() == kMostFunctions) continue;
    functions.emplace_back(event.function);
    const bool strange =
        std::none_of(std::begin(kSimplestFirst), std::end(kSimplestFirst),
                     [&](Model model) { return has_function(model, event.function); });
    if (strange && result.line == 0) result.line = event.line;
    result.texts =
        result.texts || event.of_squall || event.function == "get" || event.function == "put";
  }
  for (const Model model : kSimplestFirst) {
    if (!result.model && result.fits(model)) result.model = model;
  }
  if (!result.model) result.reason = reason_for(result.functions);
  return result;
}

}  // namespace linearizability
