// SPDX-License-Identifier: Apache-2.0
// The keys of a fault step. The parameters of link and machine faults come from the lists beside
// their structs, in proxy/faults.h and node/protocol/machine_faults.h.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/node_faults.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;

constexpr std::string_view kEveryFault = "every fault";

// A clock's speed as a factor: 1.1.
Value rate(squall::Rate& place, squall::Rate least, squall::Rate most) {
  constexpr double kMillion = 1e6;
  const auto factor = [](squall::Rate rate) { return static_cast<double>(rate.ppm) / kMillion; };
  double any = 1;
  Value value{.expected = decimal(any, factor(least), factor(most)).expected};
  value.read = [&place, factor, least, most](const YamlNode& node, Reading& reading) {
    double read = factor(place);
    decimal(read, factor(least), factor(most)).read(node, reading);
    place.ppm = static_cast<std::uint64_t>(std::llround(read * kMillion));
  };
  value.write = [&place, factor, least, most] {
    double written = factor(place);
    return decimal(written, factor(least), factor(most)).write();
  };
  value.sample = decimal(any, factor(least), factor(most)).sample;
  return value;
}

// The value of a parameter, by its type.
Value value_of(double& place, double /*least*/, double /*most*/) {
  return percent(place);
}
Value value_of(Duration& place, Duration least, Duration most) {
  Value value = duration(place, least, most);
  // The proxy and the nodes refuse a value that time_scale has stretched beyond its limit.
  value.read = [&place, least, most, read = value.read](const YamlNode& node, Reading& reading) {
    read(node, reading);
    if (reading.time_scale > 1) place = std::clamp(place, least, most);
  };
  return value;
}
Value value_of(squall::Rate& place, squall::Rate least, squall::Rate most) {
  return rate(place, least, most);
}
Value value_of(std::uint64_t& place, std::uint64_t least, std::uint64_t most) {
  return number(place, least, most);
}
template <class Enum>
Value value_of(Enum& place, Enum least, Enum most) {
  const auto words = words_of(place);
  const auto first = static_cast<std::ptrdiff_t>(least);
  return word(
      {words.begin() + first, words.begin() + static_cast<std::ptrdiff_t>(most) + 1},
      [&place, first] { return static_cast<std::size_t>(place) - static_cast<std::size_t>(first); },
      [&place, first](std::size_t i) {
        place = static_cast<Enum>(i + static_cast<std::size_t>(first));
      });
}

template <class Parameters, class T>
Value value_of(const squall::Parameter<Parameters, T>& parameter, T& place) {
  Value value;
  if constexpr (std::is_same_v<T, std::string>) {
    value = text(place, parameter.longest);
  } else {
    value = value_of(place, parameter.least, parameter.most);
  }
  value.role = parameter.role;
  value.write = [&place, parameter, write = value.write] {
    return parameter.is_absent(place) ? std::nullopt : write();
  };
  return value;
}

template <class Fault>
void parameter_fields(Form& f, Fault& fault) {
  squall::for_each_parameter(fault, [&](const auto& parameter, auto& place) {
    const Value value = value_of(parameter, place);
    if (parameter.required) {
      f.required(parameter.name, value);
    } else {
      f.optional(parameter.name, value);
    }
  });
  if constexpr (requires { fault.contradiction(); }) {
    const auto found = fault.contradiction().value_or(squall::Contradiction{});
    f.check(found.text.empty(), {found.parameter}, std::string(found.text));
  }
}

// A fault whose parameters are all optional has no effect without any of them.
template <class Fault>
void check_has_parameter(Form& f, const Fault& fault) {
  std::vector<std::string_view> names;
  bool has_one = false;
  bool has_given = false;
  squall::for_each_parameter(fault, [&](const auto& parameter, const auto&) {
    names.push_back(parameter.name);
    has_given = has_given || f.has(parameter.name);
    has_one = has_one || parameter.required || has_given;
  });
  if constexpr (requires { Fault::begun(); }) has_one = true;
  f.check(names.empty() || has_one, {"fault"},
          fmt::format("fault: {} needs '{}'", Fault::kName, fmt::join(names, "' or '")));
  if constexpr (std::is_constructible_v<node::MachineFault, Fault>) {
    const bool is_valid = has_given && (!f.reading() || f.reading()->errors.empty());
    f.check(!is_valid || fault != Fault{}, {"fault"},
            fmt::format("fault: {} changes nothing with these values", Fault::kName));
  }
}

