// SPDX-License-Identifier: Apache-2.0
// The report of a server, of which squall sees only the messages. It runs the tutorial.
import assert from "node:assert/strict";
import {cpSync} from "node:fs";

import {browser, execute, folder, latest, pageTest, program, report} from "./browser.mjs";

function tutorial(kind, name, exitCode) {
  execute(program, ["run", "--simulate", "--kind", kind, "guide/longer_log_is_not_newer"], exitCode);
  cpSync(latest(), `${folder}/runs/${name}`, {recursive: true});
  return `runs/${name}`;
}
const correct = tutorial("example", "correct", 0);
const wrong = tutorial("example:BUG=longer_log_wins", "wrong", 1);
const failure = `file://${folder}/${wrong}/report.html`;
const selected = (panel) => panel.run.sentenceOf(panel.selected);

await pageTest("a comparison opens at the vote, and names its halves", async (t) => {
  await t.open(report(wrong, correct));
  await t.picture("comparison");
  assert.match((await t.texts(".difference .halves p")).join("\n"),
    /n3 → n1 request_vote_reply \(term \d, yes\)\n.*n3 → n1 request_vote_reply \(term \d, no\)/);
  assert.deepEqual(await t.texts(".difference code"), [wrong, correct]);
  assert.deepEqual(await t.texts(".run .label"), [wrong, correct]);
  await t.accessible();
});

await pageTest("the filter finds messages by their names, and steps through them", async (t) => {
  await t.open(failure);
  for (const name of ["request_vote_reply", "RequestVoteReply"]) {
    await t.page.getByRole("searchbox").fill(name);
    await t.page.keyboard.press("Escape");
    assert.ok((await t.texts(".found li.messages")).length >= 3);
  }
  const found = await t.texts(".found li span");
  await t.page.locator(".found button").first().click();
  const visited = [await t.panel(selected)];
  while (visited.length < found.length) {
    await t.page.keyboard.press("n");
    visited.push(await t.panel(selected));
  }
  assert.deepEqual(visited, found);
});

await pageTest("the wrong vote leads back to its request and the restart", async (t) => {
  await t.open(failure);
  assert.match((await t.texts(".chain li")).join("\n"),
    /^n3 sends to n1: request_vote_reply.*\nn1 → n3 request_vote .*\nn1 is candidate.*\n n1.* started/);
  await t.open(report(correct));
  await t.page.getByText(/becomes leader of term 3/).click();
  assert.match((await t.texts(".chain li")).join("\n"),
    /becomes leader.*\n.*request_vote_reply \(term 3, yes.*\n.*request_vote \(term 3.*\n.*is candidate.*\n.*lost/);
});

await pageTest("a new commit index leads back to an acknowledgement", async (t) => {
  await t.open(report(correct));
  await t.panel((panel) => {
    const {messages} = panel.run;
    panel.select({table: "messages", row: messages.commit_index.findIndex((index) => index > 0)});
  });
  assert.match((await t.texts(".chain li")).join("\n"), /^.*append_entries .*\n.*append_entries_reply/);
});

await pageTest("a node's last output has none of its driver's errors", async (t) => {
  await t.open(failure);
  const [all, output] = await t.panel(({run}) => [
    Array.from(run.events.kind, (_, row) => run.textOf({table: "events", row})),
    run.nodes.flatMap((node) => run.outputOf(node, run.duration, 1000)).map((one) => run.textOf(one)),
  ]);
  const isError = (text) => /driver: .* failed/.test(text);
  assert.ok(all.some(isError));
  assert.deepEqual(output.filter(isError), []);
});

await pageTest("no line is drawn far beyond the canvas, at any zoom", async (t) => {
  await t.open(failure);
  const farthest = await t.page.evaluate(async () => {
    const [{run, view}] = window.squall.panels;
    const {prototype} = CanvasRenderingContext2D;
    const {lineTo, moveTo} = prototype;
    let most = 0;
    for (const [name, draw] of Object.entries({lineTo, moveTo})) {
      prototype[name] = function(x, y) {
        if (this.getLineDash().length) most = Math.max(most, Math.abs(x));
        draw.call(this, x, y);
      };
    }
    for (let row = 0; row < run.messages.count; row += 4) {
      view.centre(run.messages.at[row], 100);
      await new Promise(requestAnimationFrame);
    }
    return most;
  });
  assert.ok(farthest > 0 && farthest < 1440, `${farthest}`);
});

await pageTest("a cited line scrolls the timeline into view", async (t) => {
  await t.open(failure);
  const isInView = () => t.panel(({timeline}) =>
    timeline.canvas.getBoundingClientRect().bottom <= innerHeight);
  assert.equal(await isInView(), false);
  await t.page.locator(".proof button").first().click();
  assert.equal(await isInView(), true);
}, {viewport: {width: 1280, height: 600}});

await browser.close();
