// SPDX-License-Identifier: Apache-2.0
// The figures of suite.html: a grid for each file of combinations, and a plot of the settings.

import {element} from "./dom.js";
import {caseUrl, failures, kOutcomes, remarks, row, soft, table} from "./suite_parts.js";
/** @import {Data} from "./suite_parts.js" */

/** @type {(outcome: string) => string} It repeats what the colour says. */
const signOf = (outcome) => "×?n✓–"[kOutcomes.indexOf(outcome)];
/** @type {(runs: Data[], outcome: string) => number} */
const among = (runs, outcome) => runs.filter((one) => one.outcome === outcome).length;

/** @param {Data[]} dimensions @param {Data[]} runs */
function grid(dimensions, runs) {
  const labels = dimensions.flatMap(({name, parts}, i) => [element("b", name),
    ...parts.map((/** @type {string} */ part) => {
      const own = runs.filter((one) => one.parts[i] === part);
      const failed = among(own, "failed");
      return element("span", part, failures(failed, failed + among(own, "passed")));
    })]);
  const columns = runs.map((one) => {
    let heading = 1;  // the row of the dimension's name; CSS counts from 1
    const rows = dimensions.map(({parts}, i) =>
      (heading += parts.length + 1) - parts.length + parts.indexOf(one.parts[i]));
    const title = `${one.outcome}: ${one.name}`;
    return {order: rows.map((at) => `${at}`.padStart(4)).join() + one.name, made: element("a",
      {href: caseUrl(one), "data-row": one.id, "data-outcome": one.outcome, title, "aria-label": title},
      rows.map((at) => element("i", {style: `grid-row: ${at}`}, signOf(one.outcome))))};
  }).sort((a, b) => a.order < b.order ? -1 : 1);
  return element("div.grid.scroll", {style: `--rows: ${labels.length}`},
    element("div.parts", labels), columns.map(({made}) => made));
}

/** @param {Data[]} files @param {Data[]} cases @param {(path: string) => string} short */
export function grids(files, cases, short) {
  // A file may have been edited during the runs, and then no longer has the parts.
  const shown = files.map(({file, dimensions}) => ({file, dimensions, runs: cases.filter((one) =>
    one.file === file && one.parts.length === dimensions.length &&
    one.parts.every((/** @type {string} */ part, /** @type {number} */ i) =>
      dimensions[i].parts.includes(part)))})).filter(({runs}) => runs.length > 1)
    .sort((a, b) => among(b.runs, "failed") - among(a.runs, "failed"));
  /** @type {(runs: Data[]) => string[]} */
  const outcomesOf = (runs) => kOutcomes.filter((outcome) => among(runs, outcome) > 0);
  return shown.length > 0 && [
    element("p.soft.key", "Each column is a run, with a mark at each of its parts.",
      outcomesOf(cases).map((outcome) =>
        element("span", {"data-outcome": outcome}, element("i", signOf(outcome)), ` ${outcome}`))),
    shown.map(({file, dimensions, runs}, number) => Object.assign(
      element("details.card", {id: `grid-${number + 1}`},
        element("summary", element("b", short(file)), " ",
          soft(outcomesOf(runs).map((outcome) => `${among(runs, outcome)} ${outcome}`).join(", "))),
        grid(dimensions, runs)),
      {open: shown.length === 1 || among(runs, "failed") + among(runs, "unknown") > 0}))];
}

/** @param {number} largest */
export function endOfAxis(largest) {
  if (largest <= 0) return 1;
  const power = 10 ** Math.floor(Math.log10(largest));
  const factor = [1, 2, 4, 6, 8].find((one) => one * power >= largest) ?? 10;
  return Number((factor * power).toPrecision(1));
}

/** @param {string} title @param {Data[]} settings @param {number} figure */
function plot(title, settings, figure) {
  /** @type {Data[]} */
  const all = settings.map((one) => ({...one, ...one.values[figure]}));
  const measured = all.filter(({mean}) => mean !== null);
  if (measured.length === 0) return false;
  const end = endOfAxis(Math.max(...measured.map(({mean, deviation}) => mean + deviation)));
  /** @type {(tag: string, from: number, to: number) => HTMLElement} */
  const bar = (tag, from, to) =>
    element(tag, {style: `left: ${100 * from / end}%; width: ${100 * (to - from) / end}%`});
  return element("figure.card", element("figcaption", title),
    all.map(({label, failures: failed, unfinished, runs, mean, deviation, text}) => [
      element("div", label, failures(failed, runs),
        unfinished > 0 && [" ", element("small", `${unfinished} of ${runs} ended early, and ${unfinished > 1 ? "are" : "is"} left out`)]),
      element(unfinished > 0 ? "span.track.partial" : "span.track", mean !== null && bar("i.mean", 0, mean),
        deviation > 0 && bar("i.spread", Math.max(mean - deviation, 0), mean + deviation)),
      element("output", mean === null ? "no figure" : text)]),
    element("span.axis", [0, end / 2, end].map((number) => element("span", `${number}`))));
}

/** @param {Data} comparison */
export function sideBySide({rows: [headings, ...rows], notes, figures, settings}) {
  if (!headings) return false;
  const plots = figures.map((/** @type {string} */ title, /** @type {number} */ i) => plot(title, settings, i));
  return [plots.some(Boolean) && element("div.figures", {tabindex: 0}, plots),
    table(headings, rows.map((/** @type {string[]} */ cells) => row(...cells))), remarks(notes)];
}
