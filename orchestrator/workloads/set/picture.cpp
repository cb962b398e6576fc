// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/set/picture.h"

#include <set>

#include "orchestrator/evidence/describe.h"

namespace workloads {

using linearizability::ElementFate;

Picture picture_of_set(const Record& record, const std::vector<ElementFate>& fates,
                       const std::vector<SetAnomalyOf>& anomalies,
                       const std::function<Moment(const linearizability::SetOperation*)>& end_of) {
  Picture picture = Picture::titled("Elements by their fate, at the time of their add",
                                    {{Severity::good, "kept"},
                                     {Severity::plain, "not checked"},
                                     {Severity::open, "outcome unknown"}});
  std::map<std::string, std::size_t> lanes;
  std::set<const ElementFate*> drawn;
  const auto mark = [&](const ElementFate& fate, const std::string& lane, Severity severity) {
    const auto [place, is_new] = lanes.try_emplace(lane, picture.lanes.size());
    if (is_new) picture.add_lane(lane);
    const Moment at = end_of(fate.add != nullptr ? fate.add : fate.first_with);
    picture.shapes.push_back(
        {place->second, at.at, at.at, severity, at.line, record.elements.texts()[fate.element]});
    drawn.insert(&fate);
  };
  for (const SetAnomalyOf& anomaly : anomalies) {
    mark(*anomaly.element, anomaly.fate, Severity::plain);
    picture.shapes.back().violations = {anomaly.violation};
  }
  for (const ElementFate& fate : fates) {
    if (drawn.contains(&fate)) continue;
    if (fate.add->failed) {
      mark(fate, "failed", Severity::plain);
    } else if (!fate.add->completed) {
      mark(fate, fate.known ? "unanswered, but read" : "unanswered, never read", Severity::open);
    } else {
      mark(fate, fate.final_with ? "kept" : "no final read",
           fate.final_with ? Severity::good : Severity::plain);
    }
  }
  std::vector<std::uint64_t> sizes(picture.lanes.size());
  for (const Picture::Shape& shape : picture.shapes)
    ++sizes[shape.lane];
  for (std::size_t lane = 0; lane < sizes.size(); ++lane)
    picture.lanes[lane] += ": " + evidence::grouped(sizes[lane]);
  return picture;
}

}  // namespace workloads
