// SPDX-License-Identifier: Apache-2.0
// The page of `squall serve`: the runs of a folder, and how often each commit has failed.

import {badge, button, element, fill, grouped, scrolling} from "./dom.js";
import {listOfRuns} from "./memory.js";
import {ask, token} from "./token.js";

const kRowsAtOnce = 500;
const kShortestCommit = 7;
const kColumns = ["compare", "verdict", "scenario", "kind", "settings", "seed", "cause", "cluster", "length", "started (UTC)", "commit", "folder"];
const kVerdicts = ["all", "fail", "unknown", "pass"];

// The 95% interval of Wilson for a probability that showed in `failed` of `decided` runs.
export function interval(failed, decided) {
  const square = 1.96 ** 2;
  const half = 1.96 * Math.sqrt(failed * (decided - failed) / decided + square / 4);
  return [-half, half].map((side) => Math.max(0, Math.min(1, (failed + square / 2 + side) / (decided + square))));
}

// The commits in the order of their first runs. Only `pass` and `fail` say anything about a commit.
export function byCommit(runs) {
  const commits = new Map();
  for (const {commit, verdict, time} of [...runs].sort((a, b) => a.time.localeCompare(b.time))) {
    if (verdict !== "pass" && verdict !== "fail") continue;
    if (!commits.has(commit)) commits.set(commit, {commit, time, failed: 0, decided: 0});
    commits.get(commit).decided++;
    if (verdict === "fail") commits.get(commit).failed++;
  }
  return [...commits.values()];
}

