// SPDX-License-Identifier: Apache-2.0
// How each fault affected the clients: their latency, and the longest time without an answer.

import {eachLatency, percentile} from "./latency.js";

/**
 * @typedef {import("./latency.js").Measured & {operations: {outcome: ArrayLike<number>}}} Run
 * @typedef {{from: number, to: number}} Span
 * @typedef {ReturnType<typeof percentile>} Figure
 * @typedef {{answers: number, median: Figure, slowest: Figure, gap: number}} Effect
 */

/**
 * A fault that ends at once, such as a kill, counts until the next fault begins.
 * @param {Span[]} faults in the order of their beginnings
 * @param {number} end of the run
 * @returns {Span[]}
 */
export function spansOf(faults, end) {
  return faults.map(({from, to}) => {
    const next = faults.find((other) => other.from > from)?.from ?? end;
    return {from, to: Math.min(end, to > from ? to : next)};
  });
}

/**
 * A gap that overlaps the span counts in full, so it includes the recovery after the fault.
 * Once service has resumed, a later fault takes over the rest of its gap.
 * @param {Run} run
 * @param {number} ok the outcome of an answered operation
 * @param {Span[]} spans
 * @param {number} end of the run
 * @returns {Effect[]}
 */
export function effectsIn(run, ok, spans, end) {
  const {at, took, outcome} = run.operations;
  const rows = Array.from(outcome, (_, row) => row).filter((row) => outcome[row] === ok);
  const answers = Float64Array.from([0, ...rows.map((row) => at[row] + took[row]), end]).sort();
  return spans.map(({from, to}) => {
    const within = rows.filter((row) => at[row] >= from && at[row] < to);
    /** @type {import("./latency.js").Latency[]} */
    const latencies = [];
    eachLatency(run, from, to, (_, latency) => latencies.push(latency));
    let gap = 0;
    for (let i = 1; i < answers.length && answers[i - 1] < to; i++) {
      if (answers[i] <= from || answers[i] - answers[i - 1] <= gap) continue;
      const later = answers[i - 1] > from ? spans.find((other) => other.from >= answers[i - 1]) : undefined;
      gap = Math.max(gap, Math.min(answers[i], later?.from ?? end) - answers[i - 1]);
    }
    return {answers: within.length, median: percentile(latencies, 50), slowest: percentile(latencies, 100), gap};
  });
}
