// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/survey_findings.h"

#include <algorithm>
#include <set>
#include <tuple>

#include <nlohmann/json.hpp>

#include "node/client/reply_shapes.h"
#include "node/wire/rpc/survey.h"

namespace engine {
namespace {

nlohmann::json distinct_replies(const WireSurvey& survey) {
  using node::client::Meaning;
  using Reply = node::client::ReplyShapes::Sample;
  constexpr std::array kMeanings{"done",    "missing", "unmatched",
                                 "refuted", "refuted", "without_value"};
  const std::vector<Reply> replies(survey.samples.begin(), survey.samples.end());
  // A delete may have the same reply whether or not its key exists.
  const auto is_also_done = [&replies](const Reply& reply) {
    return std::ranges::any_of(replies, [&reply](const Reply& other) {
      return other.meaning == Meaning::done && other.request == reply.request &&
             other.condition == reply.condition;
    });
  };
  // Samples differ in fields that the page does not show.
  std::set<std::tuple<std::string, Meaning, nlohmann::json>> distinct;
  for (const Reply& reply : replies) {
    if (reply.request == "delete" && reply.meaning == Meaning::unmatched && is_also_done(reply))
      continue;
    distinct.emplace(
        reply.request, reply.meaning,
        nlohmann::json{{"request", reply.request},
                       {"reply", reply.condition},
                       {"meaning", kMeanings.at(static_cast<std::size_t>(reply.meaning))},
                       {"decisive", reply.decisive},
                       {"least", reply.least}});
  }
  nlohmann::json rows = nlohmann::json::array();
  for (const auto& [request, meaning, row] : distinct)
    rows.push_back(row);
  return rows;
}

}  // namespace

nlohmann::json survey_findings(const std::string& kind, const WireSurvey& survey) {
  const node::RpcSpec& rpc = survey.wire.rpc;
  const bool has_messages =
      survey.wire.protocol != node::WireSpec::Protocol::none || !rpc.mapping.empty();
  return {{"kind", kind},
          {"replies", distinct_replies(survey)},
          {"harmless", survey.experiments.harmless},
          {"undecided", survey.experiments.undecided},
          {"has_harmful_syncs", survey.experiments.has_harmful_syncs},
          {"mapping", has_messages ? node::rpc::yaml_of(survey.wire) : ""},
          {"denials", rpc.confirmed.denials},
          {"notes", survey.notes}};
}

}  // namespace engine
