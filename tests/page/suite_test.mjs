// SPDX-License-Identifier: Apache-2.0
// suite.html in a real browser, on real runs. run.sh starts this.
import assert from "node:assert/strict";
import {existsSync, writeFileSync} from "node:fs";
import {fileURLToPath} from "node:url";

import {browser, execute, folder, pageTest, program} from "./browser.mjs";

const kHostile = "<img src=x onerror=alert(1)>";
writeFileSync(`${folder}/away.yaml`, `
version: 1
name: away
description: The value outlasts ${kHostile}
parts:
  how:
    killed: {steps: [{fault: kill, target: n3}]}
    cut_off: {steps: [{fault: partition, isolate: n3}]}
  reads:
    the_value: {steps: [get: {key: x, value: a}]}
    another: {steps: [get: {key: x, value: b}]}
steps: [elect: n1, put: {key: x, value: a}, $how, $reads]
`);
writeFileSync(`${folder}/load.yaml`, `
version: 1
name: load
variables: {note: a}
description: $note
workload: {clients: 2, rate: 50}
steps: [wait_for: {leader: one}, sleep: 200ms, {fault: kill, target: leader}, sleep: 1s]
`);

// The address of the page that the console names.
function pageOf(out, words, exitCode) {
  const printed = execute(program, ["run", "--simulate", "--out", out, ...words], exitCode);
  return `file://${folder}/${/\S+suite\.html$/.exec(printed)[0]}`;
}
const suite = pageOf("suite", ["away.yaml", "readers", "guide/longer_log_is_not_newer"], 1);

const shown = (t) => t.texts("#scenarios [data-status]:not([hidden]) td > a");
const controls = async (t) =>
  [await t.page.inputValue("#filter input"), ...await t.texts("[aria-pressed=true]")];
const theme = (t) => t.page.evaluate(() => document.documentElement.dataset.theme);

async function goBack(t) {
  await t.page.evaluate(() => setTimeout(() => history.back()));
  await t.page.locator("#filter").waitFor();
}

await pageTest("suite: the search and the filter outlast a visit to a run", async (t) => {
  await t.open(suite);
  const link = t.page.locator("#scenarios").getByRole("link", {name: "away: killed, another"});
  const run = await link.evaluate(({href}) => href);
  await t.open(run);
  await t.open(suite);
  await t.page.fill("#filter input", "killed");
  await t.press("failed 2");
  const view = async () => [await controls(t), await shown(t), await t.texts("#filter output")];
  const before = [["killed", "failed 2"], ["away: killed, another"], ["1 of 15"]];
  assert.deepEqual(await view(), before);
  // Firefox would otherwise keep the live page, and nothing would have to be restored.
  await t.page.evaluate(() => addEventListener("unload", () => {}));
  await link.click();
  await t.page.locator(".work").waitFor();
  await goBack(t);
  assert.deepEqual(await view(), before);
  await t.open(t.page.url());
  assert.deepEqual(await view(), before);
  await t.open(`${suite}#status=no+such&open=nothing`);
  assert.deepEqual([await controls(t), (await shown(t)).length], [["", "all 15"], 15]);
});

await pageTest("suite: the search finds a rule, and the scenarios that aim at it", async (t) => {
  await t.open(suite);
  const rules = () => t.texts("#rules [data-words]:not([hidden]) b");
  const aim = await t.page.locator("tr", {hasText: "longer_log_is_not_newer"})
    .locator("dt:text('aims at') + dd").textContent();
  const title = aim.split(";")[0].trim();
  await t.page.fill("#filter input", title);
  assert.ok((await rules()).includes(title));
  assert.match((await shown(t)).join(), /longer log/i);
  assert.doesNotMatch((await shown(t)).join(), /away/);
  await t.page.fill("#filter input", "election_safety.");
  assert.notDeepEqual(await rules(), []);
  await t.page.fill("#filter input", "expectations.unmet");
  assert.equal((await shown(t)).length, 2);
  await t.page.fill("#filter input", "--simulate");  // as in the command of each row
  assert.ok(await t.page.isVisible("#nothing"));
});

await pageTest("suite: a passed row has its purpose, its folder and its commands", async (t) => {
  await t.open(suite);
  const row = t.page.locator("tr", {hasText: "away: killed, the value"});
  await row.getByRole("link", {name: "away"}).click();
  await t.open(t.page.url());
  assert.ok((await row.innerText()).includes(`The value outlasts ${kHostile}`));
  const kept = await row.getByRole("link", {name: "folder"}).evaluate(({href}) => href);
  for (const command of await row.locator("dd code").allTextContents())
    execute("sh", ["-c", command]);
  assert.ok(existsSync(fileURLToPath(`${kept}report.html`)));
  await t.accessible();
});

