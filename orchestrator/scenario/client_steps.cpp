// SPDX-License-Identifier: Apache-2.0
// The keys of the steps that control clerks and the workload.
#include <fmt/format.h>

#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;

void clerk_fields(Form& f, OperationStep& step) {
  f.optional("client", clerk_name(step.client, /*is_known=*/false));
  f.optional("at", maybe<Target>(step.at, target));
  f.optional("wait", flag(step.wait));
  f.optional("retry", flag(step.retry));
  f.optional("session", flag(step.session));
  if (!step.retry) f.value_needs("retry", can::kPlainClients);
  if (!step.session) f.value_needs("session", can::kPlainClients);
  f.optional("times", as_pressure(number(step.times, 1, 1'000'000)));
  f.optional("timeout", as_criterion(duration(step.timeout, milliseconds(1), hours(1))));
  f.optional("may_fail", as_criterion(flag(step.may_fail)));
  f.check(step.wait || step.times == 1, {"times"},
          "a clerk has one open operation: 'times' needs 'wait: true'");
  f.check(step.wait || !(step.past_snapshot || step.near_snapshot), {"wait"},
          "a clerk has one open operation: 'past_snapshot' and 'near_snapshot' need 'wait: true'");
  const bool expects = step.swapped || (step.kind == node::OpKind::get && step.value);
  f.check(step.wait || !expects, {"wait"},
          "the step cannot check a result that it does not wait for: use the condition 'operation' "
          "later");
  if (f.reading() != nullptr) f.reading()->clerks.insert(step.client);
}

void operation_needs(Form& f, node::OpKind kind) {
  using enum node::OpKind;
  const char* verb = node::name_of(kind);
  f.needs(verb, can::kRequests);
  if (kind == get) f.needs(verb, can::kReads);
  if (kind == put || kind == cas) f.needs(verb, can::kWritesOnce);
  if (kind == cas) f.needs(verb, can::kCas);
  if (kind == remove) f.needs(verb, can::kDelete);
  if (kind == append) f.needs(verb, can::kSessions);
  if (kind == append) f.needs(verb, can::kAppend);
}

void operation_fields(Form& f, OperationStep& step) {
  const char* verb = node::name_of(step.kind);
  operation_needs(f, step.kind);
  f.required(verb, as_criterion(map(verb, [&step](Form& inside) {
               inside.required("key", text(step.key, kLongestKey));
               const bool is_cas = step.kind == node::OpKind::cas;
               if (is_cas) inside.required("from", stored_text(step.from));
               if (step.kind != node::OpKind::remove)
                 inside.optional(is_cas ? "to" : "value",
                                 maybe<std::string>(step.value, stored_text));
               if (is_cas) inside.optional("swapped", maybe<bool>(step.swapped, flag));
               if (step.swapped == false) inside.value_needs("swapped", can::kFailedCas);
               if (step.kind == node::OpKind::put) {
                 inside.optional("value_size",
                                 nonzero_number(step.value_bytes, 1, node::kMaxValueOfServer));
                 value_size_needs(inside, step.value_bytes);
                 inside.check(!step.value || step.value_bytes == 0, {"value_size"},
                              "a put has either 'value' or 'value_size'");
                 if (step.past_snapshot || !inside.writing())
                   inside.optional("past_snapshot", as_criterion(flag(step.past_snapshot)));
                 if (step.near_snapshot || !inside.writing())
                   inside.optional("near_snapshot", as_criterion(flag(step.near_snapshot)));
               }
               inside.shared("clerks", [&step](Form& common) { clerk_fields(common, step); });
             })));
}

void resend_fields(Form& f, ResendStep& step) {
  f.needs("resend", can::kRetries);
  f.required("resend", map("resend", [&step](Form& inside) {
               known_clerk_field(inside, step.client);
               inside.optional("at", target(step.at));
             }));
}

void clients_fields(Form& f, ClientsStep& step) {
  f.required("clients", enumerator(step.order, ClientsStep::kOrders));
  f.shared("clients", [&step](Form& inside) {
    inside.optional("timeout", as_criterion(duration(step.timeout, milliseconds(1), hours(1))));
  });
  f.check(!f.reading() || f.reading()->has_workload, {"clients"}, "the scenario has no workload");
}

}  // namespace

void known_clerk_field(Form& f, std::string& field) {
  f.optional("client", clerk_name(field, /*is_known=*/true));
  f.check(!f.reading() || f.reading()->clerks.contains(field), {"client"},
          fmt::format("no earlier step has the clerk '{}': name one with 'client'", field));
}

std::vector<Alternative> client_actions(Step& field) {
  using Op = node::OpKind;
  std::vector<Alternative> all;
  for (const Op kind : {Op::put, Op::append, Op::get, Op::cas, Op::remove}) {
    all.push_back(alternative<OperationStep>(node::name_of(kind), field.action,
                                             &OperationStep::kind, kind, operation_fields));
  }
  all.push_back(alternative<ResendStep>("resend", field.action, resend_fields));
  all.push_back(alternative<ClientsStep>("clients", field.action, clients_fields));
  return all;
}

}  // namespace scenario
