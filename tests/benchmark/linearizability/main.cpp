// SPDX-License-Identifier: Apache-2.0
// Measures the linearizability checkers on generated and recorded histories, and compares them with
// Porcupine if its program is given. Prints one table.
#include <cstdio>
#include <exception>
#include <optional>
#include <stdexcept>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "orchestrator/history/read_history.h"
#include "tests/benchmark/linearizability/generate.h"
#include "tests/benchmark/linearizability/measure.h"
#include "tests/benchmark/linearizability/porcupine.h"
#include "tests/benchmark/linearizability/serialize.h"
#include "tests/benchmark/machine.h"
#include "tests/benchmark/table.h"

namespace benchmark {
namespace {

using linearizability::History;
using linearizability::Model;
using linearizability::Verdict;

struct Options {
  PorcupineOptions porcupine;
  std::filesystem::path recorded;  // Porcupine's folder test_data
  unsigned scale = 1;
};

class Benchmark {
 public:
  explicit Benchmark(const Options& options) : options_(options) {
    table_.row("ms", "squall", options.porcupine.program.empty() ? "no Porcupine" : "Porcupine");
  }

  void run() {
    generated();
    parsing();
    if (!options_.recorded.empty()) recorded();
    fmt::print(
        "{}\n{}\nMedians (and ranges) of {} repetitions; milliseconds of processor time, from a "
        "parsed history.\n",
        table_.text(), machine(options_.porcupine.folder), options_.porcupine.repetitions);
    for (const std::string& note : notes_)
      fmt::print("{}\n", note);
  }

 private:
  // An additional measurement in a row of its own.
  enum class Also : std::uint8_t { nothing, search, memory };

