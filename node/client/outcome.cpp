// SPDX-License-Identifier: Apache-2.0
#include "node/client/outcome.h"

#include <algorithm>

#include <fmt/format.h>

#include "raft/assert.h"

namespace node::client {
namespace {

using Kind = Outcome::Kind;
using Doubt = UnclearReply::Doubt;

// `explained` is a condition whose fields mean something else than failure.
bool holds_ok(const Tree& ok, const Reply& reply, const Tree* explained) {
  Tree rest = ok;
  std::erase_if(rest.children, [explained](const Tree& field) {
    return explained != nullptr &&
           std::ranges::contains(explained->children, field.key, &Tree::key);
  });
  const Tree* held = holding(&rest, reply);
  return held != nullptr && (reply.is_good || held->find(kStatusKey) != nullptr);
}

Tree place_in(const RequestContext& asked, const Reply& reply, const ReplyShapes& shapes) {
  if (const auto* confirmed = shapes.first("read", Meaning::done)) return confirmed->place;
  const Tree* stated = asked.described.find("value");
  return stated != nullptr ? *stated : Tree::of_text(reply.has_body_fields() ? "value" : kTextKey);
}

class Classifier {
 public:
  Classifier(const RequestContext& asked, const Reply& reply, const ReplyShapes& shapes)
      : asked_(asked),
        reply_(reply),
        shapes_(shapes),
        request_(asked.described.key),
        ok_(asked.client.setting(asked.described, "ok")),
        seen_(request_ == "read"
                  ? shapes.seen_at(place_in(asked, reply, shapes), reply, asked.values)
                  : std::nullopt) {}

  Outcome outcome() const {
    if (is_refusal(asked_, reply_)) return {Kind::refused};
    if (request_ == "read") return outcome_of_read();
    if (says("missing", Meaning::unmatched)) return {Kind::missing};
    if (says("mismatch", Meaning::unmatched)) return {Kind::mismatch};
    if (says("unchanged", Meaning::unmatched)) return {Kind::unchanged};
    if (has_succeeded()) {
      const bool is_odd =
          may_be_notice() && shapes_.lacks_usual_field(request_, reply_, asked_.values);
      return is_odd ? possible_notice() : Outcome{Kind::ok};
    }
    const bool finds_nothing = request_ == "delete" &&
                               asked_.described.find("missing") == nullptr &&
                               has_shape(request_, Meaning::unmatched);
    return finds_nothing ? Outcome{Kind::missing} : unclear();
  }

 private:
  bool has_shape(std::string_view request, Meaning meaning) const {
    const bool is_of_read =
        request == "read" && meaning != Meaning::refuted && meaning != Meaning::without_value;
    return shapes_.is_confirmed(request, meaning, is_of_read && seen_ ? *seen_ : reply_,
                                asked_.values);
  }

  bool has_succeeded() const {
    return ok_ != nullptr ? holds_ok(*ok_, reply_, nullptr) : has_shape(request_, Meaning::done);
  }

  // A condition on zeros alone holds for most errors too, so it needs a second sign.
  bool says(std::string_view key, Meaning meaning) const {
    const Tree* held = holding(asked_.described.find(key), reply_);
    if (held == nullptr || !held->is_zero()) return held != nullptr;
    if (shapes_.first(request_, meaning) != nullptr) return has_shape(request_, meaning);
    return ok_ != nullptr && holds_ok(*ok_, reply_, held);
  }

  // Nothing marks a message on a bare socket as the reply, and a notice can match `ok` by chance.
  bool may_be_notice() const {
    const bool is_bare =
        asked_.described.find("line") != nullptr || asked_.described.find("frame") != nullptr;
    return is_bare && ok_ != nullptr && shapes_.has_unseen_field(reply_);
  }

  Outcome possible_notice() const {
    UnclearReply unclear = described(Doubt::may_be_success);
    unclear.possible_answer = "";
    return {Kind::unclear, {}, std::move(unclear), true};
  }

  // If a follower's refusal looks the same, the shape does not show that a key is missing.
  bool is_like_refusal() const {
    return (has_shape("write", Meaning::refuted) && !has_shape("write", Meaning::done)) ||
           has_shape("read", Meaning::without_value);
  }

