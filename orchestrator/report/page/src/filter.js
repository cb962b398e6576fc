// SPDX-License-Identifier: Apache-2.0
// The filter line. "n2 term:3 vote" keeps the events of n2 in term 3 whose name or sentence contains
// "vote", and its messages of that term whose type or fate does.

import {item} from "./model.js";

export class Filter {
  nodes = new Set();
  terms = new Set();
  words = [];
  constructor(run, text = "") {
    this.run = run;
    this.text = text.trim();
    for (const word of this.text.toLowerCase().split(/\s+/).filter(Boolean)) {
      if (/^n\d+$/.test(word)) this.nodes.add(Number(word.slice(1)));
      else if (/^term[:=]\d+$/.test(word)) this.terms.add(Number(word.slice(5)));
      else this.words.push(word.replace(/^type[:=]/, ""));
    }
    const {types, fates} = run.data;
    this.wanted = types.map((type) => fates.map(({fate, rule}) => this.#has(`${type} ${fate} ${rule} ${fate === "dropped" ? "lost" : ""}`)));
  }
  #has(text) { return this.words.every((word) => text.includes(word)); }

  event(row) {
    const {events} = this.run;
    if (this.nodes.size && !this.nodes.has(events.node[row])) return false;
    if (this.terms.size && !this.terms.has(events.term[row])) return false;
    return !this.words.length || this.#has(`${this.run.kindOf(row)} ${events.text.at(row)}`.toLowerCase());
  }
  // The term of a message is that of its sender.
  message(row) {
    if (!this.text) return true;
    const {run} = this;
    const {src, dst, type, fate, at} = run.messages;
    if (!this.wanted[type[row]][fate[row]]) return false;
    if (this.nodes.size && !this.nodes.has(src[row]) && !this.nodes.has(dst[row])) return false;
    return !this.terms.size || this.terms.has(run.events.term[run.byNode[src[row]][run.latest(src[row], at[row])]]);
  }

  // The first events that match, from row `from` on in the direction `step`.
  find(from, step, most) {
    const found = [];
    for (let row = from; row >= 0 && row < this.run.events.count && found.length < most; row += step) {
      if (this.event(row)) found.push(item("events", row));
    }
    return found;
  }
}
