// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/formats/etcd_requests.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/history/formats/forms.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/numbers.h"

namespace linearizability::etcd {
namespace {

// From this size on, a read records only a value's hash, but a transaction's put its whole text.
constexpr std::size_t kHashedFrom = 20;

std::uint32_t fnv1a(std::string_view text) {
  std::uint32_t hash = 2'166'136'261U;
  for (const char c : text)
    hash = (hash ^ static_cast<unsigned char>(c)) * 16'777'619U;
  return hash;
}

// Go writes these for a field that is not set, or leaves the field out.
bool is_unset(const Form& form) {
  const std::string_view text = form.scalar().text;
  if (!form.is_scalar()) return false;
  return text.empty() ||
         (form.scalar().kind == Scalar::Kind::atom && (text == "0" || text == "false"));
}

// Reads one record. After an error it returns arbitrary values, and keeps the first error.
class RequestReader {
 public:
  explicit RequestReader(StringPool& texts) : texts_(texts) {}

  squall::Result<Request> read(const Form& record) {
    const Form input = record.field("Input");
    const Form output = record.field("Output");
    Request request;
    request.call = number(record, "Call");
    request.answered = is_unset(output.field("Error")) && is_unset(output.field("Err")) &&
                       is_unset(output.field("ClientError")) && !flag(output, "Persisted") &&
                       !flag(output, "PartialResponse") && !flag(output, "ResultUnknown");
    // Without an answer, Return is the time of the error, the end of the test, or -1.
    if (request.answered || !is_unset(output.field("ClientError")))
      request.ret = number(record, "Return");
    if (!input.is_map() || !output.is_map() || record.field("Call").is_absent() ||
        record.field("Return").is_absent() || request.ret < request.call ||
        (request.answered && request.ret == kNever)) {
      fail("an operation has the fields Input, Call, Output and a later Return");
    }
    if (request.answered) request.revision = std::max<Revision>(number(output, "Revision"), 0);
    read_by_type(input, output, request);
    if (!error_.empty()) return squall::Error{error_};
    return request;
  }

 private:
  void fail(std::string error) {
    if (error_.empty()) error_ = std::move(error);
  }

  std::int64_t number(const Form& map, std::string_view name) {
    const Form form = map.field(name);
    if (form.is_scalar() && form.scalar().is_empty()) return 0;
    const auto value = squall::parse_number<std::int64_t>(form.scalar().text);
    if (!value) fail(fmt::format("{} is not a whole number", name));
    return value.value_or(0);
  }

  bool flag(const Form& map, std::string_view name) {
    const Form form = map.field(name);
    const bool set = form.scalar().text == "true";
    if (!set && !is_unset(form)) fail(fmt::format("{} is neither true nor false", name));
    return set;
  }

  std::string_view text(const Form& map, std::string_view name) {
    const Form form = map.field(name);
    if (!form.is_scalar()) fail(fmt::format("{} is not a string", name));
    return kept(form.scalar().text);
  }

  // The first item of a list, which may be null.
  Form items(const Form& map, std::string_view name) {
    const Form form = map.field(name);
    if (!form.is_list() && !is_unset(form)) fail(fmt::format("{} is not a list", name));
    return form.first();
  }

  Form part(const Form& map, std::string_view name) {
    const Form form = map.field(name);
    if (!form.is_map()) fail(fmt::format("the operation lacks its part {}", name));
    return form;
  }

  // Another option would change the meaning of the request.
  void allow_only(const Form& map, std::initializer_list<std::string_view> names) {
    for (Form name = map.first(); !name.is_absent(); name = name.next().next()) {
      const std::string_view word = name.scalar().text;
      if (is_unset(name.next()) || std::ranges::contains(names, word)) continue;
      fail(fmt::format("squall does not know the field {} of etcd", report::brief(word)));
    }
  }

  std::string_view kept(std::string_view bytes) { return texts_.at(texts_.intern(bytes)); }

  std::string_view value_in(const Form& map) {
    const Form value = map.field("Value");
    if (!value.is_map() && !is_unset(value)) fail("a value has the fields Value and Hash");
    allow_only(value, {"Value", "Hash"});
    const std::string_view plain = text(value, "Value");
    const std::int64_t hash = plain.size() >= kHashedFrom ? fnv1a(plain) : number(value, "Hash");
    return kept(hash != 0 ? fmt::format("hash-{}", hash) : fmt::format("\"{}\"", plain));
  }

  Request::Refusal refusal_in(const Form& output) {
    const std::string_view error = text(output, "ClientError");
    if (error.contains("compacted")) return Request::Refusal::compacted;
    return error.contains("future") ? Request::Refusal::future : Request::Refusal::none;
  }

  void read_by_type(const Form& input, const Form& output, Request& request) {
    const std::string_view type = text(input, "Type");
    if (type == "range") {
      const Form options = part(input, "Range");
      allow_only(options, {"Start", "End", "Limit", "KeysOnly", "Revision"});
      request.asked = std::max<Revision>(number(options, "Revision"), 0);
      Step& step = request.branches[0].emplace_back(range_of(options));
      if (request.answered) read_result(part(output, "Range"), step);
      if (request.asked > 0) request.refusal = refusal_in(output);
    } else if (type == "txn") {
      read_transaction(part(input, "Txn"), request);
      read_outcome(output, request);
    } else if (type == "leaseGrant" || type == "leaseRevoke") {
      const bool grants = type == "leaseGrant";
      request.type = grants ? Request::Type::grant : Request::Type::revoke;
      request.lease = number(input.field(grants ? "LeaseGrant" : "LeaseRevoke"), "LeaseID");
    } else if (type == "compact") {
      request.type = Request::Type::compact;
      request.asked = number(input.field("Compact"), "Revision");
      request.revision = request.answered ? std::max<Revision>(request.asked, 0) : 0;
      request.refusal = refusal_in(output);
    } else if (type == "defragment") {
      request.type = Request::Type::defragment;
      request.revision = 0;  // that of one member, which may lag
    } else {
      fail(fmt::format("squall does not know the request type {} of etcd", report::brief(type)));
    }
  }

