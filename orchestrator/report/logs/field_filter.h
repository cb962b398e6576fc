// SPDX-License-Identifier: Apache-2.0
// Chooses events by their level and by the fields of their lines: `--level` and `--field`.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "node/output/log_record.h"
#include "orchestrator/json/json_record.h"
#include "orchestrator/report/logs/event.h"
#include "proxy/wire/result.h"

namespace report {

class FieldFilter {
 public:
  // `level` may be empty. Each field is "KEY=VALUE", or "KEY" for any value.
  static squall::Result<FieldFilter> read(const std::string& level,
                                          const std::vector<std::string>& fields);

  // `line` is the event as it is in its file.
  bool allows(const LogEvent& event, std::string_view line) const;

 private:
  node::LogLevel least_ = node::LogLevel::debug;
  std::vector<std::string> fields_;
  std::shared_ptr<json::JsonRecord> record_;  // null if all events pass
};

}  // namespace report
