// SPDX-License-Identifier: Apache-2.0
// The layers of the timeline. Each draws on a Frame, and takes time in proportion to the pixels that
// it covers, not to the length of the run.

import {kKinds} from "./density.js";
import {citedOperations, kAxis, kBand, kLeft, kOverview} from "./frame.js";
import {item, kLeader, kOk, kRoles, same} from "./model.js";
import {lowerBound, search} from "./table.js";
import {colours} from "./theme.js";
import {clock} from "./view.js";

const kHalf = 8;  // of the height of a node's bar

export function overview(f) {
  const {run} = f;
  const x = (time) => kLeft + Math.max(0, Math.min(1, time / run.duration)) * (f.width - kLeft - 2);
  const bar = (colour, {from, to}, y, height, alpha) => f.box(colour, x(from), y, Math.max(2, x(to) - x(from)), height, alpha);
  bar("lane", {from: 0, to: Infinity}, 5, 14, 0.6);
  for (const fault of run.faults) bar("bad", fault, 7, 3, 0.6);
  for (const spans of run.roles) for (const span of spans) if (span.role === kLeader) bar("leader", span, 13, 3, 0.8);
  for (const {at} of run.violations.slice(0, 1)) bar("bad", {from: at, to: at}, 2, 20);
  Object.assign(f.c, {strokeStyle: colours.ink, lineWidth: 1}).strokeRect(Math.round(x(f.from)) + 0.5, 4.5, Math.round(x(f.to) - x(f.from)) + 1, 15);
}

export function axis(f) {
  const power = 10 ** Math.floor(Math.log10(f.perPixel * 80));
  const step = [1, 2, 5, 10].map((n) => n * power).find((n) => n >= f.perPixel * 80);
  for (let at = Math.max(0, Math.ceil(f.from / step) * step); at <= Math.min(f.to, f.run.duration); at += step) {
    f.box("line", Math.round(f.x(at)), kOverview + 5, 1, f.height);
    f.text("soft", `${clock(at, Math.max(0, 6 - Math.floor(Math.log10(step))))} s`, f.x(at) + 5, kOverview + 12);
  }
}

// A column for each part of the view, as high as its number of faults.
function faultCounts(f) {
  const step = 2 ** Math.ceil(Math.log2(f.perPixel * 30));
  const columns = new Map();
  for (const {from} of f.run.faults) columns.set(Math.floor(from / step), (columns.get(Math.floor(from / step)) ?? 0) + 1);
  const most = Math.max(...columns.values());
  for (const [column, count] of columns) {
    const span = {from: column * step, to: (column + 1) * step};
    if (!f.sees(span)) continue;
    const [[x, width], height] = [f.across(span), (f.top - kAxis - kBand - 4) * count / most];
    f.box("bad", x, f.top - 4 - height, width - 1, height, 0.25);
    f.text("ink", String(count), x + 4, f.top - 12, width - 4);
  }
  f.text("soft", "Zoom in for single steps and faults", kLeft + 6, kAxis + kBand / 2);
}

