// SPDX-License-Identifier: Apache-2.0
// The keys of the faults that cut links: partition and swizzle.
#include <fmt/format.h>

#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using Direction = PartitionFault::Direction;
using Shape = PartitionFault::Shape;
using std::chrono::hours;
using std::chrono::milliseconds;

const std::vector<Name<Direction>> kDirections = {
    {"both", Direction::both}, {"to", Direction::to}, {"from", Direction::from}};

const std::vector<Name<Shape>> kShapes = {
    {"halves", Shape::halves},       {"majority", Shape::majority},
    {"minority", Shape::minority},   {"minority_third", Shape::minority_third},
    {"bridge", Shape::bridge},       {"majorities_ring", Shape::majorities_ring},
    {"primaries", Shape::primaries}, {"random", Shape::random}};

// [n1, leader]: a list of two targets.
Value target_link(TargetLink& link) {
  Value value{.expected = "a pair [from, to] of targets"};
  value.read = [&link, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::sequence || node.children.size() != 2) {
      return reading.refuse(node, expected);
    }
    target(link.src).read(node.children[0], reading);
    target(link.dst).read(node.children[1], reading);
  };
  value.write = [&link] {
    YamlNode pair{.kind = YamlNode::Kind::sequence};
    pair.children = {*target(link.src).write(), *target(link.dst).write()};
    return pair;
  };
  const auto sample = [&link](Sampler& sampler) {
    YamlNode pair{.kind = YamlNode::Kind::sequence};
    pair.children = {target(link.src).sample(sampler), target(link.dst).sample(sampler)};
    return pair;
  };
  value.sample = [sample](Sampler& s) {
    return s.edited(R"({"type": "array", "minItems": 2, "maxItems": 2})", sample);
  };
  return value;
}

// The shapes without a side that messages could reach or leave.
bool is_symmetric(const PartitionFault& p) {
  return !p.links.empty() || p.shape == Shape::bridge || p.shape == Shape::majorities_ring ||
         p.shape == Shape::random;
}

}  // namespace

void partition_fields(Form& f, PartitionFault& p) {
  f.optional("isolate", as_target(maybe<Target>(p.isolate, target)));
  f.optional("groups", as_aim(list<Target>(p.groups, "targets", target)));
  f.optional("links",
             as_aim(list<TargetLink>(p.links, "pairs [from, to] of targets", target_link)));
  f.optional("shape", maybe<Shape>(p.shape, [](Shape& shape) { return word(shape, kShapes); }));
  if (p.shape == Shape::primaries) f.value_needs("shape", can::kShowsRoles);
  f.optional("direction", word(p.direction, kDirections));
  f.optional("interval", as_amount(maybe<Duration>(p.interval, [](Duration& interval) {
               return duration(interval, milliseconds(10), hours(1));
             })));
  partition_parameters(f, p.effect);
  const int given =
      int{f.has("isolate")} + int{f.has("groups")} + int{f.has("links")} + int{f.has("shape")};
  f.check(given == 1, {"isolate", "groups", "links", "shape"},
          "a partition has one of 'isolate', 'groups', 'links' and 'shape'");
  f.check(p.direction == Direction::both || !is_symmetric(p), {"direction"},
          "this partition has no side that 'direction' could mean");
}

void swizzle_fields(Form& f, SwizzleFault& s) {
  f.optional("target", as_target(maybe<Target>(s.target, target)));
  f.optional("interval", as_amount(duration(s.interval, milliseconds(10), hours(1))));
  f.optional("clog", flag(s.clog));
}

std::string_view name_of(Shape shape) {
  return kShapes[static_cast<std::size_t>(shape)].word;
}

// The id of a partition with several groups or links does not say which side it means.
bool has_named_nodes(const PartitionFault& partition) {
  return partition.groups.size() <= 1 && partition.links.empty() &&
         partition.shape != Shape::majorities_ring && partition.shape != Shape::random;
}

}  // namespace scenario