void kill_fields(Form& f, KillFault& kill) {
  using Nodes = node::ProcessFault::Nodes;
  if (kill.how.nodes == Nodes::target) f.required("target", as_target(target(kill.target)));
  if (kill.how.nodes == Nodes::one_by_one) f.optional("target", as_target(target(kill.target)));
  f.optional("restart_after", as_pressure(maybe<Duration>(kill.restart_after, [](Duration& after) {
               return duration(after, milliseconds(0), hours(1));
             })));
  if (kill.how.end == node::ProcessEnd::power_lost) power_loss_fields(f, kill);
  if (kill.how.end == node::ProcessEnd::damaged) corrupt_file_fields(f, kill.corruption);
  using Address = KillFault::Address;
  Value address = word<Address>(
      kill.address,
      {{"same", Address::same}, {"new", Address::fresh}, {"swapped", Address::swapped}});
  if (kill.address == Address::same) address.write = [] { return std::nullopt; };
  f.optional("address", address);
  f.check(kill.address == Address::same || !f.has("process"), {"address"},
          "the processes of a node share its address; leave out 'process'");
  f.check(kill.address != Address::swapped || kill.how.nodes != Nodes::one_by_one, {"address"},
          "only nodes that are down together can swap their addresses");
  if (kill.address != Address::same) check_own_network(f, "address", "address");
  if (kill.address != Address::same) f.value_needs("address", can::kOwnAddresses);
  if (kill.how.end == node::ProcessEnd::power_lost) return;
  f.optional("machine", maybe<bool>(kill.keeps_machine_up, [](bool& is_up) {
               return word<bool>(is_up, {{"down", false}, {"up", true}});
             }));
  f.check(!kill.keeps_machine_up.has_value() || !f.has("process"), {"machine"},
          "with 'process' the machine always stays up; leave out 'machine'");
  if (kill.keeps_machine_up == true) check_own_network(f, "machine", "machine: up");
}

void reset_fields(Form& f, ResetFault& reset) {
  f.required("target", as_target(target(reset.target)));
  f.optional("port", nonzero_number(reset.port, 1, UINT16_MAX));
}

Value message_name(proxy::MessageName& name) {
  return value_of(name, proxy::MessageName{}, squall::last_of<proxy::MessageName>());
}

void selection_fields(Form& f, LinkFault& fault) {
  link_fields(f, fault.link);
  const auto is_clients = [](const auto& end) { return end && end->kind == Target::Kind::clients; };
  if (std::holds_alternative<proxy::Duplicate>(fault.effect) &&
      (is_clients(fault.link.src) || is_clients(fault.link.dst)))
    f.value_needs("fault", can::kCopiedRequests);
  const bool keeps_order = std::holds_alternative<proxy::Hold>(fault.effect) ||
                           std::holds_alternative<proxy::Delay>(fault.effect) ||
                           std::holds_alternative<proxy::Loss>(fault.effect);
  if (keeps_order || f.reading() == nullptr) return;
  for (const char* key : {"messages", "kind", "entries", "term"}) {
    if (!f.has(key)) continue;
    f.needs(key, can::kSingleMessages);
    f.reading()->needs.back().what =
        fmt::format("'fault: {}' with '{}'", squall::name_of(fault.effect), key);
    return;
  }
}

void selection_needs(Form& f, const proxy::Selection& selection) {
  using Names = std::vector<proxy::MessageName>;
  f.needs("messages", can::kLabels);
  // A selector of several types of messages still makes sense if the kind never sends one of them.
  if (selection.messages == Names{proxy::MessageName::pre_vote})
    f.needs("messages", can::kSelectsPreVotes);
  if (selection.messages == Names{proxy::MessageName::read_index})
    f.needs("messages", can::kSelectsReads);
  if (selection.kind != proxy::Selection::Kind::any) f.value_needs("kind", can::kShowsReplies);
  f.needs("entries", can::kSelectsEntries);
  f.needs("term", can::kTermNumbers);
}

void selection_fields(Form& f, MachineFault& fault) {
  f.required("target", as_target(target(fault.target)));
  if (std::holds_alternative<node::WrongRecord>(fault.effect) ||
      std::holds_alternative<node::BrokenResolver>(fault.effect))
    f.value_needs("fault", can::kOwnAddresses);
}

// The keys that all faults have, around the keys of one. A fault that lasts ends after `duration`
// or by a heal.
Alternative fault_of(std::string_view word, bool chosen, FaultStep& step,
                     squall::FaultTraits traits,
                     std::function<void(Form&, bool fresh)> own_fields) {
  return {word, chosen,
          [&step, word, traits, own_fields = std::move(own_fields)](Form& f, bool fresh) {
            f.shared_key(kEveryFault, "id", new_id(step.id));
            for (const auto& [need, capability] : can::kOfFaults)
              if (traits.needs(need)) f.value_needs("fault", *capability);
            own_fields(f, fresh);
            if (node::fault_of_one_process(word) != nullptr) process_field(f, step.process);
            if (traits.needs(squall::FaultNeed::own_network))
              check_own_network(f, "fault", fmt::format("fault: {}", word));
            f.shared_key(kEveryFault, "may_not_match", as_criterion(flag(step.may_not_match)));
            if (!traits.lasts()) return;
            f.shared_key("a lasting fault", "duration",
                         as_pressure(maybe<Duration>(step.duration, [](Duration& length) {
                           return duration(length, milliseconds(1), hours(24));
                         })));
          }};
}

// `Row` has the name and the traits.
template <class Row, class Fault>
Alternative fault_of(FaultStep& step, void (*fields)(Form&, Fault&)) {
  const Alternative own = alternative<Fault>(Row::kName, step.fault, fields);
  return fault_of(Row::kName, own.chosen, step, Row::kTraits, own.fields);
}

