import { writeFileSync } from "node:fs";

import { Command, InvalidArgumentError, Option } from "commander";

import { codeOf, Failure, messageOf } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import { staleWarningsOf } from "../../model/deal/assumptions.ts";
import { dayOf } from "../../model/deal/dates.ts";
import { hasDraws } from "../../model/deal/draws.ts";
import { mergeTexts, reviewDraws } from "../../model/deal/drawsReview.ts";
import { DEAL_SCHEMA } from "../../model/deal/fields.ts";
import { describeKnownIssues, findKnownIssues } from "../../model/deal/knownIssues.ts";
import { reviewOf } from "../../model/deal/review.ts";
import { dealTemplate } from "../../model/deal/template.ts";
import { faultText } from "../../model/dealFigures.ts";
import type { Deal } from "../../model/dealFile.ts";
import type { Accepting } from "../../protocol/losses.ts";
import { withAccepting } from "../accepting.ts";
import { accountIn, lotsIn } from "../deploy/flags.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { jsonText, plainLines } from "../printer.ts";
import { writeCallPrices } from "./callPrices.ts";
import type { ChainCheck } from "./chainCheck.ts";
import { readDealJson, selectDraw } from "./dealJson.ts";
import { reportCommand } from "./report.ts";

interface Flags extends Accepting {
  readonly deployment?: string;
  readonly rpc?: string;
  readonly lots?: readonly bigint[];
  readonly asset?: string;
  readonly template?: boolean;
  readonly schema?: boolean;
  readonly callPrices?: boolean;
  readonly draw?: number;
  readonly json?: boolean;
}

/** `rackbond deal`: writes and checks deal files. It needs no key, and reads a chain only if it is given one. */
export function dealCommand(): Command {
  return withAccepting(new Command("deal"), "inDefault", "keptRent", "unallocated")
    .description(DESCRIPTIONS.deal)
    .argument("[file]", "the file to check or to write; a template or schema without one is printed")
    .addOption(new Option("--template", "write a simple deal to start from").conflicts(["schema", "check"]))
    .addOption(new Option("--schema", "write the JSON Schema, for an editor").conflicts("check"))
    .addOption(
      new Option(
        "--call-prices",
        "write the proposed table of call prices into the file, in place of one that is not marked as agreed",
      ).conflicts(["template", "schema", "check"]),
    )
    .addOption(
      new Option("--draw <n>", "of a file with draws, print the ordinary deal file of this delivery, counted from 1")
        .argParser(parseDrawNumber)
        .conflicts(["template", "schema", "callPrices", "check"]),
    )
    .option(
      "--check",
      "list all faults of the file, or show the deal as it is understood, run its base case and say why it could not be created (the default)",
    )
    .addOption(
      new Option("--deployment <file>", "with --rpc: compare the file with the lots and leases of this deployment").env(
        "RACKBOND_DEPLOYMENT",
      ),
    )
    .addOption(new Option("--rpc <url>", "JSON-RPC addresses of its chain, comma-separated").env("RACKBOND_RPC_URL"))
    .option(
      "--lots <ids>",
      "lots to compare, comma-separated; default: the attested lots that equal the deal's",
      lotsIn,
    )
    .option("--asset <address>", "the deal's token, if several are listed for its currency", accountIn)
    .option("--json", "print the faults, the notes and the deal with all its defaults as one line of JSON")
    .addCommand(reportCommand())
    .action(async (file: string | undefined, flags: Flags) => {
      const { template = false, schema = false, callPrices = false, draw, json = false } = flags;
      const now = new Date(Date.now());
      if (template) write(file, dealTemplate(dayOf(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + 2) / 1000)));
      else if (schema) write(file, DEAL_SCHEMA);
      else if (file === undefined)
        throw new Failure("Config_Deal", "name a deal file, or write one with: rackbond deal --template deal.json");
      else if (draw !== undefined) write(undefined, selectDraw(file, read(file), draw));
      else if (callPrices) writeCallPrices(file, json);
      else await check(file, flags);
    });
}

