// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/steps/describe.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/node_faults.h"
#include "node/protocol/protocol.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/run/clients/clerks.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

using scenario::duration_text;

std::string link_words(const scenario::LinkSelector& link, const Vocabulary& v) {
  std::string text;
  if (link.src) text += fmt::format(" from {}", v.nodes(*link.src));
  if (link.dst) text += fmt::format(" to {}", v.nodes(*link.dst));
  const std::vector<proxy::MessageName>& messages = link.selection.messages;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    text += fmt::format("{}{}", i == 0 ? " of " : ", ", proxy::name_of(messages[i]));
  }
  const std::string conditions = describe(link.selection);
  return conditions.empty() ? text : fmt::format("{} ({})", text, conditions);
}

std::string words(const scenario::PartitionFault& f, const Vocabulary& v) {
  std::string text = v.say("partition:", proxy::Partition::kTraits.words.phrase);
  if (f.shape) text += fmt::format(" {}", v.word(scenario::name_of(*f.shape)));
  if (f.isolate) text += v.say(" {} cut off", " cut off {}", v.nodes(*f.isolate));
  for (std::size_t i = 0; i < f.groups.size(); ++i) {
    text += fmt::format("{}{}", i == 0 ? " " : " | ", v.nodes(f.groups[i]));
  }
  for (std::size_t i = 0; i < f.links.size(); ++i) {
    text += fmt::format("{}{} -> {}", i == 0 ? " " : ", ", v.nodes(f.links[i].src),
                        v.nodes(f.links[i].dst));
  }
  if (f.direction == scenario::PartitionFault::Direction::to)
    text += v.say(", hears nothing", ", but only for inbound packets");
  if (f.direction == scenario::PartitionFault::Direction::from)
    text += v.say(", is not heard", ", but only for outbound packets");
  if (f.interval) text += fmt::format(", drawn anew every {}", duration_text(*f.interval));
  return text;
}

std::string words(const scenario::SwizzleFault& f, const Vocabulary& v) {
  return v.say("swizzle: {} cut off one by one, every {}",
               scenario::SwizzleFault::kTraits.words.phrase,
               f.target ? v.nodes(*f.target) : "random members", duration_text(f.interval));
}

std::string text_of(double percentage) {
  return fmt::format("{}", percentage);
}
std::string text_of(scenario::Duration duration) {
  return duration_text(duration);
}
std::string text_of(std::uint64_t number) {
  return fmt::format("{}", number);
}
std::string text_of(const std::string& text) {
  return text;
}
std::string text_of(squall::Rate rate) {
  return fmt::format("{}", static_cast<double>(rate.ppm) / 1e6);
}
template <class Enum>
std::string text_of(Enum value) {
  return std::string(squall::json_value(value));
}

// The parameters that a scenario must say or has changed.
template <class Parameters>
std::string chosen(const Parameters& parameters) {
  std::string text;
  squall::for_each_parameter(parameters, [&](const auto& parameter, const auto& value) {
    if (!parameter.required && parameter.is_default(value)) return;
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", parameter.name, text_of(value));
  });
  return text;
}
template <class... Faults>
std::string parameters_of(const std::variant<Faults...>& fault) {
  return std::visit([](const auto& one) { return chosen(one); }, fault);
}

// "delay leader: latency 80ms"; without the colon if there are no parameters.
std::string with_parameters(const std::string& text, const std::string& parameters) {
  return parameters.empty() ? text : fmt::format("{}: {}", text, parameters);
}

std::string words(const scenario::LinkFault& f, const Vocabulary& v) {
  return with_parameters(
      fmt::format("{}{}",
                  v.say(squall::name_of(f.effect), squall::traits_of(f.effect).words.phrase),
                  link_words(f.link, v)),
      parameters_of(f.effect));
}

std::string words(const scenario::KillFault& f, const Vocabulary& v) {
  std::string text = std::string(f.how.name == "kill" ? "kill -9" : f.how.name);
  if (f.how.nodes != node::ProcessFault::Nodes::all) text += " {}";
  text = v.say(text, f.how.words.phrase, v.nodes(f.target));
  if (f.how.end == node::ProcessEnd::damaged)
    text += fmt::format(": {} in {}", text_of(f.corruption.damage), f.corruption.file);
  if (f.point) {
    text += v.say(" {} call {} of type {} on {}{}",
                  " just {0} {2} number {1} from now, of the files that match {3}{4}",
                  f.point->after ? "after" : "before", f.point->nth, v.word(text_of(f.point->call)),
                  f.point->file, f.by ? " by " + v.nodes(*f.by) : "");
  }
  if (f.keeps_machine_up.has_value())
    text += *f.keeps_machine_up ? ", machine stays up" : ", machine goes down";
  if (f.restart_after) text += fmt::format(", restart after {}", duration_text(*f.restart_after));
  return text;
}

