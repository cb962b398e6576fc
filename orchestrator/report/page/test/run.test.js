// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import test from "node:test";
import {deflateSync} from "node:zlib";

import {chainOf, effectsOf} from "../src/causes.js";
import {firstDifference} from "../src/compare.js";
import {Density} from "../src/density.js";
import {indexesOf, termAt} from "../src/film.js";
import {Filter} from "../src/filter.js";
import {clipped} from "../src/frame.js";
import {debugCommand, outputBefore} from "../src/inspector.js";
import {item, kLeader, Run} from "../src/model.js";
import {labelOf} from "../src/paint.js";
import {series} from "../src/plots.js";
import {byCommit, interval, matches} from "../src/runs.js";
import {mermaid, story, svg} from "../src/snippet.js";
import {readTable} from "../src/table.js";
import {partsOf} from "../src/verdict.js";

const table = (names, rows) => ({count: rows.length, ...Object.fromEntries(names.split(" ").map((name, i) => [name, rows.map((row) => row[i])]))});

// n1 replicates entry 1 to n2, and appends entry 2 in between. Then a partition makes n2 time out.
const data = () => ({
  nodes: 2, duration: 1000, details: [0, 1000], clients: ["c1"], terms: {n1: [[[1, 1]]], n2: [[[1, 1]]]},
  result: {cluster: "simulated", seed: 1, checks: [
    {name: "later", verdict: "fail", lines: [{file: "history.jsonl", line: 2}, {file: "history.jsonl", line: 1}]},
    {name: "first", verdict: "fail", lines: [{file: "nodes/n2.jsonl", line: 1}]}]},
  marks: [{at: 0, event: "node_started", node: 1, inc: 1}, {at: 0, event: "node_started", node: 2, inc: 1},
    {at: 300, event: "fault_started", id: "cut", lasts: true, nodes: [1], text: "cut; n1 <-> n2", file: "faults.jsonl", line: 3},
    {at: 900, event: "node_killed", node: 1, inc: 1}],
  kinds: ["role_changed", "entries_appended", "persisted", "commit_advanced", "applied", "timed_out"],
  events: table("at node line kind role term log_index commit_index terms cause message took text", [
    [10, 1, 1, 0, 3, 1, 0, 0, 0, 5, -1, -1, "leads"],
    [100, 1, 2, 1, 3, 1, 1, 0, 0, 2, -1, -1, "appends 1"],
    [105, 1, 3, 1, 3, 1, 2, 0, 0, 2, -1, -1, "appends 2"],
    [130, 2, 1, 1, 0, 1, 1, 0, 0, 5, 0, -1, "appends 1"],
    [170, 2, 2, 2, 0, 1, 1, 0, 0, 0, -1, 40, "persists 1"],
    [190, 1, 4, 3, 3, 1, 2, 1, 0, 5, 1, -1, "commits 1"],
    [190, 1, 5, 4, 3, 1, 2, 1, 0, 0, -1, -1, "applies 1"],
    [630, 2, 3, 5, 0, 1, 1, 0, 0, 1, -1, 500, "times out"]]),
  types: ["append_entries", "append_entries_reply"],
  fates: [{fate: "delivered", rule: ""}, {fate: "dropped", reason: "partition", rule: "cut"}],
  messages: table("at took src inc msg_id dst type fate term log_index log_term entries commit_index granted", [
    [110, 20, 1, 1, 1, 2, 0, 0, 1, 0, 0, 1, 0, -1],
    [171, 19, 2, 1, 1, 1, 1, 0, 1, 1, -1, -1, -1, 1],
    [400, 0, 1, 1, 2, 2, 0, 1, -1, -1, -1, -1, -1, -1]]),
  operations: table("at took client request outcome node sent_to log_index line end_line text waited answered", [[90, 110, 0, 1, 1, 1, 1, 1, 1, 2, "put k1", 0, 1]]),
  unsent: [],
});
const run = new Run(data());
const [answer, timeout] = [item("operations", 0), item("events", 7)].map((one) => chainOf(run, one));

