// SPDX-License-Identifier: Apache-2.0
// The causes of what a server does. It logs no steps, so they follow from its decoded messages: a
// reply answers a request, an append follows an election or a reply, an election follows votes.

import {item, kLeader} from "./model.js";
import {lowerBound} from "./table.js";

/** @typedef {any} Run model.js, whose tables get their columns from the data */
/** @typedef {{table: string, row: number} | null} Item */

const kReach = 100_000;  // messages that a search looks at
const kSameRound = 20_000;  // microseconds
const kReply = "_reply";
const kOfLeader = ["append_entries", "heartbeat", "install_snapshot"];

/**
 * The decoded messages that have reached the node by then, the last sent first.
 * @param {Run} run @param {number} node @param {number} time
 */
function* arrivals(run, node, time) {
  const end = lowerBound(run.messages.at, time + 1);
  for (let row = end - 1; row >= Math.max(0, end - kReach); row--) {
    const hasArrived = run.messages.dst[row] === node && !run.isLost(row) && run.endOf("messages", row) <= time;
    if (hasArrived && run.isOfWire(row)) yield row;
  }
}

/** @param {Run} run @param {number} node @param {number} time @param {(row: number) => boolean} test @returns {Item} */
function lastArrival(run, node, time, test) {
  const born = run.lives[node].findLast((/** @type {{from: number}} */ life) => life.from <= time)?.from ?? 0;
  for (const row of arrivals(run, node, time)) if (test(row)) return run.endOf("messages", row) >= born ? item("messages", row) : null;
  return null;
}

/** The word of a deposed leader resets no timer. @param {Run} run @param {number} node @param {number} time @returns {Item} */
export function lastWordOfLeader(run, node, time) {
  const term = run.roles[node].findLast((/** @type {{from: number, role: number}} */ span) => span.from < time && span.role === 0)?.term ?? 0;
  const isWord = (/** @type {number} */ row) => kOfLeader.includes(run.typeOf(row));
  return lastArrival(run, node, time, (row) => isWord(row) && run.messages.term[row] >= term) ?? lastArrival(run, node, time, isWord);
}

/** @param {Run} run @param {number} node @param {number} time @param {number} term @returns {Item} */
const lastVote = (run, node, time, term) => lastArrival(run, node, time,
  (row) => run.typeOf(row) === "request_vote_reply" && run.messages.granted[row] === 1 && run.messages.term[row] === term);

/**
 * Null if a poll has shown the role only after that time.
 * @param {Run} run @param {number} node @param {number} time @param {number} role @param {number} term @returns {Item}
 */
function changeTo(run, node, time, role, term) {
  const {events} = run;
  return item("events", run.notable.find((/** @type {number} */ row) =>
    events.node[row] === node && events.role[row] === role && events.term[row] === term && events.at[row] <= time));
}

/** Requests may overlap, but an acknowledgement names the end of its own. @param {Run} run @param {number} reply @returns {Item} */
function requestOf(run, reply) {
  const {src, dst, at, entries, granted, log_index: index} = run.messages;
  const type = run.typeOf(reply).slice(0, -kReply.length);
  const namesEnd = type === "append_entries" && granted[reply] === 1 && index[reply] >= 0;
  return lastArrival(run, src[reply], at[reply], (row) => src[row] === dst[reply] && run.typeOf(row) === type &&
    (!namesEnd || entries[row] < 0 || index[row] + entries[row] === index[reply]));
}

/**
 * The last acknowledgement before a leader's message, if that is its first with a higher commit index.
 * @param {Run} run @param {number} row @returns {Item}
 */
function causeOfCommit(run, row) {
  const {src, at, term, granted, commit_index: commit} = run.messages;
  const isOfReign = (/** @type {number} */ other) =>
    src[other] === src[row] && term[other] === term[row] && commit[other] >= 0 && kOfLeader.includes(run.typeOf(other));
  let previous = row - 1;
  while (previous >= Math.max(0, row - kReach) && !isOfReign(previous)) previous--;
  if (!isOfReign(previous) || commit[previous] >= commit[row]) return null;
  return lastArrival(run, src[row], at[row],
    (other) => run.typeOf(other) === "append_entries_reply" && granted[other] === 1 && term[other] === term[row]);
}

/**
 * `whyCampaign` finds the cause of a timeout.
 * @param {Run} run @param {number} row @param {(node: number, time: number) => Item} whyCampaign @returns {Item}
 */
export function causeOfWireMessage(run, row, whyCampaign) {
  const [src, dst, at, term] = ["src", "dst", "at", "term"].map((name) => run.messages[name][row]);
  const type = run.typeOf(row);
  if (type.endsWith(kReply)) return requestOf(run, row);
  // Its requests to the peers leave one after the other, and all but the first find it a pre-candidate.
  const round = run.roles[src].findLast((/** @type {{from: number}} */ span) => span.from <= at);
  if (type === "pre_vote") return whyCampaign(src, round?.role === kLeader - 2 && at - round.from < kSameRound ? round.from : at);
  if (type === "request_vote") return changeTo(run, src, at, kLeader - 1, term) ?? whyCampaign(src, at);
  if (!kOfLeader.includes(type)) return null;
  const answer = lastArrival(run, src, at, (other) => run.messages.src[other] === dst);
  const isRetry = answer && type !== "heartbeat" && run.typeOf(answer.row) === "append_entries_reply" &&
    run.messages.granted[answer.row] === 0 && run.messages.term[answer.row] === term;
  return isRetry ? answer : causeOfCommit(run, row) ?? changeTo(run, src, at, kLeader, term) ?? lastVote(run, src, at, term);
}

/** @param {Run} run @param {number} row @param {(node: number, time: number) => Item} whyCampaign @returns {Item} */
export function causeOfRole(run, row, whyCampaign) {
  const [node, at, role, term] = ["node", "at", "role", "term"].map((name) => run.events[name][row]);
  if (role === kLeader) return lastVote(run, node, at, term);
  const lastPreVote = () => lastArrival(run, node, at,
    (message) => run.typeOf(message) === "pre_vote_reply" && run.messages.granted[message] === 1);
  const wasPreCandidate = run.stateOf(node, at - 1).role === kLeader - 2;
  if (role === kLeader - 1 && wasPreCandidate) return lastPreVote() ?? whyCampaign(node, at);
  if (role > 0) return whyCampaign(node, at);
  // The first message that has told it of this term. A pre-vote names a term that has not begun.
  let first = -1;
  for (const message of arrivals(run, node, at)) {
    if (run.typeOf(message).startsWith("pre_vote")) continue;
    if (run.messages.term[message] === term) first = message;
    else if (first >= 0) break;
  }
  const before = run.stateOf(node, at - 1);
  return before.life && before.term < term && before.role !== undefined ? item("messages", first)
    : lastArrival(run, node, at, (message) => run.messages.term[message] === term);
}
