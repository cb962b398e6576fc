// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/generator.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <span>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/search/grammar/draw.h"
#include "orchestrator/search/grammar/drawn_steps.h"
#include "orchestrator/search/grammar/fixed_settings.h"
#include "orchestrator/search/grammar/motif_loop.h"
#include "orchestrator/search/grammar/named_faults.h"
#include "orchestrator/search/grammar/openings.h"
#include "orchestrator/search/grammar/paced_faults.h"
#include "orchestrator/search/grammar/plan.h"
#include "orchestrator/search/grammar/refusals.h"
#include "orchestrator/search/grammar/workloads.h"

namespace search {
namespace {

using Words = std::set<std::string>;

constexpr unsigned kMotifAttempts = 5000;
constexpr unsigned kAttemptsWithNamedFaults = 300;  // then the plain motifs serve
constexpr unsigned kSwarmAttempts = 20;             // then any motif will do
constexpr unsigned kSettingsAttempts = 100;
constexpr std::uint64_t kMaxNodes = 1000;  // only bounds the drawing: the reader has the real limit

// A motif chooses its node before its action. An action for one role goes to that role all the
// same.
void aim_actions(std::vector<scenario::Step>& steps, const scenario::NodeKind& kind) {
  for (scenario::Step& step : steps) {
    if (std::vector<scenario::Step>* inner = scenario::inner_steps(step)) aim_actions(*inner, kind);
    auto* run = std::get_if<scenario::RunStep>(&step.action);
    if (run != nullptr && !run->action.empty() &&
        kind.server().actions.at(run->action).target != scenario::ActionUse::On::one)
      run->target.reset();
  }
}

class Generator {
 public:
  Generator(const Grammar& grammar, const Limits& limits, Plan plan)
      : grammar_(grammar),
        limits_(limits),
        plan_(std::move(plan)),
        fixed_(grammar, limits.kind),
        drawer_(grammar.rules, plan_.frame),
        plain_drawer_(plain_faults().rules, plan_.frame) {
    drawer_.let(grammar.let);
    set_unit();
    leave_out_faults();
  }

  Tree draw(std::uint64_t seed) {
    Tree root = draw_settings(seed);
    fit_to_kind(root);
    add(draw_steps(drawer_, grammar_.first));
    if (is_paced()) {
      add_paced_loop();
    } else if (limits_.length) {
      add_loop(*limits_.length);
    } else if (!limits_.upgrade_from.empty()) {
      add_upgrade();
    } else {
      // An opening takes the place of the first motif.
      for (const std::uint64_t motif : std::span(plan_.motifs).subspan(add_opening(root) ? 1 : 0))
        add_motif(motif);
    }
    Tree last = draw_steps(drawer_, grammar_.last);
    if (!limits_.length) add_faults_of_turn(last);
    ++motifs_;
    if (!is_paced()) add(std::move(last));
    put(root, "steps", std::move(steps_));
    if (is_long(limits_.length)) bound_growth(root, grammar_.is_built_in);
    lay_over(root, grammar_.overridden);  // over a workload's keys, and those of a long run
    if (!limits_.start_date.empty()) put(root, "start_date", scalar(limits_.start_date));
    if (!root.find("time_limit")) {
      const Duration::rep slowness = std::max<Duration::rep>(
          fixed_.unit().value_or(Duration{}) / scenario::kUsualElectionTimeout, 1);
      const Duration limit = std::chrono::ceil<std::chrono::minutes>(
          10 * slept_ + slowness * std::chrono::seconds(60 + 20 * motifs_));
      put(root, "time_limit",
          scalar(scenario::duration_text(std::min<Duration>(limit, std::chrono::hours(24)))));
    }
    return root;
  }

 private:
  bool is_paced() const { return limits_.length && limits_.fault_interval; }
  bool is_ordinary() const { return grammar_.is_built_in && limits_.length >= kOrdinaryRun; }

