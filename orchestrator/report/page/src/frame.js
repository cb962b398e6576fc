// SPDX-License-Identifier: Apache-2.0
// One frame of the timeline: where things are, how shapes are drawn, and which item is at a point.

import KDBush from "kdbush";

import {colours, kFont} from "./theme.js";

export const kLeft = 56;
export const kOverview = 22;  // height of the strip that shows the whole run
export const kAxis = kOverview + 22;
export const kBand = 19;  // height of a fault

export const citedOperations = ({proof}) => proof.filter(({table}) => table === "operations").slice(-8);

// The vertical layout of a run.
export function layOut(run, leastBands) {
  const ends = [];
  const bands = run.faults.map(({from, to}) => {
    const free = ends.findIndex((end) => end < from);
    const band = free >= 0 ? free : Math.min(ends.length, 5);
    ends[band] = Math.max(to, from + run.duration / 40);
    return band;
  });
  const top = kAxis + kBand * (1 + Math.max(leastBands, ends.length)) + 4;
  const lane = run.nodes.length > 9 ? 30 : run.nodes.length > 3 ? 56 : 76;
  const bottom = top + run.nodes.length * lane;
  // The clients of steps, such as agree.1 and agree.2, share a row.
  const names = run.data.clients.map((name) => name.split(".")[0]);
  const clients = [...new Set(names)].sort(new Intl.Collator("en", {numeric: true}).compare);
  const client = Math.min(12, 132 / clients.length);
  const rowY = new Map(clients.map((name, i) => [name, bottom + 8 + (i + 0.5) * client]));
  // Below the clients come the tests, and a row for each operation that a violation cites.
  const testsY = bottom + 16 + clients.length * client + kBand / 2;
  const citedY = testsY + (run.tests.length ? kBand + 4 : 0);
  const cited = Math.max(0, ...run.violations.map((violation) => citedOperations(violation).length));
  return {bands, top, lane, bottom, client, rowY, testsY, citedY, clientY: names.map((name) => rowY.get(name)),
    height: Math.ceil(citedY - kBand / 2 + cited * (kBand + 4))};
}

export class Frame {
  points = [];    // [x, y, item]
  segments = [];  // [x1, y1, x2, y2, item]
  constructor(context, width, layout, {run, view, filter}) {
    Object.assign(this, layout, {c: context, width, run, filter, from: view.from, to: view.to});
    this.perPixel = view.span / (width - kLeft);
    // Faults and restarts then have no room for their labels, and are counted instead.
    this.isCrowded = run.faults.filter((fault) => this.sees(fault)).length > width / 30;
  }
  x(time) { return kLeft + (Math.min(time, this.run.duration) - this.from) / this.perPixel; }
  time(x) { return this.from + (x - kLeft) * this.perPixel; }
  y(node) { return this.top + (node - 0.5) * this.lane; }
  sees({from, to}) { return Math.min(to, this.run.duration) >= this.from && from <= this.to; }
  // The left edge and the width of the visible part of a span. Precondition: sees() it.
  across({from, to}) {
    const x = Math.max(kLeft, this.x(from));
    return [x, Math.max(1.5, Math.min(this.width, this.x(to)) - x)];
  }

  box(colour, x, y, width, height, alpha = 1) {
    this.c.globalAlpha = alpha;
    this.c.fillStyle = colours[colour];
    this.c.fillRect(x, y, width, height);
    this.c.globalAlpha = 1;
  }
  line(colour, ends, width = 1, dash = []) {
    const {c} = this;
    const visible = clipped(ends, -width, this.width + width);
    if (!visible) return;
    const [x1, y1, x2, y2] = visible;
    Object.assign(c, {strokeStyle: colours[colour], lineWidth: width}).setLineDash(dash);
    c.beginPath();
    c.moveTo(x1, y1);
    c.lineTo(x2, y2);
    c.stroke();
    c.setLineDash([]);
  }
  // `corners` count from x and y.
  polygon(colour, x, y, corners) {
    this.c.fillStyle = colours[colour];
    this.c.beginPath();
    for (const [dx, dy] of corners) this.c.lineTo(x + dx, y + dy);
    this.c.fill();
  }
  circle(inside, edge, x, y, radius, width = 1.5) {
    const {c} = this;
    c.beginPath();
    c.arc(x, y, radius, 0, 7);
    if (inside) Object.assign(c, {fillStyle: colours[inside]}).fill();
    Object.assign(c, {strokeStyle: colours[edge], lineWidth: width}).stroke();
  }
  cross(x, y, size, width) {
    for (const side of [size, -size]) this.line("bad", [x - side, y - size, x + side, y + size], width);
  }
  font(size, weight = 400) { this.c.font = `${weight} ${size}px ${kFont}`; }
  // Shortens the text to `room` pixels, or leaves it out.
  text(colour, text, x, y, room = Infinity) {
    if (room < 12) return;
    const width = this.c.measureText(text).width;
    const fits = Math.floor(text.length * room / width) - 2;
    if (width > room && fits < 4) return;
    this.c.fillStyle = colours[colour];
    this.c.fillText(width > room ? `${text.slice(0, fits)}…` : text, x, y + 0.5);
  }

  // The item that was drawn nearest to the point; null if none is near.
  itemAt(x, y) {
    if (!this.index) {
      this.index = new KDBush(this.points.length);
      for (const point of this.points) this.index.add(point[0], point[1]);
      this.index.finish();
    }
    const nearest = (shapes, distance) => shapes.reduce((best, one) => distance(one) <= (best ? distance(best) : 8) ? one : best, null)?.at(-1);
    const near = this.index.within(x, y, 8).sort((a, b) => a - b).map((i) => this.points[i]);
    return nearest(near, (point) => Math.round(Math.hypot(point[0] - x, point[1] - y) / 3)) ??
      nearest(this.segments, (segment) => fromSegment(segment, x, y)) ?? null;
  }
}

// The part of a line between two verticals, or null. A browser computes each dash, even far beyond the canvas.
export function clipped([x1, y1, x2, y2], left, right) {
  if (Math.max(x1, x2) < left || Math.min(x1, x2) > right) return null;
  return [[x1, y1], [x2, y2]].flatMap(([x, y]) => {
    const inside = Math.max(left, Math.min(right, x));
    return [inside, inside === x ? y : y1 + (y2 - y1) * (inside - x1) / (x2 - x1)];
  });
}

function fromSegment([x1, y1, x2, y2], x, y) {
  const length = (x2 - x1) ** 2 + (y2 - y1) ** 2 || 1;
  const share = Math.max(0, Math.min(1, ((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / length));
  return Math.hypot(x1 + share * (x2 - x1) - x, y1 + share * (y2 - y1) - y);
}
