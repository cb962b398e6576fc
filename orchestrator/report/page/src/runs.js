// SPDX-License-Identifier: Apache-2.0
// The page of `squall serve`: the runs of a folder, and how often each commit has failed.

import {badge, button, element, fill, grouped, scrolling} from "./dom.js";
import {listOfRuns} from "./memory.js";
import {ask, token} from "./token.js";

const kMostRows = 500;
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

export async function showRuns(main) {
  document.title = "Runs · squall";
  const before = JSON.parse(listOfRuns.read()) ?? {filter: "", verdict: "all", chosen: []};
  let [runs, verdict, last] = [[], before.verdict, ""];
  const chosen = new Set(before.chosen);
  const input = element("input", {type: "search", value: before.filter, autocomplete: "off", oninput: show,
    placeholder: "Filter: scenario, kind, folder, check, seed, commit", "aria-label": "Filter the runs"});
  const tabs = kVerdicts.map((name) => button(name, () => {
    verdict = name;
    show();
  }));
  const compare = button("Compare two runs", () => location.assign(reportLink(...chosen)), {disabled: ""});
  const [commits, list, note] = [scrolling("Commits"), scrolling("Runs"), element("p.soft", {role: "status"})];
  fill(document.querySelector("#controls"), input);
  main.append(element("div.title", element("h2", "Failures per commit"),
    element("span.soft", "of the runs in this folder; a soak keeps its passing runs only with --keep always")), element("div.card.commits", commits),
  element("div.title", element("h2", "Runs"), element("span.tools", tabs), compare), element("div.card.runs", list), note);

  function onChoice() {
    compare.disabled = chosen.size !== 2;
    listOfRuns.write(JSON.stringify({filter: input.value, verdict, chosen: [...chosen]}));
  }
  function checkbox({run}) {
    const onchange = ({target}) => {
      chosen[target.checked ? "add" : "delete"](run);
      onChoice();
    };
    return Object.assign(element("input", {type: "checkbox", onchange, "aria-label": `Compare ${run}`}), {checked: chosen.has(run)});
  }
  function show() {
    onChoice();
    const words = input.value.toLowerCase().split(/\s+/);
    const matching = runs.filter((run) => words.every((word) =>
      run.seed === word || [run.scenario, run.kind, folderOf(run.run), run.check, run.cluster, run.commit].join(" ").toLowerCase().includes(word)));
    const having = (name) => matching.filter((run) => name === "all" || run.verdict === name);
    kVerdicts.forEach((name, i) => fill(tabs[i], `${name} ${grouped(having(name).length)}`).setAttribute("aria-pressed", name === verdict));
    const shown = having(verdict);
    fill(commits, commitTable(matching));
    fill(list, table(["compare", "verdict", "scenario", "kind", "seed", "check", "cluster", "length", "started (UTC)", "commit", "folder"],
      shown.slice(0, kMostRows).map((run) => [
      checkbox(run), badge(run.verdict), element("a", {href: reportLink(run.run)}, run.scenario ?? run.run), run.kind, run.seed, run.check, run.cluster,
      run.seconds > 0 && `${run.seconds.toFixed(1)} s`, run.time, element("code", run.commit), element("code", folderOf(run.run))])));
    note.textContent = !shown.length ? "There is no such run yet." : shown.length > kMostRows ? `The newest ${kMostRows} runs are shown.` : "";
  }
  async function refresh() {
    const response = await ask("/runs.json").catch(() => null);
    if (response === null) return fill(note, "squall has ended.");
    const text = await response.text();
    if (!response.ok) return fill(note, text);
    setTimeout(refresh, 3000);
    if (text === last) return;
    last = text;
    runs = JSON.parse(text).runs.map((run) => ({...run, time: timeOf(run.run)})).sort((a, b) => b.time.localeCompare(a.time) || b.seed - a.seed);
    for (const name of chosen) if (!runs.some(({run}) => run === name)) chosen.delete(name);
    show();
  }
  await refresh();
  return [];
}
