// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/unique_ids.h"

#include <utility>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace linearizability {

using squall::Error;

squall::Result<void> UniqueIdsBuilder::add(const Event& event) {
  if (event.function != "generate") {
    return Error{
        fmt::format("the model unique-ids has no function {}", report::brief(event.function))};
  }
  if (event.type == "invoke") {
    const auto client = pairing_.invoke(event, 0);
    return client ? squall::Result<void>() : Error{client.error()};
  }
  const auto pending = pairing_.complete(event);
  if (!pending) return Error{pending.error()};
  if (event.type != "ok") {
    ++judgement_.left_out;
    return {};
  }
  if (event.value.scalar().is_empty()) return Error{"the id must be a scalar"};
  ++judgement_.operations;
  const std::uint32_t id = ids_.number_of(event.value.scalar());
  if (id == lines_.size()) {
    lines_.push_back(event.line);
  } else if (judgement_.anomalies.empty()) {
    judgement_.anomalies.push_back(
        {"duplicate id",
         fmt::format("lines {} and {} both returned {}", lines_[id], event.line,
                     report::brief(event.value.scalar().text)),
         {lines_[id], event.line}});
  }
  return {};
}

std::string UniqueIdsBuilder::unjudged() const {
  return judgement_.operations == 1 ? "only one id was generated, so none could be compared" : "";
}

ModelResult UniqueIdsBuilder::judge() {
  judgement_.left_out += pairing_.pending().size();
  judgement_.clients = pairing_.release_names().size();
  judgement_.keys = 1;
  return std::move(judgement_);
}

}  // namespace linearizability
