// SPDX-License-Identifier: Apache-2.0
// The picture of a set, of transactions, locks, watches or replicas, on the time axis of the timeline.

import {button, element, fill, oncePerFrame} from "./dom.js";
import {Frame, kLeft, kOverview} from "./frame.js";
import {isNotable, kTones, layOutLanes, paintArrow, paintLane, paintNames} from "./lanes.js";
import {axis} from "./paint.js";
import {readTable} from "./table.js";
import {onTheme} from "./theme.js";
import {clock} from "./view.js";

/**
 * @typedef {import("./lanes.js").Frame} LaneFrame
 * @typedef {import("./model.js").Run & {faults: {from: number, to: number}[], lives: {to: number, end?: number}[][]}} Run
 * @typedef {{run: Run, view: import("./view.js").View, filter: unknown, select(one: unknown): void}} Panel
 */

export class WorkloadPicture {
  /** @type {?LaneFrame} */
  frame = null;

  /**
   * @param {Panel} panel whose run has this picture
   * @param {"workload" | "replicas"} field
   */
  constructor(panel, field = "workload") {
    const {title, legend, lanes, arrows, shapes} = panel.run.data[field];
    this.panel = panel;
    /** @type {string[]} the log that has the lines of each lane */
    this.files = lanes.map((/** @type {string} */ lane) => field === "replicas" ? `nodes/${lane}.jsonl` : "history.jsonl");
    this.shapes = /** @type {import("./lanes.js").Shapes} */ (readTable(shapes));
    /** @type {import("./lanes.js").Arrow[]} */
    this.arrows = arrows;
    this.layout = layOutLanes(lanes, this.shapes, arrows);
    // The picture has no strip for the whole run above its axis.
    this.canvas = element("canvas", {role: "img", "aria-label": `${title}: ${lanes.join("; ")}`, style: `height:${this.layout.height - kOverview}px`});
    this.tip = element("div.tip", {hidden: ""});
    const used = new Set(Array.from(this.shapes.tone));
    const signs = kTones.map(({name, colour, sign}, tone) => used.has(tone) &&
      element("span", element("i", {style: `color:var(--${colour})`, "aria-hidden": true}, sign), legend[name]));
    const closeUp = [...used].some(isNotable) && button("Zoom to it", () => this.#closeUp());
    this.box = element(field === "replicas" ? "div.workload.replicas" : "div.workload", element("p.legend", element("b", title), signs, closeUp), element("div.picture", this.canvas, this.tip));
    const draw = oncePerFrame(() => this.#paint());
    panel.view.onChange(draw);
    onTheme(draw);
    new ResizeObserver(draw).observe(this.box);
    this.#listen();
  }

  // To the cycle, or else to the shapes of the gravest tone.
  #closeUp() {
    const {at, took, tone, count} = this.shapes;
    const all = Array.from({length: count}, (_, row) => row);
    const gravest = all.reduce((most, row) => Math.max(most, tone[row]), 0);
    const rows = this.arrows.length ? this.arrows.map(({from}) => from) : all.filter((row) => tone[row] === gravest);
    const from = rows.reduce((first, row) => Math.min(first, at[row]), Infinity);
    const to = rows.reduce((last, row) => Math.max(last, at[row] + took[row]), 0);
    this.panel.view.centre((from + to) / 2, Math.max(this.arrows.length ? 0 : 2e5, 2 * (to - from)));
  }

  #paint() {
    const {canvas, panel, shapes, layout: {lanes, height}} = this;
    const width = canvas.clientWidth;
    if (width <= kLeft) return;
    Object.assign(canvas, {width: Math.round(width * devicePixelRatio), height: Math.round((height - kOverview) * devicePixelRatio)});
    const f = this.frame = /** @type {LaneFrame} */ (new Frame(canvas.getContext("2d"), width, {height}, panel));
    f.c.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, -kOverview * devicePixelRatio);
    f.c.textBaseline = "middle";
    f.box("card", 0, 0, width, height);
    f.font(11);
    for (const fault of panel.run.faults.filter((one) => f.sees(one))) {
      const [x, across] = f.across(fault);
      f.box("bad", x, 0, across, height, fault.to > fault.from ? 0.07 : 0.6);
    }
    for (const {to, end} of panel.run.lives.flat()) if (end !== undefined) f.line("bad", [f.x(to), 0, f.x(to), height], 1, [3, 3]);
    axis(f);
    for (const lane of lanes) paintLane(f, lane, shapes);
    for (const arrow of this.arrows) paintArrow(f, arrow, lanes, shapes);
    paintNames(f, lanes);
  }

  /** @param {MouseEvent} event */
  #rowAt({offsetX, offsetY}) {
    return offsetX < kLeft ? null : this.frame?.itemAt(offsetX, offsetY + kOverview) ?? null;
  }
  /** @param {number} row */
  #operationOf(row) { return this.panel.run.itemAt(`${this.files[this.shapes.lane[row]]}:${this.shapes.line[row]}`); }

  /** @param {MouseEvent} event */
  #hover(event) {
    const {tip, canvas, shapes, panel: {run}} = this;
    const row = this.#rowAt(event);
    tip.hidden = row === null;
    canvas.style.cursor = row === null ? "" : "pointer";
    if (row === null) return;
    const operation = this.#operationOf(row);
    fill(tip, element("b", clock(shapes.at[row])), " ", [shapes.label.at(row), operation && run.sentenceOf(operation)].filter(Boolean).join(": "));
    const x = Math.max(0, Math.min(event.offsetX + 12, canvas.clientWidth - tip.offsetWidth));
    tip.style.transform = `translate(${x}px, ${event.offsetY + 18}px)`;
  }

  #listen() {
    /** @type {HTMLCanvasElement} */
    const canvas = this.canvas;
    const {view} = this.panel;
    canvas.onpointermove = (event) => this.#hover(event);
    canvas.onpointerleave = () => this.tip.hidden = true;
    canvas.onclick = (event) => {
      const row = this.#rowAt(event);
      if (row !== null) this.panel.select(this.#operationOf(row));
    };
    canvas.ondblclick = ({offsetX}) => view.zoom(0.2, this.frame?.time(offsetX));
    canvas.addEventListener("wheel", (event) => {
      event.preventDefault();
      if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) view.pan((event.deltaX || event.deltaY) / 1000);
      else view.zoom(Math.exp(event.deltaY / 300), this.frame?.time(event.offsetX));
    }, {passive: false});
  }
}