  void generated() {
    const auto kv = [](unsigned clients, unsigned operations) {
      return Clients{.clients = clients, .operations = operations};
    };
    row("kv 5 clients, 10k", kv(5, 10'000), Also::search);
    row("kv 5 clients, 100k", kv(5, 100'000), Also::search);
    row("kv 20 clients, 1k", kv(20, 1'000), Also::search);
    row("kv 20 clients, 10k", kv(20, 10'000), Also::search);
    row("kv 20 clients, 100k", kv(20, 100'000), Also::search);
    log_row("  by the log's order", kv(20, 100'000), true);
    log_row("  the mutations' alone", kv(20, 100'000), false);
    Clients clients = kv(20, 100'000);
    clients.timeouts_per_mille = 50;
    row("  5 % time out", clients, Also::nothing);
    row("kv 50 clients, 1k", kv(50, 1'000), Also::search);
    row("kv 50 clients, 10k", kv(50, 10'000), Also::search);
    clients = kv(5, 100'000);
    clients.keys = 1;
    row("kv 1 key 5 clients, 100k", clients, Also::memory);
    clients = kv(20, 20'000);
    clients.stale = true;
    row("kv 20 clients, 20k, stale", clients, Also::nothing);
    clients = kv(20, 1'000'000);
    alone_row("kv 20 clients, 1M", clients);
    log_row("  by the log's order", clients, true);
    log_row("  the mutations' alone", clients, false);
    registers();
  }

  void registers() {
    const auto values_0_to_4 = [](unsigned clients, unsigned operations, unsigned timeouts) {
      return Clients{.kv = false,
                     .keys = 1,
                     .clients = clients,
                     .operations = operations,
                     .values = 5,
                     .timeouts_per_mille = timeouts};
    };
    row("register 5 clients, 1k", values_0_to_4(5, 1'000, 0), Also::nothing);
    row("register 10 clients, 10k", values_0_to_4(10, 10'000, 0), Also::nothing);
    row("  1 % time out", values_0_to_4(10, 10'000, 10), Also::nothing);
    row("register 20 clients, 1k", values_0_to_4(20, 1'000, 0), Also::nothing);
    row("  1 % time out", values_0_to_4(20, 1'000, 10), Also::nothing);
    row("register unique, 100k", {.kv = false, .keys = 1, .clients = 20, .operations = 100'000},
        Also::search);
  }

  Clients scaled(Clients clients) const {
    clients.operations = std::max(clients.operations / options_.scale, 100U);
    return clients;
  }

  // A wrong verdict makes all numbers worthless.
  static void expect(Verdict verdict, Verdict expected, const std::string& detail) {
    if (verdict != expected) throw std::runtime_error("a wrong result: " + detail);
  }

  std::vector<double> judged(const History& history, Verdict expected, const std::string& detail) {
    return milliseconds_of(options_.porcupine.repetitions, [&] {
      expect(linearizability::check(history).verdict, expected, detail);
    });
  }

  std::vector<double> searched(const History& history, Verdict expected,
                               const std::string& detail) {
    return milliseconds_of(options_.porcupine.repetitions,
                           [&] { expect(search_all(history), expected, detail); });
  }

  std::string beside(const History& history, const std::vector<double>& ours, Verdict expected) {
    if (options_.porcupine.program.empty()) return "";
    const PorcupineResult answer = run_porcupine(options_.porcupine, history);
    if (answer.verdict == "unknown") return "no answer";
    if ((answer.verdict == "ok") != (expected == Verdict::linearizable)) return "contradicts";
    return cell(answer.milliseconds, ours);
  }

  void row(const std::string& detail, const Clients& clients, Also also) {
    const History history = generate(scaled(clients));
    const Verdict expected = clients.stale ? Verdict::not_linearizable : Verdict::linearizable;
    const std::vector<double> ours = judged(history, expected, detail);
    table_.row(detail, cell(ours), beside(history, ours, expected));
    if (also == Also::nothing) return;
    table_.row("  by search alone", cell(searched(history, expected, detail)), "");
    if (also != Also::memory) return;
    const double zones = peak_mebibytes_of([&] { linearizability::check(history); });
    const double search = peak_mebibytes_of([&] { search_all(history); });
    table_.row("  MiB, zones / search", fmt::format("{:.0f} / {:.0f}", zones, search), "");
  }

  // A row without Porcupine, for histories that are too large for it.
  void alone_row(const std::string& detail, const Clients& clients) {
    table_.row(detail, cell(judged(generate(scaled(clients)), Verdict::linearizable, detail)), "");
  }

  // Measures tier 0. If `reads` is false, only mutations have log indexes, and reads must be
  // placed.
  void log_row(const std::string& detail, Clients clients, bool reads) {
    clients.claims = true;
    History history = generate(scaled(clients));
    for (linearizability::Operation& operation : history.operations) {
      if (!reads && !operation.mutates()) operation.log_index = 0;
    }
    table_.row(detail, cell(judged(history, Verdict::linearizable, detail)), "");
    for (const auto& key : linearizability::check(history).keys) {
      if (key.tier != linearizability::Tier::witness) {
        throw std::runtime_error("the log's order was no witness");
      }
    }
  }

  void parsing() {
    const History history = generate(scaled({.clients = 20, .operations = 1'000'000}));
    for (const auto& [detail, text] : {std::pair{"parsing EDN, MB/s", as_edn(history)},
                                       std::pair{"parsing JSON, MB/s", as_json(history)}}) {
      std::vector<double> rates;
      const std::vector<linearizability::HistoryFile> files = {{"generated", text}};
      const auto times = milliseconds_of(options_.porcupine.repetitions, [&] {
        const auto read = linearizability::read_history(files, {.model = Model::key_value});
        if (!read) throw std::runtime_error(read.error());
      });
      for (const double milliseconds : times)
        rates.push_back(static_cast<double>(text.size()) / 1000 / milliseconds);
      table_.row(detail, median_and_range(rates), "");
    }
  }

  // Porcupine's own data: one row for each file kv/*.txt, and one for all files jepsen/*.log.
  void recorded() {
    for (const char* name : {"c01-ok", "c01-bad", "c10-ok", "c10-bad", "c50-ok", "c50-bad"}) {
      const History history =
          read(options_.recorded / "kv" / (std::string(name) + ".txt"), Model::key_value);
      const bool ok = std::string_view(name).ends_with("ok");
      const Verdict expected = ok ? Verdict::linearizable : Verdict::not_linearizable;
      const std::vector<double> ours = judged(history, expected, name);
      table_.row(name, cell(ours), beside(history, ours, expected));
      if (!ok) {
        const auto every = milliseconds_of(options_.porcupine.repetitions, [&] {
          linearizability::check(history, {.every_key = true});
        });
        table_.row("  every key", cell(every), "");
      }
    }
    etcd();
  }

  void etcd() {
    std::vector<double> ours(options_.porcupine.repetitions);
    std::vector<double> search(options_.porcupine.repetitions);
    std::vector<double> theirs(options_.porcupine.repetitions);
    unsigned linearizable = 0;
    unsigned not_linearizable = 0;
    unsigned contradictions = 0;
    for (const auto& entry : std::filesystem::directory_iterator(options_.recorded / "jepsen")) {
      const History history = read(entry.path(), Model::cas_register);
      if (history.operations.empty()) continue;
      const Verdict verdict = linearizability::check(history).verdict;
      ++(verdict == Verdict::linearizable ? linearizable : not_linearizable);
      add(ours, judged(history, verdict, entry.path().string()));
      add(search, searched(history, verdict, entry.path().string()));
      if (options_.porcupine.program.empty()) continue;
      const PorcupineResult answer = run_porcupine(options_.porcupine, history);
      contradictions += (answer.verdict == "ok") != (verdict == Verdict::linearizable);
      add(theirs, answer.milliseconds);
    }
    const bool alone = options_.porcupine.program.empty();
    table_.row("etcd, all files", cell(search), alone ? "" : cell(theirs, search));
    table_.row("  explained", cell(ours), "");
    notes_.push_back(fmt::format(
        "etcd: {} linearizable, {} not{}", linearizable, not_linearizable,
        alone ? std::string() : fmt::format("; Porcupine contradicts {} of them", contradictions)));
  }

  // Adds up repetition by repetition. If Porcupine stopped repeating early, its last time is used
  // for the rest.
  static void add(std::vector<double>& sums, const std::vector<double>& times) {
    for (std::size_t i = 0; i < sums.size() && !times.empty(); ++i)
      sums[i] += times[std::min(i, times.size() - 1)];
  }

  static History read(const std::filesystem::path& file, Model model) {
    const auto files = linearizability::open_history(file);
    if (!files) throw std::runtime_error(files.error());
    auto read = linearizability::read_history(*files, {.model = model});
    if (!read) throw std::runtime_error(read.error());
    return std::move(read->history);
  }

  const Options& options_;
  Table table_;
  std::vector<std::string> notes_;
};

}  // namespace
}  // namespace benchmark

int main(int argc, char** argv) {
  benchmark::Options options;
  CLI::App app("Measures the linearizability checkers, and Porcupine if its program is given.",
               "linearizability_benchmark");
  app.option_defaults()->always_capture_default();
  app.add_option("--repetitions", options.porcupine.repetitions, "measurements per row")
      ->check(CLI::PositiveNumber);
  app.add_option("--porcupine-program", options.porcupine.program,
                 "a program that calls Porcupine; see README.md")
      ->check(CLI::ExistingFile);
  app.add_option("--seconds", options.porcupine.seconds, "Porcupine's time limit for one history")
      ->check(CLI::PositiveNumber);
  app.add_option("--recorded", options.recorded,
                 "folder with Porcupine's recorded histories (test_data)")
      ->check(CLI::ExistingDirectory);
  app.add_option("--folder", options.porcupine.folder, "folder for the files that Porcupine reads")
      ->check(CLI::ExistingDirectory);
  app.add_option("--scale", options.scale, "divide the number of operations by this")
      ->check(CLI::PositiveNumber);
  CLI11_PARSE(app, argc, argv);
  try {
    benchmark::Benchmark(options).run();
  } catch (const std::exception& error) {
    fmt::print(stderr, "linearizability_benchmark: {}\n", error.what());
    return 3;
  }
  return 0;
}
