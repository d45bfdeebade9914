// Writes the client as an ES module into a folder: node build-module.mjs FOLDER
// Only bundlers choose it, for `import` and `require` alike, so a program has each class once.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { argv } from "node:process";
import { fileURLToPath, URL } from "node:url";
import ts from "typescript";

const sources = fileURLToPath(new URL("src", import.meta.url));
const folder = argv[2];
const compilerOptions = { module: ts.ModuleKind.ES2022, target: ts.ScriptTarget.ES2025 };

mkdirSync(join(folder, "src"), { recursive: true });
writeFileSync(join(folder, "package.json"), '{ "type": "module" }\n');
for (const name of readdirSync(sources)) {
  const source = readFileSync(join(sources, name), "utf8");
  const { outputText } = ts.transpileModule(source, { compilerOptions });
  writeFileSync(join(folder, "src", name.replace(/\.ts$/, ".js")), outputText);
}
// Node gives all exports of CommonJS as the default export, so the module has that too.
for (const name of ["index.js", "testing.js"]) {
  const from = `from "./src/${name}";\n`;
  writeFileSync(join(folder, name), `export * ${from}export * as default ${from}`);
}
