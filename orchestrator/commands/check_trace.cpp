// SPDX-License-Identifier: Apache-2.0
#include <fstream>
#include <new>

#include <fmt/format.h>

#include "orchestrator/commands/kinds.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/page.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/text/printable.h"
#include "orchestrator/traces/judge_trace.h"

namespace commands {

int check_trace(const std::string& mapping, const CheckOptions& options) {
  traces::TraceMapping fields;
  const scenario::Errors errors = traces::read_mapping(mapping, fields);
  for (const scenario::Error& error : errors)
    report::print_error("{}\n", report::printable(error.text()));
  if (!errors.empty()) return engine::kUsage;
  const std::string name = report::printable(std::string(options.run));
  std::ifstream file(options.run);
  if (!file || std::filesystem::is_directory(options.run)) {
    report::print_error("squall check: cannot read the trace {}\n", name);
    return engine::kUsage;
  }
  checks::Result result;
  try {
    result = traces::judge_trace(file, fields);
  } catch (const std::bad_alloc&) {
    report::print_error("squall check: the nodes and terms of {} do not fit into memory\n", name);
    return engine::kUsage;
  }
  engine::Page page(options.no_color);
  page.print(options.json
                 ? report::result_json(result)
                 : fmt::format("{}\n{}: {}\n", report::full_account(result, {}, page.colour()),
                               checks::name_of(result.verdict), name));
  return engine::exit_code_of(result.verdict);
}

}  // namespace commands
