// SPDX-License-Identifier: Apache-2.0
// The canvas of a panel: paints its layers, and turns the pointer into pans, zooms and selections.

import {Density} from "./density.js";
import {element, fill, oncePerFrame} from "./dom.js";
import {Frame, kAxis, kLeft, kOverview, layOut} from "./frame.js";
import {kOk} from "./model.js";
import * as paint from "./paint.js";
import {onTheme} from "./theme.js";
import {clock} from "./view.js";

const kLegend = [["candidate", "●", "timeout"], ["leader", "◆", "vote"], ["bad", "◇", "refusal"], ["good", "▬", "commit"],
  ["bad", "▼", "truncation"], ["late", "■", "snapshot"], ["good", "►", "start"], ["bad", "×", "lost, killed"],
  ["late", "──", "delayed"], ["late", "····", "held"], ["late", "─·─", "duplicated"]];

export class Timeline {
  draw = oncePerFrame(() => this.#paint());
  constructor(panel) {
    this.panel = panel;
    this.canvas = element("canvas", {tabindex: 0, role: "application",
      "aria-label": "Timeline. Arrow keys move, plus and minus zoom, n and p select events, b and f follow causes."});
    this.tip = element("div.tip", {hidden: ""});
    this.cursor = element("div.cursor", {hidden: "", style: `top:${kAxis}px`});
    this.stripes = element("span", "≡ messages per link: zoom in for arrows");
    this.box = element("div", element("div.picture", this.canvas, this.cursor, this.tip), element("p.legend",
      kLegend.map(([colour, sign, text]) => element("span", element("i", {style: `color:var(--${colour})`, "aria-hidden": true}, sign), text)), this.stripes));
    panel.view.onChange(this.draw);
    onTheme(this.draw);
    new ResizeObserver(this.draw).observe(this.box);
    this.#listen();
  }

  // Call it when the run or the filter has changed.
  load() {
    const {run, filter, live} = this.panel;
    this.layout = layOut(run, live ? 2 : 0);
    this.canvas.style.height = `${this.layout.height}px`;
    this.density = new Density(run, filter);
    this.longest = run.messages.took.reduce((most, took) => Math.max(most, took < 0 ? Infinity : took), 0);
    this.unsuccessful = [];
    run.operations.outcome.forEach((outcome, row) => outcome === kOk || this.unsuccessful.push(row));
    this.draw();
  }

  #paint() {
    const {canvas, panel, layout} = this;
    const width = canvas.clientWidth;
    if (!layout || width <= kLeft) return;
    const size = {width: Math.round(width * devicePixelRatio), height: Math.round(layout.height * devicePixelRatio)};
    if (canvas.width !== size.width || canvas.height !== size.height) Object.assign(canvas, size);
    const f = this.frame = new Frame(canvas.getContext("2d"), width, layout, panel);
    f.c.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    f.c.textBaseline = "middle";
    f.box("card", 0, 0, width, layout.height);
    f.font(11);
    paint.overview(f);
    paint.axis(f);
    paint.faults(f);
    this.stripes.style.visibility = paint.messages(f, this.density, this.longest) ? "" : "hidden";
    paint.lanes(f);
    paint.events(f);
    paint.operations(f, this.unsuccessful);
    paint.tests(f);
    if (panel.difference !== undefined) f.line("late", [f.x(panel.difference), kAxis, f.x(panel.difference), f.height], 2, [6, 4]);
    if (panel.violation) paint.violation(f, panel.violation);
    paint.chain(f, panel.chain, panel.selected);
    paint.names(f);
  }

  #hover({offsetX: x, offsetY: y}) {
    const {frame, panel, tip, cursor} = this;
    if (!frame || x < kLeft) return;
    const one = frame.itemAt(x, y);
    this.canvas.style.cursor = one || y < kOverview ? "pointer" : "grab";
    cursor.hidden = false;
    cursor.style.left = `${x}px`;
    panel.scrub(Math.max(0, Math.min(panel.run.duration, frame.time(x))));
    tip.hidden = !one;
    if (!one) return;
    fill(tip, element("b", clock(panel.run.timeOf(one))), " ", panel.run.sentenceOf(one));
    tip.style.transform = `translate(${Math.max(0, Math.min(x + 12, frame.width - tip.offsetWidth))}px, ${y + 18}px)`;
  }

  #listen() {
    const {canvas, panel, panel: {view}} = this;
    const pointers = new Map();  // their x
    const spread = () => Math.max(10, Math.max(...pointers.values()) - Math.min(...pointers.values()));
    const jump = (x) => view.centre((x - kLeft) / (this.frame.width - kLeft) * panel.run.duration);
    let [moved, inOverview] = [0, false];
    canvas.onpointerdown = ({pointerId, offsetX, offsetY}) => {
      pointers.set(pointerId, offsetX);
      canvas.setPointerCapture(pointerId);
      [moved, inOverview] = [0, offsetY < kOverview];
      this.tip.hidden = this.cursor.hidden = true;
      if (inOverview) jump(offsetX);
    };
    canvas.onpointermove = (event) => {
      if (!pointers.has(event.pointerId)) return this.#hover(event);
      const [before, by] = [spread(), event.offsetX - pointers.get(event.pointerId)];
      moved += Math.abs(by);
      pointers.set(event.pointerId, event.offsetX);
      if (inOverview) jump(event.offsetX);
      else if (pointers.size > 1) view.zoom(before / spread(), this.frame.time(Math.min(...pointers.values()) + spread() / 2));
      else if (moved > 3) view.pan(-by / (this.frame.width - kLeft));
    };
    canvas.onpointerup = ({pointerId, offsetX, offsetY}) => {
      if (pointers.delete(pointerId) && moved <= 3 && !inOverview) panel.select(this.frame.itemAt(offsetX, offsetY));
    };
    canvas.onpointercancel = ({pointerId}) => pointers.delete(pointerId);
    canvas.onpointerleave = () => {
      this.tip.hidden = this.cursor.hidden = true;
      panel.scrub();
    };
    canvas.ondblclick = ({offsetX}) => view.zoom(0.2, this.frame.time(offsetX));
    canvas.addEventListener("wheel", (event) => {
      event.preventDefault();
      if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) view.pan((event.deltaX || event.deltaY) / 1000);
      else view.zoom(Math.exp(event.deltaY / 300), this.frame.time(event.offsetX));
    }, {passive: false});
  }
}