  void set_unit() {
    const Tree* own = grammar_.own.find("let");
    if ((own != nullptr && own->find("T")) || (!fixed_.unit() && !is_ordinary())) return;
    const Duration unit = fixed_.unit().value_or(scenario::kUsualElectionTimeout);
    Tree variables{.kind = Tree::Kind::map};
    put(variables, "T", scalar(scenario::duration_text(unit)));
    drawer_.let(variables);
  }

  // Swarm testing (Groce and others, 2012): one fault often hides what another has begun, so each
  // scenario goes without some.
  void leave_out_faults() {
    if (grammar_.swarm.kind == Tree::Kind::nothing) return;
    raft::Random random(raft::mix(plan_.frame));
    const Tree chance = drawer_.with_seed(random.next()).draw(grammar_.swarm);
    const std::uint64_t percent = number_from(chance.text).value_or(100);
    if (percent > 99) throw GrammarError(grammar_.swarm.at, "expected a percentage from 0 to 99");
    for (const std::string& fault : grammar_.faults) {
      if (random.below(100) < percent) left_out_.insert(fault);
    }
  }

  bool has_left_out_fault(const Tree& steps) const {
    Words faults;
    collect_faults(steps, faults);
    return std::ranges::any_of(faults, [&](const auto& one) { return left_out_.contains(one); });
  }

  Tree draw_settings(std::uint64_t seed) {
    Tree root = drawer_.draw(grammar_.settings);
    if (is_ordinary()) make_ordinary(root, !limits_.workloads.empty());
    fixed_.fit(root);
    put(root, "version", scalar("1"));
    put(root, "name", scalar("soak"));
    put(root, "description", free_text(fmt::format("Drawn from the grammar '{}'.", grammar_.name)));
    put(root, "seed", scalar(std::to_string(seed)));
    if (limits_.rate) put(entry(root, "workload"), "rate", scalar(std::to_string(*limits_.rate)));
    if (!limits_.tests.commands.empty()) put(root, "tests", limits_.tests.tree());
    if (!limits_.checks.empty()) put(root, "checks", {.kind = Tree::Kind::sequence});
    for (const std::string& check : limits_.checks)
      entry(root, "checks").children.push_back(scalar(check));
    Tree& cluster = entry(root, "cluster");
    if (!limits_.kind.empty()) put(cluster, "kind", scalar(limits_.kind));
    if (!limits_.nodes.empty()) {
      put(cluster, "nodes",
          scalar(std::to_string(limits_.nodes[plan_.frame % limits_.nodes.size()])));
      drop(cluster, "voters");
      drop(cluster, "learners");
    }
    if (limits_.nodes.empty() && !fixed_.has_size()) fit_size_to_kind(cluster);
    const std::uint64_t nodes = number_from(text_at(cluster, "nodes")).value_or(3);
    nodes_ = std::clamp<std::uint64_t>(nodes, 1, kMaxNodes);
    drawer_.set_nodes(nodes_);
    needs_every_node_ = ((!limits_.nodes.empty() || fixed_.has("nodes")) && nodes < 3) ||
                        (is_long(limits_.length) && limits_.faults.empty());
    return root;
  }

  static void fit_size_to_kind(Tree& cluster) {
    if (cluster.find("kind") == nullptr) return;
    const auto found = scenario::find_kind(text_at(cluster, "kind"));
    const auto* kind = std::get_if<scenario::NodeKind>(&found);
    const auto drawn = static_cast<unsigned>(number_from(text_at(cluster, "nodes")).value_or(3));
    if (kind == nullptr || scenario::size_for(*kind, drawn) == drawn) return;
    put(cluster, "nodes", scalar(std::to_string(scenario::size_for(*kind, drawn))));
    drop(cluster, "voters");
    drop(cluster, "learners");
  }