export function faults(f) {
  if (f.isCrowded) return faultCounts(f);
  const {marks} = f.run;
  let end = f.width;
  for (let row = search(marks.length, (i) => marks[i].at, f.to) - 1; row >= 0 && end > kLeft; row--) {
    const x = Math.max(kLeft, f.x(marks[row].at));
    if (!["step", "finishing"].includes(marks[row].event) || end - x < 2) continue;
    f.box("soft", x, kAxis + 4, 1, kBand - 8);
    f.text("soft", marks[row].text.replace(/^step \d+: /, ""), x + 5, kAxis + kBand / 2, end - x - 10);
    f.segments.push([x, kAxis + kBand / 2, end, kAxis + kBand / 2, item("marks", row)]);
    end = x;
  }
  const ends = [];
  for (let i = f.run.faults.length - 1; i >= 0; i--) {
    const fault = f.run.faults[i];
    if (!f.sees(fault)) continue;
    const [[x, width], y] = [f.across(fault), kAxis + kBand * (1 + f.bands[i])];
    if (fault.nodes.length < f.run.nodes.length) for (const node of fault.nodes) f.box("bad", x, f.y(node) - f.lane / 2, width, f.lane, 0.05);
    f.box("bad", x, y + 1, width, kBand - 2, 0.17);
    f.box("bad", f.x(fault.from), y + 1, 2, kBand - 2);
    // A part of a list of nodes would mislead.
    const [text, room] = [fault.text.replace(/ 'fault-\d+'/, ""), (ends[f.bands[i]] ?? f.width) - x - 10];
    f.text("ink", f.c.measureText(text).width <= room ? text : fault.fault, x + 6, y + kBand / 2, room);
    f.segments.push([x, y + kBand / 2, x + width, y + kBand / 2, item("marks", fault.row)]);
    ends[f.bands[i]] = x;
  }
}

// A kind that reports no terms has term 0 throughout.
export function labelOf({role, term}, width) {
  if (!term) return kRoles[role];
  return width > 150 ? `${kRoles[role]}, term ${term}` : width > 64 ? `term ${term}` : `t${term}`;
}

export function lanes(f) {
  for (const node of f.run.nodes) {
    const y = f.y(node);
    f.line("lane", [Math.max(kLeft, f.x(0)), y, Math.min(f.width, f.x(Infinity)), y], 2, [2, 4]);
    const lives = f.run.lives[node].filter((life) => f.sees(life));
    for (const [x, width] of lives.map((life) => f.across(life))) f.box("lane", x, y - kHalf, width, 2 * kHalf);
    for (const span of f.run.roles[node].filter((one) => f.sees(one))) {
      const [x, width] = f.across(span);
      if (span.role) f.box(span.role === kLeader ? "leader" : "candidate", x, y - kHalf, width, 2 * kHalf, [0, 0.25, 0.5, 1][span.role]);
      if (f.isCrowded) continue;
      f.box("card", f.x(span.from), y - kHalf, 1, 2 * kHalf);
      f.text(span.role === kLeader ? "card" : "ink", labelOf(span, width), x + 7, y, width - 9);
    }
    let free = -Infinity;  // in a crash loop, only some restarts have room for a label
    for (const {from, to, inc, end} of lives) {
      if (f.isCrowded) {
        if (end !== undefined) f.box("bad", f.x(to), y - kHalf - 6, 1, 5);
        continue;
      }
      const left = f.x(from) - 2 - f.c.measureText(`#${inc}`).width;
      if (inc > 1 && left > free) {
        f.text("good", `#${inc}`, left, y - kHalf - 6);
        free = f.x(from) + 8;
      }
      if (end === undefined) continue;
      f.cross(f.x(to), y, 6, 2.5);
      f.points.push([f.x(to), y, item("marks", end)]);
    }
    commits(f, node);
  }
}

// A line under the bar wherever the commit index rises.
function commits(f, node) {
  const [rows, {commit_index}] = [f.run.byNode[node], f.run.events];
  const at = (x) => commit_index[rows[f.run.latest(node, f.time(x))]] ?? 0;
  for (let x = kLeft, start = x, last = at(x); x < f.width + 2; x += 2) {
    const next = x < f.width ? at(x + 2) : last;
    if (next <= last) {
      if (x > start) f.box("good", start, f.y(node) + kHalf, x - start, 3);
      start = x + 2;
    }
    last = next;
  }
}

// A lost message ends before it crosses a lane, where it would seem to start.
function endsOf(f, row) {
  const {src, dst, at} = f.run.messages;
  const side = Math.sign(dst[row] - src[row]);
  const way = Math.abs(dst[row] - src[row]);
  const length = f.run.isLost(row) ? f.lane * (0.3 + 0.4 * way / f.run.nodes.length) : f.lane * way - kHalf;
  return [f.x(at[row]), f.y(src[row]) + side * kHalf, f.x(f.run.endOf("messages", row)), f.y(src[row]) + side * length];
}
const kDashes = {dropped: [3, 3], corrupted: [3, 3], held: [1.5, 3], duplicated: [8, 3, 2, 3]};

