// SPDX-License-Identifier: Apache-2.0
// One run on the page. The panel holds the selection and the filter; its parts draw them.

import {causeOf, chainOf, effectsOf} from "./causes.js";
import {element, fill, scrolling} from "./dom.js";
import {filmStrip} from "./film.js";
import {Filter} from "./filter.js";
import {inspector} from "./inspector.js";
import {same} from "./model.js";
import {faultEffects, Plots} from "./plots.js";
import {resourcePlots} from "./resources.js";
import {Timeline} from "./timeline.js";
import {checksOf, testsOf, verdictOf} from "./verdict.js";
import {View} from "./view.js";
import {WorkloadPicture} from "./workload.js";

const kNarrow = "(max-width: 1000px)";  // as in style.css

export class Panel {
  selected = null;
  chain = [];  // of causes; it contains the selected item
  onSelect = () => {};
  onViolation = () => {};

  // A live panel has no verdict, and gets newer versions of its run.
  constructor(run, parent, live = false) {
    Object.assign(this, {run, live, view: new View(0, run.duration), filter: new Filter(run), violation: run.violations[0]});
    this.timeline = new Timeline(this);
    this.workload = run.data.workload && new WorkloadPicture(this);
    this.replicas = run.data.replicas && new WorkloadPicture(this, "replicas");
    this.film = scrolling("Logs of the nodes");
    this.inspector = element("div.card.inspector", {tabindex: -1});
    this.status = element("output.unseen");
    this.box = element("section.run", !live && verdictOf(this), element("div.work",
      element("div.card.views", this.timeline.box, this.workload?.box, this.replicas?.box, this.film, !live && new Plots(run, this.view).box), this.inspector),
      element("div.appendix", !live && [resourcePlots(run.data), faultEffects(run, this.view), testsOf(run), checksOf(run)], this.status));
    parent.append(this.box);
    this.load(run);
  }

  load(run, text = this.filter.text) {
    const place = this.selected && text === this.filter.text && this.run.placeOf(this.selected);
    Object.assign(this, {run, filter: new Filter(run, text), selected: place ? run.itemAt(place) : null});
    this.chain = chainOf(run, this.selected);
    this.timeline.load();
    this.#show();
  }

  select(one) {
    this.chain = chainOf(this.run, one);
    this.walkTo(one);
  }
  // Selects an item of the chain, so that the way back stays visible.
  walkTo(one) {
    this.selected = one;
    if (one) this.view.show(this.run.spanOf(one).to);
    this.status.textContent = one ? this.run.sentenceOf(one) : "";
    this.#show();
    const line = this.inspector.querySelector("[aria-current=true]")?.getBoundingClientRect();
    const {top, bottom} = this.inspector.getBoundingClientRect();
    if (line && (line.top < top || line.bottom > bottom)) this.inspector.scrollTop += line.top - (top + bottom) / 2;
    this.onSelect();
  }
  // For controls that lie far from the timeline. In a narrow window the inspector lies below it.
  reveal() {
    this.timeline.canvas.parentNode.scrollIntoView({block: "nearest"});
    if (matchMedia(kNarrow).matches) this.inspector.querySelector("[aria-current=true]")?.scrollIntoView({block: "nearest"});
  }
  revealMatches() { this.inspector.querySelector(".found")?.previousElementSibling.scrollIntoView({block: "nearest"}); }

  // The clues of the failure, if the selected item is one. They take the place of its causes.
  get clues() {
    const clues = this.violation?.proof.filter(({clue}) => clue) ?? [];
    return clues.some((one) => same(one, this.selected)) ? clues : [];
  }
  #clueBeside(step) {
    const {clues, selected} = this;
    return clues[step < 0 ? clues.findIndex((one) => same(one, selected)) - 1 : clues.findLastIndex((one) => same(one, selected)) + 1];
  }
  // Where back() and forth() lead; null if nowhere.
  get cause() { return this.selected && (this.#clueBeside(-1) ?? causeOf(this.run, this.selected)); }
  get effect() {
    const later = this.chain[this.chain.findIndex((one) => same(one, this.selected)) - 1];
    return this.selected && (later ?? this.#clueBeside(1) ?? effectsOf(this.run, this.selected)[0] ?? null);
  }
  back() {
    const {cause} = this;
    if (!cause) return;
    if (cause.clue) return this.select(cause);
    if (!this.chain.some((one) => same(one, cause))) this.chain.push(cause);
    this.walkTo(cause);
  }
  forth() {
    const {effect} = this;
    if (this.chain.some((one) => same(one, effect))) this.walkTo(effect);
    else if (effect) this.select(effect);
  }
  // To the next or previous item that the filter keeps.
  step(direction) {
    const {selected, view} = this;
    this.select(this.filter.next(selected, direction > 0 ? view.from : view.to, direction) ?? selected);
  }
  // Shows the selected item with the part of its chain that is close in time.
  closeUp() {
    if (!this.selected) return;
    const at = this.run.timeOf(this.selected);
    const times = this.chain.map((one) => this.run.timeOf(one)).filter((time) => Math.abs(time - at) < this.view.span / 20);
    const [from, to] = [Math.min(...times), Math.max(...times)];
    this.view.centre((from + to) / 2, Math.max(1500, (to - from) * 2));
  }
  // The one whose proof is listed and drawn.
  chooseViolation(violation = this.run.violations[0]) {
    this.violation = violation;
    this.onViolation();
    this.walkTo(this.selected);
  }
  showViolation(chosen) {
    this.chooseViolation(chosen);
    const {violation} = this;
    if (!violation?.proof.length) return;
    const {run} = this;
    const times = [...violation.proof, ...chainOf(run, violation.wrong)].flatMap((one) => [run.spanOf(one).from, run.spanOf(one).to]);
    // Only the chains of squall's own Raft lead back to a fault by themselves.
    const fault = run.data.system && run.faults.findLast(({from}) => from <= violation.at);
    if (fault) times.push(fault.from);
    const to = Math.max(...times);
    const span = Math.max(Math.min(5e5, to), to - Math.min(...times));
    this.view.set(Math.max(-span / 100, to - 1.15 * span), to + 0.15 * span);
    const cause = violation.wrong.table === "marks" && violation.proof.find(({clue}) => clue?.node);
    this.select(cause || violation.wrong);
  }

  scrub(time = this.selected ? this.run.timeOf(this.selected) : this.run.ended) {
    fill(this.film, this.run.events.count > 0 && filmStrip(this.run, time, this.film.clientWidth));
  }

  // A live panel is shown several times a second: buttons that have not changed stay, or clicks would miss them.
  #show() {
    const next = element("div", inspector(this));
    if (!next.isEqualNode(this.inspector.firstChild)) {
      const hadFocus = this.inspector.contains(document.activeElement);
      fill(this.inspector, next);
      if (hadFocus) (next.querySelector("[aria-current=true]") ?? this.inspector).focus();
    }
    this.scrub();
    this.timeline.draw();
  }
}
