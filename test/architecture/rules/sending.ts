import { join, relative } from "node:path";

import ts from "typescript";

import { ROOT } from "../project.ts";
import { reachedFrom } from "./reach.ts";

// Finds the contract functions that the `rackbond` program can send, with its keeper and other services. Many contracts
// share names such as `claim`, so the type checker says whose function a call is.

const ENTRY = "server/cli/program.ts";
const SILENT = /\/(?:agent|api|ingest|measure|notify|readmodel|risk|schemas|store|wording)\//;
const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2024,
  module: ts.ModuleKind.Preserve,
  lib: ["lib.es2024.d.ts"],
  types: [],
  strict: true,
};

let opened: ts.Program | undefined;

/** Those of the functions, named like `Registry.moveLot`, that reachable code sends. Overloads count as one. */
export function sentAmong(functions: readonly string[], rootPath = ENTRY, rootName = "program"): string[] {
  const program = (opened ??= openProgram());
  const checker = program.getTypeChecker();
  const bareNames = new Set(functions.map((one) => one.split(".")[1]));
  const membersOf = (node: ts.Node) => {
    const type = checker.getTypeAtLocation(node);
    return type.isUnion() ? type.types : [type];
  };
  /** A contract's handle has the name of the contract, and its interface that name with `Interface`. */
  const contractsOf = (node: ts.Node) => membersOf(node).map((type) => type.getSymbol()?.name ?? "");
  const namesOf = (node: ts.Node) => membersOf(node).flatMap((type) => (type.isStringLiteral() ? [type.value] : []));
  const paired = (contracts: string[], names: string[]) =>
    contracts.flatMap((one) => names.map((name) => `${one}.${name}`));

  const declarationOf = (node: ts.Node) =>
    ts.isIdentifier(node) ? checker.getSymbolAtLocation(node)?.valueDeclaration : undefined;
  /** What a variable was set to; any other expression as it is. */
  const valueOf = (node: ts.Expression) => {
    const declared = declarationOf(node);
    return declared !== undefined && ts.isVariableDeclaration(declared) ? (declared.initializer ?? node) : node;
  };
  /** A name, or a parameter whose type lists the names. One that may be any function of a contract shows nothing. */
  const isSpelled = (node: ts.Expression) => {
    const declared = declarationOf(node);
    if (declared === undefined || !ts.isParameter(declared)) return ts.isStringLiteral(node);
    return (
      declared.type !== undefined &&
      ts.isUnionTypeNode(declared.type) &&
      declared.type.types.every(ts.isLiteralTypeNode)
    );
  };

  const sentBy = ({ expression, arguments: [first] }: ts.CallExpression, path: string): string[] => {
    // The duties of a facility name its function in a call of `Review.call`.
    if (path.startsWith("server/actions/due/") && /^(?:review\.)?call$/.test(expression.getText()))
      return paired(["Facility"], namesOf(first!));
    const isPopulated = ts.isPropertyAccessExpression(expression) && expression.name.text === "populateTransaction";
    const method = isPopulated ? valueOf(expression.expression) : expression;
    const bound = isPopulated ? declarationOf(method) : undefined;
    if (bound !== undefined && ts.isBindingElement(bound))
      return paired(contractsOf(bound.parent), [(bound.propertyName ?? bound.name).getText()]);
    if (ts.isElementAccessExpression(method))
      return paired(contractsOf(method.expression), namesOf(method.argumentExpression));
    if (!ts.isPropertyAccessExpression(method)) return [];
    const name = method.name.text;
    if (name === "encodeFunctionData")
      return paired(
        contractsOf(valueOf(method.expression)).map((one) => one.replace(/Interface$/, "")),
        namesOf(first!),
      );
    if (name === "getFunction" && isSpelled(first!)) return paired(contractsOf(method.expression), namesOf(first!));
    return bareNames.has(name) ? paired(contractsOf(method.expression), [name]) : [];
  };

  const sent = new Set<string>();
  const sourceOf = (path: string) => (path.startsWith("server/") ? program.getSourceFile(join(ROOT, path)) : undefined);
  for (const statement of reachedFrom(sourceOf, rootPath, rootName)) {
    const path = relative(ROOT, statement.getSourceFile().fileName);
    const visit = (node: ts.Node): void => {
      if (ts.isCallExpression(node)) for (const one of sentBy(node, path)) sent.add(one);
      ts.forEachChild(node, visit);
    };
    visit(statement);
  }
  return functions.filter((one) => sent.has(one));
}

/** The program's source. To save time, it leaves out the folders that send nothing, and all packages but ethers. */
function openProgram(): ts.Program {
  const host = ts.createCompilerHost(OPTIONS);
  const cache = ts.createModuleResolutionCache(ROOT, (name) => name, OPTIONS);
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  host.resolveModuleNameLiterals = (literals, file) =>
    literals.map(({ text }) =>
      (text.startsWith(".") && !SILENT.test(text)) || text === "ethers"
        ? ts.resolveModuleName(text, file, OPTIONS, host, cache)
        : { resolvedModule: undefined },
    );
  return ts.createProgram([join(ROOT, ENTRY)], OPTIONS, host);
}
