// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/web/serve.h"

#include <fmt/format.h>

#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/text/printable.h"
#include "orchestrator/web/web_server.h"
#include "proxy/edge/descriptor.h"

namespace web {

int announce_and_wait(const std::string& text) {
  cluster::Interrupts interrupts;
  report::standard_output().print(text);
  for (;;) {
    if (const auto signal = interrupts.read()) return engine::kSignalled + *signal;
    proxy::is_readable(interrupts.fd(), -1);
  }
}

int serve(const ServeOptions& options) {
  const std::string name = report::printable(options.runs.string());
  if (std::error_code none; !std::filesystem::is_directory(options.runs, none)) {
    report::print_error("squall serve: no such folder: {}; 'squall run' makes one\n", name);
    return engine::kUsage;
  }
  const cluster::Interrupts interrupts;  // limits the time that the server takes to stop
  const WebServer server(options.runs, options.port);
  return announce_and_wait(fmt::format("{} shows {}. Ctrl-C ends it.\n", server.url(), name));
}

}  // namespace web
