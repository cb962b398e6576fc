// SPDX-License-Identifier: Apache-2.0
// The part of a program's host that turns its reports into evidence.
// docs/reference/protocols.md lists the reports.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "node/hosts/host.h"
#include "node/hosts/launch.h"

namespace node {

// 0 unless the field is a whole number.
std::uint64_t number_in(const nlohmann::json& body, const char* name);
// Empty unless the field is a string. Bodies between nodes are free, and need not have a type.
std::string string_in(const nlohmann::json& body, const char* name);

class ReportingHost : public Host {
 protected:
  ReportingHost(const Launch& how, const ServerSettings& settings)
      : Host(settings, how.nodes), names_from_(how.names_from) {}

  std::string name_for_program(raft::NodeId node) const;
  std::optional<raft::NodeId> node_from_program(const std::string& name) const;

  // Throws nlohmann::json::exception if a field is missing or has another type.
  void on_report(const std::string& type, const nlohmann::json& body);

  // The lab's shim appends facts to the lines that it writes on stderr. Nullopt for any other line.
  struct TracedLine {
    std::string_view text;
    LineFacts facts;
  };
  std::optional<TracedLine> traced_line_in(std::string_view line) const;

  virtual void on_livelock(const std::string& description) = 0;
  // `why` completes "line 7 of its stdout ...".
  [[noreturn]] virtual void refuse_line(std::string_view why) const = 0;

 private:
  void add_contents(Status& answer, const std::string& key) const override;
  raft::Index reported_index(const nlohmann::json& body) const;
  void on_role_report(const nlohmann::json& body);
  void on_applied_report(const nlohmann::json& body);
  void on_restored_report(const nlohmann::json& body);

  const std::uint64_t names_from_;
  std::optional<Sizes> sizes_;
};

}  // namespace node
