// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/html/workload_picture.h"

#include <algorithm>

#include "orchestrator/report/html/table.h"
#include "orchestrator/text/printable.h"

namespace report {
namespace {

constexpr std::size_t kMaxPlainShapes = 10'000;
constexpr std::size_t kLabelColumns = 100;

void write_shapes(proxy::JsonLine& json, const workloads::Picture& picture, raft::Time start,
                  bool packed) {
  using Delta = TableWriter::Delta;
  const auto& shapes = picture.shapes;
  const auto since = [](raft::Time from, raft::Time to) {
    return std::max<std::int64_t>(0, (to - from).count());
  };
  TableWriter table(json, "shapes", shapes.size(), packed);
  table.groups("lane", [&](std::size_t i) { return static_cast<std::int64_t>(shapes[i].lane); });
  table.numbers("at", Delta::group, [&](std::size_t i) { return since(start, shapes[i].from); });
  table.numbers("took", Delta::none,
                [&](std::size_t i) { return since(shapes[i].from, shapes[i].to); });
  table.numbers("tone", Delta::none,
                [&](std::size_t i) { return static_cast<std::int64_t>(shapes[i].severity); });
  table.numbers("line", Delta::group, [&](std::size_t i) { return shapes[i].line; });
  std::string label;
  table.texts("label", [&](std::size_t i) {
    label = brief(shapes[i].label, kLabelColumns);
    return std::string_view(label);
  });
  table.end();
}

}  // namespace

void write_picture(proxy::JsonLine& json, std::string_view field, const workloads::Picture& picture,
                   raft::Time start, bool plain) {
  if (picture.shapes.empty()) return;
  json.begin_object(field).field("title", picture.title).begin_object("legend");
  for (const auto& [severity, meaning] : picture.legend)
    json.field(words_of(severity).at(static_cast<std::size_t>(severity)), meaning);
  json.end_object().begin_array("lanes");
  for (const std::string& lane : picture.lanes)
    json.element(brief(lane, kLabelColumns));
  json.end_array().begin_array("arrows");
  for (const workloads::Picture::Arrow& arrow : picture.arrows) {
    json.begin_object().field("from", arrow.from).field("to", arrow.to);
    json.field("label", arrow.label).end_object();
  }
  json.end_array();
  write_shapes(json, picture, start, !plain && picture.shapes.size() > kMaxPlainShapes);
  json.end_object();
}

}  // namespace report
