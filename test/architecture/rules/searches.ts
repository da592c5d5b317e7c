import ts from "typescript";

import type { TextFile } from "./files.ts";

// A search of the whole history takes hours on an old chain, unless it goes through server/protocol/searches.ts. Below that
// is one reader, server/chain/logs.ts, and no other code splits a search into ranges.

/** Scripts, worlds and simulations search only their own short chains. */
const PRODUCT = /^(?:server|web|packages)\//;
/** The place of the first block among the arguments. */
const SEARCHES = { queryFilter: 1, getLogs: 0 };
const WHOLE_HISTORY = /^(?:0|"earliest"|(?:\w+\.)*startBlock)$/;

/** The files that send `eth_getLogs` themselves, and why that is no second reader. */
export const LOG_SENDERS: Readonly<Record<string, string>> = {
  "server/chain/logs.ts": "it is the reader",
  "server/chain/follow.ts": "it asks a provider whose reader splits the search",
  "server/chain/ownBlock.ts": "it passes a search on to the reader",
  "server/chain/portalHints.ts": "it asks a portal for hints",
  "server/chain/receiptLogs.ts": "it tries whether the node searches at all, and reads no log",
  "server/cli/oracle/rangeCheck.ts": "it measures the node's limit, and reads no log",
  "server/readmodel/logs/nodeLogs.ts": "it asks a provider whose reader splits the search",
  "server/schemas/chainReads.ts": "it lists the methods that are relayed",
  "web/wallet/relayedRead.ts": "it asks the portal's store",
  "web/wallet/walletLogs.ts": "it asks the portal's store, if the user has chosen that",
  "web/wallet/walletNode.ts": "it asks a portal for hints",
};

/** The files that search some blocks by themselves, and what bounds those blocks. */
export const BOUNDED_SEARCHES: Readonly<Record<string, string>> = {
  "server/protocol/searches.ts": "it takes hints, or lets a command keep the result",
  "server/protocol/filingAt.ts": "from an hour's end to its filing",
  "server/protocol/systemEvents.ts": "the blocks since a service's last turn",
  "server/actions/due/firstReport.ts": "the blocks since the newest reported hour",
  "server/actions/lessee/payee.ts": "the second of an invoice",
  "server/audit/chainEvidence.ts": "from an hour's end to its filing, and the deployment's first blocks",
  "server/cli/deploy/facilityProgress.ts": "the blocks since the command's first run",
  "server/cli/govern/authority.ts": "the blocks since a deployment's first run",
  "server/cli/multisig/batches.ts": "the blocks since the batch was saved",
  "server/cli/oracle/check.ts": "the deployment's first blocks",
  "server/deploy/sources.ts": "the deployment's first blocks",
  "server/notify/loanChanges.ts": "the blocks of the last days",
  "web/saved/resuming.ts": "the blocks since the batch was saved",
};

/** Files that make a request with the method `eth_getLogs`. */
export function logSenders(files: TextFile[]): string[] {
  return pathsWith(files, /"eth_getLogs"/, (node) => {
    if (!ts.isStringLiteral(node) || node.text !== "eth_getLogs") return false;
    const { parent } = node;
    return ts.isCallExpression(parent)
      ? parent.arguments[0] === node && isSend(parent)
      : ts.isPropertyAssignment(parent);
  });
}

/** Files that call `queryFilter` or `getLogs`. */
export function searchers(files: TextFile[]): string[] {
  return pathsWith(files, /queryFilter|getLogs/, (node) => searchIn(node) !== undefined);
}

/** Files with a search that names no first block, or begins at the deployment and names no last one. */
export function wholeSearchers(files: TextFile[]): string[] {
  return pathsWith(files, /queryFilter|getLogs/, (node) => {
    const blocks = searchIn(node);
    return blocks !== undefined && WHOLE_HISTORY.test(blocks.from ?? "0") && blocks.to === undefined;
  });
}

function isSend({ expression }: ts.CallExpression): boolean {
  return /\b(?:send|ask|request|read)\w*$/i.test(expression.getText());
}

/** The first and the last block of a search, as they are written. */
function searchIn(node: ts.Node): { from: string | undefined; to: string | undefined } | undefined {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const name = node.expression.name.text;
  if (name !== "queryFilter" && name !== "getLogs") return undefined;
  const [first, second] = node.arguments.slice(SEARCHES[name]);
  if (name === "queryFilter") return { from: first?.getText(), to: second?.getText() };
  const fields = first !== undefined && ts.isObjectLiteralExpression(first) ? first.properties : [];
  const textOf = (key: string) => {
    const field = fields.find((one) => (one.name ?? (one as ts.SpreadAssignment).expression).getText() === key);
    return field !== undefined && ts.isPropertyAssignment(field) ? field.initializer.getText() : field?.getText();
  };
  return { from: textOf("fromBlock") ?? textOf("range"), to: textOf("toBlock") ?? textOf("range") };
}

function pathsWith(files: TextFile[], words: RegExp, isFound: (node: ts.Node) => boolean): string[] {
  const has = (node: ts.Node): boolean => isFound(node) || (ts.forEachChild(node, has) ?? false);
  return files
    .filter(({ path, text }) => PRODUCT.test(path) && words.test(text))
    .filter(({ path, text }) => has(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true)))
    .map(({ path }) => path);
}
