// SPDX-License-Identifier: Apache-2.0
// Finds the output that a server's kind forbids: texts in what it prints, and failed assertions in
// the JSON lines of an Antithesis SDK. The reports of sanitizers are always forbidden.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/hosts/server/lifecycle/output_tail.h"
#include "node/protocol/server_spec.h"

namespace node {

struct ForbiddenLine {
  const ForbiddenOutput* rule = nullptr;
  std::string name;  // the forbidden text, or the assertion's message
  std::string text;  // the line, or the assertion's place and details
};

// It reports each name once, unless a fault may explain it.
class OutputScanner {
 public:
  // `forbidden` outlives this.
  explicit OutputScanner(const std::vector<ForbiddenOutput>& forbidden) : forbidden_(forbidden) {}

  // From now on, a forbidden text also counts with its placeholders replaced.
  void fill_with(const OutputTail::Fill& fill);
  bool wants_assertions() const;
  // A line is scanned when it is complete, or too long to wait for.
  std::vector<ForbiddenLine> on_output(std::string_view bytes);
  // Ignores a line that is not a failed assertion.
  std::optional<ForbiddenLine> on_sdk_line(std::string_view line);
  std::uint64_t assertions_read() const { return assertions_read_; }

 private:
  std::optional<ForbiddenLine> on_line(std::string_view line);
  bool is_news(const ForbiddenOutput& rule, const std::string& name);
  std::optional<ForbiddenLine> excerpt(const ForbiddenOutput& rule, const std::string& name,
                                       std::string_view line, std::size_t at);

  const std::vector<ForbiddenOutput>& forbidden_;
  std::map<const ForbiddenOutput*, std::string> filled_;
  std::string unfinished_;
  std::map<std::string, std::uint64_t> reported_;
  const ForbiddenOutput* open_report_ = nullptr;  // until its summary
  std::uint64_t assertions_read_ = 0;
};

}  // namespace node
