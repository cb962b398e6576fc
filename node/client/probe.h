// SPDX-License-Identifier: Apache-2.0
// Finds out what one node's replies mean, by asking for what it knows the answer to. It runs in the
// survey, on keys of its own:
//
//   write a, and read until that returns it   the node serves. This reply may still be an error
//   read b                                    nobody has written it: the shape of "missing"
//   write b twice, and read it back           the shapes of "done"
//   delete a twice, if the kind can          the shapes of "done" and "unmatched"
//   compare-and-set, if the kind has it       the shapes of "done" and "unmatched"
//
// A node that does not serve shows the shape of a refusal instead. A number that differs in all
// three writes, or in all three reads of them, is a counter. Any other may be a code.
#pragma once

#include <deque>

#include "node/client/outcome.h"

namespace node::client {

// Begins each line on stderr with which squall-client reports a sample to the survey.
inline constexpr std::string_view kSampleMark = "sample=";
// A write to this key has the node probed again. A mark without a sample voids its earlier ones.
inline constexpr std::string_view kProbeKey = "again";
// The survey writes the first key, and reads the second, only at a node without a quorum.
inline constexpr std::string_view kControlKey = "unwritten";
inline constexpr std::string_view kWrittenKey = "k1";
// It reads this key at each node, long after it has written that value.
inline constexpr std::string_view kSettledKey = "k2";
inline constexpr std::string_view kSettledValue = "two";

// A read may lag behind its write, so it is repeated after these pauses.
class Backoff {
 public:
  // `time_scale` is that of the kind, whose heartbeats may be seconds apart.
  explicit Backoff(std::int64_t time_scale = 1) : time_scale_(time_scale) {}
  void reset() { pause_ = {}; }
  // Returns false once it has waited long enough.
  bool wait_longer();
  std::chrono::milliseconds pause() const { return pause_; }

 private:
  std::int64_t time_scale_;
  std::chrono::milliseconds pause_{};
};

class Probe {
 public:
  // `id` is unique in the run.
  Probe(const RequestTemplates& client, std::int64_t id);

  // The request to make next, after pause(). Null once it is over.
  const Tree* described() const;
  Values& values() { return steps_.front().values; }
  std::chrono::milliseconds pause() const { return backoff_.pause(); }

  void on_reply(const Reply& reply);

  std::vector<ReplyShapes::Sample> samples() const;

 private:
  struct Step {
    const Tree* described = nullptr;
    Values values;
    Meaning meaning = Meaning::done;  // of its reply, if all goes well
  };

  void plan(const char* request, Meaning meaning, char key, int from, int to);
  void on_read_of_deleted(const Reply& reply);
  void on_read_back(const Reply& reply);
  std::optional<Tree> place_of_value(const Reply& reply) const;
  ReplyShapes::Sample sample_of(const Tree& described, Meaning meaning, const Reply& reply) const;
  void next_step();
  void give_up() { steps_.clear(); }

  const RequestTemplates& client_;
  std::int64_t id_;
  std::deque<Step> steps_;
  std::vector<std::string> written_;
  std::optional<Reply> to_confirm_;  // of the write that is being read back
  Backoff backoff_;
  bool serves_ = false;
  Tree place_;                                  // of the value, once the node serves
  std::optional<ReplyShapes::Sample> missing_;  // counts once the node has served after it
  std::vector<ReplyShapes::Sample> first_;      // of the first write and of its read
  std::vector<ReplyShapes::Sample> samples_;
};

}  // namespace node::client
