import { writeFileSync } from "node:fs";

import type { Command } from "commander";

import { readFields } from "../../actions/fields.ts";
import { obstacleTexts } from "../../actions/operator/financing.ts";
import { LOAN_FIELDS, proposeLoan, type Proposal } from "../../actions/operator/loanProposal.ts";
import { dealTextOf, planLoanApplication } from "../../actions/operator/loans.ts";
import { termSheetOf } from "../../actions/operator/loanSheet.ts";
import { priceFormatter } from "../../actions/operator/price.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { LOAN_COLUMNS, LOAN_WORDS } from "../../wording/loanWords.ts";
import { withAccepting } from "../accepting.ts";
import { apiOption } from "../apiOption.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { withListSources } from "../deviceLists.ts";
import { indented, tableLines } from "../printer.ts";
import { runSending, runWithKey, signedIn, textsOf, withFields, type KeyContext } from "../verb.ts";
import { OPERATOR, withLot } from "./style.ts";

interface BorrowOptions extends SendingOptions {
  readonly lot: bigint;
  readonly save?: string;
  readonly apply?: boolean;
  readonly api?: string;
}

/** Adds the verb `borrow`. */
export function addBorrow(command: Command): void {
  const borrow = withFields(withLot(withKey(command.command("borrow"), "operator")), LOAN_FIELDS)
    .description("propose a loan of your own on a leased lot: its amount, rate, payments and the end of its lien")
    .option("--save <file>", "write the loan's deal to this new file")
    .option("--apply", "submit the loan to the issuer, with this key as its sponsor")
    .addOption(apiOption("needed with --apply"))
    .action((options: BorrowOptions, own: Command) => (options.apply === true ? apply : show)(options, own));
  withAccepting(withListSources(borrow), "uncompared", "inDefault");
}

async function proposed(context: KeyContext, options: BorrowOptions): Promise<Proposal> {
  const wishes = await readFields(LOAN_FIELDS, context, textsOf(options, LOAN_FIELDS));
  const proposal = await proposeLoan(context, options.lot, wishes);
  try {
    if (options.save !== undefined && !context.isDryRun)
      writeFileSync(options.save, dealTextOf(proposal), { flag: "wx" });
  } catch (error) {
    throw new Failure("Config_Deal", `cannot write the deal (${messageOf(error)}); give --save a new file`);
  }
  return proposal;
}

async function show(options: BorrowOptions, command: Command): Promise<void> {
  await runWithKey(options, command, OPERATOR, async (context) => {
    const proposal = await proposed(context, options);
    const { asset, loan, obstacles } = proposal;
    const missing = obstacleTexts(obstacles, context.asset).map(({ en }) => `${LOAN_WORDS.en.inTheWay}: ${en}`);
    return {
      json: { lotId: options.lot, asset, ...loan, obstacles },
      lines: [...sheetLines(proposal), "", ...(missing.length > 0 ? missing : ["To apply, add --apply and --api."])],
      isAmiss: missing.length > 0,
    };
  });
}

async function apply(options: BorrowOptions, command: Command): Promise<void> {
  const { api } = options;
  if (api === undefined) throw new Failure("Config_NoValue", "--apply needs --api, the address of the portal");
  const style = {
    ...OPERATOR,
    isRepeatable: true,
    titles: { applicationId: "applicationId", applicationHash: "applicationHash" },
  };
  await runSending(options, command, style, async (context) => {
    await signedIn(context);
    const proposal = await proposed(context, options);
    const { json, lines = [] } = await context.carryOut(() => planLoanApplication(context, proposal));
    if (!("applicationHash" in json)) return { json, lines };
    const next = `Follow it with: rackbond sponsor show --application ${String(json.applicationHash)} --api ${api}`;
    return { json, lines: [...lines, next] };
  });
}

function sheetLines(proposal: Proposal): string[] {
  const { leased, loan, unit } = proposal;
  const words = LOAN_WORDS.en;
  const { figures, terms, warnings } = termSheetOf(proposal, "en", priceFormatter(unit));
  const { day, amount } = priceFormatter({ ...unit, symbol: "" });
  const rows = loan.dates.map((date) => [
    day(String(date.dueAt)),
    ...LOAN_COLUMNS.map((column) => amount(String(date[column]))),
  ]);
  return [
    `A loan on lot ${leased.lotId}, ${leased.lot.gpuCount} × ${leased.lot.model}; amounts in ${unit.symbol}`,
    ...tableLines([words.date, ...LOAN_COLUMNS.map((column) => words.columns[column])], rows, 1),
    "",
    `${words.terms}:`,
    ...indented(terms),
    "",
    ...figures.map(({ label, value, note }) => `${label}: ${value} (${note})`),
    ...warnings.map((line) => `Note: ${line}`),
  ];
}