// One alternative for each effect of `Fault`, which is LinkFault or MachineFault.
template <class Fault, class... Effects>
void add_faults(std::vector<Alternative>& alternatives, FaultStep& step,
                const std::variant<Effects...>& /*effects*/) {
  const auto add = [&]<class Effect>(const Effect* /*type*/) {
    const auto* fault = std::get_if<Fault>(&step.fault);
    const bool chosen = fault != nullptr && std::holds_alternative<Effect>(fault->effect);
    alternatives.push_back(
        fault_of(Effect::kName, chosen, step, Effect::kTraits, [&step](Form& f, bool fresh) {
          if (fresh) step.fault = Fault{.effect = squall::begun<Effect>()};
          Fault& place = std::get<Fault>(step.fault);
          selection_fields(f, place);
          auto& effect = std::get<Effect>(place.effect);
          parameter_fields(f, effect);
          check_has_parameter(f, effect);
        }));
  };
  (add(static_cast<const Effects*>(nullptr)), ...);
}

Alternative fault_of(const node::ProcessFault& how, FaultStep& step) {
  const auto* kill = std::get_if<KillFault>(&step.fault);
  return fault_of(how.name, kill != nullptr && kill->how == how, step, how.traits(),
                  [&step, how](Form& f, bool fresh) {
                    if (fresh) step.fault = KillFault{{.kind = Target::Kind::all}, {}, how};
                    kill_fields(f, std::get<KillFault>(step.fault));
                  });
}

// How later steps may use the fault's id.
Reading::Id use_of(const FaultStep& step) {
  const auto* partition = std::get_if<PartitionFault>(&step.fault);
  const bool names_nodes = partition != nullptr ? has_named_nodes(*partition)
                                                : !std::holds_alternative<LinkFault>(step.fault);
  const auto* link = std::get_if<LinkFault>(&step.fault);
  const squall::FaultTraits traits = traits_of_fault(name_of(step)).value();
  return {.heals = traits.lasts(),
          .holds = link != nullptr && std::holds_alternative<proxy::Hold>(link->effect),
          .network = traits.acts_on == squall::ActsOn::messages,
          .nodes = names_nodes,
          .fault = true};
}

// Registers the id. The N-th fault of a file gets the id fault-N if the file gives it none.
void register_id(Form& f, FaultStep& step) {
  Reading* reading = f.reading();
  if (reading == nullptr) return;
  const std::string own = fmt::format("fault-{}", ++reading->faults);
  f.check(step.id.empty() || !step.id.starts_with("fault-") || step.id == own, {"id"},
          fmt::format("ids that begin with 'fault-' are reserved for faults without an id; this "
                      "fault would be '{}'",
                      own));
  if (step.id.empty()) step.id = own;
  reading->ids.emplace(step.id, use_of(step));
}

}  // namespace

std::string_view name_of(const FaultStep& step) {
  if (const auto* kill = std::get_if<KillFault>(&step.fault)) return kill->how.name;
  if (const auto* link = std::get_if<LinkFault>(&step.fault)) return squall::name_of(link->effect);
  if (const auto* machine = std::get_if<MachineFault>(&step.fault))
    return squall::name_of(machine->effect);
  if (std::holds_alternative<ResetFault>(step.fault)) return node::ConnectionReset::kName;
  return std::holds_alternative<SwizzleFault>(step.fault) ? SwizzleFault::kName
                                                          : proxy::Partition::kName;
}

void link_fields(Form& f, LinkSelector& link) {
  f.shared("messages of a fault", [&link](Form& inside) {
    inside.optional("src", as_aim(maybe<Target>(link.src, end_of_link)));
    inside.optional("dst", as_aim(maybe<Target>(link.dst, end_of_link)));
    proxy::Selection& selection = link.selection;
    const std::string names = fmt::format("{}", fmt::join(words_of(proxy::MessageName{}), ", "));
    inside.optional("messages", list<proxy::MessageName>(selection.messages, names, message_name));
    squall::for_each_parameter(selection, [&inside](const auto& parameter, auto& place) {
      inside.optional(parameter.name, value_of(parameter, place));
    });
    selection_needs(inside, selection);
    check_own_network(inside, "port", "port");
    const auto found = selection.contradiction().value_or(squall::Contradiction{});
    inside.check(found.text.empty(), {found.parameter}, std::string(found.text));
  });
}

void partition_parameters(Form& f, proxy::Partition& partition) {
  parameter_fields(f, partition);
}

void fault_fields(Form& f, FaultStep& step) {
  std::vector<Alternative> faults;
  faults.push_back(fault_of<proxy::Partition>(step, partition_fields));
  faults.push_back(fault_of<SwizzleFault>(step, swizzle_fields));
  add_faults<LinkFault>(faults, step, proxy::MessageFault());
  faults.push_back(fault_of<node::ConnectionReset>(step, reset_fields));
  for (const node::ProcessFault& how : node::kProcessFaults)
    faults.push_back(fault_of(how, step));
  add_faults<MachineFault>(faults, step, node::MachineFault());
  f.one_word_of("fault", faults);
  register_id(f, step);
}

}  // namespace scenario
