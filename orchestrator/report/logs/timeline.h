// SPDX-License-Identifier: Apache-2.0
// Prints the events of a run that a request selects, in time order.
#pragma once

#include <deque>
#include <functional>
#include <string>
#include <string_view>

#include "orchestrator/report/logs/export.h"
#include "orchestrator/report/logs/layout.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/report/logs/request.h"
#include "orchestrator/report/logs/window.h"
#include "orchestrator/report/logs/wire_roles.h"
#include "orchestrator/text/secrets.h"

namespace report {

// Returns false once the reader has gone.
using PrintText = std::function<bool(std::string_view text)>;

class Timeline {
 public:
  struct Options {
    unsigned context = 0;  // lines before and after those that the request has as its centre
    bool json = false;
  };

  Timeline(Options options, LogRequest request, Merge& merge, const Layout& layout, PrintText out);

  // Prints the events until `until`. Returns false if no later one can be of interest.
  bool print_until(raft::Time until);
  bool has_printed() const { return has_printed_; }

 private:
  // Returns false if nothing more shall be printed.
  bool tell(const LogEvent& event, bool centre);
  bool is_centre(const LogEvent& event, raft::Duration at);
  bool print(const LogEvent& event, LogFilter::Choice choice, bool centre);

  Options options_;
  LogRequest request_;
  Merge& merge_;
  const Layout& layout_;
  PrintText out_;
  WireRoles roles_;
  Narrator narrator_;
  Window window_;
  std::deque<std::string> context_;  // faults that wait for a chosen event
  bool has_printed_ = false;
};

// Prints the events in the format of another tool, without the secrets. `on_capped` is called if
// the proxy has stopped logging some messages.
void write_export(Export& format, const LogRequest& request, Merge& merge, const Secrets& secrets,
                  const PrintText& print,
                  const std::function<void(const evidence::Capped&)>& on_capped);

}  // namespace report
