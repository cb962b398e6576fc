// SPDX-License-Identifier: Apache-2.0
// suite.html: the verdict, the failures by cause, the scenarios, and Raft's rules.

import {element, fill, grouped} from "./dom.js";
import {grids, sideBySide} from "./suite_figures.js";
import {badge, caseUrl, code, count, folderUrl, kOutcomes, pageUrl, prose, remarks, row, soft, table,
  timeTaken} from "./suite_parts.js";
import {surveyFindings} from "./suite_survey.js";
import {startSuiteView} from "./suite_view.js";
/** @import {Data} from "./suite_parts.js" */

/** @type {(url: string, text: string) => unknown} */
const linked = (url, text) => url ? element("a", {href: url}, text) : text;

/** @param {Data} suite @param {number[]} totals */
function verdict(suite, totals) {
  const style = ["PASS", "FAIL"].includes(suite.verdict) ? suite.verdict.toLowerCase() : "unknown";
  return [
    element("div.title", badge(style, suite.verdict), element("h2", document.title),
      soft(`${suite.setting}, by squall ${suite.commit}, on `, element("time", suite.began), ", in ",
        timeTaken(suite.seconds))),
    element("p.finding", suite.score),
    // The bar leaves out the skipped ones.
    element("div.bar", ["bad", "candidate", "edge", "good"].map((colour, i) => totals[i] > 0 &&
      element("i", {style: `flex: ${totals[i]}; background: var(--${colour})`}))),
    suite.notes.map((/** @type {string} */ note) => element("p.note", prose(note)))];
}

/** @param {Data} cause @param {number} number @param {Data[]} cases @param {(path: string) => string} short */
function causeCard(cause, number, cases, short) {
  // A search that finds a failed variant must find its cause.
  const names = cases.filter(({path, rules}) => cause.paths.includes(path) &&
    rules.some((/** @type {string} */ rule) => cause.signature.startsWith(rule))).map(({name}) => name);
  const [message, ...diagram] = cause.message.split("\n");
  const others = cause.paths.filter((/** @type {string} */ path) => path !== cause.path).map(short);
  return element("div.card.violation",
    {"data-status": "failed", id: `cause-${number + 1}`, "data-words": [cause.broke, ...names].join(" ")},
    element("p", element("b", cause.signature), " ",
      soft(`in ${count(cause.runs, "run")}${cause.known ? ", known" : ""}:`), " ",
      linked(pageUrl(cause.kept), short(cause.path)), " ", soft(cause.where), " "),
    element("p", message, cause.on_the_wire && ` On the wire: ${cause.on_the_wire}`, " "),
    cause.companions.length > 0 && element("ul", cause.companions.map(
      (/** @type {Data} */ {title, text}) => element("li", soft(`${title}:`), ` ${text} `))),
    element("details",
      element("summary.soft.unsearched", "The command", diagram.length > 0 && ", the operations",
        others.length > 0 && `, ${count(others.length, "other scenario")}`),
      element("pre.unsearched", cause.run_again),
      diagram.length > 0 && element("pre", diagram.join("\n")), element("p", others.join(", "))));
}

/** @param {Data} one @param {(path: string) => string} short */
function scenarioRow(one, short) {
  // The search leaves out what nearly all rows have, or it would find them all.
  const facts = [
    ["checks", "dd", one.description], ["aims at", "dd", one.aims_at], ["broke", "dd", one.broke],
    ["exercised", "dd.unsearched", one.exercised],
    ["evidence", "dd.unsearched", one.kept && linked(folderUrl(one.kept), "the run's folder")],
    ["draw it", "dd.unsearched", one.kept?.has_page === false && code(one.kept.draw)],
    ["run it again", "dd.unsearched", one.run_again && code(one.run_again)],
  ].filter(([, , value]) => value)
    .map(([term, tag, value]) => [element("dt.unsearched", term), element(tag, value, " ")]);
  const path = code(short(one.path));
  const style = ["fail", "unknown", "", "pass", ""][kOutcomes.indexOf(one.outcome)];
  const rate = one.runs > 1 && element("span.rate.unsearched", `${grouped(one.passed_runs)} of ${grouped(one.runs)} passed`);
  const made = row([one.known ? badge("known", "failed, known") : badge(style, one.outcome), " ", rate],
    facts.length === 0 ? [one.name, " ", path] : [linked(caseUrl(one), one.name), " ",
      element("details", element("summary", path), " ", element("dl", facts))],
    one.topic, "seconds" in one && element("span.unsearched", timeTaken(one.seconds)),
    prose(one.rules.join(", ") || one.reason));
  Object.assign(made, {id: one.id}).dataset.status = one.outcome;
  return made;
}