function arrow(f, row, {alpha = 1, width = 1, head = true, ink = false}) {
  const ends = endsOf(f, row);
  const [x1, y1, x2, y2] = ends;
  const [{fate}, lost] = [f.run.fateOf(row), f.run.isLost(row)];
  const colour = lost ? "bad" : ink ? "ink" : fate === "delivered" ? "soft" : "late";
  f.c.globalAlpha = fate === "delivered" ? alpha : Math.min(1, alpha + 0.3);
  f.line(colour, ends, width, kDashes[fate]);
  const corner = (turn) => [Math.cos, Math.sin].map((part) => -(5 + 2 * width) * part(Math.atan2(y2 - y1, x2 - x1) + turn));
  if (lost) f.cross(x2, y2, 3, width + 0.3);
  else if (head) f.polygon(colour, x2, y2, [[0, 0], corner(-0.4), corner(0.4)]);
  f.c.globalAlpha = 1;
  f.segments.push([...ends, item("messages", row)]);
}

// `longest` is the longest way of a message. Returns whether the messages are too dense for arrows.
export function messages(f, density, longest) {
  const dense = density.between(f.from, f.to, 2 * f.perPixel);
  const count = dense.counts.reduce((sum, one) => sum + one, 0);
  if (count > Math.max(400, (f.width - kLeft) / 2)) {
    heat(f, density, dense);
    return true;
  }
  const {at, took} = f.run.messages;
  const style = {alpha: count > 200 ? 0.25 : count > 60 ? 0.4 : 0.7, head: count < 200};
  for (let row = lowerBound(at, f.to) - 1, left = 2000; at[row] >= f.from - longest && left > 0; row--) {
    if ((took[row] >= 0 && at[row] + took[row] < f.from) || !f.filter.message(row)) continue;
    arrow(f, row, style);
    left--;
  }
  return false;
}

// Under each sender, a stripe for each receiver.
let sheet;
function heat(f, {stride, perNode}, {from, width, columns, counts}) {
  const image = new ImageData(columns, stride / kKinds);
  const shades = ["soft", "late", "bad"].map((name) => [1, 3, 5].map((at) => parseInt(colours[name].slice(at, at + 2), 16)));
  const most = counts.reduce((a, b) => Math.max(a, b), 1);
  for (let at = 0; at < counts.length; at += kKinds) {
    const sum = counts[at] + counts[at + 1] + counts[at + 2];
    if (!sum) continue;
    const kind = counts[at + 2] ? 2 : counts[at + 1] ? 1 : 0;
    const pixel = 4 * ((at % stride) / kKinds * columns + Math.floor(at / stride));
    image.data.set(shades[kind], pixel);
    image.data[pixel + 3] = kind === 2 ? 255 : 50 + 150 * Math.sqrt(sum / most);
  }
  sheet ??= document.createElement("canvas");
  Object.assign(sheet, {width: image.width, height: image.height}).getContext("2d").putImageData(image, 0, 0);
  f.c.imageSmoothingEnabled = false;
  const pitch = Math.max(2, Math.min(8, Math.floor((f.lane - 33) / perNode)));
  for (let link = 0; link < image.height; link++) {
    const y = f.y(Math.floor(link / perNode) + 1) + kHalf + 5 + (link % perNode) * pitch;
    f.c.drawImage(sheet, 0, link, columns, 1, f.x(from), y, columns * width / f.perPixel, pitch - 1);
  }
}