test("an answer leads back to the append of its own entry, not to the sender's latest event", () => {
  assert.deepEqual(answer.map((one) => run.sentenceOf(one)), [
    "c1/1 put k1: ok from n1 at index 1 after 110 µs", "n1 applies 1", "n1 commits 1", "n2 → n1 append_entries_reply (term 1, accepted, index 1)",
    "n2 persists 1", "n2 appends 1", "n1 → n2 append_entries (term 1, 1 entry after 0 of term 0, commit 0)", "n1 appends 1"]);
});
test("a timeout leads to the lost message and its fault", () => {
  assert.deepEqual(timeout, [item("events", 7), item("messages", 2), item("marks", 2)]);
});
test("a timeout leads to a fault of the leader if the data says that it holds a node up", () => {
  for (const holdsUp of [true, false]) {
    const other = data();
    other.marks[2].holds_up = holdsUp;
    other.fates[1].rule = "";
    assert.deepEqual(chainOf(new Run(other), item("events", 7)).slice(1), holdsUp ? [item("marks", 2)] : []);
  }
});
test("a kill leads to its fault, which is logged after it", () => {
  const other = data();
  other.marks.push({at: 910, event: "fault_started", id: "boom", lasts: false, nodes: [1], text: "kill"});
  assert.deepEqual(chainOf(new Run(other), item("marks", 3)), [item("marks", 3), item("marks", 4)]);
  assert.deepEqual(effectsOf(new Run(other), item("marks", 4)), [item("marks", 3)]);
});
test("effects are the inverse of causes, and places the inverse of items", () => {
  for (const chain of [answer, timeout]) {
    chain.slice(1).forEach((cause, i) => assert.deepEqual(effectsOf(run, cause), [chain[i]]));
    for (const one of chain) assert.deepEqual(run.itemAt(run.placeOf(one)), one);
  }
  for (const place of ["", "nodes/", "nodes/n9.jsonl:1", "nodes/n1.jsonl:6", "history.jsonl", "n1.1.9"]) assert.equal(run.itemAt(place), null);
});
test("the earliest violation comes first, and names an operation once", () => {
  assert.deepEqual(run.violations.map(({name, at, proof}) => [name, at, proof.length]), [["first", 130, 1], ["later", 200, 1]]);
});
test("a rule ends after its quotation", () => {
  assert.deepEqual(partsOf('Rule (5.4): "One. Two." n1 erred. Twice.\n\n|--|'), {rule: 'Rule (5.4): "One. Two."', finding: "n1 erred. Twice.", drawing: "|--|"});
  assert.equal(partsOf("Sessions (Terry et al., 1994): be good. c1 erred.").finding, "c1 erred.");
  assert.equal(partsOf("n1 crashed").finding, "n1 crashed");
});
test("the film strip has the state at any time, and the ends of all logs", () => {
  assert.deepEqual([129, 130].map((time) => run.stateOf(2, time).last), [0, 1]);
  assert.deepEqual([899, 900].map((time) => run.stateOf(1, time).life?.inc), [1, undefined]);
  const states = [{last: 900, commit: 900, terms: [[1, 1], [50, 2]]}, {last: 60, commit: 49, terms: [[1, 1]]}];
  assert.deepEqual(indexesOf(states, 6), [1, 49, 50, 60, 899, 900]);
  assert.deepEqual(states.map((state) => termAt(state, 50)), [2, 1]);
});
test("the filter takes nodes, terms, types and words", () => {
  assert.deepEqual(new Filter(run, "n2 term:1 appends").first(9), [item("events", 3)]);
  assert.deepEqual(["110", "11", "10"].map((text) => new Filter(run, text).first(9).length), [1, 0, 0]);
  const kept = (text) => [0, 1, 2].filter((row) => new Filter(run, text).message(row));
  assert.deepEqual(["lost", "type:append_entries_reply", "term:2", "n3", "n2"].map(kept), [[2], [1], [], [], [0, 1, 2]]);
});
test("the filter steps through all tables in the order of time, in both directions", () => {
  const filter = new Filter(run, "1");
  const all = filter.first(99);
  assert.deepEqual(new Set(all.map((one) => one.table)), new Set(["marks", "events", "messages", "operations"]));
  assert.deepEqual(all.map((one) => filter.next(one, 0, 1)), [...all.slice(1), undefined]);
  assert.deepEqual(all.map((one) => filter.next(one, 0, -1)), [undefined, ...all.slice(0, -1)]);
});
test("a number finds a seed and no other digits, and a rule finds its runs", () => {
  const listed = {run: "figure_8/20270101T000000Z-12", scenario: "figure 8", seed: "12", commit: "0812345abc", rules: ["conformance.up_to_date"]};
  const queries = {12: true, 1: false, 8: false, 812: false, "figure 8": true, "figure 12": true, "seed 12": true, "0812345": true, abc: false, "conformance.up_to": true};
  assert.deepEqual(Object.fromEntries(Object.keys(queries).map((query) => [query, matches(listed, query)])), queries);
});
test("runs of one seed differ in any event, other runs only in elections", () => {
  const other = data();
  other.events.text[5] = "commits 2";
  assert.deepEqual(firstDifference([run, new Run(other)]), [item("events", 5), item("events", 5)]);
  other.result.seed = 2;
  assert.equal(firstDifference([run, new Run(other)]), null);
});
test("a message that only a failure cites is no difference", () => {
  const failed = data();
  for (const column of Object.values(failed.events).filter(Array.isArray)) column.unshift(column[0]);
  failed.events.count += 1;
  failed.events.kind[0] = failed.kinds.push("wire_message") - 1;
  assert.equal(firstDifference([run, new Run(failed)]), null);
});
test("output is the first difference only if nothing else differs", () => {
  const printing = () => {
    const other = data();
    for (const column of Object.values(other.events).filter(Array.isArray)) column.unshift(column[0]);
    other.events.count += 1;
    other.events.kind[0] = other.kinds.push("printed") - 1;
    other.events.text[0] = "prints: here";
    return other;
  };
  assert.deepEqual(firstDifference([run, new Run(printing())]), [item("events", 0), item("events", 0)]);
  const changed = printing();
  changed.events.text[6] = "commits 2";
  assert.deepEqual(firstDifference([run, new Run(changed)]), [item("events", 5), item("events", 6)]);
});
test("a line keeps its slope when it is clipped", () => {
  assert.deepEqual(clipped([-1e9, 0, 1e9, 2e9], 0, 100), [0, 1e9, 100, 1e9 + 100]);
  assert.deepEqual([clipped([5, 0, 5, 9], 0, 100), clipped([101, 0, 200, 9], 0, 100)], [[5, 0, 5, 9], null]);
});
test("diagrams escape the signs of their languages", () => {
  assert.match(mermaid(run, story(run, timeout)), /cut#59; n1 #60;-#62; n2\n {2}n1-xn2/);
  assert.match(svg(run, story(run, timeout)), /n1 &#60;-&#62; n2/);
});
test("the plots count answers and keep the slowest write", () => {
  const {rate, median, disk} = series(run, 0, 1000, 2);
  assert.deepEqual({rate, median, disk}, {rate: [2000, 0], median: [110, null], disk: [40, null]});
});
test("each level of the pyramid counts like a loop over the messages", () => {
  const rows = Array.from({length: 40_000}, (_, i) => [i * 7, 1 + i % 2, 2 - i % 2, i % 3 ? 0 : 1]);
  const large = new Run({...data(), messages: table("at src dst fate", rows)});
  const density = new Density(large, new Filter(large));
  for (const least of [16, 100, 5000]) {
    const {from, width, counts} = density.between(100_000, 200_000, least);
    for (const column of [0, 1, 2, 3, 4]) {
      const lost = rows.filter(([at, src, , fate]) => src === 2 && fate && Math.floor((at - from) / width) === column);
      assert.equal(counts[column * 6 + 5], lost.length);
    }
  }
});
test("a packed column holds large numbers, steps back and gaps", () => {
  const bytes = Buffer.from([129, 128, 128, 128, 128, 1, 0, 6]);
  const at = {delta: "row", max: 2 ** 34, bytes: 8, zlib: deflateSync(bytes).toString("base64")};
  assert.deepEqual([...readTable({count: 3, at}).at], [2 ** 34, -1, 2 ** 34 - 3]);
});
test("a commit's likelihood of failure counts only decided runs", () => {
  const runs = [["b", "pass", "4"], ["a", "fail", "1"], ["a", "unknown", "2"], ["a", "pass", "3"]].map(([commit, verdict, time]) => ({commit, verdict, time}));
  assert.deepEqual(byCommit(runs).map(({commit, failed, decided}) => [commit, failed, decided]), [["a", 1, 2], ["b", 0, 1]]);
  assert.deepEqual(interval(1, 10).map((share) => share.toFixed(3)), ["0.018", "0.404"]);
});

// A server without terms leads, is killed, prints after its restart, and leads until the run's end.
const server = () => new Run({...data(), result: {}, terms: {n1: [[]], n2: [[]]},
  marks: [{at: 0, event: "node_started", node: 1, inc: 1}, {at: 200, event: "node_killed", node: 1, inc: 1},
    {at: 300, event: "node_started", node: 1, inc: 2}, {at: 800, event: "run_ended"}, {at: 850, event: "node_exited", node: 1, inc: 2}],
  kinds: ["role_changed", "printed"],
  events: table("at node line kind role term log_index commit_index terms cause message took text", [
    [100, 1, 1, 0, 3, 0, 0, 0, 0, 0, -1, -1, "is leader"],
    [400, 1, 2, 1, 0, 0, 0, 0, 0, 0, -1, -1, "prints: no data"],
    [410, 2, 1, 1, 0, 0, 0, 0, 0, 0, -1, -1, "prints: waiting"],
    [600, 1, 3, 0, 3, 0, 0, 0, 0, 0, -1, -1, "is leader"],
    [700, 1, 4, 1, 3, 0, 0, 0, 0, 0, -1, -1, "prints: later"]]),
  operations: table("at took client request outcome node sent_to log_index line end_line text", [[350, 100, 0, 1, 3, 0, 1, -1, 1, 2, "put k1"]]),
});

test("only a running process that has said so is the leader", () => {
  const run = server();
  assert.deepEqual([50, 150, 250, 350, 650, run.ended, 900].map((time) => run.stateOf(1, time).role),
    [undefined, kLeader, undefined, undefined, kLeader, kLeader, undefined]);
});

test("a kind without terms and entries shows none", () => {
  assert.deepEqual([server().hasEntries, new Run(data()).hasEntries], [false, true]);
  assert.deepEqual([200, 100, 20].map((width) => labelOf(server().roles[1][0], width)), ["leader", "leader", "leader"]);
});

test("an operation without an answer names its node, and comes with that node's output", () => {
  const run = server();
  const textsBefore = (one) => outputBefore(run, one).lines.map((line) => run.sentenceOf(line));
  assert.match(run.textOf(item("operations", 0)), /^put k1, sent to n1: outcome unknown/);
  assert.deepEqual(textsBefore(item("operations", 0)), ["n1 prints: no data"]);
  assert.deepEqual(textsBefore(item("marks", 3)), ["n1 prints: no data", "n2 prints: waiting", "n1 prints: later"]);
});

test("each selected item has a command that stops a replay before it", () => {
  const run = new Run(data());
  assert.equal(debugCommand(run, item("marks", 2)), "squall debug RUN --at faults.jsonl:3");
  assert.match(debugCommand(run, item("events", 0)), /^squall debug RUN --at nodes\/n\d\.jsonl:\d+$/);
  assert.match(debugCommand(run, item("messages", 0)), /^squall debug RUN --at 0\.\d{6} --node n2$/);
});