  void fit_to_kind(Tree& root) {
    const std::string named = text_at(entry(root, "cluster"), "kind");
    KindFeatures kind = features_of(named, ~plan_.frame);
    if (!limits_.upgrade_from.empty()) {
      newer_ = kind.source;
      kind = features_of(older_source(named, limits_.upgrade_from), ~plan_.frame);
    }
    if (!kind.source.empty()) entry(entry(root, "cluster"), "kind").text = kind.source;
    if (!kind.takes_requests) drop(root, "workload");
    has_clients_ = root.find("workload") != nullptr;
    uses_posix_model_ = kind.survives_posix && raft::mix(plan_.frame + 1) % 2 == 0;
    // `elect` uses faults that --faults and --without may have ruled out.
    may_open_ = grammar_.is_built_in && kind.can_be_steered && limits_.faults.empty() &&
                limits_.without.empty() && limits_.workloads.empty() && fixed_.empty();
    needs_true_clock_ = kind.needs_accurate_clock;
    needs_calm_start_ = kind.needs_fault_free_start;
    if (!kind.processes.empty()) drawer_.set_processes(kind.processes);
    if (!kind.data_files.empty()) drawer_.set_data_files(kind.data_files);
    if (!kind.actions.empty()) drawer_.set_actions(kind.actions);
    kind.has_remote_clients =
        has_clients_ && (text_at(entry(root, "workload"), "through_proxy") == "true" ||
                         text_at(entry(root, "workload"), "remote_drivers") == "true");
    // The checks of the other workloads keep the whole history in memory.
    if (is_long(limits_.length) && limits_.workloads.empty()) kind.workloads.clear();
    const std::string workload =
        choose_workload(grammar_, root, kind, limits_.workloads, plan_.turn);
    if (const Tree* changes = grammar_.workloads.find(workload))
      change_workload(entry(root, "workload"), workload, drawer_.draw(*changes));
    for (const Motif& motif : grammar_.motifs)
      weights_.push_back(applies(motif, workload, kind, limits_.workloads) ? motif.weight : 0);
    const bool takes_any = is_paced() && limits_.faults.empty();
    for (const std::string& fault : takes_any ? grammar_.faults : limits_.faults) {
      const Motif* plain = plain_motif_of(fault);
      if (plain != nullptr && applies(*plain, workload, kind, {})) named_.push_back(plain);
    }
    if (!kind.actions.empty()) plain_drawer_.set_actions(kind.actions);
    if (std::ranges::max(weights_) == 0)
      throw GrammarError(
          {}, fmt::format("no motif applies to this kind with the workload {}", workload));
    if (has_clients_ && entry(root, "workload").find("rate"))
      drawer_.set_usual_rate(text_at(entry(root, "workload"), "rate"));
    if (!limits_.length) choose_focus();
  }

  // This is swarm testing too. Many bugs need the same situation several times, or at one of
  // several moments, which a scenario of unrelated motifs rarely offers.
  void choose_focus() {
    Drawer drawer = drawer_.with_seed(raft::mix(plan_.frame + 2));
    const Tree count = drawer.draw(grammar_.focus);
    if (count.kind == Tree::Kind::nothing) return;
    std::uint64_t wanted = number_from(count.text).value_or(0);
    if (wanted == 0) throw GrammarError(grammar_.focus.at, "expected a number of motifs above 0");
    std::vector<std::uint64_t> left = weights_;
    focus_.resize(left.size());
    for (; wanted > 0 && std::ranges::max(left) > 0; --wanted) {
      const std::size_t chosen = drawer.pick(left);
      left[chosen] = 0;
      focus_[chosen] = 1;
    }
  }

  static Tree draw_steps(Drawer& drawer, const Tree& pattern) {
    return drawer.draw({.kind = Tree::Kind::sequence, .children = {pattern}});
  }

