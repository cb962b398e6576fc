// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/page/survey_findings.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/client/connection_trial.h"
#include "node/client/reply_shapes.h"
#include "node/wire/rpc/survey.h"

namespace engine::suite_page {
namespace {

using node::client::Meaning;
using Reply = node::client::ReplyShapes::Sample;

// The cells for what a reply means, and for what has shown that.
std::string meaning_of(const Reply& reply) {
  switch (reply.meaning) {
    case Meaning::done:
      if (reply.request == "read") return badge("pass", "done") + "<td>It had the written value.";
      if (reply.request == "write") return badge("pass", "done") + "<td>A read returned the write.";
      return badge("pass", "done") + "<td>The key was as the request expected.";
    case Meaning::missing:
      return badge("", "missing") + "<td>Nobody had written the key.";
    case Meaning::unmatched:
      return badge("", "unmatched") + "<td>The key was not as the request expected.";
    case Meaning::without_value:
      return badge("unknown", "failed") + "<td>The key had a value, and the read lacked it.";
    case Meaning::refuted:
    case Meaning::without_quorum:
      break;
  }
  return badge("unknown", "not done") + "<td>No read confirmed it, or the node had no quorum.";
}

std::string deciding_field_of(const Reply& reply) {
  if (reply.decisive.empty()) return {};
  if (reply.least == 0)
    return fmt::format(" Only {} tells success from failure.", code(reply.decisive));
  return fmt::format(" {} may count copies, so it must be at least {}.", code(reply.decisive),
                     reply.least);
}

std::string replies_of(const WireSurvey& survey) {
  const std::vector<Reply> replies(survey.samples.begin(), survey.samples.end());
  // A delete may have the same reply whether or not its key exists.
  const auto is_also_done = [&replies](const Reply& reply) {
    return std::ranges::any_of(replies, [&reply](const Reply& other) {
      return other.meaning == Meaning::done && other.request == reply.request &&
             other.condition == reply.condition;
    });
  };
  // Samples differ in fields that the page does not show.
  std::set<std::tuple<std::string, Meaning, std::string>> distinct;
  for (const Reply& reply : replies) {
    if (reply.request == node::client::kKeptConnection) continue;
    if (reply.request == "delete" && reply.meaning == Meaning::unmatched && is_also_done(reply))
      continue;
    distinct.emplace(reply.request, reply.meaning,
                     code(reply.condition) + "<td>" + meaning_of(reply) + deciding_field_of(reply));
  }
  std::string rows;
  for (const auto& [request, meaning, cells] : distinct)
    rows += fmt::format("<tr><td>{}<td>{}\n", markup_escaped(request), cells);
  return rows.empty() ? "" : table({"request", "reply", "means", "because"}, rows);
}

std::string messages_of(const WireSurvey& survey) {
  const node::RpcSpec& rpc = survey.wire.rpc;
  if (survey.wire.protocol == node::WireSpec::Protocol::none && rpc.mapping.empty()) return {};
  std::string html =
      "<p>The peers' messages are read with this mapping. To pin or change it, paste it into the "
      "kind file.</p>" +
      preformatted(node::rpc::yaml_of(survey.wire));
  if (!rpc.confirmed.denials.empty()) {
    html += fmt::format("<p>In the control run, replies said no with {}.</p>",
                        code(fmt::format("{}", fmt::join(rpc.confirmed.denials, ", "))));
  }
  return "<div class=\"card mapping\">" + html + remarks(survey.notes) + "</div>\n";
}

std::string experiments_of(const scenario::ExperimentResults& results) {
  std::string rows;
  for (const std::string& rule : results.harmless) {
    rows += fmt::format(
        "<tr><td>{}<td>{}<td>A power loss at the promise lost nothing, so the runs "
        "do not judge this rule.\n",
        code(rule), badge("pass", "harmless"));
  }
  for (const std::string& rule : results.undecided) {
    rows += fmt::format("<tr><td>{}<td>{}<td>No experiment could tell whether that does harm.\n",
                        code(rule), badge("unknown", "undecided"));
  }
  if (results.has_harmful_syncs) {
    rows += fmt::format(
        "<tr><td>a rule on fsyncs<td>{}<td>A power loss at the promise showed the "
        "harm, so the runs judge it.\n",
        badge("fail", "harmful"));
  }
  return rows.empty() ? "" : table({"broken without any fault", "experiment", "because"}, rows);
}

}  // namespace

Section survey_findings(const std::vector<SurveyedServer>& servers) {
  Section section{"survey", "Survey", ""};
  for (const auto& [name, survey] : servers) {
    const std::string html =
        replies_of(survey) + experiments_of(survey.experiments) + messages_of(survey);
    if (html.empty()) continue;
    section.html += fmt::format(
        "<p class=\"soft\">What squall learned about <b>{}</b> before the runs, from a quiet run "
        "and from controls, in which the right answer is known.</p>\n{}",
        markup_escaped(name), html);
  }
  return section;
}

}  // namespace engine::suite_page
