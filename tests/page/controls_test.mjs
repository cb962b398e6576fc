// SPDX-License-Identifier: Apache-2.0
// What the pages remember, and what their buttons do when they are pressed twice.
import assert from "node:assert/strict";
import {writeFileSync} from "node:fs";

import {browser, execute, folder, latest, pageTest, program, report, simulate} from "./browser.mjs";

const kScenario = "tests/page/isolated_leader.yaml";
const runs = [1, 2].map((seed) => simulate(kScenario, {seed}));
runs.push(simulate("tests/golden/logs/story.yaml"));

await pageTest("the chosen theme survives a reload", async (t) => {
  const theme = () => t.page.evaluate(() => document.documentElement.dataset.theme);
  await t.open(report(runs[0]));
  for (const chosen of ["dark", "light"]) {
    await t.press("Dark / light");
    await t.page.reload();
    assert.equal(await theme(), chosen);
  }
});

await pageTest("serve keeps its filter and choice, and compares in a narrow window", async (t) => {
  await t.serve("serve");
  const [heads, cells] = [await t.texts(".runs th"), await t.texts(".runs tbody tr:first-child td")];
  assert.equal(cells[heads.indexOf("kind")], "squall-node");
  assert.ok(runs.some((run) => run.includes(`/${cells[heads.indexOf("folder")]}/`)));
  await t.page.getByRole("searchbox").fill("tutorial");
  await t.press("pass 2");
  await t.page.getByRole("checkbox").first().check();
  for (const back of [() => t.page.goBack(), () => t.page.getByRole("link", {name: "Runs"}).click()]) {
    await t.page.locator(".runs a").first().click();
    await t.page.waitForSelector(".run");
    await back();
    await t.page.waitForSelector(".runs tbody tr");
    assert.equal(await t.page.getByRole("searchbox").inputValue(), "tutorial");
    assert.deepEqual(await t.texts("[aria-pressed=true]"), ["pass 2"]);
    assert.equal(await t.page.locator(".runs tbody tr").count(), 2);
  }
  await t.page.getByRole("checkbox").last().check();
  await t.press("Compare two runs");
  await t.page.waitForSelector(".difference");
}, {viewport: {width: 600, height: 800}});

writeFileSync(`${folder}/brief.yaml`, "version: 1\nname: brief\nsteps: [wait_for: {leader: one}]\n");
execute(program, ["run", "--simulate", "--out", "many", "--repeat", "65", "--set", "cluster.nodes=3,5", "brief.yaml"]);

await pageTest("serve shows the chosen runs, and a later choice replaces them", async (t) => {
  await t.serve("serve", "many");
  async function compare(filter) {
    await t.page.getByRole("searchbox").fill(filter);
    assert.equal(await t.page.getByRole("checkbox").count(), 2);
    for (const box of await t.page.getByRole("checkbox").all()) await box.check();
    assert.deepEqual((await t.texts(".chosen button")).sort(), [3, 5].map((nodes) => `brief, cluster.nodes=${nodes}, seed ${filter} ×`));
    await t.press("Compare two runs");
    await t.page.waitForSelector(".difference");
    assert.deepEqual((await t.texts(".title .soft")).map((text) => text.split(" · ").slice(0, 2).join()).sort(),
      [3, 5].map((nodes) => `cluster.nodes=${nodes},seed ${filter}`));
    await t.page.getByRole("link", {name: "Runs"}).click();
    await t.page.waitForSelector(".chosen button");
  }
  await compare("6");
  await compare("7");
  await t.page.locator(".chosen button").first().click();
  assert.equal(await t.page.getByRole("checkbox", {checked: true}).count(), 1);
  assert.ok(await t.page.getByRole("button", {name: "Compare two runs"}).isDisabled());
  await t.page.getByRole("searchbox").fill("nodes=5");
  assert.equal(await t.page.getByRole("checkbox").count(), 65);
  await t.accessible();
});