  // A plain motif may need other steps, such as the removal of a node before its wipe.
  bool is_within_limits(const Tree& steps, Words& few, bool is_plain = false) const {
    if (!grammar_.majority_may_be_down && !limits_.max_down && !ends_few(steps, few)) return false;
    if (!fixed_.empty() && fixed_.is_changed_by(steps)) return false;
    if (is_ordinary() && changes_settings(steps)) return false;
    const bool names_faults =
        !limits_.faults.empty() || !limits_.without.empty() || fixed_.has_leases() || is_paced();
    if (!names_faults && !limits_.spares_disks && !needs_every_node_) return true;
    Words faults;
    collect_faults(steps, faults);
    if (is_paced() && !is_plain && !faults.empty()) return false;
    if (fixed_.has_leases() && !is_plain && has_inherited_clocks(steps)) return false;
    const auto is_unwanted = [&](const std::string& fault) {
      return std::ranges::count(limits_.without, fault) > 0 ||
             std::ranges::count(limits_.without, basic_fault_of(fault)) > 0;
    };
    if (std::ranges::any_of(faults, is_unwanted)) return false;
    if (needs_every_node_ && std::ranges::any_of(faults, damages_files)) return false;
    if (limits_.spares_disks && std::ranges::any_of(faults, is_disk_fault)) return false;
    if (limits_.spares_disks && awaits_a_disk_call(steps)) return false;
    if (limits_.faults.empty() || is_plain) return true;
    for (const std::string& allowed : limits_.faults)
      faults.erase(allowed);
    return faults.empty();
  }
  bool has_inherited_clocks(const Tree& steps) const {
    Words faults;
    if (grammar_.is_built_in) collect_faults(steps, faults);
    return faults.contains("clock") || has_inherited_clock_fault(steps);
  }
  static Words small_targets() { return {"leader", "follower", "one", "minority"}; }

  void add_loop(Duration length) {
    Tree before = std::exchange(steps_, {.kind = Tree::Kind::sequence});
    const Duration slept_before = slept_;
    std::vector<std::uint64_t> seeds = plan_.motifs;
    for (raft::Random more(seeds.back()); seeds.size() < motifs_in_loop(length);)
      seeds.push_back(more.next());
    std::vector<Tree> motifs;
    for (const std::uint64_t seed : seeds) {
      add_motif(seed);
      if (!steps_.children.empty()) motifs.push_back(steps_);
      steps_.children.clear();
      if (values_ > kMostValues) break;
    }
    for (const Motif* plain : missing_in({.kind = Tree::Kind::sequence, .children = motifs})) {
      add_plain(*plain);
      if (!steps_.children.empty()) motifs.push_back(steps_);
      // A short loop might never choose it.
      std::ranges::move(std::exchange(steps_.children, {}), std::back_inserter(before.children));
    }
    if (slept_ == slept_before && limits_.faults.empty())
      throw GrammarError({}, "--length needs motifs that take time; add `between: [sleep: 1s]`");
    constexpr int kLongRestarts = 2;
    for (int i = 0; i < kLongRestarts && is_ordinary(); ++i) {
      add_restart(Downtime::lengthy);
      if (!steps_.children.empty())
        motifs.push_back(std::exchange(steps_, {.kind = Tree::Kind::sequence}));
    }
    steps_ = std::move(before);
    steps_.children.push_back(loop_over(std::move(motifs)));
    if (is_ordinary()) add_restart(Downtime::past_snapshot);
  }

  void add_paced_loop() {
    Tree before = std::exchange(steps_, {.kind = Tree::Kind::sequence});
    raft::Random random(plan_.motifs.back());
    std::vector<Tree> motifs;
    const std::size_t count = std::max(motifs_in_loop(*limits_.length), named_.size());
    std::size_t restarts = 0;
    for (std::size_t i = 0; i < count && !named_.empty(); ++i) {
      const Motif& plain = *named_[i % named_.size()];
      std::optional<Tree> steps = paced(draw_plain(plain), nodes_, limits_.max_down, random);
      if (Words few = small_targets(); !steps || !is_within_limits(*steps, few, /*is_plain=*/true))
        continue;
      if (const auto downtime = has_downtime(plain.name) ? downtime_of(restarts++) : std::nullopt)
        ask_for_downtime(*steps, *downtime);
      ++motifs_;
      append(*std::move(steps));
      motifs.push_back(std::exchange(steps_, {.kind = Tree::Kind::sequence}));
    }
    steps_ = std::move(before);
    if (motifs.empty() && limits_.faults.empty()) throw GrammarError({}, why_no_motif());
    if (motifs.empty()) return;
    steps_.children.push_back(loop_over(std::move(motifs)));
    // It comes last, so that the faults begin at once.
    if (restarts > 0 && !limits_.down_for) add_restart(Downtime::past_snapshot);
  }

