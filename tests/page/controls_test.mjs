// SPDX-License-Identifier: Apache-2.0
// What the pages remember, and what their buttons do when they are pressed twice.
import assert from "node:assert/strict";

import {browser, pageTest, report, simulate} from "./browser.mjs";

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
