// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/run_folder.h"

#include <algorithm>
#include <cctype>
#include <ctime>
#include <set>
#include <system_error>

#include <fmt/format.h>
#include <unistd.h>

#include "orchestrator/evidence/harness_error.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/utf8.h"

namespace evidence {
namespace {

namespace fs = std::filesystem;

// Another run of the same scenario may remove the shared parent folder while it is empty, just
// before this run creates its own folder in it. So creating both is attempted repeatedly.
constexpr unsigned kAttempts = 1000;

// In bytes. File systems allow 255, and a name may have 100 characters of 4 bytes.
constexpr std::size_t kLongestName = 200;

constexpr const char* kLatest = "latest";  // the link to the last run, beside scenarios' folders

// Letters of any script stay. Everything else becomes '_', so that no shell needs quotes.
std::string folder_name(std::string_view scenario) {
  std::string name;
  while (!scenario.empty()) {
    const squall::Character c = squall::first_character(scenario);
    const bool plain = c.code < 0x80 ? std::isalnum(static_cast<int>(c.code)) != 0 ||
                                           c.code == '-' || c.code == '_'
                                     : !squall::is_invisible(c.code);
    const std::size_t bytes = std::max<std::size_t>(c.bytes, 1);
    if (name.size() + bytes > kLongestName) break;
    name += plain ? scenario.substr(0, bytes) : "_";
    scenario.remove_prefix(bytes);
  }
  return name == kLatest ? name + '_' : name;
}

std::string utc_name(std::chrono::microseconds wall) {
  const std::time_t seconds = wall.count() / 1'000'000;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  char text[32];
  return {text, std::strftime(text, sizeof text, "%Y%m%dT%H%M%SZ", &parts)};
}

// The HarnessError names `path`, not the temporary names that `act` may use.
template <class Act>
auto or_harness_error(const fs::path& path, Act&& act) {
  return evidence::or_harness_error([&] {
    try {
      return act();
    } catch (const fs::filesystem_error& error) {
      throw HarnessError(fmt::format("{}: {}", path.string(), error.code().message()));
    }
  });
}

}  // namespace

bool RunFolder::has_scenario() const {
  std::error_code missing;
  return fs::is_regular_file(scenario(), missing);
}

void RunFolder::make_nodes() const {
  or_harness_error(nodes(), [&] { fs::create_directories(nodes()); });
}

// A log has parts that are named after it (proxy/edge/log_file.h).
std::vector<raft::NodeId> RunFolder::logged_nodes() const {
  std::vector<raft::NodeId> logged = logged_hosts();
  std::erase(logged, node::kClientHost);
  return logged;
}

std::vector<raft::NodeId> RunFolder::logged_hosts() const {
  std::set<raft::NodeId> logged;
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(nodes(), missing)) {
    const std::string name = entry.path().filename().string();
    const std::size_t end = name.find(".jsonl");
    if (end == std::string::npos) continue;
    if (const auto node = node::host_from_name(name.substr(0, end))) logged.insert(*node);
  }
  return {logged.begin(), logged.end()};
}

fs::path make_run_folder(const fs::path& out, const std::string& scenario, std::uint64_t seed,
                         std::chrono::microseconds wall) {
  const fs::path parent = fs::absolute(out) / folder_name(scenario);
  const std::string name = fmt::format("{}-{}", utc_name(wall), seed);
  return or_harness_error(parent, [&] {
    fs::path folder = parent / name;
    unsigned copy = 1;
    for (unsigned attempt = 1;; ++attempt) {
      std::error_code error;
      fs::create_directories(parent, error);
      if (!error && fs::create_directory(folder, error)) return folder;
      if (!error) {
        folder = parent / fmt::format("{}-{}", name, ++copy);
      } else if (attempt >= kAttempts) {
        throw fs::filesystem_error("", folder, error);
      }
    }
  });
}

void point_latest_at(const fs::path& out, const fs::path& folder) {
  const fs::path latest = fs::absolute(out) / kLatest;
  or_harness_error(latest, [&] {
    const fs::path fresh = fs::absolute(out) / fmt::format(".latest-{}", ::getpid());
    fs::remove(fresh);
    fs::create_directory_symlink(folder.lexically_relative(fs::absolute(out)), fresh);
    fs::rename(fresh, latest);
  });
}

void write_file(const fs::path& path, std::string_view text) {
  or_harness_error(path, [&] {
    fs::remove(path);
    try {
      proxy::AppendFile(path.string()).append(text);
    } catch (...) {  // a reader would take the part for the whole
      std::error_code ignored;
      fs::remove(path, ignored);
      throw;
    }
  });
}

}  // namespace evidence