await pageTest("suite: the grid shows which part fails, and leads to each run", async (t) => {
  await t.open(suite);
  assert.deepEqual(await t.texts("#grid-1 .parts > *"), ["how", "killed 1 of 2 failed",
    "cut_off 1 of 2 failed", "reads", "the_value", "another 2 of 2 failed"]);
  const column = (name) => t.page.locator("#grid-1").getByRole("link", {name});
  assert.match(await column("failed: away: cut off").getAttribute("href"), /report\.html$/);
  await t.press("failed 2");
  assert.equal(await t.page.locator("#grid-1 .faded").count(), 2);
  await column("passed: away: cut off").click();
  await t.page.waitForFunction(() => location.hash.startsWith("#open="));
  assert.deepEqual(await t.texts("tr:has([open]) td > a"), ["away: cut off, the value"]);
  assert.deepEqual(await controls(t), ["", "all 15"]);
  await goBack(t);
  await t.page.locator("button[value=failed][aria-pressed=true]").waitFor();
  assert.equal((await shown(t)).length, 2);
  await t.open(`${suite}#rules`);
  assert.ok(await t.page.evaluate(() => scrollY > 0));
});

await pageTest("suite: the theme outlasts a reload, and needs no storage", async (t) => {
  await t.open(suite);
  await t.press("Dark / light");
  await t.open(suite);
  assert.equal(await theme(t), "dark");
  assert.equal(await t.page.evaluate(() => localStorage.getItem("squall-theme")), "dark");
  await t.accessible();
  await t.page.addInitScript(() => Object.defineProperty(window, "localStorage", {
    get() { throw new Error("storage is off"); }}));
  await t.open(suite);
  assert.equal(await theme(t), "light");
  await t.press("Dark / light");
  assert.equal(await theme(t), "dark");
});

await pageTest("suite: the plot has the table's numbers, and fits a narrow window", async (t) => {
  await t.open(pageOf("settings", ["load.yaml", "--repeat", "2", "--set", `note=a,${kHostile}`,
    "--set", "cluster.nodes=3,5"], 0));
  const plot = t.page.locator("figure", {hasText: "failover"});
  assert.deepEqual(await plot.locator("div").allTextContents(),
    ["a, 3", "a, 5", `${kHostile}, 3`, `${kHostile}, 5`]);
  assert.deepEqual(await plot.locator("output").allTextContents(),
    (await t.texts("#comparison tr:nth-child(odd) td:nth-child(3)")).map((text) => text.trim()));  // the others are the worst
  assert.ok((await plot.locator(".mean").first().boundingBox()).width > 0);
  assert.ok(await t.page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  await t.accessible();
}, {viewport: {width: 600, height: 800}});

await pageTest("suite: each setting has a line and a rate, and unfinished runs are marked", async (t) => {
  const timeouts = "cluster.election_timeout={min: 1s, max: 2s},{min: 4s, max: 8s},{min: 10s, max: 20s}";
  writeFileSync(`${folder}/strict.yaml`, `{version: 1, name: strict, workload: {clients: 2, rate: 50},
    steps: [wait_for: {leader: one, timeout: 4500ms}, sleep: 1s]}`);
  await t.open(pageOf("timeouts", ["strict.yaml", "--repeat", "8", "--set", timeouts], 2));
  const verdicts = (await t.texts("#comparison td:nth-child(2)")).filter((text) => text.includes("/"));
  const passed = verdicts.map((text) => Number(/\d+/.exec(text)));
  assert.ok(passed[0] === 8 && passed[1] > 0 && passed[1] < 8 && passed[2] === 0, `${passed}`);
  const plot = t.page.locator("figure", {hasText: "elections"});
  assert.deepEqual((await plot.locator("div").allTextContents()).map((text) => /(\d) of 8 ended early/.exec(text)?.[1]),
    [undefined, `${8 - passed[1]}`, "8"]);
  assert.equal(await plot.locator(".partial .mean").count(), 1);
  assert.deepEqual((await t.texts(".rate")).sort(), passed.map((count) => `${count} of 8 passed`).sort());
  assert.match((await t.texts(".finding"))[0], new RegExp(`^${8 + passed[1]} of 24 runs`));
});

await browser.close();
