import type { Command } from "commander";

import { roundedColumns } from "../../wording/shownAmounts.ts";
import { figureText } from "../../actions/figures.ts";
import { typedAssets } from "../../actions/operator/amounts.ts";
import { lenderNamed } from "../../actions/operator/lenders.ts";
import { priceEffects, priceFormatter, priceNow } from "../../actions/operator/price.ts";
import { unitOf } from "../../actions/stablecoin/wallet.ts";
import { RENT_USES, type Price, type PriceGap } from "../../schemas/price.ts";
import { PRICE_WORDS, priceAssumptions, priceWarnings } from "../../wording/priceWords.ts";
import { demand } from "../../protocol/refusal.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { withPlace, type PlaceOptions } from "../commandContext.ts";
import { indented, tableLines } from "../printer.ts";
import { runReading } from "../verb.ts";
import { OPERATOR, withLot } from "./style.ts";

interface PriceOptions extends PlaceOptions {
  readonly lot: bigint;
  readonly facility?: string;
  readonly amount?: string;
  readonly rent?: string;
}

const REMEDIES: Partial<Record<PriceGap, string>> = {
  CannotDraw: "`rackbond operator advance` lists it.",
  OverLimit: "`rackbond operator advance` shows the limit.",
  Purchase: "`rackbond operator advance` shows the most that it pays.",
  NoFixedRent: "Add --rent AMOUNT.",
};

/** Adds the verb `price`. */
export function addPrice(command: Command): void {
  withLot(withPlace(command.command("price")))
    .description("show what pledging a lot would cost, and what becomes of its rent on each payment date; needs no key")
    .option("--facility <address>", "address or name of the facility; default: the only one in the deployment file")
    .option("--amount <amount>", "draw on the lot, in the facility's token; default: as much as it has for the lot")
    .option("--rent <amount>", "rent of each month for which no lease fixes one; default: none")
    .action(showPrice);
}

async function showPrice(options: PriceOptions): Promise<void> {
  await runReading(options, OPERATOR, async (chain) => {
    const lender = await lenderNamed(chain, options.facility);
    const unit = await unitOf(chain, lender.asset);
    const [drawAssets, rentAssets] = [options.amount, options.rent].map((text) =>
      text === undefined ? undefined : typedAssets(text, unit),
    );
    demand(drawAssets !== 0n && rentAssets !== 0n, "Amount_Malformed", {
      en: "--amount and --rent must be more than 0, or be left out.",
      ja: "--amount と --rent は0より大きくするか、省略してください。",
    });
    await chain.contracts.registry.lot(options.lot); // refuses an unknown lot
    const json = await priceNow(chain, lender, { lotId: options.lot, drawAssets, rentAssets });
    const { gap, price } = json;
    const lines =
      gap === null ? priceLines(price!, unit) : [`${PRICE_WORDS.en.gaps[gap]} ${REMEDIES[gap] ?? ""}`.trim()];
    const title = `Lot ${options.lot} in ${lender.name} (${lender.address}); amounts in ${unit.symbol} (${lender.asset})`;
    return { json, lines: [title, ...lines], isAmiss: gap !== null && gap !== "Purchase" };
  });
}

function priceLines(price: Price, unit: Unit): string[] {
  const format = priceFormatter(unit);
  const { words, day, amount: digits } = priceFormatter({ ...unit, symbol: "" });
  const uses = RENT_USES.filter((use) => use !== "otherLotsAssets" || price.lotCount > 1);
  const cellsOf = (row: Price["totals"]) => uses.map((use) => digits(row[use]));
  const rows = roundedColumns(price.dates, uses, unit.decimalCount).map((date) => [
    day(date.dueAt),
    ...cellsOf(date),
    digits(date.owedAssets),
  ]);
  const header = [words.date, ...uses.map((use) => words.uses[use]), words.owed];
  return [
    ...tableLines(header, [...rows, [words.total, ...cellsOf(price.totals), ""]], 1),
    "",
    `${words.assumptions}:`,
    ...indented(priceAssumptions(price, format)),
    "",
    ...priceEffects(price, unit).map(({ label, after }) => `${label.en}: ${figureText(after)}`),
    ...priceWarnings(price, format),
  ];
}
