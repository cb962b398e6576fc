// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "orchestrator/checks/guilty_node.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/report/sentence.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/search/shrink/tracker/tracker_report.h"
#include "proxy/wire/seconds.h"

namespace search {
namespace {

constexpr std::size_t kMaxFaultLines = 8;
constexpr std::size_t kMaxProofLines = 8;
constexpr std::size_t kOutputLinesBefore = 8;
constexpr std::size_t kMaxOutputLines = 20;
constexpr std::size_t kMaxLineColumns = 240;

class LinePicker final : public evidence::Observer {
 public:
  LinePicker(const std::filesystem::path& folder, const checks::CheckResult& failed)
      : proof_(failed.lines),
        start_(evidence::start_of(folder)),
        offers_(evidence::offers_of(folder)),
        guilty_(checks::guilty_node(folder, failed)) {
    const auto times = evidence::times_of(folder, proof_);
    if (!times.empty()) violation_ = start_;
    for (const auto& [line, since_start] : times)
      violation_ = std::max(violation_, start_ + since_start);
    proof_.resize(std::min(proof_.size(), kMaxProofLines));
  }

  void on_node(const evidence::NodeEvent& event) override {
    if (is_proof(event.where))
      proven_.emplace(event.at, evidence::name_of_node(event.node) + ' ' + report::sentence(event));
    const auto* printed = std::get_if<evidence::Printed>(&event.detail);
    if (printed != nullptr && event.node == guilty_ && event.at <= violation_ &&
        printed->facts.type != node::LineType::driver_error)
      output_.emplace_back(event.at, printed->text);
  }

  void on_operation(const evidence::Operation& operation) override {
    if (!is_proof(operation.where)) return;
    proven_.emplace(operation.at, evidence::request_name(operation.client, operation.request) +
                                      ' ' + report::sentence(operation, offers_));
  }

  void on_fault(const evidence::FaultEvent& event) override {
    const bool is_fault = std::holds_alternative<evidence::FaultStarted>(event.detail) ||
                          std::holds_alternative<evidence::FaultEnded>(event.detail);
    if (is_proof(event.where)) {
      proven_.emplace(event.at, report::sentence(event));
    } else if (is_fault && event.at <= violation_) {
      faults_.emplace(event.at, report::sentence(event));
      if (faults_.size() > kMaxFaultLines) faults_.erase(faults_.begin());
    }
  }

  DecisiveLines lines() const {
    std::multimap<raft::Time, std::string> all;
    for (const auto& [marker, lines] : {std::pair(' ', &faults_), std::pair('>', &proven_)}) {
      for (const auto& [at, text] : *lines) {
        all.emplace(at, fmt::format("{} {:7.3f} s  {}", marker, squall::in_seconds(at - start_),
                                    report::shortened(text, kMaxLineColumns)));
      }
    }
    DecisiveLines picked{{}, guilty_, last_output()};
    for (const auto& [at, line] : all)
      picked.events += (picked.events.empty() ? "" : "\n") + line;
    return picked;
  }

 private:
  bool is_proof(evidence::Where line) const { return std::ranges::contains(proof_, line); }

  // A stack trace is printed at once, and says the most in its first lines.
  std::string last_output() const {
    constexpr raft::Duration kAtOnce{2000};
    std::size_t first = output_.size();
    while (first > 0 && output_[first - 1].first + kAtOnce >= output_.back().first)
      --first;
    first -= std::min(first, kOutputLinesBefore);
    std::string text;
    for (std::size_t i = first; i < std::min(output_.size(), first + kMaxOutputLines); ++i)
      text += (text.empty() ? "" : "\n") + report::shortened(output_[i].second, kMaxLineColumns);
    return text;
  }

  std::vector<evidence::Where> proof_;
  const raft::Time start_;
  const unsigned offers_;
  const raft::NodeId guilty_;
  raft::Time violation_ = raft::Time::max();
  std::multimap<raft::Time, std::string> proven_;
  std::multimap<raft::Time, std::string> faults_;
  std::vector<std::pair<raft::Time, std::string>> output_;
};

}  // namespace

DecisiveLines decisive_lines(const std::filesystem::path& folder,
                             const checks::CheckResult& failed) {
  LinePicker picker(folder, failed);
  evidence::RunReader(folder).read(picker);
  return picker.lines();
}

}  // namespace search
