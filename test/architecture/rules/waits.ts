import ts from "typescript";

import type { TextFile } from "./files.ts";

/** These tests run on Hardhat's chain in their own process, which mines a transaction before it answers. */
const IN_PROCESS = /^test\/(?:contracts|coalition|differential|snapshots)\//;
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

const RECEIPTS = /getTransactionReceipt|getBlockReceipts|sendRawTransactionSync|\.(?:isMined|confirmations)\(/;
/** The files that name a request for receipts, and why that decides nothing about a transaction that is on its way. */
export const RECEIPT_READERS: Readonly<Record<string, string>> = {
  "server/protocol/mined.ts": "it makes the decision",
  "server/api/routes/demo.ts": "it lists the methods that are relayed",
  "server/schemas/chainReads.ts": "it lists the methods that are relayed",
  "server/chain/rpc.ts": "it passes the requests on",
  "server/chain/logs.ts": "it reads the events of a block that it names by its hash",
  "server/chain/receiptLogs.ts": "it reads the events of a block that it names by its hash",
  "server/chain/forgotten.ts": "it has found the transaction in a block",
  "server/cli/oracle/receiptCheck.ts": "it only tries whether a node has the method",
  "simulate/chain.ts": "its chain runs in the process, and mines before it answers",
  "web/wallet/catchUp.ts": "it only makes a wallet notice a block, and does not read the answer",
  "world/statement.ts": "it reads the gas of events that are in blocks",
};

/** Files that ask for a receipt themselves. The rehearsal's stand-ins for nodes only answer such requests. */
export function ownReceipts(files: TextFile[]): string[] {
  return files
    .filter(({ path }) => !/^(?:test\/|scripts\/rehearse\/(?:agedNode|blockTags|limits|preconfirming)\.ts)/.test(path))
    .filter(({ text }) => RECEIPTS.test(text))
    .map(({ path }) => path);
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
