// SPDX-License-Identifier: Apache-2.0
// The first difference of two runs. Two simulated runs of one seed are compared event by event,
// which finds the step in which a changed Raft departs from the original. Other runs differ in every
// time, so only their elections, restarts and the like count.

import {item} from "./model.js";

// A page has these events only if its failure cites them.
const kOnlyIfCited = ["wire_message", "log_synced", "wire_totals"];

// An item of each run, or null for a run that has ended before. Null if the runs do not differ.
export function firstDifference(runs) {
  const exact = runs.every(({result, data}) => result.cluster === "simulated" && result.seed === runs[0].result.seed && data.details[0] === 0);
  const rows = runs.map((run) => exact ? Array.from(run.events.at.keys()).filter((row) => !kOnlyIfCited.includes(run.kindOf(row)))
    : run.notable.filter((row) => run.events.term[row] > 0 && !run.kindOf(row).startsWith("vote") && run.kindOf(row) !== "term_advanced"));
  const keyOf = (run, row) => exact ? run.sentenceOf(item("events", row))
    : [run.events.node[row], run.kindOf(row), run.events.role[row], run.events.term[row]].join();
  for (let i = 0; i < Math.max(rows[0].length, rows[1].length); i++) {
    const [one, other] = runs.map((run, side) => i < rows[side].length && keyOf(run, rows[side][i]));
    if (one !== other) return rows.map((side) => item("events", side[i]));
  }
  return null;
}
