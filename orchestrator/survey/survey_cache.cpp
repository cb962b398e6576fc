// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/survey/survey_cache.h"

#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>

#include <cereal/archives/binary.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <xxhash.h>

#include "node/hosts/server/lifecycle/server_machine.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/cache_file.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/survey/proto_imports.h"

namespace engine {
namespace {

namespace fs = std::filesystem;

std::string stamp_of(const fs::path& file) {
  struct stat status{};
  if (::stat(file.c_str(), &status) != 0) return file;
  return fmt::format("{} {} {}.{}", file.string(), status.st_size, status.st_ctim.tv_sec,
                     status.st_ctim.tv_nsec);
}

bool is_compiled(const fs::path& file) {
  std::string magic(4, '\0');
  std::ifstream(file, std::ios::binary).read(magic.data(), std::ssize(magic));
  return magic == "\177ELF";
}

// Nothing if there are too many files, or if a link may lead to more.
std::optional<std::set<std::string>> stamps_below(const fs::path& project) {
  constexpr std::size_t kMaxFiles = 5000;
  std::set<std::string> stamps;
  for (fs::recursive_directory_iterator at(project), end; at != end; ++at) {
    const fs::path name = at->path().filename();
    if (!at->is_directory()) {
      stamps.insert(stamp_of(at->path()));
    } else if (name == ".git" || name == "runs" || name == "__pycache__") {
      at.disable_recursion_pending();
    } else if (at->is_symlink()) {
      return std::nullopt;
    }
    if (stamps.size() > kMaxFiles) return std::nullopt;
  }
  return stamps;
}

// Nothing if the server's code may lie anywhere, as with `python3 -m server`.
std::optional<std::set<std::string>> stamps_of_server(const scenario::NodeKind& kind) try {
  const fs::path project = fs::canonical(project_of(kind.folder));
  std::set<std::string> stamps;
  bool has_own_code = false;
  bool has_script = false;
  for (const auto& [word, file] : files_of_kind(kind)) {
    stamps.insert(word + file.xxh64);
    const fs::path path = fs::canonical(file.path);
    const bool is_own = std::ranges::mismatch(project, path).in1 == project.end();
    if (!is_own && !is_compiled(path)) return std::nullopt;
    has_own_code = has_own_code || is_own;
    has_script = has_script || !is_compiled(path);
  }
  auto modules = has_script ? stamps_below(project) : std::set<std::string>{};
  if (!has_own_code || !modules) return std::nullopt;
  stamps.merge(*modules);
  return stamps;
} catch (const fs::filesystem_error&) {
  return std::nullopt;
}

std::uint64_t hash_of_text(const std::string& text) {
  return XXH64(text.data(), text.size(), 0);
}

// cereal reads and writes with the same call.
template <class Archive, class Survey>
void transfer_survey(Archive& archive, std::string& wire, Survey& survey) {
  archive(wire, survey.wire.rpc.proto, survey.notes, survey.samples, survey.experiments.harmless,
          survey.experiments.has_harmful_syncs, survey.nodes);
}

}  // namespace

SurveyCache::SurveyCache(const scenario::NodeKind& kind, unsigned nodes, bool simulate) {
  const auto stamps = stamps_of_server(kind);
  if (!stamps) return;
  const std::string use = fmt::format("{} {} {}", kind.source, nodes, simulate);
  file_ = cache_file("surveys", use);
  fingerprint_ = hash_of_text(fmt::format(
      "{}", std::tuple(use, *stamps, stamp_of("/proc/self/exe"), kind.command,
                       kind.time_scale.value_or(0), text_of_file(kind.file).value_or(""),
                       node::encode_server_spec(kind.server().spec),
                       node::inherited_from(node::exported_variables(), kind.process().inherits))));
}

std::optional<WireSurvey> SurveyCache::load() const try {
  const std::optional<std::string> bytes = read_from_cache(file_);
  if (!bytes) return std::nullopt;
  std::istringstream file(*bytes);
  cereal::BinaryInputArchive archive(file);
  std::uint64_t fingerprint = 0;
  archive(fingerprint);
  if (fingerprint != fingerprint_) return std::nullopt;
  WireSurvey survey;
  std::string wire;
  transfer_survey(archive, wire, survey);
  squall::Result<node::ServerSpec> spec = node::decode_server_spec(wire);
  if (!spec) return std::nullopt;
  spec->wire.rpc.proto = std::move(survey.wire.rpc.proto);
  survey.wire = std::move(spec->wire);
  return survey;
} catch (const std::exception&) {  // squall works without its cache
  return std::nullopt;
}

void SurveyCache::store(const WireSurvey& survey) const {
  std::ostringstream bytes;
  cereal::BinaryOutputArchive archive(bytes);
  std::string wire = node::encode_server_spec({.wire = survey.wire});
  archive(fingerprint_);
  transfer_survey(archive, wire, survey);
  store_in_cache(file_, bytes.view());
}

}  // namespace engine
