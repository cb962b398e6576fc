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
    /n3 → n1 request_vote_reply \(term \d, granted\)\n.*n3 → n1 request_vote_reply \(term \d, denied\)/);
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
    /becomes leader.*\n.*request_vote_reply \(term 3, granted.*\n.*request_vote \(term 3.*\n.*is candidate.*\n.*lost/);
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

async function found(t, text) {
  await t.page.getByRole("searchbox").fill(text);
  await t.page.keyboard.press("Escape");
  return t.texts(".found li span");
}

await pageTest("the filter finds each word of each row", async (t) => {
  await t.open(failure);
  const votes = await found(t, "request_vote_reply →");
  assert.equal((await found(t, "granted →")).length + (await found(t, "denied →")).length, votes.length);
  for (const word of ["partition", "put"]) assert.ok((await found(t, word)).some((text) => text.includes(word)), word);
  const missed = await t.panel(({run, filter}) => ["marks", "events", "messages", "operations"].flatMap((table) =>
    Array.from({length: run.countOf(table)}, (_, row) => ({table, row})).filter((one) => {
      const words = run.sentenceOf(one).split(" ").filter((word) => !/^n\d+$/.test(word));
      return !new filter.constructor(run, words.join(" ")).first(Infinity).some((other) => other.table === table && other.row === one.row);
    }).map((one) => run.sentenceOf(one))));
  assert.deepEqual(missed, []);
});

await pageTest("no card of a comparison covers another", async (t) => {
  await t.open(report(wrong, correct));
  await t.page.locator(".checks summary").first().click();
  const boxes = await t.page.locator(".card").evaluateAll((cards) => cards.map((card) => card.getBoundingClientRect().toJSON()));
  const overlap = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  assert.deepEqual(boxes.filter((a) => boxes.some((b) => overlap(a, b))), []);
}, {viewport: {width: 1280, height: 800}});

await pageTest("the link holds the chosen rule, and the first wrong step is that of the first", async (t) => {
  const chosen = async () => [await t.texts(".violation [aria-pressed=true]"), await t.texts(".finding"), await t.panel(selected)];
  await t.open(failure);
  const first = await chosen();
  await t.press("expectations");
  const later = await chosen();
  assert.notDeepEqual(later, first);
  await t.page.waitForURL(/check=expectations/);
  await t.open(t.page.url());
  assert.deepEqual(await chosen(), later);
  await t.press("First wrong step");
  assert.deepEqual(await chosen(), first);
});

execute(program, ["run", "--simulate", "servers/etcd/stale_read_after_pause"], 1);
const staleRead = `file://${latest()}/report.html`;

await pageTest("cause and effect lead somewhere, or are disabled", async (t) => {
  for (const url of [failure, staleRead]) {
    for (const name of ["← Cause", "Effect →"]) {
      await t.open(url);
      const button = t.page.getByRole("button", {name});
      let steps = 0;
      for (; steps < 30 && await button.isEnabled(); steps++) {
        const before = await t.panel((panel) => `${panel.selected.table} ${panel.selected.row}`);
        await button.click();
        assert.notEqual(await t.panel((panel) => `${panel.selected.table} ${panel.selected.row}`), before);
      }
      assert.ok(steps < 30 && (steps > 0 || (url === staleRead && name === "Effect →")), `${name} ${steps}`);
    }
  }
  const lines = await t.panel(({run, violation}) => violation.proof.map((one) => [one.clue?.clue, run.sentenceOf(one)]));
  assert.match(lines.find(([clue]) => clue === "old_reply")[1], /heartbeat_reply/);
});

await pageTest("a lane has the role that the wire shows, and nothing from outside the view", async (t) => {
  await t.open(staleRead);
  const wrongRoles = await t.panel(({run}) => Array.from(run.messages.src, (node, row) => [node, row])
    .filter(([node, row]) => run.isOfWire(row) && run.typeOf(row) === "append_entries" &&
      run.roles[node].findLast(({from}) => from <= run.messages.at[row]).term < run.messages.term[row]));
  assert.deepEqual(wrongRoles, []);
  await t.panel(({run, view}) => view.set(run.duration - 2e5, run.duration));
  const outside = await t.panel(({run, view, timeline}) => timeline.frame.segments.map((segment) => segment.at(-1))
    .filter((one) => one.table === "operations" && run.spanOf(one).to < view.from));
  assert.deepEqual(outside, []);
});

await pageTest("an election after a pre-vote leads back to its fault", async (t) => {
  await t.open(staleRead);
  await t.page.keyboard.press("Escape");
  await t.page.locator(".found").getByText(/becomes leader/).last().click();
  const chain = await t.texts(".chain li");
  assert.match(chain.join("\n"), /is candidate.*\n.*pre_vote_reply/);
  assert.match(chain.at(-1), /^ ?(pause|partition|hold) '/);
});

await pageTest("a phone shows the result of a filter and of a proof line", async (t) => {
  const isInView = (selector) => {
    const {top, bottom} = document.querySelector(selector)?.getBoundingClientRect() ?? {};
    return top >= 0 && bottom <= innerHeight;
  };
  await t.open(failure);
  await t.page.locator(".proof button").first().click();
  await t.page.waitForFunction(isInView, ".inspector [aria-current=true]");
  await t.page.getByRole("searchbox").fill("granted");
  for (const selector of [".found li", "#controls input"]) await t.page.waitForFunction(isInView, selector);
}, {viewport: {width: 390, height: 844}});

await browser.close();
