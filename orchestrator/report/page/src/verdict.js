// SPDX-License-Identifier: Apache-2.0
// The head of a report: the verdict, and for a failure the broken rule with the events that prove it.

import {badge, button, copyButton, element, fill, grouped, itemLine, scrolling} from "./dom.js";
import {glanceAt} from "./glance.js";
import {clock, duration} from "./view.js";

// The message of a check is its rule, then the finding, and perhaps a drawing after an empty line.
export function partsOf(message) {
  const [text, ...drawing] = message.split("\n\n");
  const [, rule, finding] = /^([^:]*: (?:[^"]|"[^"]*")*?(?:\.|"[^"]*\.")) (?!")(.+)$/s.exec(text) ?? [text, "", text];
  // The page shows the finding before the rule that it contradicts.
  return {rule, finding: finding.replace(/^But /, ""), drawing: drawing.join("\n\n")};
}

function violationCard(panel) {
  const {run} = panel;
  const body = element("div.halves");
  const tabs = run.violations.map((one) => button(one.name, () => panel.showViolation(one)));
  function show() {
    const {violation} = panel;
    // The failure of a user's test quotes no rule.
    const {rule, finding, drawing} = violation.name === "tests" ? {finding: violation.message} : partsOf(violation.message);
    tabs.forEach((tab, i) => tab.setAttribute("aria-pressed", run.violations[i] === violation));
    fill(body, element("div", element("p.finding", finding), violation.rule && element("p.soft", "Rule ", element("code", violation.rule)),
      rule && element("blockquote", rule),
      drawing && element("details", element("summary", "The operations in their order"), scrolling("Operations", element("pre", drawing)))),
    element(`ol.items.proof${violation.proof.some(({clue}) => clue) ? ".clues" : ""}`, violation.proof.map((one) => itemLine(run, one, () => {
      panel.select(one);
      panel.reveal();
    }))));
  }
  panel.onViolation = show;
  show();
  return element("div.card.violation",
    element("p.tools", element("b", run.violations[0].proof.length ? `First wrong step at ${clock(run.violations[0].at)} s` : "Failed"), tabs[0],
      tabs.length > 1 && element("span.soft", "also failed:"), tabs.slice(1)), body);
}

function suspensionNotes(ledger) {
  const suspended = ledger.filter(({reason, optional}) => reason !== undefined && !optional);
  return [...new Set(suspended.map(({reason}) => reason))].map((reason) => {
    const rules = suspended.filter((entry) => entry.reason === reason);
    return `Not judged from ${Math.min(...rules.map(({since}) => since ?? 0)).toFixed(1)} s, because ${reason}: ${rules.map(({rule}) => rule).join(", ")}`;
  });
}

function allowanceNotes(ledger) {
  return ledger.filter(({allowed}) => allowed).map(({rule, allowed}) =>
    `${rule} allowed ${allowed.slice(0, 3).map(({what, count}) => count > 1 ? `${what} (${grouped(count)} times)` : what).join("; ")}` +
    (allowed.length > 3 ? `; and ${allowed.length - 3} more` : ""));
}

const NOTABLE_SECONDS = 0.5;

function lengthOf({seconds, max_seconds: max = seconds, unended_from: unended}) {
  if (unended !== undefined) return `at least ${seconds.toFixed(1)} s`;
  return max - seconds < NOTABLE_SECONDS ? `${seconds.toFixed(1)} s` : `${seconds.toFixed(1)} to ${max.toFixed(1)} s`;
}

function longestOutage(outage) {
  return outage?.seconds >= 0.1 && `Longest outage: ${lengthOf(outage)} from ${outage.from.toFixed(1)} s` + (outage.node ? ` at ${outage.node}` : "") +
    (outage.fault && `, after ${outage.fault}`) + (outage.more_faults > 0 ? `, with ${outage.more_faults} more ${outage.more_faults > 1 ? "faults" : "fault"}` : "") +
    (outage.unended_from === undefined ? "" : `; the one from ${outage.unended_from.toFixed(1)} s never ended`);
}

function outagesByClass(outages) {
  const classes = outages.filter((outage) => outage.class !== "operations").sort((a, b) => b.seconds - a.seconds);
  const nameOf = (outage) => outage.class + (outage.queue ? ` of ${outage.queue}` : "") + (outage.node ? ` at ${outage.node}` : "");
  return classes.length > 1 && classes[0].seconds >= 0.1 && `By class: ${classes.map((outage) => `${nameOf(outage)} ${lengthOf(outage)}`).join(", ")}`;
}

function latencyNote([all]) {
  return all && `Latency: p50 ${all.p50.text}, p99 ${all.p99.text}, max ${all.max.text}${all.open_loop ? "" : " (closed loop)"}`;
}

export function verdictOf(panel) {
  const {result, data, violations, marks, duration: length} = panel.run;
  const {numbers, checks = []} = result;
  const facts = [data.system, ...data.settings, `seed ${result.seed}`, result.cluster, `${data.nodes} ${data.nodes === 1 ? "node" : "nodes"}`, duration(length),
    numbers && `${grouped(numbers.messages)} messages`, numbers?.committed > 0 && `${grouped(numbers.committed)} entries committed`];
  const capped = marks.find(({event}) => event === "capped");
  const notes = [result.error, ...data.damage.map((text) => `A log is damaged: ${text}`),
    ...checks.filter(({verdict}) => verdict === "unknown" && !violations.length)
      .sort((a, b) => (b.name === result.cause) - (a.name === result.cause)).map(({name, message}) => `${name}: ${message}`),
    longestOutage(result.longest_outage),
    outagesByClass(result.outages ?? []),
    latencyNote(result.latency ?? []),
    ...suspensionNotes(result.ledger ?? []),
    ...allowanceNotes(result.ledger ?? []),
    ...data.server_errors ?? [],
    ...(result.growth ?? []).map(({text}) => text.replace(/^./, (letter) => letter.toUpperCase())),
    ...checks.flatMap(({documented = []}) => documented).map(({count, of, what, detail}) =>
      `As documented: ${grouped(count)} of ${grouped(of)} ${what}${detail && `, ${detail}`}`),
    data.details[1] - data.details[0] < data.duration && `The run is long. The page has ${data.events_until ? "roles, " : ""}messages and entries from ${clock(data.details[0], 1)} s ` +
      `to ${clock(data.details[1], 1)} s; squall report --around TIME chooses another span.`,
    capped && `The proxy stopped logging deliveries at ${clock(capped.at, 1)} s. Later messages appear if a fault or their receiver logged them.`];
  return [element("div", data.folder && element("p.label", element("code", data.folder)),
    element("div.title", badge(result.verdict), element("h2", result.scenario), element("span.soft", facts.filter(Boolean).join(" · ")),
      result.run_again && copyButton("Copy command", () => result.run_again)),
    notes.filter(Boolean).map((text) => element("p.note", text)), !violations.length && glanceAt(panel.run)), violations.length > 0 && violationCard(panel)];
}

// The tests of the user's suites, the failed ones first.
export function testsOf({result: {tests = []}}) {
  const failed = tests.filter(({outcome}) => outcome === "failed");
  const row = ({name, outcome, output}) => element("tr",
    element("td", badge({passed: "pass", failed: "fail"}[outcome] ?? outcome)),
    element("td", output ? element("details", outcome === "failed" && failed.length === 1 ? {open: ""} : {}, element("summary", name), element("pre", output)) : name));
  return tests.length > 0 && element("details.card.checks.tests", failed.length ? {open: ""} : {},
    element("summary", `Your tests: ${failed.length} of ${grouped(tests.length)} failed`),
    scrolling("Your tests", element("table.list", [...failed, ...tests.filter(({outcome}) => outcome !== "failed")].map(row))));
}

export function checksOf({result: {checks = []}}) {
  const passed = checks.filter(({verdict}) => verdict === "pass").length;
  return element("details.card.checks", element("summary", `All ${checks.length} checks, of which ${passed} pass`),
    scrolling("Checks", element("table.list", checks.map(({name, verdict, saw}) =>
      element("tr", element("td", badge(verdict)), element("th", {scope: "row"}, name), element("td", saw))))));
}