await pageTest("serve returns to the row that was opened", async (t) => {
  await t.serve("serve", "many");
  const link = t.page.locator(".runs a").nth(120);
  await link.scrollIntoViewIfNeeded();
  const [scroll, href] = [await t.page.evaluate(() => scrollY), await link.getAttribute("href")];
  await link.click();
  await t.page.waitForSelector(".run");
  await t.page.evaluate(() => setTimeout(() => history.back()));
  await t.page.waitForSelector(".runs a:focus");
  assert.ok(scroll > 1000);
  assert.deepEqual(await t.page.evaluate(() => [scrollY, document.activeElement.getAttribute("href")]), [scroll, href]);
});

await pageTest("the address of a restarted squall loads in the open tab", async (t) => {
  await t.serve("play", "--simulate");
  await t.press("Finish and judge");
  await t.page.waitForSelector(".badge");
  const url = await t.restart("play", "--simulate", "--nodes", "3", "--port", new URL(t.page.url()).port);
  await t.page.evaluate((next) => setTimeout(() => location.assign(next)), url);
  await t.page.getByRole("heading", {name: "3 nodes"}).waitFor();
  assert.deepEqual(await t.texts(".badge"), []);
});

await pageTest("play shows the steps that wait, and why it fails", async (t) => {
  async function type(step) {
    await t.page.getByRole("textbox").fill(step);
    await t.press("Do it");
    await t.page.waitForFunction(() => !document.querySelector("form input").value);
  }
  await t.serve("play", "--simulate");
  await t.page.waitForSelector(".node[data-role=leader]");
  await type("sleep: 20s");
  await t.press("Kill n1");
  await type("expect: {down: n2}");
  await t.page.locator(".queue", {hasText: /sleep: 20s.*kill, target: n1.*down: n2/}).waitFor();
  await t.press("Finish and judge");
  await t.page.waitForSelector(".badge");
  assert.deepEqual(await t.texts(".end :is(.badge, code)"), ["fail", "expectations.unmet"]);
  assert.match((await t.texts(".end .finding"))[0], /n2/);
});

await pageTest("the report of a run on real processes has its election and its fault", async (t) => {
  writeFileSync(`${folder}/real.yaml`, `{version: 1, name: real, cluster: {nodes: 3},
    steps: [put: {key: x, value: a}, {fault: kill, target: leader}, get: {key: x, value: a}]}`);
  execute(program, ["run", "real.yaml"]);
  await t.open(report(latest()));
  assert.match((await t.texts(".title .soft"))[0], /processes/);
  await t.page.getByText(/becomes leader/).last().click();
  assert.match((await t.texts(".chain li")).join("\n"), /becomes leader[^]*request_vote_reply \(term \d+, granted/);
  await t.page.getByRole("searchbox").fill("killed");
  await t.page.locator(".found li.marks").first().waitFor();
});

await pageTest("play takes a double click as one step, and ends with the final state", async (t) => {
  // The second click comes after the page has changed, and meets whatever is there now. WebDriver
  // cannot make Firefox count clicks, so it is dispatched.
  async function twice(name, word) {
    const button = t.page.getByRole("button", {name});
    await button.scrollIntoViewIfNeeded();
    const {x, y} = await button.boundingBox();
    await button.click();
    await t.page.locator(".script pre", {hasText: word}).waitFor();
    await t.page.evaluate((point) => document.elementFromPoint(...point)
      .dispatchEvent(new MouseEvent("click", {detail: 2})), [x + 9, y + 9]);
  }
  await t.serve("play", "--simulate");
  await t.page.waitForSelector(".node[data-role=leader]");
  const steps = {kill: "Kill n1", restart: "Restart n1", loss: "Lose 30%", heal: /^Heal loss/};
  for (const [word, name] of Object.entries(steps)) await twice(name, word);
  await t.press("Finish and judge");
  await t.page.waitForSelector(".badge");
  assert.deepEqual(await t.texts(".badge"), ["pass"]);
  assert.deepEqual((await t.texts(".script pre"))[0].match(/kill|restart|loss|heal/g),
    Object.keys(steps));
  const roles = await t.page.locator(".node").evaluateAll((all) => all.map(({dataset}) => dataset.role));
  assert.deepEqual(new Set(roles), new Set(["leader", "follower"]));
});

await browser.close();