  // Of seven restarts, five are quick. A smaller cluster would serve nobody during a long one.
  std::optional<Downtime> downtime_of(std::size_t restart) const {
    constexpr std::size_t kCycle = 7;
    if (limits_.down_for || (nodes_ >= 3 && restart % kCycle == 1)) return Downtime::lengthy;
    if (nodes_ >= 3 && restart % kCycle == 4) return Downtime::medium;
    return std::nullopt;
  }

  // Ends one node of a healthy cluster, if the limits allow a fault for that.
  void add_restart(Downtime downtime) {
    const auto named = std::ranges::find_if(limits_.faults, has_downtime);
    if (nodes_ < 3 || (named == limits_.faults.end() && !limits_.faults.empty())) return;
    const Motif* plain = plain_motif_of(limits_.faults.empty() ? "kill" : *named);
    raft::Random random(plan_.frame);
    std::optional<Tree> steps = paced(draw_plain(*plain), nodes_, std::nullopt, random);
    if (Words few = small_targets(); !steps || !is_within_limits(*steps, few, /*is_plain=*/true))
      return;
    if (limits_.faults.empty() && !std::ranges::contains(grammar_.faults, plain->name)) return;
    ask_for_downtime(*steps, downtime);
    ++motifs_;
    append(*std::move(steps));
  }

  bool add_opening(Tree& root) {
    if (!may_open_ || nodes_ != 3) return false;
    std::optional<Opening> opening = opening_of_turn(plan_.turn);
    if (Words few = small_targets(); !opening || !is_within_limits(opening->steps, few))
      return false;
    if (!opening->snapshot_threshold.empty())
      put(entry(root, "cluster"), "snapshot_threshold", scalar(opening->snapshot_threshold));
    ++motifs_;
    add(std::move(opening->steps));
    add(draw_steps(drawer_, grammar_.between));
    return true;
  }

  void add_motif(std::uint64_t seed) {
    ++motifs_;
    raft::Random attempts(seed);
    const unsigned max_attempts =
        limits_.faults.empty() ? kMotifAttempts : kAttemptsWithNamedFaults;
    for (unsigned attempt = 0; has_own_motifs_ && attempt < max_attempts; ++attempt) {
      Drawer drawer = drawer_.with_seed(attempts.next());
      const bool keeps_focus = attempt < kSwarmAttempts && !focus_.empty();
      const Motif& motif = grammar_.motifs[drawer.pick(keeps_focus ? focus_ : weights_)];
      drawer.let(motif.let);
      Tree steps = draw_steps(drawer, motif.steps);
      Words few = small_targets();
      if (steps.children.empty() || !is_within_limits(steps, few)) continue;
      if (has_mixed_versions_ && changes_any_member(steps)) continue;
      if (attempt < kSwarmAttempts && has_left_out_fault(steps)) continue;
      std::string name = motif.name;
      std::replace(name.begin(), name.end(), '_', ' ');
      put(steps.children.front(), "name", free_text(name));
      add(std::move(steps));
      return add(draw_steps(drawer, grammar_.between));
    }
    if (limits_.faults.empty()) throw NoMotifApplies(why_no_motif());
    has_own_motifs_ = false;
    if (named_.empty()) return;
    // The grammar's last steps may damage another node.
    const Motif& plain = *named_[attempts.below(named_.size())];
    if (!damages_files(plain.name)) add_plain(plain);
  }

  std::string why_no_motif() const {
    if (!limits_.without.empty()) return "--without leaves no fault that applies to this cluster";
    if (limits_.spares_disks) return "all faults of the grammar need a disk that squall can fail";
    return grammar_.majority_may_be_down
               ? "no fault of the grammar applies to this cluster"
               : "all faults of the grammar may end a majority, which needs `most_down: all`";
  }