  void read_transaction(const Form& transaction, Request& request) {
    allow_only(transaction, {"Conditions", "OperationsOnSuccess", "OperationsOnFailure"});
    for (Form item = items(transaction, "Conditions"); !item.is_absent(); item = item.next()) {
      allow_only(item, {"Key", "ExpectedRevision", "ExpectedVersion"});
      request.conditions.push_back(
          {text(item, "Key"), number(item, "ExpectedRevision"), number(item, "ExpectedVersion")});
    }
    for (const bool holds : {true, false}) {
      Form item = items(transaction, holds ? "OperationsOnSuccess" : "OperationsOnFailure");
      for (; !item.is_absent(); item = item.next())
        request.branches.at(holds ? 0 : 1).push_back(step_of(item));
    }
  }

  void read_outcome(const Form& output, Request& request) {
    if (!request.answered) {
      // The test may know from the servers' logs which revision a plain put made.
      request.revision = request.conditions.empty() && request.writes()
                             ? std::max<Revision>(number(output, "PersistedRevision"), 0)
                             : 0;
      return;
    }
    const Form response = part(output, "Txn");
    request.failed = flag(response, "Failure");
    Form result = items(response, "Results");
    for (Step& step : request.branches.at(request.failed ? 1 : 0)) {
      if (step.type != Step::Type::put && !result.is_map())
        fail("the transaction has fewer results than operations");
      read_result(result, step);
      result = result.next();
    }
    if (!result.is_absent()) fail("the transaction has more results than operations");
  }

  Step range_of(const Form& options) {
    Step step;
    step.key = text(options, "Start");
    step.end = text(options, "End");
    step.limit = std::max<std::int64_t>(number(options, "Limit"), 0);
    step.keys_only = flag(options, "KeysOnly");
    return step;
  }

  Step step_of(const Form& operation) {
    const std::string_view type = text(operation, "Type");
    Step step;
    if (type == "range-operation") {
      const Form options = part(operation, "Range");
      allow_only(options, {"Start", "End", "Limit", "KeysOnly"});
      step = range_of(options);
    } else if (type == "put-operation") {
      const Form options = part(operation, "Put");
      allow_only(options, {"Key", "Value", "LeaseID"});
      step.type = Step::Type::put;
      step.key = text(options, "Key");
      step.value = value_in(options);
      step.lease = number(options, "LeaseID");
    } else if (type == "delete-operation") {
      const Form options = part(operation, "Delete");
      allow_only(options, {"Key"});
      step.type = Step::Type::erase;
      step.key = text(options, "Key");
    } else {
      fail(fmt::format("squall does not know the operation type {} of etcd", report::brief(type)));
    }
    return step;
  }

  void read_result(const Form& result, Step& step) {
    step.deleted = number(result, "Deleted");
    if (!result.field("Count").is_absent()) step.count = number(result, "Count");
    for (Form item = items(result, "KVs"); !item.is_absent(); item = item.next()) {
      Found found{text(item, "Key"), value_in(item), number(item, "ModRevision"),
                  number(item, "Version")};
      if (step.keys_only && found.value == "\"\"") found.value.reset();
      step.found.push_back(found);
    }
  }

  StringPool& texts_;
  std::string error_;
};

}  // namespace

bool Step::covers(std::string_view other) const {
  if (end.empty()) return other == key;
  return other >= key && (other < end || end == std::string_view("\0", 1));
}

bool Request::writes() const {
  return std::any_of(steps().begin(), steps().end(), [](const Step& step) {
    return step.type == Step::Type::put || (step.type == Step::Type::erase && step.deleted != 0);
  });
}

squall::Result<void> Report::add(std::string_view text, const std::string& client) {
  const auto number = static_cast<std::uint32_t>(clients.size());
  clients.push_back(client);
  FormReader reader(text);
  while (reader.peek() != '\0') {
    const std::uint32_t line = reader.line();
    Form record;
    reader.clear();
    if (!reader.read(record)) break;
    squall::Result<Request> request = RequestReader(texts).read(record);
    if (!request) return squall::Error{fmt::format("{}: {}", line, request.error())};
    request->client = number;
    request->line = line;
    requests.push_back(std::move(*request));
  }
  if (reader.error().empty()) return {};
  return squall::Error{fmt::format("{}: {}", reader.line(), reader.error())};
}

std::string Report::place_of(const Request& request) const {
  if (clients.size() == 1) return fmt::format("line {}", request.line);
  return fmt::format("line {} of {}", request.line, report::brief(clients[request.client]));
}

bool is_report(std::string_view text) {
  FormReader reader(text);
  Form record;
  if (reader.peek() != '{' || !reader.read(record)) return false;
  return !record.field("Input").field("Type").scalar().text.empty() &&
         !record.field("Call").is_absent() && !record.field("Return").is_absent();
}

}  // namespace linearizability::etcd
