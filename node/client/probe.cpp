// SPDX-License-Identifier: Apache-2.0
#include "node/client/probe.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "node/client/keyed_reply.h"
#include "node/client/reply_codes.h"
#include "raft/assert.h"

namespace node::client {

bool Backoff::wait_longer() {
  constexpr std::chrono::milliseconds kFirstPause(10);
  constexpr std::chrono::milliseconds kLastPause(640);
  if (pause_ >= time_scale_ * kLastPause) return false;
  pause_ = std::max(kFirstPause, 2 * pause_);
  return true;
}

Probe::Probe(const RequestTemplates& client, std::int64_t id)
    : client_(client), id_(id), backoff_(client.time_scale()) {
  constexpr int kNone = 0;
  constexpr int kNeverWritten = 9;
  plan("write", Meaning::done, 'a', kNone, 1);
  plan("read", Meaning::missing, 'b', kNone, kNone);
  plan("write", Meaning::done, 'b', kNone, 2);
  plan("write", Meaning::done, 'b', kNone, 3);
  if (client.find("delete") != nullptr) {
    plan("delete", Meaning::done, 'a', kNone, kNone);
    plan("delete", Meaning::unmatched, 'a', kNone, kNone);
  }
  if (client.find("cas") == nullptr) return;
  const char* const create = client.find("create") != nullptr ? "create" : "cas";
  plan("cas", Meaning::done, 'b', 3, 4);
  plan("cas", Meaning::unmatched, 'b', kNeverWritten, 5);
  plan("cas", Meaning::unmatched, 'c', kNeverWritten, 6);
  plan(create, Meaning::done, 'd', kNone, 7);
  plan(create, Meaning::unmatched, 'd', kNone, 8);
}

// The keys and values are alphanumeric, so that any protocol carries them.
void Probe::plan(const char* request, Meaning meaning, char key, int from, int to) {
  const auto value = [this](int number) {
    const std::string text = number == 0 ? "" : fmt::format("v{}x{}", id_, number);
    return Tree::of_text(client_.encoded("value_encoding", text));
  };
  const std::string name = client_.encoded("key_encoding", fmt::format("k{}{}", id_, key));
  steps_.push_back({client_.find(request),
                    {{"key", Tree::of_text(name)},
                     {"value", value(to)},
                     {"from", value(from)},
                     {"to", value(to)}},
                    meaning});
  if (to != 0) written_.push_back(value(to).text);
}

const Tree* Probe::described() const {
  if (steps_.empty()) return nullptr;
  return to_confirm_ ? client_.find("read") : steps_.front().described;
}

void Probe::on_reply(const Reply& reply) {
  RAFT_ASSERT(!steps_.empty());
  if (to_confirm_) return on_read_back(reply);
  const Step& step = steps_.front();
  const RequestContext asked{client_, *step.described, step.values};
  if (step.meaning == Meaning::done && may_be_success(asked, reply)) {
    to_confirm_ = reply;
    return;
  }
  if (!serves_) {
    samples_.push_back(sample_of(*step.described, Meaning::refuted, reply));
    return give_up();
  }
  // A bare error, such as an exit code without a text, may be that of any failure.
  const bool is_distinct = reply.is_good || reply.says_not_found() || !reply.text().empty();
  if (step.meaning == Meaning::missing && is_distinct && !is_refusal(asked, reply))
    missing_ = sample_of(*step.described, Meaning::missing, reply);
  const bool deletes_missing_key = step.described->key == "delete";
  if (step.meaning == Meaning::unmatched &&
      (!deletes_missing_key || reply.is_good || reply.says_not_found()))
    samples_.push_back(sample_of(*step.described, Meaning::unmatched, reply));
  next_step();
}

void Probe::on_read_of_deleted(const Reply& reply) {
  ReplyShapes shapes;
  for (const ReplyShapes::Sample& sample : samples_)
    shapes.add(sample);
  const RequestContext read{client_, *client_.find("read"), steps_.front().values};
  const bool is_gone = outcome_of(read, reply, shapes).kind == Outcome::Kind::missing;
  if (!is_gone && backoff_.wait_longer()) return;
  if (is_gone)
    samples_.push_back(sample_of(*steps_.front().described, Meaning::done, to_confirm_.value()));
  next_step();
}

void Probe::on_read_back(const Reply& reply) {
  const Tree& write = *steps_.front().described;
  if (write.key == "delete") return on_read_of_deleted(reply);
  const Tree& read = *client_.find("read");
  const std::optional<Tree> place = place_of_value(reply);
  if (!place && backoff_.wait_longer()) return;
  if (!place && !serves_) {
    samples_.push_back(sample_of(write, Meaning::refuted, to_confirm_.value()));
    samples_.push_back(sample_of(read, Meaning::refuted, reply));
    return give_up();
  }
  if (place) place_ = *place;
  // The first write may have timed out during an election, and have been committed all the same.
  if (place && !std::exchange(serves_, true)) {
    first_ = {sample_of(write, Meaning::done, to_confirm_.value()),
              sample_of(read, Meaning::done, reply)};
  } else if (place) {
    samples_.push_back(sample_of(write, Meaning::done, to_confirm_.value()));
    samples_.push_back(sample_of(read, Meaning::done, reply));
    samples_.back().place = *place;
    if (missing_) samples_.push_back(*std::exchange(missing_, std::nullopt));
  }
  next_step();
}

std::optional<Tree> Probe::place_of_value(const Reply& reply) const {
  const Tree& read = *client_.find("read");
  const Values& values = steps_.front().values;
  if (!may_be_success({client_, read, values}, reply)) return std::nullopt;
  std::vector places{Tree::of_text("value"), Tree::of_text(kTextKey), Tree::of_text(kJsonString)};
  std::ranges::move(places_by_key(reply, values.at("key").text), std::back_inserter(places));
  if (const Tree* stated = read.find("value")) places = {*stated};
  const std::string written = client_.decoded_value(values.at("value").text);
  for (const Tree& place : places) {
    const std::optional<Reply> seen = ReplyShapes().seen_at(place, reply, values);
    if (seen && client_.decoded_value(value_at(place, *seen).value_or("")) == written) return place;
  }
  return std::nullopt;
}

ReplyShapes::Sample Probe::sample_of(const Tree& described, Meaning meaning,
                                     const Reply& reply) const {
  Values values = steps_.front().values;
  // A later read does not know the value that it will get.
  if (described.key == "read")
    std::erase_if(values, [](const auto& one) { return one.first != "key"; });
  const bool is_keyed =
      described.key == "read" && meaning != Meaning::refuted && has_key_in(place_);
  const auto is_entry = [](const std::string& path) {
    return is_named_like_key(path.substr(path.rfind('.') + 1));
  };
  const auto keyed = is_keyed ? keyed_reply(reply, place_, values, is_entry) : std::nullopt;
  ReplyShapes::Sample sample(described.key, meaning, keyed ? keyed->reply : reply, values,
                             written_);
  sample.has_other_keys = keyed && keyed->has_other_keys;
  return sample;
}

std::vector<ReplyShapes::Sample> Probe::samples() const {
  // Two values may be the codes for a new key and for an old one.
  constexpr std::size_t kValuesOfCounter = 3;
  std::map<std::pair<std::string, std::string>, std::set<std::string>> words;
  for (const auto* list : {&first_, &samples_}) {
    for (const ReplyShapes::Sample& sample : *list) {
      if (sample.meaning != Meaning::done) continue;
      for (const Tree& field : sample.fields.children)
        for (const ReplyCode& code : codes_in(field))
          words[{sample.request, code.name}].insert(code.word);
    }
  }
  const auto is_counter = [&words](const ReplyCode& code) {
    return words[{"write", code.name}].size() >= kValuesOfCounter ||
           words[{"read", code.name}].size() >= kValuesOfCounter;
  };
  std::vector<ReplyShapes::Sample> samples = samples_;
  for (ReplyShapes::Sample& sample : samples) {
    if (sample.meaning == Meaning::refuted) continue;
    for (const Tree& field : sample.fields.children)
      for (const ReplyCode& code : codes_in(field))
        if (!is_counter(code)) sample.codes.add(field.key, Tree::of_text(code.word));
  }
  return samples;
}

void Probe::next_step() {
  steps_.pop_front();
  to_confirm_.reset();
  backoff_.reset();
}

}  // namespace node::client