function timeOf(folder) {
  const parts = /(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z[^/]*$/.exec(folder);
  return parts ? `${parts.slice(1, 4).join("-")} ${parts.slice(4).join(":")}` : "";
}
// Without the run's own time and seed, which have columns.
const folderOf = (path) => path.replace(/\/\d{8}T\d{6}Z[^/]*$/, "");
export const reportLink = (...folders) => `/report?${new URLSearchParams([...folders.map((folder) => ["run", folder]), ["token", token()]])}`;
const table = (heads, rows) => element("table.list", element("thead", element("tr", heads.map((head) => element("th", head)))),
  element("tbody", rows.map((cells) => element("tr", cells.map((cell) => element("td", cell))))));

function commitTable(runs) {
  const percent = (share) => `${Number((100 * share).toFixed(1))}%`;
  return table(["commit", "first run (UTC)", "failed", "likelihood of failure", "95% interval"], byCommit(runs).slice(-30).map(({commit, time, failed, decided}) => {
    const [low, high] = interval(failed, decided);
    const bar = element("span.likelihood", element("span", {style: `left:${percent(low)};width:${percent(high - low)}`}),
      element("i", {style: `left:${percent(failed / decided)}`}));
    return [element("code", commit), time, `${failed} of ${decided}`, [bar, percent(failed / decided)], `${percent(low)} to ${percent(high)}`];
  }));
}

// A number is a seed, unless it belongs to the word before it, as in "figure 8". A commit is found by its start.
export function matches(run, query) {
  const text = [run.scenario, run.kind, ...run.settings ?? [], folderOf(run.run), run.check, ...run.rules ?? [], run.cluster].join(" ").toLowerCase();
  return query.toLowerCase().replace(/\bseed\s+(?=\d)/, "").split(/\s+/).every((word, i, words) => {
    if (word.length >= kShortestCommit && run.commit?.startsWith(word)) return true;
    return /^\d+$/.test(word) ? run.seed === word || (i > 0 && text.includes(`${words[i - 1]} ${word}`)) : text.includes(word);
  });
}

const nameOf = ({run, scenario, settings = [], seed}) => scenario ? [scenario, ...settings, `seed ${seed}`].join(", ") : run;

export async function showRuns(main) {
  document.title = "Runs · squall";
  const state = {filter: "", verdict: "all", chosen: [], rows: kRowsAtOnce, scroll: 0, focus: "", ...JSON.parse(listOfRuns.read())};
  let [runs, last] = [[], ""];
  const input = element("input", {type: "search", value: state.filter, autocomplete: "off", oninput: () => change({filter: input.value}),
    placeholder: "Filter: scenario, kind, setting, rule, seed, commit", "aria-label": "Filter the runs"});
  const tabs = kVerdicts.map((verdict) => button(verdict, () => change({verdict})));
  const compare = button("Compare two runs", () => location.assign(reportLink(...state.chosen)), {disabled: ""});
  const more = button("Show more", () => change({rows: state.rows + kRowsAtOnce}), {hidden: ""});
  const [commits, list, note, chosen] = [scrolling("Commits"), scrolling("Runs"), element("p.soft", {role: "status"}), element("span.tools.chosen")];
  fill(document.querySelector("#controls"), input);
  main.append(element("div.title", element("h2", "Failures per commit"),
    element("span.soft", "of the runs in this folder; a soak keeps its passing runs only with --keep always")), element("div.card.commits", commits),
  element("div.title.choice", element("h2", "Runs"), element("span.tools", tabs), chosen, compare), element("div.card.runs", list), note, element("p", more));

  // The rows are made anew, so the focus is remembered by the name of its control.
  const focused = () => list.contains(document.activeElement) ? document.activeElement.dataset.control ?? "" : "";
  const focus = (control) => control && list.querySelector(`[data-control="${CSS.escape(control)}"]`)?.focus({preventScroll: true});
  const save = () => listOfRuns.write(JSON.stringify({...state, scroll: scrollY, focus: focused()}));
  function change(news) {
    Object.assign(state, news);
    show();
    save();
  }
  // A third run takes the place of the first.
  const choose = (name, isChosen) => change({chosen: [...state.chosen.filter((other) => other !== name), ...isChosen ? [name] : []].slice(-2)});
  function cellsOf(run) {
    const checkbox = element("input", {type: "checkbox", onchange: () => choose(run.run, checkbox.checked), "aria-label": `Compare ${run.run}`,
      "data-control": `compare ${run.run}`});
    checkbox.checked = state.chosen.includes(run.run);
    return [checkbox, badge(run.verdict), element("a", {href: reportLink(run.run), "data-control": `open ${run.run}`}, run.scenario ?? run.run),
      run.kind, run.settings?.join(", "), run.seed, run.rules?.find((rule) => rule.startsWith(`${run.check}.`)) ?? run.check, run.cluster,
      run.seconds > 0 && `${run.seconds.toFixed(1)} s`, run.time, element("code", run.commit), element("code", folderOf(run.run))];
  }
  function show() {
    const matching = runs.filter((run) => matches(run, state.filter));
    const having = (name) => matching.filter((run) => name === "all" || run.verdict === name);
    kVerdicts.forEach((name, i) => fill(tabs[i], `${name} ${grouped(having(name).length)}`).setAttribute("aria-pressed", name === state.verdict));
    const [shown, control] = [having(state.verdict), focused()];
    fill(commits, commitTable(matching));
    fill(list, table(kColumns, shown.slice(0, state.rows).map(cellsOf)));
    focus(control);
    fill(chosen, state.chosen.map((name) => runs.find(({run}) => run === name)).filter(Boolean).map((run) =>
      button(`${nameOf(run)} ×`, () => choose(run.run, false), {title: `Do not compare ${run.run}`})));
    compare.disabled = state.chosen.length !== 2;
    more.hidden = shown.length <= state.rows;
    note.textContent = !shown.length ? "There is no such run yet." : more.hidden ? "" : `The newest ${grouped(state.rows)} runs are shown.`;
  }
  async function refresh() {
    const {ok, text} = await ask("/runs.json");
    if (!ok) return fill(note, text);
    setTimeout(refresh, 3000);
    if (text === last) return;
    last = text;
    runs = JSON.parse(text).runs.map((run) => ({...run, time: timeOf(run.run)})).sort((a, b) => b.time.localeCompare(a.time) || b.seed - a.seed);
    state.chosen = state.chosen.filter((name) => runs.some(({run}) => run === name));
    show();
  }
  // The rows come after the browser's own attempt.
  history.scrollRestoration = "manual";
  await refresh();
  scrollTo(0, state.scroll);
  focus(state.focus);
  addEventListener("pagehide", save);
  return [];
}
