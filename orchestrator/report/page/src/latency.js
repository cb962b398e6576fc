// SPDX-License-Identifier: Apache-2.0
// The latencies of a page's operations, as orchestrator/replay/latency.h has measured them.

/**
 * @typedef {{at: ArrayLike<number>, took: ArrayLike<number>, waited: ArrayLike<number>, answered: ArrayLike<number>}} Operations
 * @typedef {{operations: Operations, data: {unsent: number[][]}, result: {latency?: {from: number}[]}}} Measured
 * @typedef {{time: number, weight: number, answered: boolean}} Latency
 */

// Stands for any number of unsent operations.
const kMaxPoints = 1000;

/**
 * Calls `visit` for each measured operation that came due within the span.
 * @param {Measured} run
 * @param {number} from
 * @param {number} to
 * @param {(due: number, latency: Latency) => void} visit
 */
export function eachLatency({operations: {at, took, waited, answered}, data, result}, from, to, visit) {
  const first = Math.max(from, Math.round(1e6 * (result.latency?.[0].from ?? 0)));
  for (let row = 0; row < at.length; row++) {
    const due = at[row] - waited[row];
    if (waited[row] < 0 || took[row] < 0 || due < first || due >= to) continue;
    visit(due, {time: waited[row] + took[row], weight: 1, answered: answered[row] === 1});
  }
  for (const [start, interval, count, until] of data.unsent) {
    const end = Math.min(count, Math.ceil((to - start) / interval));
    const begin = Math.max(0, Math.ceil((first - start) / interval));
    const stride = Math.ceil((end - begin) / kMaxPoints);
    for (let i = begin; i < end; i += stride) {
      const due = start + i * interval;
      visit(due, {time: until - due, weight: Math.min(stride, end - i), answered: false});
    }
  }
}

/**
 * The lower bound, by nearest rank. It is exact if the answered operations alone give the same.
 * @param {Latency[]} latencies
 * @param {number} percent
 * @returns {?{time: number, exact: boolean}}
 */
export function percentile(latencies, percent) {
  const sorted = latencies.toSorted((a, b) => a.time - b.time);
  const rank = Math.max(1, Math.ceil(percent * sorted.reduce((sum, {weight}) => sum + weight, 0) / 100));
  const ofRank = (/** @type {Latency[]} */ all) => {
    let seen = 0;
    return all.find(({weight}) => (seen += weight) >= rank)?.time;
  };
  const time = ofRank(sorted);
  return time === undefined ? null : {time, exact: ofRank(sorted.filter(({answered}) => answered)) === time};
}