std::string words(const scenario::MachineFault& f, const Vocabulary& v) {
  return with_parameters(v.say(std::string(squall::name_of(f.effect)) + " {}",
                               squall::traits_of(f.effect).words.phrase, v.nodes(f.target)),
                         parameters_of(f.effect));
}

std::string words(const scenario::ResetFault& f, const Vocabulary& v) {
  return v.say("reset the connections of {}", node::ConnectionReset::kTraits.words.phrase,
               v.nodes(f.target)) +
         (f.port == 0 ? "" : fmt::format(" on port {}", f.port));
}

std::string words(const scenario::FaultStep& s, const Vocabulary& v) {
  std::string text = std::visit([&v](const auto& fault) { return words(fault, v); }, s.fault);
  if (!s.process.empty()) text += fmt::format(", only its process {}", s.process);
  if (s.duration)
    text +=
        v.say(", for {}", ". End that after {}, but go on meanwhile", duration_text(*s.duration));
  return text;
}

std::string words(const scenario::RestartStep& s, const Vocabulary& v) {
  return v.say("restart {}", "start {} again, if down", v.nodes(s.target));
}

std::string words(const scenario::HealStep& s, const Vocabulary& v) {
  if (s.nodes) return v.say("heal the faults of {}", "end the faults of {}", v.nodes(*s.nodes));
  return s.id.empty() ? v.say("heal all", "end all faults")
                      : v.say("heal {}", "end the fault {}", s.id);
}

std::string words(const scenario::ReleaseStep& s, const Vocabulary&) {
  return s.order.empty() ? fmt::format("release all messages of {}", s.id)
                         : fmt::format("release messages {} of {}", fmt::join(s.order, ", "), s.id);
}

std::string words(const scenario::SleepStep& s, const Vocabulary& v) {
  return v.say("sleep {}{}", "wait {}{}", duration_text(s.duration),
               s.longest ? " to " + duration_text(*s.longest) : "");
}

std::string words(const scenario::WaitForStep& s, const Vocabulary& v) {
  return fmt::format("wait until {}", v.clause(s.condition));
}

std::string words(const scenario::ExpectStep& s, const Vocabulary& v) {
  return fmt::format("expect that {}", v.clause(s.condition));
}

std::string words(const scenario::AgreeStep& s, const Vocabulary&) {
  std::string text = fmt::format("commit {} {} on {} nodes", s.times,
                                 evidence::plural(s.times, "command"), s.nodes);
  if (s.parallel > 1) text += fmt::format(", by each of {} clients", s.parallel);
  if (s.log_index) text += fmt::format(", from index {}", s.log_index->value);
  return text + (s.retry ? "" : ", without retry");
}

std::string words(const scenario::StartStep& s, const Vocabulary& v) {
  return fmt::format("submit {} {} to {} without waiting", s.count,
                     evidence::plural(s.count, "command"), v.nodes(s.target));
}

std::string words(const scenario::MembersStep& s, const Vocabulary& v) {
  const std::string nodes = v.nodes(s.nodes);
  const std::string replaced = s.replacing ? " in place of " + v.nodes(*s.replacing) : "";
  switch (s.change) {
    case scenario::MembersStep::Change::add:
      return v.say("add {}{}", "add {} to the cluster{}", nodes, replaced);
    case scenario::MembersStep::Change::add_learner:
      return fmt::format("add {} as a learner{}", nodes, replaced);
    case scenario::MembersStep::Change::promote:
      return fmt::format("promote {}", nodes);
    case scenario::MembersStep::Change::demote:
      return fmt::format("demote {}", nodes);
    case scenario::MembersStep::Change::remove:
      return v.say("remove {}", "remove {} from the cluster", nodes);
  }
  return "";
}

std::string words(const scenario::TransferStep& s, const Vocabulary& v) {
  return fmt::format("transfer leadership to {}", v.nodes(s.to));
}

std::string words(const scenario::RepeatStep& s, const Vocabulary& v) {
  std::string text = "repeat";
  if (s.most_times) text += fmt::format(" {} to", s.times);
  if (s.times > 0) text += fmt::format(" {} times", s.most_times.value_or(s.times));
  if (s.duration) text += fmt::format(" for {}", duration_text(*s.duration));
  return s.until ? fmt::format("{} until {}", text, v.clause(*s.until)) : text;
}

std::string words(const scenario::BlockStep& s, const Vocabulary& v) {
  const std::string steps = evidence::count(s.steps.size(), "step");
  if (s.kind == scenario::BlockStep::Kind::choose) return "choose one of " + steps;
  if (s.kind == scenario::BlockStep::Kind::race) return steps + " in a race";
  if (s.kind == scenario::BlockStep::Kind::while_starting)
    return v.say("{} while the nodes start", "during that first start", steps);
  return steps + (s.kind == scenario::BlockStep::Kind::serial ? " in order" : " in parallel");
}

