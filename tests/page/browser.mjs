// SPDX-License-Identifier: Apache-2.0
// Runs of squall in a temporary folder, and one browser for all tests: Chromium, or Firefox if SQUALL_BROWSER says so.
import assert from "node:assert/strict";
import {spawn, spawnSync} from "node:child_process";
import {once} from "node:events";
import {existsSync, mkdtempSync, realpathSync, rmSync} from "node:fs";
import {createRequire} from "node:module";
import {tmpdir} from "node:os";
import {resolve} from "node:path";
import test from "node:test";

export const root = `${resolve(import.meta.dirname, "../..")}/`;
export const folder = mkdtempSync(`${tmpdir()}/squall-page-`);
export const pictures = process.env.SQUALL_REWRITE ? `${root}docs/pictures` : `${process.env.SQUALL_BUILD}/pictures`;
export const program = `${process.env.SQUALL_BUILD}/bin/squall`;
process.on("exit", () => rmSync(folder, {recursive: true}));

const require = createRequire(`${root}orchestrator/report/page/`);
const playwright = require("playwright-core");
const installed = (...names) => names.map((name) => `/usr/bin/${name}`).find(existsSync);
// A distribution's Firefox lacks Playwright's own protocol, and speaks WebDriver BiDi.
export const browser = await (process.env.SQUALL_BROWSER === "firefox"
  ? playwright.firefox.launch({channel: "moz-firefox", executablePath: installed("firefox-esr", "firefox")})
  : playwright.chromium.launch({executablePath: installed("chromium", "chromium-browser"), args: ["--disable-gpu", "--disable-lcd-text"]}));
// Playwright sets each context's colour scheme with a command that Firefox 153 lacks, and has no option
// against it. So the command is left out, unless a test asks for a scheme.
if (process.env.SQUALL_BROWSER === "firefox") {
  const session = playwright._connection.toImpl(browser)._browserSession;
  const send = session.send.bind(session);
  session.send = async (method, params) =>
    method === "emulation.setMediaFeaturesOverride" && !params.features["prefers-color-scheme"] ? {} : send(method, params);
}

export function execute(file, words, exitCode = 0) {
  const {status, stdout, stderr} = spawnSync(file, words, {cwd: folder, encoding: "utf8", maxBuffer: 1 << 28});
  assert.equal(status, exitCode, stdout + stderr);
  return stdout.trim();
}
export const latest = () => realpathSync(`${folder}/runs/latest`);
export function simulate(scenario, {by = program, exitCode = 0, seed = 1} = {}) {
  execute(by, ["run", "--simulate", "--seed", seed, root + scenario], exitCode);
  return latest();
}
export const report = (...runs) => `file://${resolve(folder, execute(program, ["report", ...runs]))}`;

// A test with a page of its own. It fails on any error in the console, and on any request other than
// to the address that it has opened.
export const pageTest = (name, body, options = {}) => test(name, async (context) => {
  const page = await browser.newPage({viewport: {width: 1440, height: 900}, ...options});
  const [errors, allowed, servers] = [[], [], []];
  page.setDefaultTimeout(60_000);
  page.on("pageerror", (error) => errors.push(error.stack));
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  page.on("request", (request) => allowed.some((url) => request.url().startsWith(url)) || errors.push(request.url()));
  const stopServers = () => Promise.all(servers.splice(0).map((server) => server.kill() && once(server, "exit")));
  const tools = {
    page,
    note: (text) => context.diagnostic(text),
    texts: (selector) => page.locator(selector).allTextContents(),
    press: (text) => page.getByRole("button", {name: text, exact: true}).click(),
    // Calls `read` with the first panel, in the page, after the next frame.
    panel: (read) => page.evaluate(`new Promise(requestAnimationFrame).then(() => (${read})(squall.panels[0]))`),
    async open(url) {
      allowed.push(url.startsWith("file:") ? url.split("#")[0] : `${new URL(url).origin}/`);
      await page.goto("about:blank");
      await page.goto(url);
      assert.deepEqual(errors, []);
      await page.waitForFunction(() => window.squall && squall.panels.every(({live, box}) => live || box.querySelector(".uplot")));
    },
    // Ends the server, and returns the address of a new one.
    async restart(...words) {
      await stopServers();
      servers.push(spawn(program, words, {cwd: folder, stdio: ["ignore", "pipe", "inherit"]}));
      return /http\S+/.exec(await once(servers[0].stdout, "data"))[0];
    },
    serve: async (...words) => tools.open(await tools.restart(...words)),
    async accessible() {
      await page.evaluate(require("axe-core").source);
      const {violations} = await page.evaluate(() => axe.run({resultTypes: ["violations"]}));
      errors.push(...violations.map(({id, nodes}) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`));
    },
    async picture(file) {
      await page.mouse.move(0, 0);
      await page.waitForFunction(() => !document.querySelector("[aria-busy=true]"));
      // In one call, because a live page replaces the element between two.
      const bottom = await page.evaluate(() => [...document.querySelectorAll(".film, .plots, .runs")].at(-1).getBoundingClientRect().bottom + scrollY);
      const clip = {x: 0, y: 0, width: page.viewportSize().width, height: bottom + 11};
      await page.screenshot({path: `${pictures}/${file}.png`, fullPage: true, clip});
    },
  };
  try {
    await body(tools);
  } finally {
    await page.close();
    await stopServers();
    assert.deepEqual(errors, []);
  }
});
