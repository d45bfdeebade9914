// Prints the public API of the package, for the comparison that clients/api/README.md describes.
// Each line is a fact that a user's program can depend on, so a compatible change only adds lines.
import assert from "node:assert/strict";
import { join } from "node:path";
import ts from "typescript";
import * as clientValues from "../src/index.js";
import * as kitValues from "../src/testing.js";

const index = join(__dirname, "../src/index.d.ts");
const testing = join(__dirname, "../src/testing.d.ts");
const program = ts.createProgram([index, testing], {
  strict: true,
  module: ts.ModuleKind.Node16,
  target: ts.ScriptTarget.ES2022,
  types: [],
});
const checker = program.getTypeChecker();

/** Sorts a union, because the compiler's order depends on unrelated declarations. */
function text(type: ts.Type): string {
  if (!type.isUnion() || type.aliasSymbol) {
    return checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation);
  }
  return type.types.map(text).sort().join(" | ");
}

function isOptional(member: ts.Symbol): boolean {
  return (member.flags & ts.SymbolFlags.Optional) !== 0;
}

/** Leaves out private members, and those of JavaScript's own types. */
function members(type: ts.Type): ts.Symbol[] {
  return type
    .getProperties()
    .filter(
      ({ name, valueDeclaration: declaration }) =>
        declaration &&
        !name.startsWith("#") &&
        !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private) &&
        !program.isSourceFileDefaultLibrary(declaration.getSourceFile()),
    );
}

/** Prints a line for each number of arguments, so that a new optional parameter changes none. */
function describeCall(name: string, signature: ts.Signature): void {
  const given: string[] = [];
  const print = () =>
    console.log(`${name}(${given.join(", ")}): ${text(signature.getReturnType())}`);
  for (const parameter of signature.getDeclaration().parameters) {
    if (checker.isOptionalParameter(parameter)) print();
    given.push(
      (parameter.dotDotDotToken ? "..." : "") + text(checker.getTypeAtLocation(parameter)),
    );
  }
  print();
}

function describe(name: string, type: ts.Type): void {
  for (const signature of type.getCallSignatures()) describeCall(name, signature);
  for (const signature of type.getConstructSignatures()) describeCall(`new ${name}`, signature);
  for (const member of members(type)) {
    const path = `${name}.${checker.symbolToString(member)}${isOptional(member) ? "?" : ""}`;
    const memberType = checker.getTypeOfSymbol(member);
    if (memberType.getCallSignatures().length > 0) describe(path, memberType);
    else console.log(`${path}: ${text(memberType)}`);
  }
}

function describeType(name: string, type: ts.Type): void {
  console.log(`${name}: type`);
  describe(name, type);
  for (const base of type.isClass() ? checker.getBaseTypes(type) : []) {
    console.log(`${name}: extends ${text(base)}`);
  }
  for (const choice of type.isUnion() ? type.types : []) {
    const tag = choice.getProperty("type");
    if (tag) describe(`${name}[${text(checker.getTypeOfSymbol(tag))}]`, choice);
    else console.log(`${name}: can be ${text(choice)}`);
  }
  if (name.endsWith("Options")) {
    // One line has all required options, so that a new one changes it.
    const required = members(type).flatMap((member) => (isOptional(member) ? [] : member.name));
    console.log(`${name}: requires (${required.sort().join(", ")})`);
  }
}

function list(file: string, values: object, prefix: string): void {
  const source = program.getSourceFile(file);
  const client = source && checker.getSymbolAtLocation(source);
  assert.ok(client, `${file} is missing`);
  for (const exported of checker.getExportsOfModule(client)) {
    const { name, flags } = exported;
    const symbol = flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    if (name in values) {
      console.log(`${prefix}${name}: value`);
      describe(prefix + name, checker.getTypeOfSymbol(symbol));
    }
    if (symbol.flags & ts.SymbolFlags.Type) {
      describeType(prefix + name, checker.getDeclaredTypeOfSymbol(symbol));
    }
  }
}

list(index, clientValues, "");
list(testing, kitValues, "testing.");