  // What an unclear reply says if it is a success after all. Nothing if it resembles none.
  std::optional<std::string> possible_answer() const {
    const Reply& reply = seen_ ? *seen_ : reply_;
    const Values& values = asked_.values;
    if (has_shape(request_, Meaning::refuted)) return std::nullopt;
    if (request_ != "read") {
      const bool may_be_done =
          ok_ == nullptr && shapes_.resembles(request_, Meaning::done, reply, values);
      return may_be_done ? std::optional("") : std::nullopt;
    }
    if (is_like_refusal()) return std::nullopt;
    const std::optional<std::string> value =
        seen_ ? value_at(place_in(asked_, reply_, shapes_), reply) : std::nullopt;
    const bool may_be_found =
        value && (ok_ == nullptr || has_succeeded()) &&
        shapes_.resembles(request_, Meaning::done, reply, values, !value->empty());
    if (may_be_found && !value->empty()) return asked_.client.decoded_value(*value);
    const bool may_be_missing =
        shapes_.ambiguous_missing() == nullptr &&
        (may_be_found || shapes_.resembles(request_, Meaning::missing, reply, values));
    return may_be_missing ? std::optional("") : std::nullopt;
  }

  Outcome outcome_of_read() const {
    const bool is_missing = asked_.described.find("missing") != nullptr
                                ? says("missing", Meaning::missing)
                                : has_shape("read", Meaning::missing) && !is_like_refusal();
    if (is_missing) return {Kind::missing};
    if (!has_succeeded()) return unclear();

    const ReplyShapes::Sample* confirmed = shapes_.first("read", Meaning::done);
    const Tree place = place_in(asked_, reply_, shapes_);
    std::optional<std::string> value = seen_ ? value_at(place, *seen_) : std::nullopt;
    if (!value) return unclear();
    // A server that adds no line break has returned the value's own.
    const bool adds_no_break = confirmed != nullptr && !confirmed->had_line_break;
    if (place.text == kTextKey && reply_.had_line_break && adds_no_break) *value += '\n';
    if (value->empty()) {
      // squall writes no empty value. But the value may be elsewhere, until one has been there.
      const bool is_stated_success = ok_ != nullptr && !ok_->is_zero();
      const bool is_sure =
          confirmed != nullptr && (is_stated_success || has_shape("read", Meaning::done));
      if (!is_sure || has_shape("read", Meaning::without_value)) return unclear();
      return may_be_notice() ? possible_notice() : Outcome{Kind::missing};
    }
    Outcome found{Kind::ok, asked_.client.decoded_value(*value)};
    const bool is_whole_text = place.text == kTextKey || place.text == kJsonString;
    if (is_whole_text && ok_ == nullptr) found.unclear = described(doubt_on_text());
    return found;
  }

  // For a text that turns out to be no value that anybody wrote.
  Doubt doubt_on_text() const {
    if (has_shape("read", Meaning::refuted)) return Doubt::none;
    const bool errors_are_texts = reply_.status().empty() || shapes_.has_errors_in_good_status();
    return errors_are_texts ? Doubt::may_be_success : Doubt::may_be_wrong_value;
  }

  Outcome unclear() const {
    const bool is_read = request_ == "read";
    const bool may_be_missing =
        is_read && asked_.described.find("missing") == nullptr && reply_.says_not_found();
    const bool may_be_done = ok_ == nullptr ? reply_.is_good : is_read && has_succeeded();
    // The survey got this reply for a key that nobody wrote, whatever the kind states.
    const bool was_seen_missing = is_read && has_shape("read", Meaning::missing);
    // The shape of a refusal admits any code, so it does not show what a new one means.
    const bool is_known_failure = has_shape(request_, Meaning::refuted) && other_codes().empty();
    const bool is_in_doubt =
        was_seen_missing || ((may_be_missing || may_be_done) && !is_known_failure);
    std::optional<std::string> answer = possible_answer();
    UnclearReply unclear = described(is_in_doubt || answer ? Doubt::may_be_success : Doubt::none);
    unclear.possible_answer = std::move(answer);
    return {Kind::unclear, {}, std::move(unclear)};
  }

