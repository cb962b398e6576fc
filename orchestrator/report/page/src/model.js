// SPDX-License-Identifier: Apache-2.0
// A run, read from the JSON of docs/reference/report-data.md. Times are microseconds since the run
// began, and nodes count from 1. An item is anything that the user can select: {table, row}.

import {readTable, rowsBy, search} from "./table.js";
import {testSpans} from "./tests.js";
import {duration} from "./view.js";

export const kRoles = ["follower", "pre-candidate", "candidate", "leader"];
export const kLeader = 3;
export const kOk = 1;
const kOutcomes = ["no answer", "ok", "failed", "outcome unknown"];
const kVoteAnswers = ["denied", "granted"];
const kOtherAnswers = ["rejected", "accepted"];
const kFirstWireId = 1e9;
const kOutputReach = 20000;  // rows that the search for printed lines looks at

const whyLost = (reason) => reason === "stale_incarnation" ? "since its sender or receiver ended while it was under way" : reason.replaceAll("_", " ");

// Events that are shown at any zoom.
const kNotable = new Set([
  "recovered", "timed_out", "term_advanced", "role_changed", "vote_granted", "vote_denied", "log_truncated",
  "snapshot_taken", "snapshot_installed", "refused", "transfer", "config_changed",
]);

// Null for a row that was not found.
export const item = (table, row) => row >= 0 ? {table, row} : null;
export const same = (a, b) => a?.table === b?.table && a?.row === b?.row;

export class Run {
  #operationsByEnd;

  constructor(data) {
    this.data = data;
    this.result = data.result ?? {};
    this.nodes = Array.from({length: data.nodes}, (_, i) => i + 1);
    this.duration = Math.max(1, data.duration);
    this.marks = data.marks;
    this.events = readTable(data.events);
    this.messages = readTable(data.messages);
    this.operations = readTable(data.operations);
    this.byNode = rowsBy(this.events.node, data.nodes + 1);
    this.byClient = rowsBy(this.operations.client, data.clients.length);
    // Many kinds keep their logs to themselves.
    this.hasEntries = Object.values(data.terms).some((versions) => versions.some(({length}) => length > 0));
    this.#findNotable();
    this.#readMarks();
    this.#findRoles();
    this.tests = testSpans(this.marks);
    this.violations = this.#findViolations();
  }

  kindOf(event) { return this.data.kinds[this.events.kind[event]]; }
  typeOf(message) { return this.data.types[this.messages.type[message]]; }
  fateOf(message) { return this.data.fates[this.messages.fate[message]]; }
  isLost(message) { return ["dropped", "corrupted"].includes(this.fateOf(message).fate); }
  // Whether squall has decoded the message from a server's traffic.
  isOfWire(message) { return this.messages.msg_id[message] >= kFirstWireId; }
  // When a message arrived or an operation had its outcome.
  endOf(table, row) { return this[table].took[row] < 0 ? this.duration : this[table].at[row] + this[table].took[row]; }

