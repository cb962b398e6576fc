// SPDX-License-Identifier: Apache-2.0
// The shapes of the replies whose meaning the survey has confirmed (probe.h). A shape is a reply
// without what changes from one request to the next: keys, values, counters, names of nodes.
//
// If reads have returned the writes that got 200 {committed: true, index: 7, by: "n1"}:
//
//   200 {committed: true, index: 93, by: "n2"}               has that shape
//   202 {committed: true, index: 93, by: "n2"}               another status
//   200 {committed: false, index: 93, by: "n2"}              another flag
//   200 {committed: true, index: -1, by: "n2"}               another sign
//   200 {committed: true, index: 93, by: "n2", note: "late"} another field
//
// If they have got {result: 1} each time, {result: 4} has another code (reply_codes.h).
#pragma once

#include "node/client/reply.h"

namespace node::client {

// What the survey has seen to follow a reply.
enum class Meaning : std::uint8_t {
  done,            // a read returned the write, or the read returned what was written
  missing,         // nobody had written the key
  unmatched,       // a compare-and-set did not expect the key's value
  refuted,         // no read returned the write
  without_quorum,  // nothing could commit. See controls.h
  without_value,   // a read has failed at a follower or without a quorum, and its key has one
};

class ReplyShapes {
 public:
  struct Sample {
    // `request` is its key under `client`, and `values` are what it has sent. `others` are values
    // of other requests, which the reply may repeat.
    Sample(std::string its_request, Meaning its_meaning, const Reply& reply, const Values& values,
           const std::vector<std::string>& others = {});
    explicit Sample(std::string_view word);
    // Has no character that a command line or a log would change.
    std::string word() const;
    static bool is_whole(std::string_view word);  // a log cuts a very long line

    std::string request;
    Meaning meaning = Meaning::refuted;
    Tree fields{Tree::Kind::map};  // by their paths, with placeholders in the texts
    bool has_good_status = false;
    bool had_line_break = false;
    std::string condition;        // as a kind file would state it
    Tree place{};                 // of the value, in a read that is done
    bool has_other_keys = false;  // such a read has returned more of the store
    std::string decisive;         // the field that alone tells it from a failure, so must be equal
    std::int64_t least = 0;       // if it may count copies, any number from this one on will do
    Tree codes{Tree::Kind::map};  // the words that a field must have, each under that field's path
    bool names_own_lead = false;
  };

  ReplyShapes() = default;
  explicit ReplyShapes(const std::vector<std::string>& words);

  void add(Sample sample) { samples_.push_back(std::move(sample)); }
  // Null if there is none.
  const Sample* first(std::string_view request, Meaning meaning) const;
  bool is_confirmed(std::string_view request, Meaning meaning, const Reply& reply,
                    const Values& values) const;
  // Whether the reply of `other` would pass for one with that request and meaning.
  bool admits(std::string_view request, Meaning meaning, const Sample& other) const {
    return fits(request, meaning, other.fields, {}, Match::any_code);
  }
  // The paths of its fields that have another code than each reply to the request in the survey.
  std::vector<std::string> other_codes(std::string_view request, const Reply& reply) const;
  // A read's reply without the names of keys (keyed_reply.h). Nothing if `place` does not fit it.
  std::optional<Reply> seen_at(const Tree& place, const Reply& reply, const Values& values) const;
  // Whether its body has a field that no sample has.
  bool has_unseen_field(const Reply& reply) const;
  // Whether it lacks a field that each confirmed reply to the request had set.
  bool lacks_usual_field(std::string_view request, const Reply& reply, const Values& values) const;
  // Whether a reply of another shape still has all that gave a confirmed one its meaning: its
  // status, its flags, and whatever tells a missing key from a value. With `{status: "missing"}`,
  // {status: "missing", warming_up: true} does, and {status: "busy"} does not.
  bool resembles(std::string_view request, Meaning meaning, const Reply& reply,
                 const Values& values, bool has_value = false) const;
  // The reply for a missing key, if a read of a written key has got it too. Otherwise null.
  const Sample* ambiguous_missing() const;
  // Whether the server has refused a write with a good status, so that any text may be an error.
  bool has_errors_in_good_status() const;

 private:
  enum class Match : std::uint8_t { strict, loose, any_code };

  bool fits(std::string_view request, Meaning meaning, const Tree& leaves, const Values& values,
            Match match) const;

  bool has_sign_of_failure(const Tree& leaves, const Values& values) const;
  std::vector<const Sample*> all(std::string_view request, Meaning meaning) const;

  std::vector<Sample> samples_;
};

// A condition for a kind file that holds for the reply: {$status: 503, error: "no leader"}.
// It also states the numbers at the paths in `codes`.
std::string condition_for(const Reply& reply, const std::vector<std::string>& codes = {});
std::string condition_for(const ReplyShapes::Sample& sample, const std::vector<std::string>& codes);

}  // namespace node::client