  std::vector<const Motif*> missing_in(const Tree& steps) const {
    Words drawn;
    collect_faults(steps, drawn);
    std::vector<const Motif*> missing = named_;
    std::erase_if(missing, [&](const Motif* plain) { return drawn.contains(plain->name); });
    return missing;
  }

  // Consecutive seeds take the named faults in turn, so that ten of them have all.
  void add_faults_of_turn(Tree last) {
    constexpr std::size_t kPerSeed = 4;
    Words few = small_targets();
    std::erase_if(last.children, [&](const Tree& step) { return !is_within_limits(step, few); });
    const std::vector<const Motif*> missing =
        missing_in({.kind = Tree::Kind::sequence, .children = {steps_, std::move(last)}});
    const std::size_t turns = (named_.size() + kPerSeed - 1) / kPerSeed;
    for (std::size_t i = 0; i < named_.size(); ++i) {
      if (i % turns == plan_.turn % turns && std::ranges::count(missing, named_[i]) > 0)
        add_plain(*named_[i]);
    }
  }

  Tree draw_plain(const Motif& plain) {
    Tree steps = draw_steps(plain_drawer_, plain.steps);
    if (const std::optional<Duration> unit = fixed_.unit()) stretch_plain(steps, *unit);
    put(steps.children.front(), "name", free_text(plain.name));
    return steps;
  }

  void add_plain(const Motif& plain) {
    Tree steps = draw_plain(plain);
    if (Words few = small_targets(); !is_within_limits(steps, few, /*is_plain=*/true)) return;
    if (has_mixed_versions_ && changes_any_member(steps)) return;
    ++motifs_;
    append(std::move(steps));
    append(draw_steps(plain_drawer_, plain_faults().between));
  }

  // A motif strikes the old version, and another one after the upgrade of each node.
  void add_upgrade() {
    raft::Random random(plan_.motifs.back());
    std::vector<std::uint64_t> left(nodes_);
    std::iota(left.begin(), left.end(), 1);
    add_motif(plan_.motifs.front());
    add_stage_of_upgrade("before", drawer_.with_seed(random.next()));
    while (!left.empty()) {
      const auto next = left.begin() + static_cast<std::ptrdiff_t>(random.below(left.size()));
      Tree variables{.kind = Tree::Kind::map};
      put(variables, "next", scalar(fmt::format("n{}", *next)));
      put(variables, "newer", free_text(newer_));
      left.erase(next);
      Drawer drawer = drawer_.with_seed(random.next());
      drawer.let(variables);
      add_stage_of_upgrade("node", drawer);
      has_mixed_versions_ = !left.empty();
      add_motif(random.next());
    }
    add_stage_of_upgrade("after", drawer_.with_seed(random.next()));
  }

  // --faults and --without do not apply, because nothing is upgraded without a restart.
  void add_stage_of_upgrade(std::string_view stage, Drawer drawer) {
    ++motifs_;
    if (const Tree* steps = grammar_.upgrade.find(stage)) append(draw_steps(drawer, *steps));
  }

  void add(Tree steps) {
    values_ += values_in(steps);
    if (values_ > 2 * kMostValues)
      throw GrammarError({}, "the steps of a scenario expand to more than 400,000 values");
    Words few = small_targets();
    std::erase_if(steps.children, [&](const Tree& step) { return !is_within_limits(step, few); });
    append(std::move(steps));
  }

  void append(Tree steps) {
    if (!has_clients_) std::erase_if(steps.children, has_inherited_clients);
    if (!grammar_.majority_may_be_down && !is_paced()) walk(steps, restart_before_kills);
    walk(steps, allow_to_miss);
    if (grammar_.is_built_in && limits_.rate > 0U)
      walk(steps, [this](Tree& step) { limit_rate(step, *limits_.rate); });
    if (uses_posix_model_) walk(steps, use_posix_model);
    number_ids(steps, motifs_);
    if (needs_true_clock_) std::erase_if(steps.children, has_inherited_clock_fault);
    if (needs_calm_start_) std::erase_if(steps.children, is_inherited_early_strike);
    for (Tree& step : steps.children) {
      if (step.find("sleep")) slept_ += duration_from(text_at(step, "sleep")).value_or(Duration{});
      steps_.children.push_back(std::move(step));
    }
  }

