// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/formats/foreign.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace linearizability {
namespace {

constexpr std::size_t kMostFields = 6;     // names listed
constexpr std::size_t kTextBytes = 4'096;  // a zero byte among the first ones means binary data

struct FileKind {
  std::string_view begins;  // the first bytes of the file
  const char* is;
};
constexpr FileKind kFileKinds[] = {
    {"\x1f\x8b", "this file is compressed: gunzip -c FILE | squall check-history -"},
    {"\x28\xb5\x2f\xfd", "this file is compressed: zstd -dc FILE | squall check-history -"},
    {"\xfd"
     "7zXZ",
     "this file is compressed: xz -dc FILE | squall check-history -"},
    {"BZh", "this file is compressed: bzip2 -dc FILE | squall check-history -"},
    {"PK\x03\x04", "this is a zip archive: unpack it first"},
    {"JEPSEN", "this is Jepsen's binary store: use history.edn in the same folder"},
    {"\xff\xfe", "this text is UTF-16: convert it with iconv -f UTF-16 -t UTF-8"},
    {"\xfe\xff", "this text is UTF-16: convert it with iconv -f UTF-16 -t UTF-8"},
    {"<", "this is HTML or XML: use the history that it was made from"},
    {"%PDF", "this is a PDF document, not a history"},
    {"{'", "this is Python's notation: write each operation with json.dumps()"},
    {"[{'", "this is Python's notation: write the operations with json.dumps()"},
};

struct Mark {
  std::string_view field;
  const char* is;
};
constexpr Mark kMarks[] = {
    {"valid?", "this is the result of a checker: use history.edn in the same folder"},
    {"logger_name", "this is a log in JSON: use history.edn in the same folder"},
    {"checks", "this is the result of a run: use history.jsonl in the same folder"},
    {"inc", "this is the log of a node: use history.jsonl in the run's folder"},
    {"Input",
     "of operations with Input and Output only those of etcd's tests are known: write an "
     "invocation and a completion for each"},
    {"event", "this is a log of squall, but not of its clients: use history.jsonl"},
};

}  // namespace

std::string foreign_file(std::string_view text) {
  for (const FileKind& kind : kFileKinds) {
    if (text.starts_with(kind.begins)) return kind.is;
  }
  if (text.substr(0, kTextBytes).find('\0') != text.npos) return "this is binary data, not text";
  return {};
}

std::string foreign_line(std::string_view line) {
  line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
  const std::size_t name = line.find_first_of(": \t,");
  if (name != line.npos && line[name] == ':' &&
      (name + 1 == line.size() || line[name + 1] == ' ')) {
    return "this looks like YAML, not like a history; `squall run` plays scenarios";
  }
  return fmt::format("`{}` is not an operation; a line has the form `process :invoke :read nil`",
                     report::brief(line));
}

std::string foreign_record(const Form& map) {
  for (const Mark& mark : kMarks) {
    if (!map.field(mark.field).is_absent()) return mark.is;
  }
  std::string names;
  std::size_t count = 0;
  for (Form name = map.first(); !name.is_absent() && count < kMostFields;
       name = name.next().next()) {
    std::string_view text = name.scalar().text;
    if (text.starts_with(':')) text.remove_prefix(1);
    names += (count++ == 0 ? "" : ", ") + report::brief(text);
  }
  return fmt::format("an operation has the fields process, type, f and value, this has {}",
                     names.empty() ? "none" : names);
}

}  // namespace linearizability
