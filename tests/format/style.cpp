// SPDX-License-Identifier: Apache-2.0
#include "tests/format/style.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

namespace style {
namespace {

constexpr std::size_t kMaxLines = 600;
constexpr std::size_t kMaxColumns = 100;

enum class Kind { cpp, script, prose, other };

struct Ban {
  std::string_view word;
  std::string_view why;
};

constexpr Ban kUnfinished[] = {
    {"TODO", "finish it or open an issue"},
    {"FIXME", "finish it or open an issue"},
    {"XXX", "finish it or open an issue"},
    {"HACK", "finish it or open an issue"},
};

constexpr Ban kEverywhere[] = {
    {"sleep_for", "wait for the event"},
    {"sleep_until", "wait for the event"},
    {"usleep", "wait for the event"},
    {"nanosleep", "wait for the event"},
    {"sleep(", "wait for the event"},
    {"<ranges>", "clang 14 does not compile it"},
    {"<source_location>", "clang 14 does not compile it"},
    {"<format>", "g++ 12 does not have it: use fmt"},
    {"<expected>", "g++ 12 does not have it in C++20"},
};

constexpr Ban kInPureParts[] = {
    {"steady_clock", "the caller passes the time"},
    {"system_clock", "the caller passes the time"},
    {"high_resolution_clock", "the caller passes the time"},
    {"clock_gettime", "the caller passes the time"},
    {"gettimeofday", "the caller passes the time"},
    {"std::time(", "the caller passes the time"},
    {"random_device", "the caller passes the seed"},
    {"rand(", "the caller passes the seed"},
    {"thread", "pure code runs in its caller's thread"},
    {"jthread", "pure code runs in its caller's thread"},
    {"thread_local", "pure code has no global state"},
    {"mutex", "pure code runs in its caller's thread"},
    {"condition_variable", "pure code runs in its caller's thread"},
    {"zmq", "pure code uses no socket"},
    {"zmq.hpp", "pure code uses no socket"},
    {"proxy/edge/descriptor.h", "pure code uses no file descriptor"},
    {"proxy/edge/sockets.h", "pure code uses no socket"},
    {"fstream", "pure code uses no file"},
    {"ifstream", "pure code uses no file"},
    {"ofstream", "pure code uses no file"},
    {"fopen(", "pure code uses no file"},
    {"<cstdio>", "pure code uses no file"},
    {"<iostream>", "pure code prints nothing"},
    {"<unistd.h>", "pure code makes no system call"},
    {"<fcntl.h>", "pure code makes no system call"},
    {"<poll.h>", "pure code makes no system call"},
    {"<dirent.h>", "pure code makes no system call"},
    {"<sys/", "pure code makes no system call"},
    {"::open(", "pure code uses no file"},
    {"::read(", "pure code uses no file"},
    {"::write(", "pure code uses no file"},
    {"::close(", "pure code uses no file"},
    {"fork(", "pure code starts no process"},
    {"getenv", "the caller passes settings"},
};

constexpr Ban kInRaft[] = {
    {"filesystem", "raft uses no file"},
    {"iostream", "raft prints nothing"},
    {"atomic", "raft runs in its caller's thread"},
};

constexpr std::string_view kHeavyHeaders[] = {"zmq.hpp", "cereal/", "nlohmann/",   "yaml-cpp/",
                                              "spdlog/", "CLI/",    "fmt/chrono.h"};

template <class Prefixes>
bool starts_with_any(std::string_view text, const Prefixes& prefixes) {
  return std::any_of(std::begin(prefixes), std::end(prefixes),
                     [&](std::string_view prefix) { return text.starts_with(prefix); });
}

bool is_word_char(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

// "::open(" is the function of the global namespace, so "Directory::open(" does not have it.
bool has_word(std::string_view text, std::string_view word) {
  const bool joins = is_word_char(word.front()) || word.starts_with("::");
  for (std::size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    const bool starts = at == 0 || !joins || !is_word_char(text[at - 1]);
    const bool ends = end == text.size() || !is_word_char(word.back()) || !is_word_char(text[end]);
    if (starts && ends) return true;
  }
  return false;
}

// std::filesystem::path is a value. Everything else in std::filesystem, and a short name for the
// namespace, gives access to files.
bool uses_file_system(std::string_view code) {
  constexpr std::string_view kNamespace = "std::filesystem";
  for (std::size_t at = code.find(kNamespace); at != code.npos;
       at = code.find(kNamespace, at + 1)) {
    if (!has_word(code.substr(at + kNamespace.size()).substr(0, 7), "::path")) return true;
  }
  return false;
}

bool ends_with_any(std::string_view text, std::initializer_list<std::string_view> ends) {
  return std::any_of(ends.begin(), ends.end(),
                     [&](std::string_view end) { return text.ends_with(end); });
}

Kind kind_of(std::string_view path) {
  if (ends_with_any(path, {".h", ".cpp", ".hpp", ".hh", ".cc", ".cxx"})) return Kind::cpp;
  if (ends_with_any(path, {"CMakeLists.txt", ".cmake", ".sh", ".py"})) return Kind::script;
  if (path == "squall" || path == ".ci/run") return Kind::script;
  if (ends_with_any(path, {".md", ".yaml"})) return Kind::prose;
  return Kind::other;
}

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    lines.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

std::size_t columns(std::string_view line) {  // UTF-8: what is no continuation byte counts
  return static_cast<std::size_t>(
      std::count_if(line.begin(), line.end(), [](char c) { return (c & 0xC0) != 0x80; }));
}

struct Parts {
  std::string code;  // string literals are empty in it
  std::string_view comment;
};

Parts parts_of(std::string_view line) {
  Parts parts;
  bool quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const bool in_char = i > 0 && line[i - 1] == '\'';
    if (quoted && line[i] == '\\') {
      ++i;
    } else if (line[i] == '"' && !(in_char && !quoted)) {
      quoted = !quoted;
      parts.code += '"';
    } else if (!quoted && line.substr(i).starts_with("//")) {
      parts.comment = line.substr(i);
      return parts;
    } else if (!quoted) {
      parts.code += line[i];
    }
  }
  return parts;
}

class Review {
 public:
  Review(std::string_view path, std::string_view text, const std::vector<Allowance>& allowed)
      : path_(path), kind_(kind_of(path)), lines_(lines_of(text)), allowed_(allowed) {}

