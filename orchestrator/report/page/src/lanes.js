// SPDX-License-Identifier: Apache-2.0
// Paints the picture of a workload: bars and marks in lanes, and arrows between them.

import {kLeft, kOverview} from "./frame.js";
import {lowerBound} from "./table.js";
import {colours} from "./theme.js";

/**
 * @typedef {import("./frame.js").Frame & {c: CanvasRenderingContext2D, width: number, height: number, from: number, to: number}} Frame
 * @typedef {Record<"lane" | "at" | "took" | "tone" | "line", ArrayLike<number>> & {count: number, label: {at(row: number): string}}} Shapes
 * @typedef {{from: number, to: number, label: string}} Arrow
 * @typedef {{name: string, y: number, hasHeading: boolean, rows: number[]}} Lane
 */

// In the order of the column `tone`. A sign repeats what the colour says.
export const kTones = [
  {name: "plain", colour: "soft", sign: "·"}, {name: "good", colour: "good", sign: "▮"}, {name: "open", colour: "candidate", sign: "○"},
  {name: "documented", colour: "late", sign: "◆"}, {name: "wrong", colour: "bad", sign: "×"}];
const [kPlain, kGood, kOpen, kDocumented, kWrong] = kTones.keys();
const kLane = 20;
const kHeading = 16;
const kLongestName = 10;  // that fits to the left of its lane
const kLongestIntruder = 32;
const kHalf = 6;  // of the height of a bar

export const isNotable = (/** @type {number} */ tone) => tone >= kDocumented;

/**
 * The rows of a lane are in the order of painting: the most important tone comes last.
 * @param {string[]} names
 * @param {Shapes} shapes
 * @param {Arrow[]} arrows
 * @returns {{lanes: Lane[], height: number}}
 */
export function layOutLanes(names, shapes, arrows) {
  let bottom = kOverview + 24;
  const hasHeading = names.some((name) => name.length > kLongestName);
  const lanes = names.map((name, i) => {
    // The label of an arrow needs room between two lanes.
    bottom += kLane + (hasHeading || arrows.some(({from}) => shapes.lane[from] === i - 1) ? kHeading : 0);
    return {name, y: bottom - kLane / 2, hasHeading, rows: /** @type {number[]} */ ([])};
  });
  const {lane, tone, at} = shapes;
  for (let row = 0; row < shapes.count; row++) lanes[lane[row]].rows.push(row);
  for (const {rows} of lanes) rows.sort((a, b) => tone[a] - tone[b] || at[a] - at[b]);
  return {lanes, height: bottom + 8};
}

/** @type {(f: Frame, tone: number, x: number, y: number) => void} */
function paintSign(f, tone, x, y) {
  const {colour} = kTones[tone];
  if (tone === kWrong) f.cross(x, y, 4.5, 2);
  else if (tone === kDocumented) f.polygon(colour, x, y, [[0, -6], [5, 0], [0, 6], [-5, 0]]);
  else if (tone === kOpen) f.circle("card", colour, x, y, 3);
  else if (tone === kGood) f.box(colour, x - 1, y - kHalf, 2, 2 * kHalf);
  else f.box(colour, x - 1, y - 1.5, 2, 3);
}

/**
 * Paints each tone once per pixel, and the labels for which there is room.
 * @param {Frame} f
 * @param {Lane} lane
 * @param {Shapes} shapes
 */
export function paintLane(f, {y, rows}, {at, took, tone, label}) {
  /** @type {{row: number, x: number, width: number}[]} */
  const painted = [];
  f.line("line", [kLeft, y, f.width, y]);
  for (const row of rows) {
    const span = {from: at[row], to: at[row] + took[row]};
    if (!f.sees(span)) continue;
    const [x, width] = f.across(span);
    const last = painted.at(-1);
    if (last && tone[last.row] === tone[row] && x + width < last.x + last.width + 1 && width < 2) continue;
    painted.push({row, x, width});
    if (took[row] > 0) f.box(kTones[tone[row]].colour, x, y - kHalf, width, 2 * kHalf, tone[row] === kPlain ? 0.2 : 0.35);
    paintSign(f, tone[row], f.x(span.from), y);
    if (width > 8) f.segments.push([x, y, x + width, y, row]);
    f.points.push([x, y, row]);
  }
  const starts = Float64Array.from(painted, ({x}) => x).sort();
  /** @type {number[][]} */
  const taken = [];
  for (const {row, x, width} of painted.sort((a, b) => tone[b.row] - tone[a.row])) {
    // A short label of a violation may hide other shapes, and that of a bar its marks.
    const intrudes = isNotable(tone[row]) && label.at(row).length <= kLongestIntruder;
    const free = Math.max(width, isNotable(tone[row]) ? 0 : (starts[lowerBound(starts, x + 0.01)] ?? f.width) - x) - 10;
    const room = intrudes ? Infinity : free;
    const text = room > 6 && taken.length < 200 ? label.at(row) : "";
    const size = f.c.measureText(text).width;
    const left = Math.min(x + (tone[row] >= kOpen ? 8 : 4), f.width - size - 2);
    if (!text || size > room || taken.some(([from, to]) => from < left + size + 12 && left < to + 12)) continue;
    taken.push([left, left + size]);
    if (size > free) f.box("card", left - 2, y - kHalf, size + 4, 2 * kHalf, 0.85);
    f.text("ink", text, left, y);
  }
}

/**
 * Arrows that point down bend to the right and the others to the left, so a cycle is a loop at any zoom.
 * @param {Frame} f
 * @param {Arrow} arrow
 * @param {Lane[]} lanes
 * @param {Shapes} shapes
 */
export function paintArrow(f, arrow, lanes, {lane, at, took, tone}) {
  const side = Math.sign(lane[arrow.to] - lane[arrow.from]);
  const [[x1, y1], [x2, y2]] = [arrow.from, arrow.to].map((row) => [f.x(at[row] + (side > 0 ? took[row] : 0)) + 6 * side, lanes[lane[row]].y]);
  const bend = (side > 0 ? Math.max(x1, x2) : Math.min(x1, x2)) + 36 * side;
  const {colour} = kTones[tone[arrow.from]];
  const {c} = f;
  Object.assign(c, {strokeStyle: /** @type {Record<string, string>} */ (colours)[colour], lineWidth: 1.5}).beginPath();
  c.moveTo(x1, y1);
  c.bezierCurveTo(bend, y1, bend, y2, x2, y2);
  c.stroke();
  f.polygon(colour, x2, y2, [[0, 0], [8 * side, -4], [8 * side, 4]]);
  const size = c.measureText(arrow.label).width;
  const left = (x1 + x2 + 6 * bend) / 8 + (side > 0 ? 8 : -8 - size);
  f.box("card", left - 2, (y1 + y2) / 2 - 7, size + 4, 14, 0.85);
  f.text(colour, arrow.label, left, (y1 + y2) / 2);
}

/** @type {(f: Frame, lanes: Lane[]) => void} */
export function paintNames(f, lanes) {
  f.box("card", 0, 0, kLeft, f.height);
  for (const {name, y, hasHeading} of lanes) f.text(hasHeading ? "ink" : "soft", name, 8, hasHeading ? y - kHeading : y, hasHeading ? f.width - 16 : Infinity);
}