const kDiamond = [[0, -5], [5, 0], [0, 5], [-5, 0]];
const square = (f, x, y) => f.box("late", x - 3.5, y - 3.5, 7, 7);
const wedge = (f, x, y) => f.polygon("bad", x, y, [[-5, -4], [5, -4], [0, 5]]);
function hollow(f, x, y) {
  f.polygon("bad", x, y, kDiamond);
  f.polygon("card", x, y, kDiamond.map(([dx, dy]) => [dx * 0.55, dy * 0.55]));
}
const kGlyphs = {
  timed_out: (f, x, y) => f.circle("candidate", "card", x, y, 4.5, 1),
  vote_granted: (f, x, y) => f.polygon("leader", x, y, kDiamond),
  recovered: (f, x, y) => f.polygon("good", x, y, [[0, -5], [7, 0], [0, 5]]),
  snapshot_taken: square, snapshot_installed: square, log_truncated: wedge, vote_denied: hollow, refused: hollow,
};
const tick = (f, x, y) => f.box("soft", x - 0.5, y, 1, 6, 0.7);
const eventY = (f, row) => f.y(f.run.events.node[row]) - kHalf - 6;

export function events(f) {
  if (f.isCrowded && !f.filter.text) return;
  const {notable, events: {at, node}} = f.run;
  const [first, end] = [lowerBound(at, f.from), lowerBound(at, f.to)];
  const all = end - first <= (f.filter.text ? 10 : 1) * f.width ? Array.from({length: end - first}, (_, i) => first + i) : [];
  const shown = notable.slice(lowerBound(notable, first), lowerBound(notable, end));
  const glyphOf = (row) => kGlyphs[f.run.kindOf(row)] ?? tick;
  // Where events share a pixel, a timeout lies on top, and a tick at the bottom.
  const rank = (row) => glyphOf(row) === tick ? 0 : glyphOf(row) === kGlyphs.timed_out ? 2 : 1;
  const pixels = new Map();
  for (const row of [...all, ...shown.sort((a, b) => rank(a) - rank(b))]) {
    if (!f.filter.event(row)) continue;
    const key = Math.round(f.x(at[row])) * 128 + node[row];
    pixels.delete(key);
    pixels.set(key, row);
  }
  for (const row of pixels.values()) {
    glyphOf(row)(f, f.x(at[row]), eventY(f, row));
    f.points.push([f.x(at[row]), eventY(f, row), item("events", row)]);
  }
}

// An operation that did not succeed is taller.
function operationBar(f, row, colour, share, alpha) {
  const span = f.run.spanOf(item("operations", row));
  if (!f.sees(span)) return;
  const [[x, width], y] = [f.across(span), f.clientY[f.run.operations.client[row]]];
  f.box(colour, x, y - f.client * share / 2, width, f.client * share, alpha);
  f.segments.push([x, y, x + width, y, item("operations", row)]);
}
// `unsuccessful` lists the rows that are drawn at any zoom.
export function operations(f, unsuccessful) {
  const {at, outcome} = f.run.operations;
  const sees = (row) => f.sees({from: at[row], to: f.run.endOf("operations", row)});
  const gap = f.perPixel * Math.max(3, f.rowY.size / 3);
  for (const rows of f.run.byClient) {
    const open = (time) => search(rows.length, (i) => at[rows[i]], time) - 1;
    for (let i = Math.max(0, open(f.from)); at[rows[i]] <= f.to; i = Math.max(i + 1, open(at[rows[i]] + gap))) {
      if (outcome[rows[i]] === kOk) operationBar(f, rows[i], "good", 0.4, 0.55);
    }
  }
  for (const row of unsuccessful.filter(sees).slice(-3000)) operationBar(f, row, outcome[row] === 2 ? "bad" : "candidate", 0.7, 0.6);
}

