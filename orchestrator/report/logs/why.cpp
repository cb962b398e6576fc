// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/why.h"

#include <optional>

#include <fmt/format.h>

#include "node/protocol/protocol.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/report/logs/why_parts.h"
#include "proxy/wire/numbers.h"

namespace report {
namespace {

std::optional<std::uint64_t> number_from(std::string_view text) {
  const auto number = squall::parse_number<std::uint64_t>(text).value_or(0);
  return number > 0 ? std::optional(number) : std::nullopt;
}

}  // namespace

bool run_offers(const std::filesystem::path& run, unsigned bits) {
  return (evidence::offers_of(run) & bits) == bits;
}

squall::Result<Question> read_question(const std::string& text) {
  const std::string_view view = text;
  if (view == "outages") return Question{WhyOutages{}};
  if (view == "leaders") return Question{WhyLeaders{}};
  if (const auto node = node::node_from_name(view); node && *node != raft::NodeId{})
    return Question{WhyNode{*node}};
  if (view.starts_with("term=")) {
    if (const auto term = number_from(view.substr(5))) return Question{WhyTerm{{*term}}};
  }
  if (const std::size_t colon = view.find(':'); colon != view.npos) {
    const auto node = node::node_from_name(view.substr(0, colon));
    const auto index = number_from(view.substr(colon + 1));
    if (node && *node != raft::NodeId{} && index) return Question{WhyEntry{*node, {*index}}};
  }
  if (const std::size_t slash = view.rfind('/'); slash != view.npos && slash > 0) {
    const auto request = number_from(view.substr(slash + 1));
    if (request) return Question{WhyOperation{text.substr(0, slash), *request}};
  }
  return squall::Error{fmt::format(
      "'{}' is no question: ask for the outages (outages), the leaders (leaders), a node's "
      "catch-ups (n3), an election (term=4), an entry (n2:17) or an operation (c3/12)",
      text)};
}

squall::Result<std::vector<Answer>> answer(const std::filesystem::path& run,
                                           const Question& question, replay::Interval within,
                                           const Layout& layout) {
  if (const auto* entry = std::get_if<WhyEntry>(&question)) return life_of(run, *entry, layout);
  if (const auto* term = std::get_if<WhyTerm>(&question)) return election_of(run, *term, layout);
  if (const auto* one = std::get_if<WhyOperation>(&question)) return way_of(run, *one, layout);
  if (const auto* one = std::get_if<WhyNode>(&question))
    return catch_ups_of(run, one->node, within);
  return std::holds_alternative<WhyLeaders>(question) ? leaders_of(run, within)
                                                      : outages_in(run, within);
}

}  // namespace report
