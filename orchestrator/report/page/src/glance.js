// SPDX-License-Identifier: Apache-2.0
// The figures of a long run, above its timeline: throughput, restarts and recovery times.

import {element, grouped} from "./dom.js";
import {series} from "./plots.js";
import {duration} from "./view.js";

/**
 * @typedef {import("./model.js").Run} Run
 * @typedef {{fault: string, count: number, median_ms: number, max_ms: number}} Recovery
 */

const kBars = 120;
const kManyFaults = 10;
const kMaxRecoveries = 4;

/**
 * A page that has only a part of the operations takes their number from the resource samples.
 * @param {Run} run
 * @returns {{label: string, bars: {width: number, rate: number}[]}}
 */
function throughputOf(run) {
  const [from, to] = run.data.details;
  if (to - from >= run.data.duration) {
    return {label: "answers per second", bars: series(run, 0, run.duration, kBars).rate.map((rate) => ({width: 1, rate}))};
  }
  const {at, operations} = run.data.resources;
  const bars = [];
  for (let row = 1, last = 0; row < at.length; row++) {
    const width = at[row] - at[last];
    if (width < run.duration / kBars) continue;
    bars.push({width, rate: 1e6 * (operations[row] - operations[last]) / width});
    last = row;
  }
  return {label: "requests per second", bars};
}

/** @type {(figure: string, label: string) => HTMLElement} */
const tile = (figure, label) => element("div", element("b", figure), element("span.soft", label));

/** @param {Run} run */
export function glanceAt(run) {
  const faults = run.faults?.length ?? 0;
  if (faults < kManyFaults && run.duration < 60e6) return null;
  const {label, bars} = throughputOf(run);
  const peak = Math.max(0, ...bars.map(({rate}) => rate));
  const mean = bars.reduce((sum, {width, rate}) => sum + width * rate, 0) / bars.reduce((sum, {width}) => sum + width, 0);
  const restarts = (run.lives ?? []).flat().filter(({inc}) => inc > 1).length;
  /** @type {Recovery[]} */
  const recoveries = [...run.result.recoveries ?? []].sort((a, b) => b.max_ms - a.max_ms).slice(0, kMaxRecoveries);
  const time = (/** @type {number} */ ms) => ms > 0 ? duration(1000 * ms) : "0";
  return element("div.card.glance",
    element("div.tiles", peak > 0 && tile(grouped(Math.round(mean)), label), tile(grouped(restarts), "restarts"), tile(grouped(faults), "faults"),
      recoveries.map((one) => tile(`${time(one.median_ms)} / ${time(one.max_ms)}`, `recovery from ${one.fault}, median / worst of ${one.count}`))),
    peak > 0 && element("div.bars", {role: "img", "aria-label": "Throughput over the whole run"}, bars.map(({width, rate}) =>
      element("i", {style: `flex:${width};height:${100 * rate / peak}%`, title: `${grouped(Math.round(rate))} ${label}`}))),
    peak > 0 && element("p.legend", `Throughput over the whole run, up to ${grouped(Math.round(peak))} ${label}`));
}