// The label goes beside a bar that is too short for it.
function labelledBar(f, one, y, colour, label, mayOverflow = true) {
  const span = one.span ?? f.run.spanOf(one);
  if (!f.sees(span)) return;
  const [x, width] = f.across(span);
  const size = f.c.measureText(label).width;
  f.box(colour, x, y - kHalf, Math.max(3, width - 1), 2 * kHalf, width < 8 ? 0.9 : 0.25);
  f.segments.push([x, y, x + width, y, one]);
  const [before, after] = [x - kLeft - 6, f.width - x - width - 8];
  if (size < width - 10 || !mayOverflow || width > Math.max(before, after)) f.text("ink", label, x + 5, y, width - 10);
  else if (after > Math.min(size, before)) f.text("ink", label, x + width + 6, y, after);
  else f.text("ink", label, Math.max(kLeft, x - size - 6), y, before);
}

export function tests(f) {
  const tones = {passed: "good", failed: "bad", skipped: "soft"};
  for (const span of f.run.tests) labelledBar(f, {...item("marks", span.row), span}, f.testsY, tones[span.outcome], span.label, false);
}

function pointOf(f, one) {
  if (one.table === "marks" && f.run.marks[one.row].what === "case_ended") return [f.x(f.run.spanOf(one).to), f.testsY];
  const [{table, row}, x] = [one, f.x(f.run.timeOf(one))];
  if (table === "events") return [x, eventY(f, row)];
  if (table === "operations") return [x, f.clientY[f.run.operations.client[row]]];
  if (table === "messages") return endsOf(f, row).slice(2);
  const band = f.bands[f.run.faults.findIndex((fault) => fault.row === row)] ?? -1;
  return [x, f.run.marks[row].node ? f.y(f.run.marks[row].node) : kAxis + kBand * (1.5 + band)];
}

export function chain(f, items, selected) {
  for (const one of items) {
    if (one.table === "messages") arrow(f, one.row, {width: 1.8, ink: true});
    else if (one.table === "events" && !same(one, selected)) f.circle(null, "ink", ...pointOf(f, one), 6, 1);
    if (same(one, selected)) f.circle(null, "ink", ...pointOf(f, one), 8, 2);
  }
}

// The proof has the numbers of the list above the timeline.
export function violation(f, {proof, wrong, at}) {
  citedOperations({proof}).forEach((one, i) =>
    labelledBar(f, one, f.citedY + i * (kBand + 4), same(one, wrong) ? "bad" : "leader", `${proof.indexOf(one) + 1}. ${f.run.sentenceOf(one)}`));
  if (proof.length) f.box("bad", f.x(at) - 1, kAxis, 2, f.height);
  f.font(10, 700);
  f.c.textAlign = "center";
  const taken = [];
  proof.forEach((one, i) => {
    if (one.table === "operations") operationBar(f, one.row, "bad", 0.8, 1);
    const [x, y] = pointOf(f, one);
    if (x < kLeft || x > f.width) return;
    const step = x > f.width / 2 ? -18 : 18;
    let label = x + step;
    while (taken.some(([a, b]) => Math.hypot(a - label, b - y) < 16)) label += step;
    taken.push([label, y]);
    f.line("bad", [x, y, label, y - 10]);
    f.circle("bad", "card", label, y - 10, 8);
    f.text("card", String(i + 1), label, y - 10);
    f.points.push([label, y - 10, one]);
  });
  f.c.textAlign = "left";
}

export function names(f) {
  f.box("card", 0, 0, kLeft, f.height);
  f.font(13, 600);
  for (const node of f.run.nodes) f.text("ink", `n${node}`, 12, f.y(node));
  f.font(10);
  f.text("soft", "run", 12, 12);
  f.text("soft", "steps", 12, kAxis + kBand / 2);
  if (f.run.faults.length) f.text("soft", "faults", 12, kAxis + kBand * 1.5);
  if (f.run.tests.length) f.text("soft", "tests", 12, f.testsY);
  if (f.citedY < f.height) f.text("soft", "cited", 12, f.citedY);
  if (f.client < 10) f.text("soft", "clients", 12, f.bottom + 14);
  else f.rowY.forEach((y, name) => f.text("soft", name, 12, y, kLeft - 14));
}
