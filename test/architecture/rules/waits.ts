import ts from "typescript";

import type { TextFile } from "./files.ts";

/** These tests run on Hardhat's chain in their own process, which mines a transaction before it answers. */
const IN_PROCESS = /^test\/(?:contracts|coalition|differential|snapshots|findings(?!\/server))\//;
const WAITS = /\.waitFor(?:Deployment|Transaction|Block)$/;

/** Calls that can wait for ever: the waits of ethers, and outside tests its HTTP transport and a bare `fetch`. */
export function endlessWaits(files: TextFile[]): string[] {
  return files
    .filter(
      ({ path, text }) => !IN_PROCESS.test(path) && /\.wait|\bfetch\(|new (JsonRpcProvider|FetchRequest)/.test(text),
    )
    .flatMap((file) => {
      const source = ts.createSourceFile(file.path, file.text, ts.ScriptTarget.Latest, true);
      const found: string[] = [];
      const visit = (node: ts.Node): void => {
        const remedy = ts.isCallExpression(node) || ts.isNewExpression(node) ? remedyOf(node, file) : undefined;
        if (remedy !== undefined)
          found.push(`${file.path}:${source.getLineAndCharacterOfPosition(node.end).line + 1}: use ${remedy}`);
        ts.forEachChild(node, visit);
      };
      visit(source);
      return found;
    });
}

function remedyOf(call: ts.CallExpression | ts.NewExpression, { path, text }: TextFile): string | undefined {
  const callee = call.expression.getText();
  const isTest = path.startsWith("test/");
  // Some stages of tests have a `wait(seconds)` of their own.
  const isWait = /(?<!Atomics)\.wait$/.test(callee) && (!isTest || call.arguments?.length === 0);
  if (isWait || WAITS.test(callee)) return "send() or deployed() of server/protocol/contracts.ts";
  if (isTest) return undefined;
  if (callee === "JsonRpcProvider" || callee === "FetchRequest") return "connectChain()";
  const isGlobalFetch = callee === "fetch" && !/(?:const|function) fetch\b|\bfetch: \(/.test(text);
  return isGlobalFetch && !/\bsignal\b/.test(call.getText()) ? "timedFetch()" : undefined;
}
