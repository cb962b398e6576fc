// SPDX-License-Identifier: Apache-2.0
// The logs of all nodes at one moment, drawn like Figure 7 of the paper: a column for each index, and
// in each cell the entry's term.

import {element} from "./dom.js";
import {kLeader, kRoles} from "./model.js";
import {clock} from "./view.js";

// At most `most` indexes: where logs end, where commits end, where terms begin, and those before them.
export function indexesOf(states, most) {
  const starts = states.flatMap(({terms, last}) => terms.filter(([first]) => first <= last).slice(-2).map(([first]) => first));
  const anchors = [...states.map(({last}) => last), ...states.map(({commit}) => commit), ...starts];
  const chosen = new Set();
  for (let back = 0; back < most; back++) {
    for (const anchor of anchors) if (anchor > back && chosen.size < most) chosen.add(anchor - back);
  }
  return [...chosen].sort((a, b) => a - b);
}

// Undefined if the node has the entry only in a snapshot.
export const termAt = ({terms}, index) => terms.findLast(([first]) => first <= index)?.[1];

function cell(state, index) {
  if (index > state.last) return null;
  const [term, committed] = [termAt(state, index), index <= state.commit];
  return element(`span.t${term === undefined ? "" : term % 6}${committed ? ".committed" : ""}`,
    {title: `entry ${index}${committed ? ", committed" : ""}`}, term ?? "·");
}

export function filmStrip(run, wanted, width) {
  // The page of a long run knows the nodes only within its span.
  const time = run.data.events_until ? Math.min(Math.max(wanted, run.data.details[0]), run.data.events_until) : wanted;
  const states = run.nodes.map((node) => run.stateOf(node, time));
  const digits = Math.max(3, ...states.map(({last}) => String(last).length));
  const indexes = !run.hasEntries ? [] : indexesOf(states, Math.max(6, Math.floor((width - 330) / (digits * 7 + 8))));
  const cells = (tag, content) => indexes.map((index, i) =>
    element(`${tag}.entry${index - (indexes[i - 1] ?? 0) > 1 ? ".gap" : ""}`, content(index)));
  const roleOf = ({life, role}) => !life ? "td.role.down" : role === kLeader ? "td.role.leader" : "td.role";
  const hasTerms = run.hasEntries || states.some(({term}) => term > 0);
  // Without the log, only a running process tells its term.
  const termOf = ({role, term}) => run.hasEntries || (role !== undefined && term > 0) ? term : null;
  const heads = ["node", run.notable.length ? "role" : "process", hasTerms && "term"].filter(Boolean);
  return element("table.film",
    element("caption", element("b", `${run.hasEntries ? "Logs" : "Nodes"} at ${clock(time)} s`),
      run.hasEntries && " Each cell has the term of its entry. Filled: committed."),
    element("thead", element("tr", heads.map((text) => element("th", text)), cells("th", (index) => index))),
    element("tbody", states.map((state) => element("tr",
      element("th", {scope: "row"}, `n${state.node}`), element(roleOf(state), state.life ? kRoles[state.role] ?? "up" : "down"),
      hasTerms && element("td", termOf(state)), cells("td", (index) => cell(state, index))))));
}
