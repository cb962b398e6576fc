// SPDX-License-Identifier: Apache-2.0
#include "node/client/operation.h"

#include <algorithm>

#include "node/protocol/protocol.h"
#include "node/wire/rpc/mapping/vocabulary.h"
#include "raft/assert.h"

namespace node::client {
namespace {

// Of the driver protocol. All but kIndeterminate mean that the request had no effect.
enum ErrorCode : std::uint8_t {
  kUnsupported = 10,
  kUnavailable = 11,
  kIndeterminate = 13,
  kAlreadyDone = 21,
  kMismatch = 22,
};

// The value by which squall sees that a node has joined is a number in a text.
bool quotes_a_number(const Reply& reply) {
  return std::ranges::any_of(rpc::fields_of(reply.fields), [](const rpc::NamedValue& field) {
    return field.path != kStatusKey && field.value->kind == Tree::Kind::text &&
           field.value->integer();
  });
}

}  // namespace

Operation::Operation(const RequestTemplates& client, ReplyShapes& shapes, bool is_survey,
                     const Tree& line, std::int64_t id, const Tree& addresses)
    : client_(client),
      shapes_(shapes),
      is_survey_(is_survey),
      line_(line),
      type_(line.text_at("body.type")) {
  Values values{{"key", Tree::of_text(client.encoded("key_encoding", line.text_at("body.key")))}};
  for (const std::string name : {"value", "from", "to"})
    values[name] = Tree::of_text(client.encoded("value_encoding", line.text_at("body." + name)));
  if (type_ == "cas") values["value"] = values["to"];

  if (type_ == "change_members") {
    for (const auto& [list, request] : {std::pair("body.voters", "add_member"),
                                        {"body.learners", "add_learner"},
                                        {"body.remove", "remove_member"}}) {
      const Tree* names = line.find(list);
      for (const Tree& name : names != nullptr ? names->children : std::vector<Tree>()) {
        const raft::NodeId member = node_from_name(name.text).value();
        values["member"] = Tree::of_text(client.layout().name_of(member));
        values["member_number"] =
            Tree::of_number(static_cast<std::int64_t>(client.layout().number_of(member)));
        values["member_address"] = Tree::of_text(addresses.text_at(name.text));
        steps_.push_back({client.find(request), values});
      }
    }
  } else {
    const bool creates = type_ == "cas" && line.text_at("body.from").empty();
    const Tree* create = creates ? client.find("create") : nullptr;
    steps_.push_back({create != nullptr ? create : client.find(type_), values});
  }
  if (type_ == "init") {
    Tree abilities{Tree::Kind::map};
    abilities.add("cancels", Tree::of_flag(true));
    succeed(abilities);
  } else if (steps_.empty() || std::ranges::contains(steps_, nullptr, &Step::described)) {
    fail(kUnsupported, "the kind's `client` has no such request");
  } else if (is_survey &&
             line.text_at("body.key") == (type_ == "read" ? kWrittenKey : kControlKey)) {
    is_control_ = true;
  } else if (is_survey && type_ == "write") {
    probes_again_ = line.text_at("body.key") == kProbeKey;
    if (probes_again_) shapes = {};
    if (shapes.first("write", Meaning::done) == nullptr) probe_.emplace(client, id);
  }
}

const Tree* Operation::described() const {
  if (answer_) return nullptr;
  if (probe_) return probe_->described();
  return looks_at_members_ ? client_.find("status") : steps_.front().described;
}

void Operation::on_reply(const Reply& reply) {
  using enum Outcome::Kind;
  RAFT_ASSERT(!answer_);
  has_unframed_reply_ = reply.is_unframed;
  if (probe_) {
    probe_->on_reply(reply);
    if (probe_->described() == nullptr) end_probe();
    return;
  }
  if (looks_at_members_) return on_members(reply);
  if (type_ == "status") {
    return reply.is_good ? succeed(status_in(*described(), reply, client_.layout()))
                         : on_lost(reply.quoted());
  }
  const RequestContext asked{client_, *described(), values()};
  if (is_control_) {
    const bool may_mislead = type_ == "read" ? outcome_of(asked, reply, shapes_).kind == missing
                                             : may_be_success(asked, reply);
    // The key has a value, so an error that does not deny that may be any failure's.
    if (type_ == "read" && !reply.is_good && !reply.says_not_found())
      samples_.emplace_back(type_, Meaning::without_value, reply, values());
    if (may_mislead) samples_.emplace_back(type_, Meaning::without_quorum, reply, values());
    return on_lost(reply.quoted());
  }
  const Outcome outcome = outcome_of(asked, reply, shapes_);
  may_have_got_notice_ = outcome.may_be_notice;
  if (outcome.kind == refused) return on_unsent(reply.quoted());
  if (is_survey_ && type_ == "read" && line_.text_at("body.key") == kSettledKey) {
    const std::string value = client_.encoded("value_encoding", std::string(kSettledValue));
    const bool has_value = outcome.kind == ok || json_of(reply.fields).contains(value);
    // A node that serves, and lacks the value, has a bug.
    if (!has_value && shapes_.first("read", Meaning::done) == nullptr)
      samples_.emplace_back(type_, Meaning::without_value, reply, values());
  }
  const bool may_have_worked = outcome.kind == unclear && (reply.is_good || reply.says_not_found());
  // The survey judges nothing. It reads only to learn that the nodes have started.
  if (type_ == "read" && is_survey_ && may_have_worked)
    return on_read(quotes_a_number(reply) ? Outcome{ok, "unconfirmed"} : Outcome{missing});
  // The survey changes no members, so only the status can confirm such a reply.
  looks_at_members_ =
      type_ == "change_members" && outcome.kind == unclear && may_be_success(asked, reply);
  if (looks_at_members_) return;
  if (outcome.kind == unclear) {
    on_lost(reply.quoted());
    return add_unclear(outcome.unclear.value());
  }
  if (type_ == "read") return on_read(outcome);
  if (outcome.kind == mismatch || outcome.kind == missing) return fail(kMismatch, "");
  on_step_done(outcome.kind == ok);
}

void Operation::on_read(const Outcome& outcome) {
  Tree fields{Tree::Kind::map};
  fields.add("value", outcome.kind == Outcome::Kind::ok ? Tree::of_text(outcome.value) : Tree{});
  succeed(std::move(fields));
  if (outcome.unclear && !is_survey_) add_unclear(*outcome.unclear);
}

void Operation::on_members(const Reply& status) {
  const Tree members = status_in(*described(), status, client_.layout());
  const auto lists_it = [&](const char* list) {
    return std::ranges::contains(
        members.find(list)->children,
        node_name(client_.layout().node_at(values().at("member").text).value()), &Tree::text);
  };
  const bool is_listed = lists_it("voters") || lists_it("learners");
  const bool has_members = status.is_good && !members.find("voters")->children.empty();
  const bool adds = steps_.front().described->key != "remove_member";
  if (has_members && is_listed == adds) return on_step_done(true);
  if (!backoff_.wait_longer()) on_lost("the status does not show the change");
}

void Operation::on_step_done(bool has_changed) {
  has_changed_members_ = has_changed_members_ || has_changed;
  looks_at_members_ = false;
  backoff_.reset();
  if (steps_.size() > 1) return steps_.pop_front();
  has_changed_members_ ? succeed() : fail(kAlreadyDone, "");
}

void Operation::end_probe() {
  samples_ = probe_.value().samples();
  probe_.reset();
  for (const ReplyShapes::Sample& sample : samples_)
    shapes_.add(sample);
  if (shapes_.first("write", Meaning::done) == nullptr)
    fail(kUnavailable, "no read has returned a write");
}

void Operation::on_unsent(const std::string& why) {
  if (probe_) end_probe();
  fail(looks_at_members_ ? kIndeterminate : kUnavailable, why);
}

void Operation::on_lost(const std::string& why) {
  if (probe_) end_probe();
  fail(type_ == "read" || type_ == "status" ? kUnavailable : kIndeterminate, why);
}

void Operation::add_unclear(const UnclearReply& unclear) {
  Tree& fields = answer_.value().add("squall_unclear", {Tree::Kind::map});
  fields.add("request", Tree::of_text(unclear.request));
  fields.add("condition", Tree::of_text(unclear.condition));
  fields.add("advice", Tree::of_text(unclear.advice));
  fields.add("doubt", Tree::of_number(static_cast<int>(unclear.doubt)));
  if (unclear.possible_answer && !is_survey_)
    fields.add("possible_answer", Tree::of_text(*unclear.possible_answer));
}

void Operation::succeed(Tree fields) {
  fields.add("type", Tree::of_text(type_ + "_ok"));
  answer_ = std::move(fields);
}

void Operation::fail(int code, const std::string& text) {
  Tree& fields = answer_.emplace(Tree{Tree::Kind::map});
  fields.add("type", Tree::of_text("error"));
  fields.add("code", Tree::of_number(code));
  if (!text.empty()) fields.add("text", Tree::of_text(text));
}

std::string Operation::answer() const {
  Tree line{Tree::Kind::map};
  line.add("src", Tree::of_text(line_.text_at("dest")));
  line.add("dest", Tree::of_text(line_.text_at("src")));
  Tree& body = line.add("body", answer_.value());
  if (const Tree* id = line_.find("body.msg_id")) body.add("in_reply_to", *id);
  if (has_unframed_reply_) body.add("squall_unframed", Tree::of_flag(true));
  return json_of(line);
}

}  // namespace node::client
