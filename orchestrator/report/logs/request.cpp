// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/request.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/values.h"
#include "proxy/wire/numbers.h"

namespace report {
namespace {

constexpr std::string_view kMessageEvents[] = {"forwarded", "delayed", "dropped"};

std::vector<std::string_view> all_events() {
  std::vector<std::string_view> names = evidence::names_of_node_events();
  for (const std::string_view name : evidence::names_of_fault_events())
    names.push_back(name);
  for (const char* phase : {"invoke", "ok", "fail", "info"})
    names.emplace_back(phase);
  names.insert(names.end(), std::begin(kMessageEvents), std::end(kMessageEvents));
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

squall::Error unknown(std::string_view kind, const std::string& word,
                      const std::vector<std::string_view>& words) {
  const std::string near = scenario::did_you_mean(word, words);
  return squall::Error{
      fmt::format("no {} '{}'{}; the {}s are {}", kind, word, near, kind, fmt::join(words, ", "))};
}

squall::Result<void> read_nodes(const LogWords& words, const std::vector<raft::NodeId>& all,
                                LogRequest& request) {
  std::vector<LogFilter::Part> parts;
  for (const std::string& word : words.nodes) {
    const std::string name = word.substr(0, word.find_first_of("./"));
    const auto node = node::host_from_name(name);
    if (!node || std::find(all.begin(), all.end(), *node) == all.end()) {
      return squall::Error{fmt::format("the run has no node '{}'; its nodes are {}", name,
                                       evidence::names_of_nodes(all))};
    }
    request.filter.nodes.insert(*node);
    LogFilter::Part part{*node};
    std::string_view rest = std::string_view(word).substr(name.size());
    if (rest.starts_with('.')) {
      std::string_view after = rest.substr(1);
      part.incarnation = squall::take_number<decltype(part.incarnation)>(after).value_or(0);
      if (part.incarnation > 0) rest = after;
    }
    if (rest.starts_with('/')) part.process = rest.substr(1);
    if (!rest.empty() && part.process.empty())
      return squall::Error{fmt::format(
          "'{}' is no incarnation such as n2.3, and no process such as n2/sentinel", word)};
    parts.push_back(part);
  }
  const auto is_narrow = [](const LogFilter::Part& part) {
    return part.incarnation > 0 || !part.process.empty();
  };
  if (std::ranges::any_of(parts, is_narrow)) request.filter.parts = parts;
  return {};
}

squall::Result<void> read_events(const LogWords& words, LogRequest& request) {
  const auto events = all_events();
  for (const std::string& name : words.events) {
    if (std::find(events.begin(), events.end(), name) == events.end()) {
      return unknown("event", name, events);
    }
    request.filter.events.insert(name);
  }
  return {};
}

squall::Result<void> read_topics(const LogWords& words, LogRequest& request) {
  std::set<Topic>& topics = request.filter.topics;
  const auto names = topic_names();
  for (const std::string& name : words.just) {
    const auto topic = topic_from(name);
    if (!topic) return unknown("topic", name, names);
    topics.insert(*topic);
  }
  if (topics.empty() && !words.ignore.empty()) {
    for (const std::string_view name : names)
      topics.insert(*topic_from(name));
  }
  for (const std::string& name : words.ignore) {
    const auto topic = topic_from(name);
    if (!topic) return unknown("topic", name, names);
    topics.erase(*topic);
  }
  if (topics.empty() && !words.ignore.empty()) return squall::Error{"no topic is left to show"};
  return {};
}

squall::Result<void> read_span(const LogWords& words, LogRequest& request) {
  for (const auto& [text, bound] :
       {std::pair(&words.from, &request.from), std::pair(&words.to, &request.to)}) {
    if (text->empty()) continue;
    const auto time = read_time(*text);
    if (!time) return squall::Error{time.error()};
    *bound = *time;
  }
  if (request.from > request.to) {
    return squall::Error{fmt::format("--from {} is after --to {}", words.from, words.to)};
  }
  return {};
}

squall::Result<void> read_centre(const LogWords& words, LogRequest& request) {
  if (words.around.empty()) return {};
  request.line = line_from(words.around);
  if (request.line) return {};
  if (const auto time = read_time(words.around)) {
    request.moment = *time;
    return {};
  }
  const auto events = all_events();
  if (std::find(events.begin(), events.end(), words.around) != events.end()) {
    request.event = words.around;
    return {};
  }
  return squall::Error{
      fmt::format("'{}' is no event{}, no time such as 0.893, and no line such as "
                  "nodes/n2.jsonl:723",
                  words.around, scenario::did_you_mean(words.around, events))};
}

}  // namespace

std::optional<evidence::Where> line_from(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  if (colon == text.npos) return std::nullopt;
  const auto file = evidence::file_from(text.substr(0, colon));
  const auto line = squall::parse_number<std::uint32_t>(text.substr(colon + 1)).value_or(0);
  return file && line > 0 ? std::optional(evidence::Where{*file, line}) : std::nullopt;
}

squall::Result<raft::Duration> read_time(const std::string& text) {
  constexpr raft::Duration kLongest = std::chrono::hours(10'000);
  const bool number = !text.empty() && text.find_first_not_of("0123456789.") == text.npos;
  return scenario::parse_duration(number ? text + 's' : text, raft::Duration::zero(), kLongest);
}

squall::Result<LogRequest> read_request(const LogWords& words,
                                        const std::vector<raft::NodeId>& all) {
  LogRequest request;
  for (const auto& result :
       {read_nodes(words, all, request), read_events(words, request), read_topics(words, request),
        read_span(words, request), read_centre(words, request)}) {
    if (!result) return squall::Error{result.error()};
  }
  if (!words.grep.empty()) {
    auto pattern = Pattern::compile(words.grep, words.ignores_case);
    if (!pattern) {
      return squall::Error{
          fmt::format("'{}' is not a regular expression: {}", words.grep, pattern.error())};
    }
    request.pattern = *std::move(pattern);
  }
  auto fields = FieldFilter::read(words.level, words.fields);
  if (!fields) return squall::Error{fields.error()};
  request.fields = *std::move(fields);
  LogFilter& filter = request.filter;
  if (words.term) filter.term = raft::Term{*words.term};
  filter.client = words.client;
  filter.messages =
      words.messages || (!words.just.empty() && filter.topics.contains(Topic::net)) ||
      std::any_of(std::begin(kMessageEvents), std::end(kMessageEvents),
                  [&](std::string_view name) { return filter.events.contains(name); });
  return request;
}

}  // namespace report
