// SPDX-License-Identifier: Apache-2.0
// The filter line. "n2 term:3 vote" keeps the events of n2 in term 3 whose name or sentence contains
// "vote", and its messages of that term whose type or fate does.

import {item} from "./model.js";
import {lowerBound} from "./table.js";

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
    this.wanted = types.map((type) => fates.map(({fate, rule}) => this.#has(`${type} ${type.replaceAll("_", "")} ${fate} ${rule} ${fate === "dropped" ? "lost" : ""}`)));
  }
  #has(text) { return this.words.every((word) => text.includes(word)); }

  event(row) {
    const {events} = this.run;
    if (this.nodes.size && !this.nodes.has(events.node[row])) return false;
    if (this.terms.size && !this.terms.has(events.term[row])) return false;
    return !this.words.length || this.#has(`${this.run.kindOf(row)} ${events.text.at(row)}`.toLowerCase());
  }
  // The term of a message is that of its sender, unless it was decoded.
  message(row) {
    if (!this.text) return true;
    const {run} = this;
    const {src, dst, type, fate, at} = run.messages;
    if (!this.wanted[type[row]][fate[row]]) return false;
    if (this.nodes.size && !this.nodes.has(src[row]) && !this.nodes.has(dst[row])) return false;
    if (!this.terms.size) return true;
    return this.terms.has(run.isOfWire(row) ? run.messages.term[row] : run.events.term[run.byNode[src[row]][run.latest(src[row], at[row])]]);
  }

  // The first items that match.
  first(most) {
    return this.#inOrder(this.#tables.flatMap((table) => this.#find(table, 0, 1, most))).slice(0, most);
  }
  // The match that follows the item in the direction `step`; without an item, that which follows `time`.
  next(one, time, step) {
    const at = one ? this.run.timeOf(one) : time;
    const found = this.#inOrder(this.#tables.flatMap((table) => {
      const hasPassedThisTime = one?.table === "messages" && table === "events";
      const from = one?.table === table ? one.row + step : lowerBound(this.run[table].at, at + (hasPassedThisTime ? 1 : 0)) - (step > 0 ? 0 : 1);
      return this.#find(table, from, step, 1);
    }));
    return found.at(step > 0 ? 0 : -1);
  }

  // The events of squall's own Raft tell what its messages did, so there only a word asks for messages.
  get #tables() { return this.words.length || this.run.data.system ? ["events", "messages"] : ["events"]; }
  #inOrder(items) { return items.sort((a, b) => this.run.timeOf(a) - this.run.timeOf(b)); }
  #find(table, from, step, most) {
    const found = [];
    for (let row = from; row >= 0 && row < this.run[table].count && found.length < most; row += step) {
      if (table === "events" ? this.event(row) : this.message(row)) found.push(item(table, row));
    }
    return found;
  }
}
