// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/serve.h"

#include <fmt/format.h>
#include <poll.h>

#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/commands/exit_codes.h"
#include "orchestrator/commands/run_folders.h"
#include "orchestrator/commands/web_server.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/report/printable.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/terminal.h"
#include "proxy/wire/json.h"

namespace commands {

std::string runs_json(const std::filesystem::path& runs) {
  std::string out;
  proxy::JsonLine json(out);
  json.begin_array("runs");
  for (const std::filesystem::path& folder : run_folders(runs)) {
    json.begin_object().field("run", folder.lexically_relative(runs).string());
    evidence::EventReader<evidence::FaultEvent> faults(folder, evidence::Where::kFaults);
    const evidence::FaultEvent* first = faults.next();
    if (const auto* run = first ? std::get_if<evidence::RunStarted>(&first->detail) : nullptr) {
      // A number of JavaScript cannot hold every seed.
      json.field("scenario", run->scenario).field("seed", std::to_string(run->seed));
      json.field("cluster", run->cluster).field("commit", run->commit);
    }
    if (const auto result = report::read_result(folder)) {
      json.field("verdict", result->harness_error ? "error" : checks::name_of(result->verdict));
      json.field("check", result->check).field("seconds", result->seconds);
    } else {
      json.field("verdict", "unfinished");
    }
    json.end_object();
  }
  json.end_array().end_line();
  return out;
}

int announce_and_wait(const std::string& text) {
  cluster::Interrupts interrupts;
  report::standard_output().print(text);
  for (;;) {
    if (const auto signal = interrupts.read()) return kSignalled + *signal;
    pollfd readable{interrupts.fd(), POLLIN, 0};
    ::poll(&readable, 1, -1);
  }
}

int serve(const ServeOptions& options) {
  const std::string name = report::printable(options.runs.string());
  if (std::error_code none; !std::filesystem::is_directory(options.runs, none)) {
    fmt::print(stderr, "squall serve: no such folder: {}; 'squall run' makes one\n", name);
    return kUsage;
  }
  const cluster::Interrupts interrupts;  // limits the time that the server takes to stop
  const WebServer server(options.runs, options.port);
  return announce_and_wait(fmt::format("{} shows {}. Ctrl-C ends it.\n", server.url(), name));
}

}  // namespace commands
