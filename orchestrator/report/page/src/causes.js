// SPDX-License-Identifier: Apache-2.0
// Walks from an item to its cause and to its effects. A node logs the input of each step, so the
// link from an event to a message is a fact. Nodes do not log their sends: the link from a message
// to the sender's event follows from the message's fields. If n2 acknowledges index 7, the cause is
// the event in which entry 7 became durable on n2.

import {item, kLeader, kOk, same} from "./model.js";
import {lowerBound} from "./table.js";
import {causeOfRole, causeOfWireMessage, lastWordOfLeader} from "./wire_causes.js";

const kReach = 2000;  // rows that a search looks at
const [kTimer, kRequest, kMessage] = [1, 2, 5];
const kPacket = "message";  // of a server, and not decoded
const kVotes = ["vote_granted", "vote_denied"];

// The node's events at or before `time`, the latest first, back to its start.
function* before(run, node, time) {
  const last = run.latest(node, time);
  for (let i = last; i >= 0 && i > last - kReach; i--) {
    yield run.byNode[node][i];
    if (run.kindOf(run.byNode[node][i]) === "recovered") return;
  }
}
function lastOf(run, node, time, kinds, test = () => true) {
  for (const row of before(run, node, time)) if (kinds.includes(run.kindOf(row)) && test(row)) return item("events", row);
  return null;
}
// The event of this kind that brought the number up to `index`.
function reaching(run, node, time, kind, numberOf, index) {
  let found = -1;
  for (const row of before(run, node, time)) {
    if (run.kindOf(row) === "log_truncated" && run.events.log_index[row] < index) break;
    if (run.kindOf(row) !== kind) continue;
    if (numberOf(row) < index) break;
    found = row;
  }
  return item("events", found);
}
const durableIndex = (run, row) => Number(/\d+$/.exec(run.events.text.at(row)));
const appending = (run, node, time, index) => reaching(run, node, time, "entries_appended", (row) => run.events.log_index[row], index);
const committing = (run, node, time, index) => reaching(run, node, time, "commit_advanced", (row) => run.events.commit_index[row], index);

function election(run, node, time) {
  const span = run.roles[node].findLast(({from, role}) => from <= time && role === kLeader);
  return span ? lastOf(run, node, span.from, ["role_changed"]) : null;
}

function senderOf(run, row) {
  if (run.isOfWire(row)) return causeOfWireMessage(run, row, campaignOf(run));
  const [src, dst, at, index, entries, commit, granted] =
    ["src", "dst", "at", "log_index", "entries", "commit_index", "granted"].map((name) => run.messages[name][row]);
  const answers = (event) => run.messages.src[run.events.message[event]] === dst;
  switch (run.typeOf(row)) {
    case "pre_vote": case "request_vote": return lastOf(run, src, at, ["role_changed", "timed_out"]);
    case "pre_vote_reply": case "request_vote_reply": return lastOf(run, src, at, kVotes, answers);
    case "append_entries": {
      if (entries > 0) return appending(run, src, at, index + entries) ?? election(run, src, at);
      const isNews = commit > run.stateOf(dst, at - 1).commit;
      return (isNews ? committing(run, src, at, commit) : null) ?? election(run, src, at);
    }
    case "append_entries_reply":
      if (granted === 0) return lastOf(run, src, at, ["append_rejected"], answers);
      if (granted < 0) return null;
      return reaching(run, src, at, "persisted", (event) => durableIndex(run, event), index) ?? appending(run, src, at, index);
    case "install_snapshot": return lastOf(run, src, at, ["progress_changed"]);
    case "install_snapshot_reply": return lastOf(run, src, at, ["snapshot_installed"], answers);
    case "timeout_now": return lastOf(run, src, at, ["transfer"]);
    default: return null;
  }
}

// Why a timer ran out. A follower's leader was down or hindered, or its message did not come. A
// candidate's request or an answer did not come, or the answer was no.
function silence(run, [node, at, waited, term, role]) {
  const reignOf = (one) => run.roles[one].find((span) => span.role === kLeader && span.term === term);
  const leader = role === 0 && run.nodes.find((one) => one !== node && reignOf(one));
  const death = leader && run.lives[leader].find(({to}) => to === reignOf(leader).to && to <= at);
  if (death?.end >= 0) return item("marks", death.end);
  const {src, dst, at: sent} = run.messages;
  const first = lowerBound(sent, at - waited);
  for (let i = first; sent[i] < at && i < first + 50 * kReach; i++) {
    const matters = role === 0 ? src[i] === leader && dst[i] === node
      : (run.typeOf(i).includes("vote") || run.typeOf(i) === kPacket) && (run.typeOf(i).endsWith("reply") ? dst[i] : src[i]) === node;
    if (matters && run.fateOf(i).rule && (run.isLost(i) || run.endOf("messages", i) > at)) return item("messages", i);
  }
  const deniesIt = (event) => run.events.at[event] >= at - waited && src[run.events.message[event]] === node;
  const denial = role > 0 && run.nodes.map((voter) => lastOf(run, voter, at, ["vote_denied"], deniesIt)).find(Boolean);
  if (denial) return denial;
  const hinders = ({holds_up: holdsUp, nodes, from, to}) =>
    holdsUp && (nodes.includes(leader) || nodes.includes(node)) && from <= at && to >= at - waited;
  return item("marks", run.faults.findLast(hinders)?.row);
}