  timeOf({table, row}) {
    return table === "marks" ? this.marks[row].at : table === "operations" ? this.endOf(table, row) : this[table].at[row];
  }
  countOf(table) { return table === "marks" ? this.marks.length : this[table].count; }
  // The item that has this place in its table by timeOf().
  inTimeOrder(table, place) {
    if (table !== "operations") return item(table, place);
    this.#operationsByEnd ??= Int32Array.from({length: this.operations.count}, (_, row) => row)
      .sort((a, b) => this.endOf(table, a) - this.endOf(table, b) || a - b);
    return item(table, this.#operationsByEnd[place]);
  }
  // An operation and a test take time.
  spanOf(one) {
    const test = one.table === "marks" && this.tests.find(({row}) => row === one.row);
    return test || {from: one.table === "operations" ? this.operations.at[one.row] : this.timeOf(one), to: this.timeOf(one)};
  }
  subjectOf({table, row}) {
    if (table === "events") return `n${this.events.node[row]}`;
    if (table === "messages") return `n${this.messages.src[row]} → n${this.messages.dst[row]}`;
    return table === "marks" ? "" : `${this.data.clients[this.operations.client[row]]}/${this.operations.request[row]}`;
  }
  // Without the subject.
  textOf({table, row}) {
    if (table === "events") return this.events.text.at(row);
    if (table === "messages") return this.#messageText(row);
    if (table === "marks") return this.marks[row].text;
    const {text, outcome, took, node, sent_to, log_index} = this.operations;
    const sent = !node[row] && sent_to[row] ? `, sent to n${sent_to[row]}` : "";
    return `${text.at(row)}${sent}: ${kOutcomes[outcome[row]]}` + (node[row] ? ` from n${node[row]}` : "") +
      (log_index[row] >= 0 ? ` at index ${log_index[row]}` : "") + (took[row] >= 0 ? ` after ${duration(took[row])}` : "");
  }
  sentenceOf(one) { return `${this.subjectOf(one)} ${this.textOf(one)}`.trim(); }

  // Its type and fields.
  contentOf(row) {
    const [term, index, itsTerm, entries, commit, granted] =
      ["term", "log_index", "log_term", "entries", "commit_index", "granted"].map((name) => this.messages[name][row]);
    const fields = [`term ${term}`];
    if (granted >= 0) fields.push((this.typeOf(row).includes("vote") ? kVoteAnswers : kOtherAnswers)[granted]);
    if (entries >= 0) fields.push(`${entries} ${entries === 1 ? "entry" : "entries"} after ${index} of term ${itsTerm}`, `commit ${commit}`);
    else if (itsTerm >= 0) fields.push(`last entry ${index} of term ${itsTerm}`);
    else if (index >= 0) fields.push(`index ${index}`);
    return this.typeOf(row) + (term >= 0 ? ` (${fields.join(", ")})` : "");
  }
  // The sentences of messages with the same form differ only in their numbers.
  formOf(row) {
    const {type, fate, took, term, log_index: index, log_term: itsTerm, entries, granted} = this.messages;
    const fields = term[row] < 0 ? 0 : 1 + (granted[row] + 1) + 3 * (entries[row] >= 0 ? 3 + (entries[row] === 1) : itsTerm[row] >= 0 ? 2 : +(index[row] >= 0));
    const unit = took[row] < 0 ? 3 : (took[row] >= 1e3) + (took[row] >= 1e6);
    return ((type[row] * this.data.fates.length + fate[row]) * 16 + fields) * 4 + unit;
  }
  #messageText(row) {
    const {fate, reason, rule} = this.fateOf(row);
    const end = fate === "delivered" ? "" : fate === "dropped" ? `: lost, ${whyLost(reason)}${rule && ` '${rule}'`}`
      : `: ${fate} by '${rule}', ${duration(this.endOf("messages", row) - this.messages.at[row])} under way`;
    return this.contentOf(row) + end;
  }

  // The line of the evidence, as `squall logs --around` takes it; of a message its id.
  placeOf({table, row}) {
    const {events, messages, operations, marks} = this;
    if (table === "events") return `nodes/n${events.node[row]}.jsonl:${events.line[row]}`;
    if (table === "messages") return `n${messages.src[row]}.${messages.inc[row]}.${messages.msg_id[row]}`;
    return table === "marks" ? `${marks[row].file}:${marks[row].line}` : `history.jsonl:${operations.line[row]}`;
  }
  // The inverse; null if the page does not have the line.
  itemAt(place) {
    const [a, b, c] = (place.match(/\d+/g) ?? []).map(Number);
    if (place.startsWith("nodes/")) {
      const [rows, {line}] = [this.byNode[a] ?? [], this.events];
      const row = rows[search(rows.length, (i) => line[rows[i]], b)];
      return row >= 0 && line[row] === b ? item("events", row) : null;
    }
    if (place.startsWith("history.")) return item("operations", Math.max(this.operations.line.indexOf(a), this.operations.end_line.indexOf(a)));
    if (c === undefined) return item("marks", this.marks.findIndex(({file, line}) => `${file}:${line}` === place));
    const {src, inc, msg_id} = this.messages;
    return item("messages", msg_id.findIndex((number, row) => number === c && src[row] === a && inc[row] === b));
  }

  // The position in byNode[node] of the node's last event at or before `time`; -1 if there is none.
  latest(node, time) {
    const [rows, {at}] = [this.byNode[node], this.events];
    return search(rows.length, (i) => at[rows[i]], Math.floor(time) + 1) - 1;
  }
  // `terms` is [[first index, term], ...] for the end of the log. `life` is missing if the node is down,
  // and `role` if this process has reported none.
  stateOf(node, time) {
    const row = this.byNode[node][this.latest(node, time)];
    const [term, last, commit, terms] = ["term", "log_index", "commit_index", "terms"].map((name) => this.events[name][row] ?? 0);
    const [life, span] = [this.lives, this.roles].map((spans) => spans[node].findLast(({from, to}) => from <= time && time < to));
    return {node, life, role: span?.role, term, last, commit, terms: this.data.terms[`n${node}`]?.[terms] ?? []};
  }

