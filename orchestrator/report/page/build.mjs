// SPDX-License-Identifier: Apache-2.0
// Bundles the page into dist/page.html, which the program embeds. `node build.mjs --check` fails if
// dist/page.html is not what the sources give.
import {readFile, writeFile} from "node:fs/promises";
import {join} from "node:path";

import {build} from "esbuild";

const here = (path) => join(import.meta.dirname, path);
const bundle = async (entry) => {
  const {outputFiles: [file]} = await build({
    entryPoints: [here(entry)], bundle: true, minify: true, write: false, format: "iife", target: "es2022",
    legalComments: "inline", charset: "utf8", absWorkingDir: here(".")});
  return file.text.trim();
};
const fill = (page, mark, text) => page.split(mark).join(text);

const licences = await Promise.all(["uplot", "kdbush", "fflate"].map(async (name) =>
  `/* Contains ${name}:\n${(await readFile(here(`node_modules/${name}/LICENSE`), "utf8")).trim()}\n*/\n`));
const plots = await readFile(here("node_modules/uplot/dist/uPlot.min.css"), "utf8");
let page = await readFile(here("page.html"), "utf8");
page = fill(page, "/*STYLE*/", plots.trim() + (await bundle("style.css")) + (await bundle("suite.css")));
page = fill(page, "/*SCRIPT*/", `${licences.join("")}${(await bundle("src/main.js")).replaceAll("</script", "<\\/script")}`);

if (process.argv.includes("--check")) {
  if ((await readFile(here("dist/page.html"), "utf8")) !== page) {
    console.error("dist/page.html is stale: run `npm run build` in orchestrator/report/page");
    process.exit(1);
  }
} else {
  await writeFile(here("dist/page.html"), page);
  console.log(`dist/page.html: ${(page.length / 1024).toFixed(0)} KB`);
}
