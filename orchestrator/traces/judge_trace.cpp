// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/traces/judge_trace.h"

#include <vector>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/values.h"

namespace traces {
namespace {

constexpr std::size_t kMaxTraceLineBytes = std::size_t{16} << 20;

// What the checks did not see of a trace.
struct Unjudged {
  std::string doubt;          // about the first line that may be an event
  std::uint64_t doubts = 0;   // such lines
  std::uint64_t skipped = 0;  // lines about other things

  void add_doubt(std::string text) {
    if (doubts++ == 0) doubt = std::move(text);
  }
};

Unjudged read_trace(std::istream& file, const TraceMapping& mapping, checks::ForeignTrace& trace) {
  TraceLines lines(mapping);
  Unjudged unjudged;
  std::vector<char> buffer(kMaxTraceLineBytes + 1);
  std::uint64_t number = 1;
  bool has_events = false;
  for (; file.getline(buffer.data(), static_cast<std::streamsize>(buffer.size())); ++number) {
    const auto size = static_cast<std::size_t>(file.gcount()) - (file.eof() ? 0 : 1);
    const std::string_view line(buffer.data(), size);
    auto state = lines.read(line);
    if (!state) {
      unjudged.add_doubt(fmt::format("line {} {}", number, state.error()));
      trace.lose_line();
    } else if (*state) {
      (*state)->line = number;
      trace.add(**state);
      has_events = true;
    } else if (line.find_first_not_of(" \t\r") != line.npos) {
      ++unjudged.skipped;
    }
  }
  if (unjudged.doubts > 1)
    unjudged.doubt += fmt::format("; {} lines are not checked", unjudged.doubts);
  if (!file.eof()) {
    unjudged.doubt = fmt::format(
        "line {} {}; the rest of the trace is not checked", number,
        file.bad() ? "cannot be read"
                   : fmt::format("is longer than the limit of {} MiB", kMaxTraceLineBytes >> 20));
  }
  const std::string unseen = has_events ? lines.unseen_field() : mapping.node;
  if (unjudged.doubt.empty() && !unseen.empty()) unjudged.doubt = "no line has the field " + unseen;
  return unjudged;
}

}  // namespace

scenario::Errors read_mapping(const std::string& source, TraceMapping& mapping) {
  const bool is_name = source.find_first_of("/.") == source.npos;
  const std::string path =
      is_name ? (scenario::shipped_folder() / "traces" / source).string() + ".yaml" : source;
  scenario::Document document = scenario::parse_yaml_file(path);
  scenario::Reading reading{.file = path, .errors = std::move(document.errors)};
  const auto value = [](std::string& field) { return scenario::text(field, 200); };
  const auto fields = [&](scenario::Form& f) {
    f.required("node", value(mapping.node));
    f.required("term", value(mapping.term));
    f.required("role", value(mapping.role));
    f.optional("event", value(mapping.event));
    f.optional("voted_for", value(mapping.voted_for));
    f.optional("commit_index", value(mapping.commit_index));
    f.optional("last_index", value(mapping.last_index));
  };
  const auto words = [&](scenario::Form& f) {
    f.required("leader", value(mapping.leader));
    f.optional("other_roles", scenario::list<std::string>(mapping.other_roles, "roles", value));
    f.optional("started", value(mapping.started));
    f.optional("nobody", value(mapping.nobody));
  };
  const auto whole = [&](scenario::Form& f) {
    f.required("fields", scenario::map("fields", fields));
    f.required("words", scenario::map("words", words));
  };
  if (document.complete) scenario::map("the mapping", whole).read(document.root, reading);
  return reading.errors;
}

checks::Result judge_trace(std::istream& file, const TraceMapping& mapping) {
  checks::ForeignTrace trace;
  const Unjudged unjudged = read_trace(file, mapping, trace);
  checks::Result result = trace.finish(unjudged.doubt);
  if (unjudged.doubt.empty() && unjudged.skipped > 0) {
    const std::string saw = evidence::count(unjudged.skipped, "line") + " without an event";
    result.checks.push_back({"evidence", checks::Verdict::pass, saw, {}, {}});
  }
  return result;
}

}  // namespace traces
