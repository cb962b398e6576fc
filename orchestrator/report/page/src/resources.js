// SPDX-License-Identifier: Apache-2.0
// What each node used over the whole run, with a plot for each resource.

import uPlot from "uplot";

import {element, fill, whenQuiet} from "./dom.js";
import {colours, kFont, onTheme} from "./theme.js";

const kResources = [
  {name: "memory", title: "Memory", unit: "B"}, {name: "descriptors", title: "Descriptors", unit: ""}, {name: "threads", title: "Threads", unit: ""},
  {name: "disk", title: "Disk", unit: "B"}, {name: "traffic", title: "Traffic to peers", unit: "B/s"}];
const kWholeSteps = Array.from({length: 48}, (_, i) => [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3));
// Nodes often use the same amount, so dashes keep a covered line visible.
const kLooks = [{colour: "leader", dash: [], sign: "──"}, {colour: "candidate", dash: [8, 4], sign: "– –"}, {colour: "good", dash: [2, 3], sign: "···"},
  {colour: "late", dash: [8, 3, 2, 3], sign: "–·"}, {colour: "ink", dash: [2, 8], sign: "· ·"}];

/**
 * The times in seconds, and then the values of each node, with null where it has no sample.
 * @param {Record<string, number[]>} table @param {string} name @param {number} nodes
 * @returns {[number[], ...(number | null)[][]]}
 */
export function curves(table, name, nodes) {
  const places = new Map([...new Set(table.at)].map((at, place) => [at, place]));
  const lines = Array.from({length: nodes}, () => Array(places.size).fill(null));
  table[name].forEach((value, row) => {
    const line = lines[table.node[row] - 1];
    if (line && value >= 0) line[places.get(table.at[row]) ?? 0] = value;
  });
  return [[...places.keys()].map((at) => at / 1e6), ...lines];
}

/** @param {number} value @param {string} unit */
function amount(value, unit) {
  const power = unit && value >= 1 ? Math.min(4, Math.floor(Math.log10(value) / 3)) : 0;
  return `${+(value / 1000 ** power).toFixed(2)} ${["", "k", "M", "G", "T"][power]}${unit}`;
}

/**
 * The section is open from the start if something keeps growing.
 * @param {{resources: Record<string, number[]>, nodes: number, result?: {growth?: object[]}}} data
 */
export function resourcePlots({resources, nodes, result}) {
  if (new Set(resources.at).size < 2) return null;
  const shown = kResources.filter(({name}) => resources[name].some((value) => value >= 0));
  const looks = Array.from({length: nodes}, (_, i) => kLooks[i % kLooks.length]);
  const grid = element("div.curves");
  /** @type {uPlot[]} */
  let plots = [];
  function draw() {
    if (!box.open) return;
    const palette = /** @type {Record<string, string>} */ (colours);
    const axis = {stroke: palette.soft, font: `10px ${kFont}`, grid: {stroke: palette.line, width: 1}, ticks: {show: false}};
    const cells = shown.map(({title}) => element("div", element("b", title)));
    for (const plot of plots) plot.destroy();
    fill(grid, cells);
    plots = shown.map(({name, unit}, i) => new uPlot({
      width: cells[i].clientWidth, height: 140, cursor: {show: false}, legend: {show: false},
      scales: {x: {time: false}, y: {range: (_, __, most) => [0, Math.max(4, most * 1.1)]}},
      axes: [{...axis, size: 24, values: (_, splits) => splits.map((value) => `${value} s`)},
        {...axis, size: 60, space: 24, incrs: kWholeSteps, values: (_, splits) => splits.map((value) => amount(value, unit))}],
      series: [{}, ...looks.map(({colour, dash}) => ({stroke: palette[colour], dash, width: 1.5, points: {size: 3}}))],
    }, curves(resources, name, nodes), cells[i]));
  }
  const legend = looks.map(({colour, sign}, i) => element("span", element("i", {style: `color:var(--${colour})`, "aria-hidden": true}, sign), `n${i + 1}`));
  const box = element("details.card.resources", {ontoggle: draw}, element("summary", "Resources of each node"), element("p.legend", legend), grid);
  box.open = Boolean(result?.growth);
  onTheme(draw);
  addEventListener("resize", whenQuiet(draw));
  return box;
}
