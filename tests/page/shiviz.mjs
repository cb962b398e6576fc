// SPDX-License-Identifier: Apache-2.0
// Gives the export on stdin to the parser and the graph of ShiViz itself. ShiViz has no package, so
// SQUALL_SHIVIZ names a clone of its repository.
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import {runInThisContext} from "node:vm";

for (const name of ["util/exception", "util/regexp", "util/util", "graph/graphEvent", "graph/abstractNode", "graph/abstractGraph",
  "graph/graphTraversal", "graph/dfsGraphTraversal", "model/logEvent", "model/vectorTimestamp", "model/modelNode", "model/modelGraph", "model/parser"]) {
  runInThisContext(readFileSync(`${process.env.SQUALL_SHIVIZ}/js/${name}.js`, "utf8"));
}
const [pattern, , ...lines] = readFileSync(0, "utf8").trimEnd().split("\n");
const parser = new LogParser(lines.join("\n"), null, new NamedRegExp(`^${pattern}$`, "m"));
assert.equal(new ModelGraph(parser.getLogEvents("")).getNodes().length, lines.length / 2);
