// SPDX-License-Identifier: Apache-2.0
// Throughput, latency, and the lateness of disks and loops, on the time axis of the timeline.

import uPlot from "uplot";

import {effectsIn, spansOf} from "./availability.js";
import {button, element, fill, grouped, oncePerFrame, scrolling, whenQuiet} from "./dom.js";
import {kLeft} from "./frame.js";
import {eachLatency, percentile} from "./latency.js";
import {kOk} from "./model.js";
import {lowerBound} from "./table.js";
import {colours, kFont, onTheme} from "./theme.js";
import {clock, duration} from "./view.js";

const kBins = 120;
const kHeight = 64;
const kPlots = [
  {title: "Throughput", lines: {rate: ["leader", "answers per second"]}},
  {title: "Latency, by due time", lines: {median: ["good", "median"], tail: ["candidate", "99th percentile"]}},
  {title: "Lateness", lines: {disk: ["leader", "slowest write to disk"], loop: ["bad", "loop woke up late"]}},
];

// A value for each of `bins` equal parts of the span; null where nothing was measured.
export function series(run, from, to, bins = kBins) {
  const width = (to - from) / bins;
  const made = (value) => Array.from({length: bins}, (_, i) => value(i));
  const binOf = (time) => Math.floor((time - from) / width);
  const [answers, latencies, disk, loop] = [made(() => 0), made(() => []), made(() => null), made(() => null)];
  const {at: invoked, took: lasted, outcome} = run.operations;
  for (let row = 0; invoked[row] < to; row++) {
    const bin = binOf(invoked[row] + lasted[row]);
    if (outcome[row] === kOk && bin >= 0 && bin < bins) answers[bin]++;
  }
  eachLatency(run, from, to, (due, latency) => latencies[binOf(due)]?.push(latency));
  const raise = (values, time, value) => values[binOf(time)] = Math.max(1, values[binOf(time)], value);
  const {at, took, kind} = run.events;
  const target = run.data.kinds.map((name) => ({persisted: disk, stalled: loop})[name]);
  for (let row = lowerBound(at, from); at[row] < to; row++) if (took[row] >= 0 && target[kind[row]]) raise(target[kind[row]], at[row], took[row]);
  for (const mark of run.marks) if (mark.late_us && mark.at >= from && mark.at < to) raise(loop, mark.at, mark.late_us);
  const ofEach = (percent) => latencies.map((bin) => percentile(bin, percent)?.time || null);
  return {times: made((i) => from + (i + 0.5) * width), rate: answers.map((count) => count * 1e6 / width),
    median: ofEach(50), tail: ofEach(99), disk, loop};
}

// A row for each fault within the details. The table is made when its section is opened.
export function faultEffects(run, view) {
  const [first, last] = run.data.details;
  const faults = run.faults.filter(({from}) => from >= first && from < last);
  if (!faults.length || run.operations.at.length < 10) return null;
  const time = (latency) => latency === null ? "-" : (latency.exact ? "" : "≥ ") + duration(latency.time);
  const box = element("details.card.effects", {ontoggle() {
    if (box.children.length > 1) return;
    const spans = spansOf(faults, Math.min(last, run.duration));
    const rows = effectsIn(run, kOk, spans, Math.min(last, run.duration)).map((effect, i) => element("tr",
      element("td", button(clock(spans[i].from), () => view.set(spans[i].from, spans[i].to))),
      [faults[i].text, grouped(effect.answers), time(effect.median), time(effect.slowest), duration(effect.gap)].map((text) => element("td", text))));
    const heads = ["at", "fault", "answers", "median latency", "slowest", "longest gap"];
    box.append(scrolling("Effects of the faults", element("table", element("tr", heads.map((text) => element("th", text))), rows)));
  }}, element("summary", "Latency and availability under each fault"));
  return box;
}

export class Plots {
  box = element("div.plots");
  #plots = [];
  constructor(run, view) {
    Object.assign(this, {run, view});
    // A few answers make no curve.
    this.shown = run.operations.outcome.filter((outcome) => outcome === kOk).length < 10 ? kPlots.slice(2) : kPlots;
    this.box.style.minHeight = `${this.shown.length * (kHeight + 28)}px`;
    const make = whenQuiet(() => this.#make());
    const follow = oncePerFrame(() => this.#plots.forEach((plot) => plot.setScale("x", {min: view.from, max: view.to})));
    view.onChange(follow);
    view.onChange(make);
    view.onChange(() => this.box.ariaBusy = true);
    onTheme(make);
    addEventListener("resize", make);
  }

  #make() {
    const {run, view} = this;
    const from = Math.max(run.data.details[0], view.from);
    const to = Math.max(from + 1, Math.min(run.data.details[1], view.to));
    const operations = lowerBound(run.operations.at, to) - lowerBound(run.operations.at, from);
    const values = series(run, from, to, Math.max(24, Math.min(kBins, operations >> 3)));
    const old = this.#plots;
    this.#plots = [];
    fill(this.box, this.shown.map(({title, lines}) => {
      const legend = Object.values(lines).map(([colour, text], i) =>
        element("span", element("i", {style: `color:var(--${colour})`, "aria-hidden": true}, i ? "○" : "●"), text));
      const box = element("div", element("p.legend", element("b", title), legend));
      this.#plots.push(new uPlot(this.#options(lines), [values.times, ...Object.keys(lines).map((name) => values[name])], box));
      return box;
    }));
    for (const plot of old) plot.destroy();
    this.box.ariaBusy = false;
  }

  #options(lines) {
    const decade = (round, value) => 10 ** round(Math.log10(value ?? 100));
    const y = lines.rate ? {range: (_, __, most) => [0, Math.ceil((most || 1) / decade(Math.floor, most || 1)) * decade(Math.floor, most || 1)]}
      : {distr: 3, range: (_, least, most) => [decade(Math.floor, least), 10 * decade(Math.floor, most)]};
    return {
      width: this.box.clientWidth, height: kHeight, cursor: {show: false}, legend: {show: false}, padding: [7, 0, 7, 0],
      scales: {x: {time: false, range: () => [this.view.from, this.view.to]}, y},
      axes: [{show: false}, {
        size: kLeft, stroke: colours.soft, font: `10px ${kFont}`, grid: {stroke: colours.line, width: 1}, ticks: {show: false}, space: 1,
        splits: (_, __, least, most) => [least, most], filter: (_, splits) => splits,
        values: (_, splits) => splits.map((value) => lines.rate ? value : duration(value).replace(/\.0+/, ""))}],
      series: [{}, ...Object.values(lines).map(([name], i) => ({
        stroke: colours[name], width: i ? 0 : 1.5, fill: lines.rate && `${colours[name]}22`,
        points: {show: !lines.rate, size: i ? 6 : 3, width: 1, stroke: colours[name], fill: i ? "#0000" : colours[name]}}))],
    };
  }
}