std::string words(const scenario::AttemptsStep& s, const Vocabulary&) {
  return "make up to " + evidence::count(s.attempts, "attempt");
}

std::string words(const scenario::ForEachStep& s, const Vocabulary& v) {
  return fmt::format("for each {} of {}", s.as, v.nodes(s.nodes));
}

std::string words(const scenario::MarkStep& s, const Vocabulary& v) {
  return v.say("mark {} as {}", "pick {}, called {} below",
               s.nodes ? v.nodes(*s.nodes) : "this moment", s.id);
}

std::string words(const scenario::ElectStep& s, const Vocabulary& v) {
  return "elect " + v.nodes(s.node);
}

std::string words(const scenario::DisconnectStep& s, const Vocabulary& v) {
  return "disconnect " + v.nodes(s.nodes);
}

std::string words(const scenario::SetStep& s, const Vocabulary& v) {
  if (s.rate) return fmt::format("set the rate of the clients to {}", *s.rate);
  return fmt::format("change the settings of {} for the next start{}", v.nodes(s.target),
                     v.program(s));
}

std::string words(const scenario::OperationStep& s, const Vocabulary& v) {
  return describe(s, v) + (s.wait ? "" : ", without waiting");
}

std::string words(const scenario::ResendStep& s, const Vocabulary& v) {
  return fmt::format("{} sends its request again, to {}", s.client, v.nodes(s.at));
}

std::string words(const scenario::RunStep& s, const Vocabulary& v) {
  return fmt::format("{}{}", v.work(s), s.target ? " on " + v.nodes(*s.target) : "");
}

std::string words(const scenario::RecoverStep& s, const Vocabulary& v) {
  return fmt::format("recover the cluster on {} by {}", v.nodes(s.nodes), s.by);
}

std::string words(const scenario::ClientsStep& s, const Vocabulary&) {
  return fmt::format("clients: {}",
                     scenario::ClientsStep::kOrders[static_cast<std::size_t>(s.order)]);
}

}  // namespace

std::string describe(const std::vector<raft::NodeId>& nodes) {
  return nodes.empty() ? "no node" : evidence::names_of_nodes(nodes);
}

std::string describe(const raft::Configuration& configuration) {
  std::string text = configuration.joint()
                         ? fmt::format("joint voters {} and {}", describe(configuration.old_voters),
                                       describe(configuration.voters))
                         : fmt::format("voters {}", describe(configuration.voters));
  if (configuration.learners.empty()) return text;
  return text + fmt::format(", learners {}", describe(configuration.learners));
}

std::string describe(const scenario::Target& target) {
  return target.kind == scenario::Target::Kind::nodes ? describe(target.nodes)
                                                      : scenario::target_text(target);
}

std::string describe(const proxy::Selection& selection) {
  return chosen(selection);
}

std::string describe(const proxy::Fault& fault) {
  return parameters_of(fault);
}

std::string describe(const node::MachineFault& fault) {
  return parameters_of(fault);
}

bool hides_reason(node::ClientError error, const scenario::Scenario& scenario) {
  return error == node::ClientError::not_leader &&
         !scenario::offers(scenario, scenario::can::kStore);
}

std::string describe(const scenario::OperationStep& step, const Vocabulary& v) {
  const std::string value = step.value ? value_text(*step.value) : "a value";
  const std::string key = value_text(step.key);
  std::string text = v.client(step.client);
  switch (step.kind) {
    case node::OpKind::get:
      text += fmt::format(" gets {} from {}", value, key);
      break;
    case node::OpKind::put:
      text += fmt::format(" puts {} into {}", value, key);
      break;
    case node::OpKind::append:
      text += fmt::format(" appends {} to {}", value, key);
      break;
    case node::OpKind::cas:
      text += fmt::format(" {} {} from {} to {}",
                          !step.swapped   ? "tries to change"
                          : *step.swapped ? "changes"
                                          : "fails to change",
                          key, value_text(step.from), value);
      break;
    case node::OpKind::remove:
      text += " deletes " + key;
      break;
    default:  // steps have only registers
      break;
  }
  if (step.at) text += " at " + v.nodes(*step.at);
  if (step.near_snapshot) return text + ", until the logs are about to be compacted";
  if (step.past_snapshot) return text + ", past the snapshot threshold";
  return step.times > 1 ? fmt::format("{}, {} times", text, step.times) : text;
}

std::string describe(const scenario::Step& step, const Vocabulary& v) {
  std::string text =
      step.when ? v.say("when {}: ", "as soon as {}: ", v.clause(step.when->condition)) : "";
  text += std::visit([&v](const auto& action) { return words(action, v); }, step.action);
  return step.name.empty() ? text : fmt::format("{}: {}", step.name, text);
}

std::string Vocabulary::work(const scenario::RunStep& step) const {
  return fmt::format("run {}{}", step.action, fmt::join(step.command, " "));
}

}  // namespace run
