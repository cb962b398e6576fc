// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/write_sighting.h"

#include "node/protocol/requests.h"
#include "node/protocol/wire_message.h"
#include "orchestrator/evidence/look_up.h"

namespace report {
namespace {

bool begins_write(const evidence::Operation& event) {
  return event.phase == evidence::Operation::Phase::invoke && node::is_of_register(event.op) &&
         event.op != node::OpKind::get;
}

}  // namespace

// Appends may follow the value, so a part of a reply counts too, unless another write has the same
// part: "c1.1" is in "c1.12".
Sighting sighting_of(const std::filesystem::path& run, const std::string& client,
                     std::uint64_t request) {
  std::optional<evidence::Operation> write;
  evidence::each_event<evidence::Operation>(
      run, evidence::Where::kHistory, [&](const evidence::Operation& event) {
        if (event.client != client || event.request != request) return true;
        if (begins_write(event)) write = event;
        return false;
      });
  if (!write) return {};
  // The empty value is also that of a missing key.
  Sighting found{.is_register_write = true, .is_unique = !write->value.empty()};
  bool is_part_unique =
      write->op == node::OpKind::append || !node::write_named_in(write->value).empty();
  evidence::each_event<evidence::Operation>(
      run, evidence::Where::kHistory, [&](const evidence::Operation& event) {
        if (event.key != write->key || event.where == write->where) return true;
        if (begins_write(event)) {
          found.is_unique = found.is_unique && event.value != write->value;
          is_part_unique = is_part_unique && !event.value.contains(write->value);
        }
        const bool is_reply = event.phase == evidence::Operation::Phase::ok &&
                              write->where < event.where &&
                              (event.op == node::OpKind::get || event.op == node::OpKind::cas);
        const bool is_own = event.client == client && event.request == request;
        const bool shows_it =
            event.value == write->value || (is_part_unique && event.value.contains(write->value));
        if (is_reply && !is_own && shows_it && found.is_unique) found.reply = event;
        return found.is_unique && !found.reply;
      });
  return found;
}

}  // namespace report