// A server does not say how long it has waited: at most since its leader's last word, or its last change of role.
const campaignOf = (run) => (node, at) => {
  const life = run.lives[node].findLast(({from}) => from <= at);
  const span = run.roles[node].findLast(({from}) => from < at && from >= life?.from);
  const word = lastWordOfLeader(run, node, at);
  const hasLed = run.roles[node].some(({from, role}) => role === kLeader && from < at && from >= life?.from);
  const start = word || hasLed ? null : item("marks", life?.row);  // it has known no leader since
  if (!span && !word) return start;
  const heard = word ? run.endOf("messages", word.row) : -1;
  const [since, term, role] = heard >= (span?.from ?? 0) ? [heard, run.messages.term[word.row], 0] : [span.from, span.term, span.role];
  return silence(run, [node, at, at - since, term, role]) ?? start;
};

function causeOfEvent(run, row) {
  const [node, at, cause, message, took] = ["node", "at", "cause", "message", "took"].map((name) => run.events[name][row]);
  const earlier = (kinds, time = at) => lastOf(run, node, time, kinds, (other) => other < row);
  const inStep = (one) => one && run.timeOf(one) === at ? one : null;
  switch (run.kindOf(row)) {
    case "started": case "recovered": return item("marks", run.lives[node].findLast(({from}) => from <= at)?.row);
    case "stalled": case "stopped": case "printed": case "driver_error": case "sent": return null;
    case "timed_out": return silence(run, ["node", "at", "took", "term", "role"].map((name) => run.events[name][row]));
    case "wire_message": return message >= 0 && run.messages.src[message] === node ? senderOf(run, message) : item("messages", message);
    case "role_changed":
      if (run.data.system && !cause) return causeOfRole(run, row, campaignOf(run));
      break;
    case "persisted": return earlier(["entries_appended", "vote_granted", "term_advanced", "snapshot_taken", "snapshot_installed"], at - Math.max(0, took));
    case "applied": return earlier(["commit_advanced"]);
    case "restored": return earlier(["snapshot_installed"]);
    case "read_served": case "snapshot_taken": return earlier(["applied", "restored"]);
    case "entries_appended":  // a new leader's no-op
      if (run.events.role[row] === kLeader && inStep(earlier(["role_changed"]))) return earlier(["role_changed"]);
  }
  if (cause === kMessage) return item("messages", message);
  return cause === kRequest ? null : inStep(earlier([cause === kTimer ? "timed_out" : "persisted"]));
}

function answerOf(run, operation) {
  const [node, outcome, index] = ["node", "outcome", "log_index"].map((name) => run.operations[name][operation.row]);
  if (outcome !== kOk || !node) return null;
  const [name, at] = [run.subjectOf(operation), run.timeOf(operation)];
  const read = run.textOf(operation).startsWith("get") && lastOf(run, node, at, ["read_served"], (row) => run.events.text.at(row).includes(` ${name} `));
  return read || reaching(run, node, at, "applied", (row) => run.events.commit_index[row], index);
}

// A fault that ends a process is logged once that has ended.
function killOf(run, row) {
  const {node, at} = run.marks[row];
  const restart = run.lives[node].find(({from}) => from > at)?.from ?? Infinity;
  const fault = run.faults.find((one) => one.row > row && !one.lasts && one.nodes.includes(node));
  return fault?.from <= restart ? item("marks", fault.row) : null;
}

// Null if the item begins a chain: a timer, a request of a client, a fault.
export function causeOf(run, one) {
  const {table, row} = one;
  if (table === "events") return causeOfEvent(run, row);
  if (table === "operations") return answerOf(run, one);
  if (table === "marks") {
    const {event} = run.marks[row];
    if (event === "node_killed") return killOf(run, row);
    const begins = (mark, i) => i < row && ["step", "finishing"].includes(mark.event);
    return ["expectation", "not_converged"].includes(event) ? item("marks", run.marks.findLastIndex(begins)) : null;
  }
  const fault = run.isLost(row) && run.faults.find(({id, to}) => id === run.fateOf(row).rule && to >= run.messages.at[row]);
  return fault ? item("marks", fault.row) : senderOf(run, row);
}

// The item, its cause, the cause of that, and so on.
export function chainOf(run, one, most = 24) {
  const chain = [];
  for (; one && chain.length < most && !chain.some((other) => same(one, other)); one = causeOf(run, one)) chain.push(one);
  return chain;
}

// The first items that have this one as their cause.
export function effectsOf(run, one, most = 8) {
  // A server's line about a message has the effects of that message.
  const told = one.table === "events" && run.kindOf(one.row) === "wire_message" && item("messages", run.events.message[one.row]);
  if (told) return effectsOf(run, told, most).filter((other) => !same(other, one));
  const at = run.timeOf(one);
  const arrival = one.table === "messages" ? run.endOf("messages", one.row) : at;
  const near = (table, first, count) => Array.from({length: Math.min(count, run[table].count - first)}, (_, i) => item(table, first + i));
  const candidates = [
    ...near("events", lowerBound(run.events.at, arrival), 300).filter(({row}) => run.kindOf(row) !== "timed_out"),
    ...run.notable.filter((row) => run.events.at[row] >= at && run.kindOf(row) === "timed_out").slice(0, 20).map((row) => item("events", row)),
    ...run.lives.flat().map(({end}) => item("marks", end)).filter((other) => one.table === "marks" && other?.row < one.row),
    ...near("messages", lowerBound(run.messages.at, arrival), 200),
    ...run.byClient.slice(0, 64).map((rows) => item("operations", rows[lowerBound(rows, lowerBound(run.operations.at, at + 1)) - 1])),
  ];
  return candidates.filter((other) => other && same(causeOf(run, other), one)).sort((a, b) => run.timeOf(a) - run.timeOf(b)).slice(0, most);
}