  std::vector<Offence> run() {
    if (kind_ == Kind::other) return {};
    if (kind_ != Kind::prose) whole_file();
    if (kind_ == Kind::cpp) cpp_file();
    for (line_ = 1; line_ <= lines_.size(); ++line_) {
      const std::string_view line = lines_[line_ - 1];
      if (kind_ != Kind::prose && columns(line) > kMaxColumns) {
        offend(fmt::format("more than {} columns", kMaxColumns));
      }
      if (kind_ == Kind::cpp) {
        cpp_line(line);
      } else {
        ban(line, kUnfinished);
      }
    }
    line_ = 1;
    for (const Allowance& a : allowed_) {
      if (a.path == path_ && std::find(used_.begin(), used_.end(), a.word) == used_.end()) {
        offend(fmt::format("the allowance of '{}' is not needed", a.word));
      }
    }
    return std::move(found_);
  }

 private:
  void offend(std::string detail) { found_.push_back({line_, std::move(detail)}); }

  template <class Bans>
  void ban(std::string_view text, const Bans& bans) {
    for (const Ban& b : bans) {
      if (has_word(text, b.word) && !allowed(b.word)) {
        offend(fmt::format("'{}': {}", b.word, b.why));
      }
    }
  }

  bool allowed(std::string_view word) {
    for (const Allowance& a : allowed_) {
      if (a.path == path_ && a.word == word) {
        used_.push_back(word);
        return true;
      }
    }
    return false;
  }

  void whole_file() {
    const std::string_view comment = kind_ == Kind::cpp ? "//" : "#";
    const std::string licence = fmt::format("{} SPDX-License-Identifier: Apache-2.0", comment);
    const bool script = !lines_.empty() && lines_[0].starts_with("#!");
    const std::size_t at = script ? 1 : 0;
    line_ = at + 1;
    if (lines_.size() <= at || lines_[at] != licence) offend(fmt::format("not '{}'", licence));
    line_ = kMaxLines + 1;
    if (lines_.size() > kMaxLines) offend(fmt::format("more than {} lines", kMaxLines));
  }

  void cpp_file() {
    line_ = 1;
    const bool header = path_.ends_with(".h");
    if (!header && !path_.ends_with(".cpp")) offend("a C++ file ends in .h or .cpp");
    const bool snake = std::all_of(path_.begin(), path_.end(), [](char c) {
      return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '/' || c == '.';
    });
    if (!snake) offend("files and folders are named in snake_case");
    if (header && std::find(lines_.begin(), lines_.end(), "#pragma once") == lines_.end()) {
      offend("a header has '#pragma once'");
    }
  }

  void cpp_line(std::string_view line) {
    const Parts parts = parts_of(line);
    ban(parts.code, kUnfinished);
    ban(parts.comment, kUnfinished);
    ban(parts.code, kEverywhere);
    if (!path_.starts_with("tests/") && !starts_with_any(path_, shells())) {
      ban(line.starts_with("#include") ? line : parts.code, kInPureParts);
      if (uses_file_system(parts.code)) offend("std::filesystem: pure code uses only its `path`");
    }
    if (path_.starts_with("raft/")) ban(parts.code, kInRaft);
    if (line.starts_with("#include <")) include_theirs(line.substr(10, line.rfind('>') - 10));
  }

