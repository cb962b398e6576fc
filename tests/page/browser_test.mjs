// SPDX-License-Identifier: Apache-2.0
// The pages in headless Chromium, on real runs. run.sh starts this.
import assert from "node:assert/strict";
import {readdirSync, readFileSync, rmSync, statSync, writeFileSync} from "node:fs";

import {browser, execute, folder, latest, pageTest, pictures, program, report, root, simulate} from "./browser.mjs";

const kTutorial = "tests/page/isolated_leader.yaml";
const mutant = execute(`${root}tests/mutants/gallery`, ["build", "up_to_date_by_length"]);
const failing = simulate(kTutorial, {by: mutant, exitCode: 1});
const passing = simulate(kTutorial);
const failure = `file://${failing}/report.html`;  // the failed run has written it
const selected = (panel) => panel.run.sentenceOf(panel.selected);

await pageTest("a wrong Raft: the page opens at the first wrong step and walks its causes", async (t) => {
  await t.open(failure);
  await t.picture("failure");
  assert.match((await t.texts("blockquote"))[0], /up-to-date/);
  assert.match(await t.panel(selected), /^n\d grants its vote/);
  assert.match((await t.texts(".chain li")).join("\n"), /grants its vote.*\n.*request_vote \(term.*\n.*candidate.*\n.*times out.*\n n2 killed.*\n kill/);
  await t.page.keyboard.type("bbb");
  assert.match(await t.panel(selected), /times out/);
  await t.page.keyboard.type("ff");
  const message = await t.panel(selected);
  assert.match(message, /request_vote.*last entry \d+ of term 1/);
  await t.page.waitForURL(/at=n\d\.1\.\d+/);
  await t.open(t.page.url());
  assert.equal(await t.panel(selected), message);
  await t.page.keyboard.type("w");
  assert.match((await t.texts(".effects li")).join(), /request_vote_reply \(term \d, granted\)/);
  await t.press("Copy Mermaid");
  assert.match(await t.page.evaluate(() => navigator.clipboard.readText()), /^```mermaid\nsequenceDiagram[^]*n\d->>n\d: [^]*grants its vote.*\n```\n$/);
  const [download] = await Promise.all([t.page.waitForEvent("download"), t.page.getByText("Save SVG").click()]);
  await download.saveAs(`${pictures}/messages.svg`);
  await t.page.evaluate(() => Object.assign(new Image(), {src: document.querySelector("a[download]").href}).decode());
  await t.accessible();
}, {permissions: ["clipboard-read", "clipboard-write"]});

await pageTest("a stale read: the page shows the operations that no order explains", async (t) => {
  await t.open(`file://${simulate("tests/scenarios/must_fail/lease_on_a_late_clock.yaml", {exitCode: 1})}/report.html`);
  await t.picture("stale_read");
  assert.match((await t.texts(".chain li"))[1], /serves read/);
  await t.press("linearizable");
  const core = await t.texts(".proof li");
  assert.ok(core.length >= 2 && core.every((text) => /^c\d+\/\d+ (get|append)/.test(text)), core.join());
  await t.accessible();
}, {colorScheme: "dark"});

await pageTest("a server: the page opens with its output, and shows no entries", async (t) => {
  execute("tar", ["-xf", `${root}tests/compatibility/6794225/stored.tar.xz`, "runs/server_failing"]);
  const [run] = readdirSync(`${folder}/runs/server_failing`);
  await t.open(report(`${folder}/runs/server_failing/${run}`));
  rmSync(`${folder}/runs/server_failing`, {recursive: true});
  assert.match((await t.texts(".output li")).at(-1), /^n1 prints: listening with/);
  assert.deepEqual(await t.texts(".film td"), ["leader", "7", "follower", "7"]);
  assert.doesNotMatch((await t.texts("main")).join(), /term 0|entries committed|Each cell|stopped logging/);
  assert.match((await t.texts(".title .soft"))[0], /^toy · seed/);
  await t.accessible();
});

await pageTest("a workload: its picture follows the view, selects operations, and keeps texts as text", async (t) => {
  const hostile = "<img src=x onerror=alert(1)>";
  const data = JSON.parse(execute(program, ["report", "--json", passing]));
  const [at, took, line] = ["at", "took", "line"].map((name) => data.operations[name].slice(0, 2));
  data.result.checks[0].documented = [{what: hostile, count: 1200, of: 2040, detail: ""}];
  data.workload = {title: hostile, legend: {documented: "as documented"}, lanes: [hostile, "c2/1"],
    arrows: [{from: 0, to: 1, label: "read-write"}, {from: 1, to: 0, label: "write-read"}],
    shapes: {count: 2, lane: [0, 1], at, took, line, tone: [3, 3], label: [hostile, ""]}};
  const page = readFileSync(`${root}orchestrator/report/page/dist/page.html`, "utf8").split("<!--DATA-->");
  writeFileSync(`${folder}/workload.html`, page.join(`<script type="application/json">${JSON.stringify(data).replaceAll("<", "\\u003c")}</script>`));
  await t.open(`file://${folder}/workload.html`);
  assert.ok((await t.texts(".note")).includes(`As documented: 1,200 of 2,040 ${hostile}`));
  assert.deepEqual(await t.texts(".workload .legend > *"), [hostile, "◆as documented", "Zoom to it"]);
  const whole = await t.panel(({view}) => view.span);
  await t.press("Zoom to it");
  assert.ok(await t.panel(({view}) => view.span) < whole);
  const [x, y] = await t.panel(({workload}) => workload.frame.points[0]);
  const [canvas, position] = [t.page.locator(".workload canvas"), {x: x + 2, y: y - 22}];
  await canvas.hover({position});
  assert.ok((await t.page.locator(".workload .tip").innerText()).includes(hostile));
  await canvas.click({position});
  assert.deepEqual(await t.panel((panel) => panel.selected), {table: "operations", row: 0});
  await t.accessible();
});

await pageTest("pointer and filter: a timeout leads to the lost message and its fault", async (t) => {
  await t.open(report(simulate("tests/page/stormy.yaml")));
  rmSync(latest(), {recursive: true});
  assert.deepEqual(await t.texts("h2"), ["stormy </script><!-- <img src=x>"]);
  const drawn = ({run, timeline}) => timeline.frame.segments.filter((one) => one[4].table === "messages").map((one) => run.fateOf(one[4].row).fate);
  for (const fate of ["dropped", "delayed", "duplicated", "held", "corrupted"]) {
    await t.page.getByRole("searchbox").fill(fate);
    await t.page.keyboard.press("Escape");
    assert.deepEqual([...new Set(await t.panel(drawn))], [fate]);
  }
  await t.page.getByRole("searchbox").fill("term:1 timed_out 'cut'");
  await t.page.keyboard.press("Escape");
  const [x, y] = await t.panel(({timeline}) => timeline.frame.points.find((point) => point[2].table === "events"));
  const [canvas, atEnd] = [t.page.getByRole("application"), await t.texts(".film tbody")];
  await canvas.hover({position: {x, y}});
  assert.match(await t.page.locator(".tip").innerText(), /times out: nothing heard from n\d/);
  assert.notDeepEqual(await t.texts(".film tbody"), atEnd);
  await canvas.click({position: {x, y}});
  assert.match((await t.texts(".chain li")).join("\n"), /times out.*\n.*append_entries: lost, partition 'cut'.*\n partition 'cut'/);
  const span = await t.panel(({view}) => view.span);
  await t.page.mouse.wheel(0, -300);
  await t.page.waitForFunction((before) => squall.panels[0].view.span < before / 2, span);
  const from = await t.panel(({view}) => view.from);
  await canvas.dragTo(canvas, {sourcePosition: {x: 600, y}, targetPosition: {x: 300, y}});
  assert.ok(await t.panel(({view}) => view.from) > from);
});

await pageTest("two runs are aligned at their first difference", async (t) => {
  await t.open(report(failing, passing));
  assert.match((await t.texts(".difference .halves p")).join("\n"), /grants its vote.*\n.*denies its vote/);
  await t.accessible();
  await t.open(report(passing));
  await t.page.getByText("times out: no quorum").first().click();
  assert.match((await t.texts(".chain li"))[1], /^n3 denies its vote to n1 for term 3: its log ends/);
  await t.open(report(failing, simulate("tests/golden/logs/story.yaml")));
  await t.page.keyboard.press("ArrowRight");
  const [a, b] = await t.panel(() => squall.panels.map(({timeline, difference}) => [difference, Math.round(timeline.frame.x(difference))]));
  assert.notEqual(a[0], b[0]);
  assert.equal(a[1], b[1]);
});

await pageTest("a phone shows the whole width", async (t) => {
  await t.open(failure);
  assert.equal(await t.page.evaluate(() => document.documentElement.scrollWidth), 390);
  await t.page.getByText("← Cause").tap();
  assert.match(await t.panel(selected), /request_vote/);
}, {viewport: {width: 390, height: 844}, isMobile: true, hasTouch: true});

await pageTest("a passing soak: the packed columns equal the plain ones", async (t) => {
  execute(program, ["soak", "--simulate", "--jobs", "1", "--seeds", "1", "--nodes", "5", "--rate", "100", "--length", "20s", "--keep", "always"]);
  await t.open(report(latest()));
  await t.picture("soak");
  assert.deepEqual(await t.texts(".title .badge"), ["pass"]);
  assert.ok(await t.panel(({run}) => run.data.events.at.zlib));
  await t.page.getByText("Resources of each node").click();
  await t.page.waitForSelector(".curves canvas");
  assert.deepEqual(await t.texts(".curves b"), ["Disk", "Traffic to peers"]);
  const plain = JSON.parse(execute(program, ["report", "--json"]));
  for (const table of ["events", "messages", "operations"]) {
    const {count, ...columns} = plain[table];
    for (const [name, values] of Object.entries(columns)) {
      const unpacked = await t.panel(`({run}) => Array.from({length: ${count}}, (_, row) => run.${table}.${name}.at(row)).join()`);
      assert.ok(unpacked === values.join(), `${table}.${name}`);
    }
  }
});

await pageTest("serve lists, filters and compares runs", async (t) => {
  await t.serve("serve");
  await t.picture("serve");
  await t.accessible();
  await t.page.getByRole("searchbox").fill("tutorial");
  const rows = (await t.texts(".runs tbody tr")).length;
  assert.match((await t.texts(".commits td")).join("|"), new RegExp(`\\|1 of ${rows}\\|`));
  await t.press("fail 1");
  await t.page.getByRole("checkbox").check();
  await t.press(`pass ${rows - 1}`);
  await t.page.getByRole("checkbox").first().check();
  await t.press("Compare two runs");
  await t.page.waitForSelector(".difference");
  assert.deepEqual(await t.texts(".title .badge"), ["fail", "pass"]);
}, {viewport: {width: 1440, height: 500}});

await pageTest("play: buttons break the cluster and become a scenario", async (t) => {
  await t.serve("play", "--simulate");
  const leader = (other = "none") => t.page.locator(".node[data-role=leader] b", {hasNotText: other}).first().textContent();
  await t.press("Delay 40 ms");
  await t.page.getByText(/^Heal delay/).waitFor();
  const first = await leader();
  await t.press(`Kill ${first}`);
  const second = await leader(first);
  await t.press(`Isolate ${second}`);
  await leader(second);
  await t.press("Pause");
  await t.page.getByRole("button", {name: "Play"}).waitFor();
  const before = await t.panel(({run}) => run.duration);
  await t.press("Step");
  await t.page.waitForFunction((time) => squall.panels[0].run.duration > time, before);
  await t.picture("play");
  await t.accessible();
  await t.press(`Restart ${first}`);
  for (const name of ["Heal all", `Lead ${first}`, `Pause ${second}`, "Split in halves", "Lose 30%", "Duplicate", "Finish and judge"]) await t.press(name);
  await t.page.getByText("Open the report").click();
  await t.page.waitForSelector(".title .badge.pass");
  assert.match(readFileSync(`${folder}/runs/play-1.yaml`, "utf8"), new RegExp(`kill, target: ${first}[^]*isolate: ${second}`));
  execute(program, ["run", "--simulate", "runs/play-1.yaml"]);
});

// The limits of time hold for an optimised build on two free cores, so only the benchmark judges
// them. The best of three counts, because another process may take a core for a moment.
await pageTest("a million messages stay fluent", async (t) => {
  const run = simulate("tests/page/million.yaml");
  const benchmark = process.env.SQUALL_PAGE_TESTS === "million";
  const missed = [];
  async function limit(name, most, measure) {
    let best = Infinity;
    for (let i = 0; i < (benchmark ? 3 : 1) && best >= most; i++) best = Math.min(best, await measure());
    t.note(`${name}: ${best.toFixed(2)} (limit ${most})`);
    if (benchmark && best >= most) missed.push(name);
  }
  function seconds(action) {
    const began = performance.now();
    action();
    return (performance.now() - began) / 1000;
  }
  const gigabytes = execute("sh", ["-c", `find "$0" -name '*.jsonl*' -exec zstdcat -f {} + | wc -c`, run]) / 1e9;
  await limit(`logs, seconds per GB of ${gigabytes.toFixed(2)} GB, within 200 MB`, 10,
    () => seconds(() => execute("sh", ["-c", 'ulimit -d 200000; exec "$0" logs --just leader', program])) / gigabytes);
  await limit("report, seconds", 10, () => seconds(() => report(run)));
  const megabytes = statSync(`${run}/report.html`).size / 1e6;
  t.note(`report, MB: ${megabytes.toFixed(2)}`);
  assert.ok(megabytes < 20);
  await limit("loading, seconds", 2, async () => {
    await t.open(`file://${run}/report.html`);
    return t.page.evaluate(() => squall.shownAfter / 1000);
  });
  const [messages, events] = await t.panel((panel) => [panel.run.messages.count, panel.run.events.count]);
  t.note(`${messages} messages, ${events} events`);
  assert.ok(messages >= 1e6);
  assert.ok(await t.page.locator("*").count() < 3000);
  for (const span of [80, 5, 0.5, 0.02]) {
    await limit(`panning over ${span} s, ms per frame`, 33, () => t.page.evaluate(async (us) => {
      const [{view}] = squall.panels;
      view.centre(35e6, us);
      const began = performance.now();
      for (let frame = 0; frame < 60; frame++) await new Promise(requestAnimationFrame).then(() => view.pan(0.003));
      return (performance.now() - began) / 60;
    }, span * 1e6));
  }
  assert.deepEqual(missed, []);
});

await browser.close();