  const Grammar& grammar_;
  const Limits& limits_;
  const Plan plan_;
  const FixedSettings fixed_;
  Drawer drawer_;
  Drawer plain_drawer_;
  std::vector<const Motif*> named_;  // the plain motifs of --faults
  bool has_own_motifs_ = true;       // within --faults
  std::vector<std::uint64_t> weights_;
  std::vector<std::uint64_t> focus_;  // the weights of the chosen motifs; empty: all may occur
  Words left_out_;                    // faults
  std::string newer_;                 // the source of the kind to which the nodes are upgraded
  std::uint64_t nodes_ = 1;
  Tree steps_{.kind = Tree::Kind::sequence};
  std::size_t values_ = 0;
  std::size_t motifs_ = 0;
  Duration slept_{};
  bool has_clients_ = false;
  bool may_open_ = false;
  bool uses_posix_model_ = false;
  // While the last old node is no member, the others may move on to a protocol that it lacks.
  bool has_mixed_versions_ = false;
  bool needs_true_clock_ = false;
  bool needs_calm_start_ = false;
  // No node may refuse its files: a quorum needs it, or it would be missing for hours.
  bool needs_every_node_ = false;
};

// Draws the settings again while they contradict those that the user has fixed.
Tree draw_around_fixed(const Grammar& grammar, const Lineage& lineage, const Limits& limits) {
  const FixedSettings fixed(grammar, limits.kind);
  Plan plan = plan_of(grammar, lineage);
  for (unsigned attempt = 1;; ++attempt, plan.frame = raft::mix(plan.frame + 1)) {
    Tree root = Generator(grammar, limits, plan).draw(lineage.back());
    if (fixed.empty() && !fixed.has_workload()) return root;
    const scenario::Errors errors = conflicts_in(root);
    if (errors.empty()) return root;
    if (attempt < kSettingsAttempts) continue;
    if (fixed.drop_conflicting_key(root)) return root;
    if (attempt < 2 * kSettingsAttempts) continue;
    if (grammar.overridden.children.empty()) return root;  // generate() names the line
    const auto own = std::ranges::find_if(errors, is_about_override);
    throw GrammarError({}, "--set: " + (own != errors.end() ? *own : errors.front()).message);
  }
}

}  // namespace

scenario::Scenario generate(const Grammar& grammar, const Lineage& lineage, const Limits& limits) {
  Tree root = draw_around_fixed(grammar, lineage, limits);
  // The grammar was written for other nodes than these, so a refusal is no mistake in it.
  // A step that --without has removed may have set an id, which a later step uses.
  const bool is_changed = !limits.nodes.empty() || !limits.kind.empty() ||
                          !limits.without.empty() || !limits.faults.empty() ||
                          !grammar.overridden.children.empty() || limits.fault_interval;
  const bool has_fixed = !FixedSettings(grammar, limits.kind).empty();
  const bool adapts = entry(root, "cluster").find("kind") || is_changed || has_fixed;
  const std::vector<std::string> stated = stated_paths(grammar);
  scenario::ReadResult read = scenario::read_scenario_tree(root, grammar.name, stated);
  // An error in an inherited key, which has no line, may only follow from one of the user's.
  if (auto* errors = std::get_if<scenario::Errors>(&read))
    std::ranges::stable_partition(*errors, [](const auto& one) { return one.at.line > 0; });
  // A misspelt key must not vanish with the steps that the grammar's own kind lacks.
  if (const auto* errors = std::get_if<scenario::Errors>(&read); errors && adapts && !is_changed) {
    for (const scenario::Error& error : *errors) {
      const bool is_of_inherited_step = has_fixed && error.at.line == 0;
      if (!error.is_about_kind && !is_of_inherited_step)
        throw GrammarError(error.at, error.message);
    }
  }
  while (adapts && std::holds_alternative<scenario::Errors>(read) && drop_refused(root))
    read = scenario::read_scenario_tree(root, grammar.name, stated);
  if (const auto* errors = std::get_if<scenario::Errors>(&read)) {
    throw GrammarError(errors->front().at, errors->front().message);
  }
  auto& drawn = std::get<scenario::Scenario>(read);
  if (grammar.is_built_in) aim_actions(drawn.steps, scenario::kind_of(drawn.cluster.settings));
  if (limits.fails_over) drawn.fails_over = true;
  if (limits.time_scale) drawn = scenario::fitted_to_time_scale(drawn, *limits.time_scale);
  if (limits.length) {
    set_loop_length(drawn, *limits.length, limits.fault_interval);
    set_downtimes(drawn, *limits.length, limits.fault_interval, limits.down_for);
  }
  return std::move(drawn);
}

scenario::Scenario generate_scenario(std::uint64_t seed) {
  return generate(default_grammar(), {seed});
}

void check_grammar(Grammar grammar, unsigned times, const std::string& kind) {
  // As one of the Limits, the kind would also make a misspelt step vanish.
  if (!kind.empty()) {
    Tree& cluster = entry(grammar.settings, "cluster");
    if (is_map(cluster) && !cluster.find("one_of")) put(cluster, "kind", free_text(kind));
  }
  Grammar single = grammar;
  single.majority_may_be_down = true;
  single.count = scalar("2");
  std::uint64_t seed = 0;
  for (const Motif& motif : grammar.motifs) {
    single.motifs = {motif};
    single.motifs.front().only_for.clear();
    single.settings = grammar.settings;
    // Only a kind that is named leaves out the steps that it cannot take.
    if (Tree& cluster = entry(single.settings, "cluster");
        !motif.only_for.empty() && is_map(cluster) && !cluster.find("one_of") &&
        !cluster.find("kind"))
      put(cluster, "kind", scalar("squall-node"));
    if (!motif.only_for.empty()) {  // which may be all of them
      Tree& steps = single.motifs.front().steps;
      Tree pause{.kind = Tree::Kind::map};
      put(pause, "sleep", scalar("1ms"));
      steps = {.kind = Tree::Kind::sequence, .children = {steps, pause}};
    }
    // An inherited motif is known to be valid, unless it gets the user's variables or rules.
    const bool is_inherited = motif.steps.key_at.line == 0;
    const bool may_be_changed = grammar.own.find("let") || grammar.own.find("rules");
    if (is_inherited && !may_be_changed) continue;
    try {
      for (unsigned i = 0; i < times; ++i)
        generate(single, {++seed});
    } catch (const NoMotifApplies&) {
      if (!is_inherited) throw;  // a soak goes without one that would change a fixed setting
    }
  }
  for (unsigned i = 0; i < times; ++i)
    generate(grammar, {++seed});
}

std::optional<scenario::Error> mistake_in(const scenario::Document& grammar,
                                          const std::string& file) {
  try {
    check_grammar(read_grammar(grammar, std::filesystem::path(file).parent_path()), 16);
    return std::nullopt;
  } catch (const GrammarError& error) {
    return scenario::Error{file, std::max(error.at(), {1, 1}), error.what()};
  }
}

bool draws_faults(const Grammar& grammar, const Limits& limits, const std::string& fault) {
  const std::uint64_t sample = fault.empty() ? 50 : 10;
  for (std::uint64_t seed = 1; seed <= sample; ++seed) {
    Tree root = draw_around_fixed(grammar, {seed}, limits);
    while (drop_refused(root)) {
    }
    Words faults;
    collect_faults(entry(root, "steps"), faults);
    if (fault.empty() ? !faults.empty() : faults.contains(fault)) return true;
  }
  return false;
}

}  // namespace search
