// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/step_reader.h"

#include <algorithm>

#include "orchestrator/scenario/expand.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/time_scale.h"

namespace scenario {
namespace {

constexpr const char* kFile = "step";

YamlNode file_with(YamlNode steps) {
  if (steps.kind != YamlNode::Kind::sequence)
    steps = {.kind = YamlNode::Kind::sequence, .children = {std::move(steps)}};
  steps.key = "steps";
  return {.kind = YamlNode::Kind::map, .children = {std::move(steps)}};
}

void forget_ids(const YamlNode& node, Reading& reading) {
  if (node.key == "id" || node.key == "mark" || node.key == "as") reading.ids.erase(node.text);
  for (const YamlNode& child : node.children)
    forget_ids(child, reading);
}

// A test decides itself what it sends, and a link is cut even if no message tries it.
void excuse_idle_partitions(YamlNode& node) {
  for (YamlNode& child : node.children)
    excuse_idle_partitions(child);
  const YamlNode* fault = node.find("fault");
  if (fault != nullptr && fault->text == "partition" && node.find("may_not_match") == nullptr)
    node.children.push_back(
        {.kind = YamlNode::Kind::scalar, .text = "true", .key = "may_not_match"});
}

// `given` is the same place in what the user wrote, or null.
void lengthen_default_timeouts(YamlNode& written, const YamlNode* given, unsigned factor,
                               Duration least) {
  if (written.key == "timeout" && given == nullptr) {
    const Duration usual = parse_duration(written.text, {}, Duration::max()).value();
    written.text = duration_text(std::max<Duration>(usual * factor, least));
  }
  for (std::size_t i = 0; i < written.children.size(); ++i) {
    YamlNode& child = written.children[i];
    const YamlNode* same = nullptr;
    if (given != nullptr && written.kind == YamlNode::Kind::map) {
      same = given->find(child.key);
    } else if (given != nullptr && i < given->children.size()) {
      same = &given->children[i];
    }
    lengthen_default_timeouts(child, same, factor, least);
  }
}

}  // namespace

StepReader::StepReader(Scenario running) : bare_(std::move(running)), reading_{.file = kFile} {
  Scenario copy;
  scenario_value(copy).read(scenario_value(bare_).write().value(), reading_);
  reading_.errors.clear();
  reading_.needs.clear();
  bare_.steps.clear();
}

squall::Result<std::vector<Step>> StepReader::read(std::string_view text) {
  Document document = parse_yaml(text, kFile);
  if (!document.errors.empty()) return squall::Error{document.errors.front().message};
  Expansion whole = expand(file_with(std::move(document.root)), kFile, {});
  if (!whole.errors.empty()) return squall::Error{whole.errors.front().message};
  excuse_idle_partitions(whole.root);
  const YamlNode& given = *whole.root.find("steps");

  Reading before = reading_;
  forget_ids(given, before);
  Reading reading = before;
  Scenario alone = bare_;
  steps_value(alone.steps).read(given, reading);
  if (reading.errors.empty()) fit_to_kinds(whole.root, alone, reading);
  if (!reading.errors.empty()) return squall::Error{reading.errors.front().message};
  reading.needs.clear();
  reading_ = std::move(reading);
  return in_real_time(std::move(alone.steps), given, std::move(before));
}

// As in a file, the kind's time scale stretches only defaults, and `time_scale` everything.
std::vector<Step> StepReader::in_real_time(std::vector<Step> steps, const YamlNode& given,
                                           Reading before) const {
  YamlNode written = steps_value(steps).write().value();
  lengthen_default_timeouts(written, &given, bare_.scaled_by.value_or(1),
                            least_timeout(bare_.cluster) / bare_.time_scale);
  before.time_scale = bare_.time_scale;
  steps_value(steps).read(written, before);
  return steps;
}

}  // namespace scenario
