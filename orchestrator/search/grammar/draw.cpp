// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/draw.h"

#include <algorithm>
#include <numeric>

#include <fmt/format.h>

#include "orchestrator/scenario/suggest.h"

namespace search {
namespace {

constexpr std::size_t kDeepestRule = 12;

// Whole milliseconds are easier to read.
std::string drawn_duration_text(std::uint64_t us) {
  return scenario::duration_text(Duration(us < 1000 ? us : us - us % 1000));
}

void merge_into(Tree& map, const Tree& more) {
  if (more.kind == Tree::Kind::scalar) throw GrammarError(more.at, "'with' takes maps");
  for (const Tree& child : more.children) {
    if (is_list(more)) {
      merge_into(map, child);
    } else {
      put(map, child.key, child);
    }
  }
}

}  // namespace

Drawer Drawer::with_seed(std::uint64_t seed) const {
  Drawer other = *this;
  other.random_ = raft::Random(seed);
  return other;
}

void Drawer::let(const Tree& map) {
  draw_entries(map, variables_);
}

void Drawer::count(std::size_t values, scenario::Position at) {
  drawn_ += values;
  if (drawn_ > kMostValues)
    throw GrammarError(at, "the rules and variables expand to more than 200,000 values");
}

Tree Drawer::draw(const Tree& pattern) {
  count(values_in({.text = pattern.text, .key = pattern.key}), pattern.at);
  if (is_list(pattern)) return draw_list(pattern);
  if (!is_map(pattern)) return pattern.quoted ? pattern : draw_scalar(pattern);
  if (pattern.find("one_of")) return draw_choice(pattern);
  Tree map{.kind = Tree::Kind::map, .at = pattern.at};
  draw_entries(pattern, map);
  std::erase_if(map.children, [](const Tree& value) { return value.kind == Tree::Kind::nothing; });
  return map;
}

std::size_t Drawer::pick(const std::vector<std::uint64_t>& weights) {
  std::uint64_t rest =
      random_.below(std::accumulate(weights.begin(), weights.end(), std::uint64_t{0}));
  std::size_t index = 0;
  while (rest >= weights[index])
    rest -= weights[index++];
  return index;
}

void Drawer::draw_entries(const Tree& pattern, Tree& map) {
  // The pattern's keys differ, so they can only replace one that came from elsewhere.
  auto foreign = std::ssize(map.children);
  for (const Tree& child : pattern.children) {
    Tree value = draw(child);
    value.key_at = child.key_at;
    if (child.key == "with") {
      merge_into(map, value);
      foreign = std::ssize(map.children);
      continue;
    }
    value.key = child.key;
    const auto end = map.children.begin() + foreign;
    const auto old = std::ranges::find(map.children.begin(), end, child.key, &Tree::key);
    (old == end ? map.children.emplace_back() : *old) = std::move(value);
  }
}

// An item that turns out to be a list of maps, such as several steps, is spliced in.
Tree Drawer::draw_list(const Tree& pattern) {
  Tree list{.kind = Tree::Kind::sequence, .at = pattern.at};
  for (const Tree& child : pattern.children) {
    Tree item = draw(child);
    item.key.clear();
    if (is_list(item) && std::all_of(item.children.begin(), item.children.end(), is_map)) {
      list.children.insert(list.children.end(), item.children.begin(), item.children.end());
    } else if (item.kind != Tree::Kind::nothing) {
      list.children.push_back(std::move(item));
    }
  }
  return list;
}

Tree Drawer::draw_choice(const Tree& pattern) {
  const Tree& options = *pattern.find("one_of");
  if (pattern.children.size() > 1 || !is_list(options) || options.children.empty()) {
    throw GrammarError(options.key_at, "'one_of' takes a list, and is the only key of its map");
  }
  const auto is_weighted = [](const Tree& option) {
    return option.find("weight") && option.find("value");
  };
  std::vector<std::uint64_t> weights;
  for (const Tree& option : options.children) {
    weights.push_back(is_weighted(option) ? number_from(text_at(option, "weight")).value_or(0) : 1);
    if (weights.back() < 1 || weights.back() > 1000) {
      throw GrammarError(option.at, "expected a weight from 1 to 1000");
    }
  }
  const Tree& chosen = options.children[pick(weights)];
  return draw(is_weighted(chosen) ? *chosen.find("value") : chosen);
}

Tree Drawer::draw_reference(const Tree& pattern) {
  const std::string name = pattern.text.substr(1);
  if (const Tree* variable = variables_.find(name)) {
    count(values_in(*variable), pattern.at);
    if (depth_of(*variable) > scenario::kMaxDepth) {
      throw GrammarError(pattern.at,
                         fmt::format("the variable '{}' is nested more than {} levels deep", name,
                                     scenario::kMaxDepth));
    }
    return *variable;
  }
  if (name == "node") return scalar(fmt::format("n{}", random_.between(1, nodes_)));
  const Tree* rule = rules_->find(name);
  if (!rule && name == "process") return free_text(processes_[random_.below(processes_.size())]);
  if (!rule && name == "action") return free_text(actions_[random_.below(actions_.size())]);
  if (!rule && name == "data_file")
    return free_text(data_files_[random_.below(data_files_.size())]);
  if (!rule && name == "usual_rate") return scalar(usual_rate_);
  if (!rule) {
    std::vector<std::string_view> known = {"node", "process", "action", "data_file", "usual_rate"};
    for (const Tree* map : {rules_, static_cast<const Tree*>(&variables_)}) {
      for (const Tree& child : map->children)
        known.push_back(child.key);
    }
    throw GrammarError(pattern.at, fmt::format("no variable or rule is named '{}'{}", name,
                                               scenario::did_you_mean(name, known)));
  }
  if (++depth_ > kDeepestRule) {
    throw GrammarError(
        pattern.at,
        fmt::format("rules nest more than {} deep: does '{}' use itself?", kDeepestRule, name));
  }
  Tree drawn = draw(*rule);
  --depth_;
  return drawn;
}

Tree Drawer::draw_scalar(const Tree& pattern) {
  const std::string& text = pattern.text;
  if (text.starts_with('$')) return draw_reference(pattern);
  const std::size_t dots = text.find("..");
  const bool is_numeric = !text.empty() && text.front() >= '0' && text.front() <= '9';
  if (!is_numeric || (dots == text.npos && !text.ends_with('T'))) return pattern;
  const std::string from = text.substr(0, dots);
  const std::string to = dots == text.npos ? text : text.substr(dots + 2);
  Tree drawn = pattern;
  if (const auto low = number_from(from), high = number_from(to);
      low && high && *low <= *high && *high < UINT64_MAX) {
    drawn.text = std::to_string(random_.between(*low, *high));
    return drawn;
  }
  const auto shortest = duration_of(from, pattern.at);
  const auto longest = duration_of(to, pattern.at);
  if (!shortest || !longest || *shortest > *longest) {
    throw GrammarError(pattern.at,
                       "expected an ascending range, such as 3..8, 5ms..1s or 0.5T..3T");
  }
  drawn.text = drawn_duration_text(random_.between(static_cast<std::uint64_t>(shortest->count()),
                                                   static_cast<std::uint64_t>(longest->count())));
  return drawn;
}

std::optional<Duration> Drawer::duration_of(const std::string& text, scenario::Position at) const {
  if (!text.ends_with('T')) return duration_from(text);
  const auto unit = duration_from(text_at(variables_, "T"));
  if (!unit) throw GrammarError(at, "T needs a value: let: {T: 300ms}");
  // Read as milliseconds, the factor is a whole number of thousandths.
  const auto factor = duration_from(text.substr(0, text.size() - 1) + "ms");
  if (!factor || *factor > std::chrono::seconds(10)) return std::nullopt;
  return *unit * factor->count() / 1000;
}

}  // namespace search
