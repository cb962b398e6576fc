// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/output_file.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/evidence/log_bytes.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/yaml_tree.h"
#include "proxy/edge/descriptor.h"

namespace engine {
namespace {

namespace fs = std::filesystem;

// Follows symlinks, even dangling ones.
fs::path link_target(fs::path path) {
  constexpr int kMaxLinks = 40;  // as in Linux
  std::error_code none;
  for (int links = 0; links < kMaxLinks && fs::is_symlink(path, none); ++links)
    path = path.parent_path() / fs::read_symlink(path, none);
  return fs::absolute(path, none);
}

bool is_earlier_output(std::string_view text) {
  return text.starts_with("<?xml") || text.starts_with("<!doctype html>") ||
         text.starts_with("## squall soak: ") || text.starts_with(R"({"seeds":)") ||
         text.starts_with(R"({"squall":)");
}

bool is_evidence(const fs::path& file) {
  const auto is_run = [](const fs::path& folder) {
    return evidence::log_exists(evidence::RunFolder{folder}.faults_log());
  };
  const evidence::RunFolder run{file.parent_path()};
  if (is_run(run.root)) return file == run.result() || file.filename().string().contains(".jsonl");
  for (fs::path folder = run.root; folder.has_relative_path(); folder = folder.parent_path()) {
    if (folder.filename() == "nodes" && is_run(folder.parent_path())) return true;
  }
  return false;
}

// Of Jepsen, in JSON, or of etcd's tests.
bool is_history(std::string_view text) {
  return text.contains(":invoke") || text.contains(R"("invoke")") ||
         (text.contains(R"("Input")") && text.contains(R"("Call")"));
}

// "a scenario"; empty if squall does not read such a file.
std::string_view input_in(const fs::path& file) {
  const std::string text = text_of_file(file).value_or("");
  if (text.empty() || is_earlier_output(text)) return {};
  const scenario::YamlNode root = scenario::parse_yaml(text, "").root;
  if (root.find("grammar") != nullptr) return "a grammar";
  if (root.find("speaks") != nullptr) return "a kind";
  if (root.find("steps") != nullptr) return "a scenario";
  if (text.starts_with(R"({"campaign":)")) return "the record of a soak";
  if (is_evidence(file)) return "evidence of a run";
  if (is_history(text)) return "a history";
  if (text.starts_with("#!") || text.starts_with("\177ELF")) return "a program";
  // Parts of scenarios, histories, and the programs of kinds.
  constexpr std::array kEndings = {".yaml", ".yml", ".edn", ".jsonl", ".ndjson", ".py",
                                   ".rb",   ".js",  ".jar", ".c",     ".h",      ".cc",
                                   ".cpp",  ".go",  ".rs",  ".java",  ".sh"};
  const bool is_named_so = std::ranges::contains(kEndings, file.extension().string());
  return is_named_so ? "by its name an input of squall" : "";
}

std::string cannot_write(const fs::path& path, int error) {
  return fmt::format("cannot write {}: {}", path.string(), std::generic_category().message(error));
}

// squall's own stream for the path, or null. A second descriptor would overwrite what is printed.
report::Stream* own_stream(const fs::path& path) {
  if (is_open_as(path, STDOUT_FILENO)) return &report::standard_output();
  return is_open_as(path, STDERR_FILENO) ? &report::standard_error() : nullptr;
}

// The file is written in place, so that it keeps its owner, its mode and its hard links. Returns an
// errno, or 0.
int replace_content(int file, std::string_view text) {
  struct stat before{};
  if (::fstat(file, &before) != 0) return errno;
  const bool is_regular = S_ISREG(before.st_mode);
  const auto size = static_cast<off_t>(text.size());
  const int no_room = is_regular && size > 0 ? ::posix_fallocate(file, 0, size) : 0;
  if (no_room == ENOSPC || no_room == EDQUOT || no_room == EFBIG)
    return ::ftruncate(file, before.st_size) == 0 ? no_room : errno;
  while (!text.empty()) {
    const ssize_t written = ::write(file, text.data(), text.size());
    if (written < 0 && errno != EINTR) return errno;
    text.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(written, 0)));
  }
  return is_regular && ::ftruncate(file, size) != 0 ? errno : 0;
}

}  // namespace