  void include_theirs(std::string_view header) {
    const bool standard = header.find_first_of("./") == header.npos;
    if (path_.starts_with("raft/") && !standard) {
      offend("raft/ includes only raft/ and the standard library");
    }
    const bool heavy = path_.ends_with(".h") && starts_with_any(header, kHeavyHeaders) &&
                       header != "nlohmann/json_fwd.hpp";
    if (heavy && !allowed(header)) {
      offend(fmt::format("<{}> is slow to compile: include it in a .cpp", header));
    }
  }

  std::string_view path_;
  Kind kind_;
  std::vector<std::string_view> lines_;
  const std::vector<Allowance>& allowed_;
  std::vector<std::string_view> used_;
  std::size_t line_ = 1;
  std::vector<Offence> found_;
};

}  // namespace

const std::vector<Allowance>& allowances() {
  static const std::vector<Allowance> all = {
      {"node/encoding/cereal_bytes.h", "cereal/cereal.hpp",
       "shared by the codecs' .cpp files, and by nothing else"},
      {"proxy/edge/sockets.h", "zmq.hpp", "for the loops, which are about sockets"},
  };
  return all;
}

const std::vector<std::string_view>& shells() {
  static const std::vector<std::string_view> all = {
      "node/disk_thread.",
      "node/hosts/library/library.cpp",
      "node/process/descendants.",
      "node/process/spawn.h",
      "node/hosts/program/keeper.cpp",
      "node/hosts/program/other_user.cpp",
      "node/process/cpu_use.",
      "node/hosts/program/own_exit.cpp",
      "node/hosts/program/program.",
      "node/hosts/binary/capture.",
      "node/hosts/binary/host_names.cpp",
      "node/hosts/binary/network_namespace.",
      "node/hosts/binary/packet_socket.",
      "node/hosts/binary/poller.",
      "node/hosts/binary/server_machine.",
      "node/hosts/binary/shared_memory.cpp",
      "node/hosts/site.",
      "node/loop.",
      "node/main.cpp",
      "node/storage/posix_file.",
      "orchestrator/cluster/buffered_log.h",
      "orchestrator/cluster/own_clerks.cpp",
      "orchestrator/cluster/child_process.",
      "orchestrator/cluster/control_socket.",
      "orchestrator/cluster/interrupts.",
      "orchestrator/cluster/plain_paths.cpp",
      "orchestrator/cluster/process_cluster.",
      "orchestrator/cluster/process_tree.",
      "orchestrator/cluster/scheduled/",
      "orchestrator/cluster/simulated_disk.cpp",
      "orchestrator/cluster/socket_folder.",
      "orchestrator/supervisor/",
      "orchestrator/cluster/kernel_log.",
      "orchestrator/commands/",
      "orchestrator/engine/",
      "orchestrator/search/campaign/calibration.",
      "orchestrator/search/campaign/load_meter.",
      "orchestrator/search/campaign/confirmation.cpp",
      "orchestrator/search/campaign/report_files.cpp",
      "orchestrator/search/campaign/search_options.cpp",
      "orchestrator/search/campaign/shards.cpp",
      "orchestrator/search/campaign/soak_grammar.cpp",
      "orchestrator/search/campaign/soak_loop.cpp",
      "orchestrator/search/campaign/soak_text.",
      "orchestrator/search/campaign/sweep_runner.cpp",
      "orchestrator/search/campaign/trial.",
      "orchestrator/search/campaign/trials.",
      "orchestrator/search/shrink/investigation_context.cpp",
      "orchestrator/search/shrink/replay_on_processes.cpp",
      "orchestrator/search/shrink/reruns.cpp",
      "orchestrator/search/shrink/shrinking.cpp",
      "orchestrator/web/",
      "orchestrator/checks/disk/files.cpp",
      "orchestrator/checks/disk/node_files.cpp",
      "orchestrator/evidence/cluster_log.",
      "orchestrator/evidence/compressor.",
      "orchestrator/evidence/journal.",
      "orchestrator/evidence/log_bytes.",
      "orchestrator/evidence/packed_state.cpp",
      "orchestrator/evidence/reader.cpp",
      "orchestrator/evidence/run_folder.cpp",
      "orchestrator/history/history_files.cpp",
      "orchestrator/traces/judge_trace.cpp",
      "orchestrator/main.cpp",
      "orchestrator/report/console_log.cpp",
      "orchestrator/report/listing.cpp",
      "orchestrator/report/result.cpp",
      "orchestrator/report/terminal.cpp",
      "orchestrator/scenario/expand.cpp",
      "orchestrator/scenario/files.cpp",
      "orchestrator/scenario/kinds/kind_files.cpp",
      "orchestrator/scenario/kinds/typed_paths.cpp",
      "orchestrator/scenario/yaml_tree.cpp",
      "proxy/connections.",
      "proxy/edge/",
      "proxy/main.cpp",
      "proxy/relay.cpp",
      "proxy/router.",
  };
  return all;
}

std::vector<Offence> offences(std::string_view path, std::string_view text,
                              const std::vector<Allowance>& allowed) {
  return Review(path, text, allowed).run();
}

}  // namespace style