  // The last lines that the node has printed until `time`.
  outputOf(node, time, most) {
    const [rows, last, found] = [this.byNode[node], this.latest(node, time), []];
    for (let i = last; i >= 0 && i > last - kOutputReach && found.length < most; i--) {
      if (this.kindOf(rows[i]) === "printed") found.unshift(item("events", rows[i]));
    }
    return found;
  }

  #findNotable() {
    const notable = this.data.kinds.map((name) => kNotable.has(name));
    const {kind} = this.events;
    this.notable = [];
    for (let row = 0; row < kind.length; row++) if (notable[kind[row]]) this.notable.push(row);
  }

  // Faults and incarnations as spans. One that has no end in the evidence ends at Infinity.
  // `end` is the mark that ended a life before the run was over.
  #readMarks() {
    this.faults = [];
    this.lives = this.byNode.map(() => []);
    const lasting = new Map();
    const last = this.marks.findIndex(({event}) => event === "run_ended");
    this.ended = this.marks[last]?.at ?? this.duration;
    for (const [row, mark] of this.marks.entries()) {
      const isOver = last >= 0 && row > last;
      if (isOver && mark.event !== "node_exited") continue;
      if (mark.event === "fault_started" || mark.event === "fault_ended") {
        if (lasting.has(mark.id)) lasting.get(mark.id).to = mark.at;
        lasting.delete(mark.id);
      }
      if (mark.event === "fault_started") {
        this.faults.push({...mark, row, from: mark.at, to: mark.lasts ? Infinity : mark.at});
        if (mark.lasts) lasting.set(mark.id, this.faults.at(-1));
      } else if (mark.event === "node_started") {
        this.lives[mark.node].push({from: mark.at, to: Infinity, inc: mark.inc, row});
      } else if (mark.event === "node_killed" || mark.event === "node_exited") {
        const life = this.lives[mark.node].findLast(({inc}) => inc === mark.inc);
        if (life?.to === Infinity) Object.assign(life, isOver ? {to: mark.at + 1} : {to: mark.at, end: row});
      }
    }
  }

  #findRoles() {
    const {node, role, term, at} = this.events;
    this.roles = this.byNode.map(() => []);
    // The page of a long run may begin after the last election.
    const first = !this.data.events_until ? [] : this.byNode.map((rows) => rows[0])
      .filter((row) => row !== undefined && term[row] > 0);
    for (const row of [...first, ...this.notable]) {
      const last = this.roles[node[row]].at(-1);
      if (last?.to > at[row]) {
        if (last.role === role[row] && last.term === term[row]) continue;
        last.to = at[row];
      }
      const life = this.lives[node[row]].findLast(({from}) => from <= at[row]);
      if (life?.to < at[row]) continue;  // a process may log until its signal arrives
      this.roles[node[row]].push({from: at[row], to: Math.min(life?.to ?? Infinity, this.data.events_until ?? Infinity), role: role[row], term: term[row]});
    }
  }

  // The checks that failed, the earliest first. A proof is in the order of time, and `wrong` is its first wrong
  // step. That of the earliest also has the clues of the result.
  #findViolations() {
    const itemOf = ({file, line}) => this.itemAt(`${file}:${line}`);
    const all = (this.result.checks ?? []).filter(({verdict}) => verdict === "fail").map((check) => {
      const items = check.lines.map(itemOf).filter(Boolean);
      const proof = items.filter((one, i) => items.findIndex((other) => same(one, other)) === i);
      return {...check, proof, wrong: proof[0], at: proof.length ? this.spanOf(proof[0]).to : this.duration};
    }).sort((a, b) => (b.name === this.result.cause) - (a.name === this.result.cause) || a.at - b.at);
    const clues = (this.result.why ?? []).filter(itemOf).map((clue) => ({...itemOf(clue), clue}));
    if (all[0]?.wrong) all[0].proof = [...clues, ...all[0].proof.filter((one) => !clues.some((clue) => same(one, clue)))];
    for (const {proof} of all) proof.sort((a, b) => this.timeOf(a) - this.timeOf(b));
    return all;
  }
}