function parseDrawNumber(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError("must be a delivery's number, counted from 1.");
  return Number(text);
}

function write(file: string | undefined, content: object): void {
  const text = `${JSON.stringify(content, undefined, 2)}\n`;
  try {
    if (file !== undefined) writeFileSync(file, text, { flag: "wx" });
  } catch (error) {
    const cause = codeOf(error) === "EEXIST" ? "it exists; delete it, or name another file" : messageOf(error);
    throw new Failure("Config_Deal", `cannot write ${file!}: ${cause}`);
  }
  process.stdout.write(file === undefined ? text : `Wrote ${file}\n`);
}

function read(file: string): unknown {
  try {
    return readDealJson(file);
  } catch (error) {
    throw new Failure("Config_Deal", unreadableText(file, error));
  }
}

/** Compares a deal with its chain. A file with draws has no `deal`. */
async function compare(deal: Deal | undefined, isRefused: boolean, flags: Flags): Promise<ChainCheck> {
  const { deployment, rpc, lots } = flags;
  if (deal !== undefined && !isRefused && deployment !== undefined && rpc !== undefined)
    return await (await import("./chainCheck.ts")).checkOnChain(deal, { ...flags, deployment, rpc });
  const remedy = deal === undefined ? "check the file of each draw" : "name a chain with --deployment and --rpc";
  if (lots !== undefined && !isRefused)
    throw new Failure(
      "Config_Lots",
      `--lots cannot be compared; name one facility's deal file, and a chain with --deployment and --rpc`,
    );
  return {
    lotIds: [],
    line: `No lot or lease was compared with the file: ${isRefused ? "correct it first" : remedy}.`,
    refusals: [],
  };
}

async function check(file: string, flags: Flags): Promise<void> {
  const json = read(file);
  const drawn = hasDraws(json) ? reviewDraws(json) : undefined;
  const review = drawn ?? reviewOf(json);
  const { faults, deal, summary, notes, yieldToWorst, issueNotes = {}, acceptedRisks = [] } = review;
  const ofFile = review.refusals ?? [];
  const compared = await compare(deal, faults.length + ofFile.length > 0, flags);
  const refusals = [...ofFile, ...compared.refusals];
  const deals = drawn?.deals ?? (deal ? [deal] : []);
  const warnings = deals.map((one) => staleWarningsOf(one, dayOf(Date.now() / 1000)));
  for (const text of mergeTexts(warnings)) process.stderr.write(`Warning: ${text}\n`);
  const isSound = faults.length === 0;
  const knownIssues = [...new Set(deals.flatMap(findKnownIssues))].sort((one, other) => one - other);
  const issueLines = describeKnownIssues(knownIssues, issueNotes);
  const otherNotes = notes.filter((note) => !issueLines.some((line) => line.includes(note)));
  const lines = isSound
    ? [
        ...acceptedRisks.map(({ en }) => `Accepted: ${en}`),
        ...summary,
        ...otherNotes.map((note) => `Note: ${note}`),
        ...issueLines,
        compared.line,
        ...refusals.map(({ en }) => `Refused: ${en}`),
        refusals.length === 0
          ? `${file} has no faults.`
          : `No facility can be created from ${file}. It still gets its credit report.`,
      ]
    : [
        ...faults.map(({ path, value, rule }) => faultText(path, value, rule)),
        `${file} has ${faults.length} ${faults.length === 1 ? "fault" : "faults"}.`,
      ];
  const findings = {
    refusals: refusals.map(({ code, en }) => ({ code, text: en })),
    comparedLotIds: compared.lotIds.map(String),
    acceptedRisks: acceptedRisks.map(({ en }) => en),
    notes,
    yieldToWorst,
    deal,
    deals: drawn?.deals,
    knownIssues,
  };
  process.stdout.write(flags.json === true ? `${jsonText({ faults, ...(isSound && findings) })}\n` : plainLines(lines));
  if (!isSound || refusals.length > 0) process.exitCode = 1;
}