  std::vector<std::string> other_codes() const { return shapes_.other_codes(request_, reply_); }

  UnclearReply described(Doubt doubt) const {
    const std::string condition = condition_for(reply_, other_codes());
    return {request_, condition, advice_on(condition, doubt), doubt};
  }

  std::string advice_on(const std::string& condition, Doubt doubt) const {
    if (request_ == "read" && has_shape("read", Meaning::missing) &&
        has_shape("read", Meaning::without_value))
      return fmt::format(
          "{} may mean a missing key, or a read that has failed. Only the server can tell these "
          "apart, by another reply for one of them.",
          condition);
    const bool has_refused = asked_.client.setting(asked_.described, "refused") != nullptr;
    // A kind's own `refused` replaces the default.
    const char* const usual =
        asked_.described.find("http") != nullptr ? "{$status: [307, 308]}, " : "";
    std::string advice =
        has_refused
            ? fmt::format("Only if it never has an effect, add `{}` to `refused`.", condition)
            : fmt::format("Only if it never has an effect, say `refused: [{}{}]`.", usual,
                          condition);
    if (doubt == Doubt::none)
      return "A timeout or a loss of leadership is normal, and needs no change. " + advice;
    if (request_ == "read" && doubt == Doubt::may_be_success) {
      const std::string other = fmt::format(
          "If the key is missing, say `missing: {}`. If it has the value, state `ok` and `value` "
          "under `read`.",
          condition);
      return reply_.says_not_found() ? other + ' ' + advice : advice + ' ' + other;
    }
    if (request_ == "read")
      return advice + fmt::format(" If each such text is a value, say `ok: {{$status: {}}}`.",
                                  reply_.status());
    const ReplyShapes::Sample* done = shapes_.first(request_, Meaning::done);
    if (done == nullptr) return advice + fmt::format(" If it is done, say `ok: {}`.", condition);
    // No condition tells it from a success, so `refused` would match those too.
    const std::string usual_success = condition_for(*done, other_codes());
    if (usual_success == condition)
      return fmt::format("Its body differs from that of a success. If it is done, say `ok: {}`.",
                         condition);
    return advice + fmt::format(" If it is done, say `ok: [{0}, {1}]`, and otherwise `ok: {0}`.",
                                usual_success, condition);
  }

  const RequestContext& asked_;
  const Reply& reply_;
  const ReplyShapes& shapes_;
  const std::string& request_;
  const Tree* ok_;
  const std::optional<Reply> seen_;  // of a read
};

}  // namespace

Outcome outcome_of(const RequestContext& asked, const Reply& reply, const ReplyShapes& shapes) {
  Outcome outcome = Classifier(asked, reply, shapes).outcome();
  RAFT_ASSERT(outcome.kind != Kind::unclear || outcome.unclear.has_value());
  RAFT_ASSERT(outcome.kind == Kind::unclear || !outcome.may_be_notice);
  RAFT_ASSERT(outcome.kind == Kind::ok || outcome.value.empty());
  return outcome;
}

bool is_refusal(const RequestContext& asked, const Reply& reply) {
  const Tree* refused = asked.client.setting(asked.described, "refused");
  if (refused == nullptr) {
    // RFC 9110, 15.4.8: the request must be repeated elsewhere.
    return asked.described.find("http") != nullptr &&
           (reply.status() == "307" || reply.status() == "308");
  }
  // Any error lacks `is_leader`, so a condition on zeros alone counts only if the reply states
  // them.
  const Tree* held = holding(refused, reply);
  const auto is_stated = [&reply](const Tree& part) {
    return reply.fields.find(part.key) != nullptr;
  };
  return held != nullptr && (!held->is_zero() || std::ranges::all_of(held->children, is_stated));
}

bool may_be_success(const RequestContext& asked, const Reply& reply) {
  const Tree* ok = asked.client.setting(asked.described, "ok");
  return !is_refusal(asked, reply) &&
         (ok != nullptr ? holds_ok(*ok, reply, nullptr) : reply.is_good);
}

}  // namespace node::client