bool is_step_summary(const std::filesystem::path& path) {
  const char* summary = std::getenv("GITHUB_STEP_SUMMARY");
  std::error_code none;
  if (summary == nullptr || *summary == '\0' || path.empty()) return false;
  return std::filesystem::weakly_canonical(path, none) ==
         std::filesystem::weakly_canonical(summary, none);
}

squall::Result<void> write_summary(const std::filesystem::path& path, const std::string& text) {
  if (!is_step_summary(path)) return write_output(path, text);
  try {
    proxy::AppendFile summary(path);
    summary.append(summary.size() == 0 ? text : "\n\n" + text);
    return {};
  } catch (const std::system_error& error) {
    return squall::Error{error.what()};
  }
}

bool is_open_as(const fs::path& path, int descriptor) {
  if (path == "-") return descriptor == STDOUT_FILENO;
  struct stat named{};
  struct stat opened{};
  return ::stat(path.c_str(), &named) == 0 && ::fstat(descriptor, &opened) == 0 &&
         named.st_dev == opened.st_dev && named.st_ino == opened.st_ino;
}

std::optional<OutputProblem> output_problem(const fs::path& path) {
  if (path.empty() || own_stream(path) != nullptr) return std::nullopt;
  const auto failed = [&](int error) {
    return OutputProblem{kHarnessError, cannot_write(path, error)};
  };
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) {
    if (errno != ENOENT) return failed(errno);
    const fs::path folder = link_target(path).parent_path();
    if (::access(folder.c_str(), W_OK | X_OK) != 0) return failed(errno);
    return std::nullopt;
  }
  if (S_ISDIR(status.st_mode)) return failed(EISDIR);
  if (S_ISSOCK(status.st_mode)) return failed(ENXIO);
  if (S_ISBLK(status.st_mode))
    return OutputProblem{kUsage, fmt::format("will not overwrite {}: it is a disk", path.string())};
  std::error_code none;
  const std::string_view input = S_ISREG(status.st_mode) ? input_in(fs::canonical(path, none)) : "";
  if (!input.empty()) {
    return OutputProblem{
        kUsage, fmt::format("will not overwrite {}: it is {}. Name another file for the output",
                            path.string(), input)};
  }
  if (::access(path.c_str(), W_OK) != 0) return failed(errno);
  return std::nullopt;
}

void make_folder_among_runs(const fs::path& file, const fs::path& out) {
  if (file.empty()) return;
  std::error_code reported_later;
  const fs::path folder = fs::absolute(file, reported_later).lexically_normal().parent_path();
  const fs::path runs = (fs::absolute(out, reported_later) / "").lexically_normal().parent_path();
  const auto [in_folder, in_runs] =
      std::mismatch(folder.begin(), folder.end(), runs.begin(), runs.end());
  if (in_folder == folder.end() || in_runs == runs.end())
    fs::create_directories(folder, reported_later);
}

squall::Result<void> write_output(const fs::path& path, std::string_view text) {
  if (const auto problem = output_problem(path)) return squall::Error{problem->text};
  if (report::Stream* stream = own_stream(path)) {
    stream->print_whole(text);
    return {};
  }
  // Opening a FIFO waits for its reader, who may first wait for the printed text.
  report::standard_output().flush();
  std::error_code none;
  const bool is_new = !fs::exists(path, none);
  const int opened = ::open(path.c_str(), O_WRONLY | O_CREAT | O_NOCTTY | O_CLOEXEC, 0666);
  if (opened < 0) return squall::Error{cannot_write(path, errno)};
  const proxy::Descriptor file(opened, path.string());
  const int error = replace_content(file.get(), text);
  if (error == 0) return {};
  if (is_new) fs::remove(link_target(path), none);  // a partial file would look complete
  return squall::Error{cannot_write(path, error)};
}

std::optional<std::string> text_of_file(const std::filesystem::path& file) {
  constexpr std::uintmax_t kMaxBytes = 16 << 20;
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(file, error);
  if (error) return std::nullopt;
  std::string text(std::min(size, kMaxBytes), '\0');
  std::ifstream in(file, std::ios::binary);
  if (!in.read(text.data(), static_cast<std::streamsize>(text.size()))) return std::nullopt;
  return text;
}

}  // namespace engine
