// SPDX-License-Identifier: Apache-2.0
// The first difference of two runs. Two simulated runs of one seed are compared step by step, which
// finds the one in which a changed Raft departs from the original. Other runs differ in every time,
// so only their elections, restarts and the like count.

import {item} from "./model.js";

// A page has these events only if its failure cites them.
const kOnlyIfCited = ["wire_message", "log_synced", "wire_totals"];

// For each node, its events and the decoded messages that it has sent. A message comes before the role that it shows.
function stepsOf(run, ignored) {
  const steps = run.nodes.map(() => []);
  run.messages.src.forEach((node, row) => run.isOfWire(row) && steps[node - 1].push(item("messages", row)));
  run.events.node.forEach((node, row) => ignored.includes(run.kindOf(row)) || steps[node - 1].push(item("events", row)));
  return steps.map((own) => own.sort((a, b) => run.timeOf(a) - run.timeOf(b)));
}

function firstUnequal(runs, lists, keyOf) {
  for (let i = 0; i < Math.max(lists[0].length, lists[1].length); i++) {
    const [one, other] = runs.map((run, side) => i < lists[side].length && keyOf(run, lists[side][i]));
    if (one !== other) return lists.map((list) => list[i] ?? null);
  }
  return null;
}

// Node by node, because a step that takes longer in one run lets those of other nodes pass.
function firstUnequalStep(runs, ignored) {
  const steps = runs.map((run) => stepsOf(run, ignored));
  const keyOf = (run, one) => one.table === "messages" ? run.subjectOf(one) + run.contentOf(one.row) : run.sentenceOf(one);
  const timeOf = (items) => Math.min(...items.map((one, side) => one ? runs[side].timeOf(one) : Infinity));
  return steps[0].map((own, i) => firstUnequal(runs, [own, steps[1][i] ?? []], keyOf)).filter(Boolean).sort((a, b) => timeOf(a) - timeOf(b))[0] ?? null;
}

// An item of each run, or null for a run in which nothing follows. Null if the runs do not differ.
export function firstDifference(runs) {
  const exact = runs.every(({result, data}) => result.cluster === "simulated" && result.seed === runs[0].result.seed && data.details[0] === 0);
  // An author adds output while looking for a bug, so output counts only if nothing else differs.
  if (exact) return firstUnequalStep(runs, [...kOnlyIfCited, "printed", "driver_error"]) ?? firstUnequalStep(runs, kOnlyIfCited);
  const isOfElection = (run, row) => run.events.term[row] > 0 && !run.kindOf(row).startsWith("vote") && run.kindOf(row) !== "term_advanced";
  return firstUnequal(runs, runs.map((run) => run.notable.filter((row) => isOfElection(run, row)).map((row) => item("events", row))),
    (run, {row}) => [run.events.node[row], run.kindOf(row), run.events.role[row], run.events.term[row]].join());
}
