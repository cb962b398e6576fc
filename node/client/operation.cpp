// SPDX-License-Identifier: Apache-2.0
#include "node/client/operation.h"

#include <algorithm>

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

}  // namespace

Operation::Operation(const Description& client, const Tree& line, std::int64_t id,
                     const Tree& addresses)
    : client_(client), line_(line), type_(line.text_at("body.type")) {
  Values values{{"id", Tree::of_number(id)},
                {"key", Tree::of_text(client.encoded("key_encoding", line.text_at("body.key")))}};
  for (const std::string name : {"value", "from", "to"})
    values[name] = Tree::of_text(client.encoded("value_encoding", line.text_at("body." + name)));
  if (type_ == "cas") values["value"] = values["to"];

  if (type_ == "change_members") {
    for (const auto& [list, request] : {std::pair("body.voters", "add_member"),
                                        {"body.learners", "add_learner"},
                                        {"body.remove", "remove_member"}}) {
      const Tree* names = line.find(list);
      for (const Tree& name : names != nullptr ? names->children : std::vector<Tree>()) {
        values["member"] = Tree::of_text(name.text);
        values["member_number"] = Tree::of_number(std::stoi(name.text.substr(1)));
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
  } else if (steps_.empty() || std::ranges::count(steps_, nullptr, &Step::described) > 0) {
    fail(kUnsupported, "the kind's `client` has no such request");
  }
}

void Operation::on_reply(const Reply& reply) {
  using enum Outcome::Kind;
  RAFT_ASSERT(!answer_);
  if (type_ == "status" && reply.is_good) return succeed(status_in(*described(), reply));
  const Outcome outcome = outcome_of(client_, *described(), reply);
  if (outcome.kind == refused) return on_unsent(outcome.text);
  if (outcome.kind == failed) return on_lost(outcome.text);
  if (type_ == "read") {
    Tree fields{Tree::Kind::map};
    fields.add("value", outcome.kind == ok ? Tree::of_text(outcome.text) : Tree{});
    return succeed(std::move(fields));
  }
  if (outcome.kind == mismatch || outcome.kind == missing) return fail(kMismatch, "");
  has_changed_members_ = has_changed_members_ || outcome.kind == ok;
  if (steps_.size() > 1) return steps_.pop_front();
  outcome.kind == unchanged && !has_changed_members_ ? fail(kAlreadyDone, "") : succeed();
}

void Operation::on_unsent(const std::string& why) {
  fail(kUnavailable, why);
}

void Operation::on_lost(const std::string& why) {
  fail(type_ == "read" || type_ == "status" ? kUnavailable : kIndeterminate, why);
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
  return json_of(line) + '\n';
}

}  // namespace node::client
