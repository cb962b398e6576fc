// SPDX-License-Identifier: Apache-2.0
// The filter line. "n2 term:3 vote" keeps the events and messages of n2 in term 3 whose row shows
// "vote". A word also finds operations and faults, and the name of an event or a fate.

import {item} from "./model.js";
import {search} from "./table.js";

const kTables = ["marks", "events", "messages", "operations"];  // items of one time are in this order

const isDigit = (letter) => letter >= "0" && letter <= "9";
// A number at either end of the word must be whole, so that c1/3 is not c1/30.
function has(text, word) {
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
    if (!(isDigit(word[0]) && isDigit(text[at - 1])) && !(isDigit(word.at(-1)) && isDigit(text[at + word.length]))) return true;
  }
  return false;
}

export class Filter {
  nodes = new Set();
  terms = new Set();
  words = [];
  #byForm = new Map();  // whether the messages of a form have the words without digits
  constructor(run, text = "") {
    this.run = run;
    this.text = text.trim();
    for (const word of this.text.toLowerCase().split(/\s+/).filter(Boolean)) {
      if (/^n\d+$/.test(word)) this.nodes.add(Number(word.slice(1)));
      else if (/^term[:=]\d+$/.test(word)) this.terms.add(Number(word.slice(5)));
      else this.words.push(word.replace(/^type[:=]/, ""));
    }
    this.wordsWithDigits = this.words.filter((word) => /\d/.test(word));
  }
  #has(text, words = this.words) {
    const lower = text.toLowerCase();
    return words.every((word) => has(lower, word));
  }
  #hasNode(one, other) { return !this.nodes.size || this.nodes.has(one) || this.nodes.has(other); }

  event(row) {
    const {run} = this;
    if (!this.#hasNode(run.events.node[row])) return false;
    if (this.terms.size && !this.terms.has(run.events.term[row])) return false;
    return !this.words.length || this.#has(`${run.kindOf(row)} ${run.sentenceOf(item("events", row))}`);
  }
  // The term of a message is that of its sender, unless it was decoded.
  message(row) {
    if (!this.text) return true;
    const {run} = this;
    const {src, dst, at} = run.messages;
    if (!this.#hasNode(src[row], dst[row]) || (this.words.length && !this.#messageHasWords(row))) return false;
    if (!this.terms.size) return true;
    return this.terms.has(run.isOfWire(row) ? run.messages.term[row] : run.events.term[run.byNode[src[row]][run.latest(src[row], at[row])]]);
  }
  // A run has millions of messages, but few forms of their sentences.
  #messageHasWords(row) {
    const {run} = this;
    const form = run.formOf(row);
    if (!this.#byForm.has(form)) this.#byForm.set(form, this.#has(this.#textOfMessage(row), this.words.filter((word) => !/\d/.test(word))));
    return this.#byForm.get(form) && (!this.wordsWithDigits.length || this.#has(this.#textOfMessage(row), this.wordsWithDigits));
  }
  #textOfMessage(row) {
    const {run} = this;
    return `${run.sentenceOf(item("messages", row))} ${run.typeOf(row).replaceAll("_", "")} ${run.fateOf(row).fate}`;
  }
  #keeps({table, row}) {
    if (table === "events") return this.event(row);
    if (table === "messages") return this.message(row);
    const {run} = this;
    const sentence = run.sentenceOf({table, row});
    const showsNode = () => [...sentence.matchAll(/\bn(\d+)\b/g)].some(([, number]) => this.nodes.has(Number(number)));
    return !this.terms.size && this.#has(sentence) && (!this.nodes.size || showsNode());
  }

  // The first items that match.
  first(most) {
    return this.#inOrder(this.#tables.flatMap((table) => this.#find(table, 0, 1, most))).slice(0, most);
  }
  // The match that follows the item in the direction `step`; without an item, that which follows `time`.
  next(one, time, step) {
    const isPassed = (other) => !one ? this.run.timeOf(other) < time : step > 0 ? this.#compare(other, one) <= 0 : this.#compare(other, one) < 0;
    const found = this.#inOrder(this.#tables.flatMap((table) => {
      const passed = search(this.run.countOf(table), (place) => isPassed(this.run.inTimeOrder(table, place)) ? 0 : 1, 1);
      return this.#find(table, step > 0 ? passed : passed - 1, step, 1);
    }));
    return found.at(step > 0 ? 0 : -1);
  }

  // The events of squall's own Raft tell what its messages did, so there only a word asks for messages.
  get #tables() {
    if (this.words.length) return kTables;
    return [this.nodes.size > 0 && "marks", "events", this.run.data.system && "messages"].filter(Boolean);
  }
  #compare(a, b) { return this.run.timeOf(a) - this.run.timeOf(b) || kTables.indexOf(a.table) - kTables.indexOf(b.table) || a.row - b.row; }
  #inOrder(items) { return items.sort((a, b) => this.#compare(a, b)); }
  #find(table, from, step, most) {
    const [found, count] = [[], this.run.countOf(table)];
    for (let place = from; place >= 0 && place < count && found.length < most; place += step) {
      const one = this.run.inTimeOrder(table, place);
      if (this.#keeps(one)) found.push(one);
    }
    return found;
  }
}