/** @param {Data} rule */
function ruleRow(rule) {
  // Some points are reached only by obeying the rule.
  const unreached = rule.verdict === "fail" ? "not passed" : "never";
  const made = row(
    [element("b", rule.title), " ", soft(rule.source), " ", element("blockquote", rule.statement)],
    badge(rule.verdict, rule.status),
    rule.points?.map((/** @type {Data} */ {id, text, times, in_any_run}) =>
      element(times > 0 ? "span.point.reached" : "span.point", {title: text}, code(id), " ",
        times > 0 ? grouped(times) : in_any_run ? "only in failed runs" : unreached, " ")));
  made.dataset.words = rule.ids?.join(" ") ?? "";
  return made;
}

/** @param {Data} handlers */
function handlerTable({rows: [headings, ...rows], cells, score}) {
  if (!headings) return false;
  const states = [["pass", "reached"], ["", "impossible"], ["unknown", "not reached"]];
  const badges = cells.map((/** @type {Data} */ {id, state}) =>
    Object.assign(badge(states[state][0], states[state][1]), {title: id}));
  return [
    table(headings, rows.map((/** @type {string[]} */ [message]) =>
      row(code(message), ...badges.splice(0, headings.length - 1)))),
    remarks([`${score}. A column is the receiver's role, and the message's term compared with the ` +
      "receiver's."])];
}

/** @param {Data} suite @param {HTMLElement} main */
export function showSuite(suite, main) {
  document.title = suite.system || "squall's own Raft";
  document.body.classList.add("suite");
  /** @type {Record<string, Data[]>} */
  const {cases, causes, rules, skips, surveys} = suite;
  for (const [number, one] of cases.entries()) one.id = `scenario-${number + 1}`;
  const totals = kOutcomes.map((outcome) => cases.filter((one) => one.outcome === outcome).length);
  const short = (/** @type {string} */ path) => path.slice(suite.shared_folder.length);
  const links = element("nav");
  /** @type {(id: string, title: string, ...content: unknown[]) => unknown} */
  const section = (id, title, ...content) => {
    if (!content.flat(Infinity).some(Boolean)) return false;
    links.append(element("a", {href: `#${id}`}, title));
    return element("section", {id}, element("h3", title), content);
  };
  fill(main, verdict(suite, totals),
    section("comparison", "Side by side", sideBySide(suite.comparison)),
    // The controls stay in sight for as long as something that they filter does.
    element("div",
      element("div.tools", {id: "filter"},
        element("input", {type: "search", "aria-label": "Search", autocomplete: "off",
          placeholder: "Search names, paths, topics and rules"}),
        element("button", {value: ""}, `all ${cases.length}`),
        kOutcomes.map((value, i) => totals[i] > 0 && element("button", {value}, `${value} ${totals[i]}`)),
        element("output.soft")),
      section("failures", "Failures, by cause", causes.map((cause, i) => causeCard(cause, i, cases, short)),
        suite.run_failures && element("p", "Run the failures again: ", code(suite.run_failures))),
      section("scenarios", "Scenarios", table(["status", "scenario", "topic", "time", "details"],
        [...cases.map((one) => scenarioRow(one, short)),
          element("tr", {id: "nothing"}, element("td", {colspan: 5}, "No scenario matches."))])),
      section("combinations", "Combinations", grids(suite.grids, cases, short)),
      section("rules", "Raft's rules", table(["rule", "result", "coverage points"], rules.map(ruleRow)),
        rules.some((rule) => rule.verdict === "unknown") && remarks([suite.doubt]))),
    section("handlers", "Handlers", handlerTable(suite.handlers)),
    section("survey", "Survey", surveys.map(surveyFindings)),
    section("skips", "Skipped", table(["scenarios", "would run with"],
      skips.map((one) => row(one.count, prose(one.keys || "no key of the kind's file"))))));
  document.querySelector("#controls")?.replaceWith(links);
  startSuiteView();
  return [];
}
