import { writeFileSync } from "node:fs";

import { RAISE_WORDS, waitingRaiseOf } from "../../wording/raiseWords.ts";
import { InvalidArgumentError, Option, type Command } from "commander";

import { earlyExitWarnings } from "../../actions/earlyExit.ts";
import { waitText } from "../../actions/shares/returns.ts";
import { buyingQuote, maturityOf, returnsOf } from "../../model/buying.ts";
import { worstAt, type Endings } from "../../model/call/worst.ts";
import { WORST_WORDS, worstText } from "../../model/call/worstWords.ts";
import { WAD } from "../../protocol/units.ts";
import { taxNotesOf, taxSumsOf, UNKNOWN } from "../../wording/portfolioFigures.ts";
import { amount, figureText } from "../../actions/figures.ts";
import { apiAt, type ApiClient } from "../../base/apiClient.ts";
import { callCautions, isCallablePurchase, plantingCautions } from "../../protocol/financing/cautions.ts";
import type { Facility } from "../../schemas/api.ts";
import type { OrderRecord } from "../../schemas/exchange.ts";
import type { CalendarDate } from "../../schemas/facilities.ts";
import type { AccountPosition } from "../../schemas/markets.ts";
import { BASIS_METHODS, type BasisMethod, type Portfolio, type TaxYear } from "../../schemas/money.ts";
import { TAX_FORMS, taxFilePath, type TaxForm } from "../../schemas/taxForms.ts";
import type { FacilityValue } from "../../schemas/values.ts";
import { coverText } from "../../wording/ratios.ts";
import { typedAddress } from "../../wording/typedAddress.ts";
import { apiBeside } from "../apiBeside.ts";
import { apiOption } from "../apiOption.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { indented, tableLines } from "../printer.ts";
import { argumentOf } from "../typedArgument.ts";
import { printVerbResult, runWithKey, type KeyContext, type VerbResult } from "../verb.ts";
import { listingOf } from "./listing.ts";
import { demandWritable } from "./outFile.ts";
import { portfolioLines } from "./portfolioLines.ts";
import { moment, money, number, rate } from "./statement.ts";
import { decimalsOf, INVEST } from "./style.ts";

// The verbs that show what a portal knows: its facilities, and an account's portfolio and tax files.

const FILE_LIMITS = { timeoutMs: 600_000, limitBytes: 256 << 20 };

interface Options extends SendingOptions {
  readonly api: string;
  readonly facility: string;
  readonly method: BasisMethod;
  readonly year: string;
  readonly form: TaxForm | "pdf";
  readonly out?: string;
}

/** Adds the verbs that ask the portal. */
export function addReading(invest: Command): void {
  const verb = (name: string, description: string) =>
    invest.command(name).description(description).addOption(apiOption().makeOptionMandatory());
  const keyless = (command: Command, read: (api: ApiClient, options: Options) => Promise<VerbResult>) =>
    command.option("--json", "print the result as one line of JSON").action(async (options: Options) => {
      printVerbResult(await read(apiAt(options.api), options), options.json === true);
    });
  const keyed = (command: Command, read: (context: KeyContext, options: Options) => Promise<VerbResult>) =>
    withKey(command, INVEST.whose).action((options: Options) =>
      runWithKey(options, command, INVEST, (context) => read(context, options)),
    );
  const method = () =>
    new Option("--method <method>", "which shares count as sold first").choices(BASIS_METHODS).default("fifo");
  keyless(verb("facilities", "show the facilities with their tranches, yields and coverage"), facilities);
  keyless(
    verb("listing", "show the lots that a facility lists, and all terms of their leases").requiredOption(
      "--facility <address>",
      "address of the facility",
      (text) => argumentOf(typedAddress(text)),
    ),
    (api, { facility }) => listingOf(api, facility),
  );
  keyed(verb("portfolio", "show your tranches and loans with cost, income and return"), portfolio).addOption(method());
  keyed(verb("tax", "save all you did in a year, for a tax adviser or a tax program"), tax)
    .requiredOption("--year <year>", "calendar year, in UTC", yearIn)
    .addOption(
      new Option("--form <form>", "form of the file; table is CSV for a spreadsheet")
        .choices([...Object.keys(TAX_FORMS), "pdf"])
        .default("excel"),
    )
    .addOption(method())
    .option("--out <file>", "file to write; default: a name with the year and the form");
}

function yearIn(text: string): string {
  if (!/^(19[7-9]\d|[2-9]\d{3})$/.test(text)) throw new InvalidArgumentError("not a year, such as 2026");
  return text;
}

function waitingRaiseLines(facility: Facility, nowAt: string): string[] {
  const wait = waitingRaiseOf(facility, nowAt);
  if (wait === undefined) return [];
  const { en } = RAISE_WORDS[wait](moment(facility.raiseUntilAt));
  const choice = `--facility ${facility.address}`;
  if (wait === "full") return [en];
  return [
    `WARNING: ${en} Run \`rackbond sponsor start-funding ${choice}\`. If a tranche missed its minimum, \`rackbond invest refund ${choice}\` returns your money.`,
  ];
}

/** The yield to worst of a whole equity at this price of a share. */
async function worstLine(api: ApiClient, facility: Facility, priceWad = 0n): Promise<string> {
  const { address, state, classes, assetSymbol: symbol, assetDecimalCount: decimalCount } = facility;
  const shares = BigInt(classes.at(-1)![state === "Raising" ? "targetAssets" : "totalShares"]);
  const endings = await api.request<Endings>("GET", `v1/facilities/${address}/outcomes`).catch(() => undefined);
  const worst = worstAt(endings, (shares * priceWad) / WAD);
  if (worst === undefined) return WORST_WORDS.notComputed.en;
  return worstText(worst, (assets) => money(assets, { symbol, decimalCount }), facility.callPrices !== undefined).en;
}

async function facilities(api: ApiClient): Promise<VerbResult> {
  const shown = [];
  const lines: string[] = [];
  for (const facility of await api.list<Facility>("v1/facilities", "after")) {
    const { name, address, state, assetSymbol, assetDecimalCount, reserveAssets, nextPaymentAt } = facility;
    const value = await api.request<FacilityValue>("GET", `v1/facilities/${address}/value`);
    const classes = facility.classes.map(
      ({ classIndex, symbol, kind, couponBps, floating, targetAssets, totalShares }) => ({
        symbol,
        kind,
        couponBps,
        ...(floating && { floating }),
        yieldBps: value.classes[classIndex]?.scheduledYieldBps ?? null,
        openAssets: state === "Raising" ? BigInt(targetAssets) - BigInt(totalShares) : 0n,
      }),
    );
    const netAssets = value.computedAt === null ? null : value.exitAssets;
    const coverBps = facility.cover?.ratioBps ?? null;
    const { arrears, cautions, listedLotIds } = facility;
    const unit = { symbol: assetSymbol, decimalCount: assetDecimalCount };
    const calendar = (await api.request<{ items: CalendarDate[] }>("GET", `v1/facilities/${address}/calendar`)).items;
    const quotes = await Promise.all(
      facility.classes.map(async (one) => {
        const asks = await api.list<OrderRecord>("v1/orders", "before", { shareToken: one.token, side: "sell" });
        return buyingQuote({ facility, value, calendar }, one, asks);
      }),
    );
    const waitedBps = facility.classes.map(
      (one) => returnsOf({ facility, value, calendar }, one, undefined, WAD).waitedYieldBps,
    );
    const rows = classes.map((one, place) => [
      one.symbol,
      one.kind === "Residual" ? "Equity" : one.kind,
      `${one.floating ? `${one.floating.index} + ` : ""}${rate(one.couponBps)}`,
      quotes[place]?.basis ?? "-",
      number(quotes[place]?.shares ?? null, assetDecimalCount),
      rate(quotes[place]?.ofParBps ?? null),
      `${waitedBps[place] === null ? "" : `${rate(waitedBps[place]!)} to `}${rate(quotes[place]?.yieldBps ?? null)}`,
      moment(maturityOf(calendar, place) ?? null).slice(0, 10),
      money(one.openAssets, unit),
    ]);
    lines.push(
      ...(lines.length === 0 ? [] : [""]),
      `${name} (${address})`,
      ...indented([
        ...(arrears === null
          ? []
          : [`IN ARREARS: ${figureText(amount(BigInt(arrears.totalAssets), unit))} since ${moment(arrears.sinceAt)}`]),
        ...[...plantingCautions(facility), ...cautions, ...callCautions(facility)].map(
          ({ text }) => `WARNING: ${text}`,
        ),
        ...(await earlyExitWarnings(api, address, unit)).map(({ en }) => `WARNING: ${en}`),
        ...waitingRaiseLines(facility, value.asOfAt),
        `state: ${state}`,
        `listed lots: ${listedLotIds.join(", ") || "none"}`,
        `collateral value: ${money(netAssets, unit)}`,
        `loan to value: ${rate(netAssets === null ? null : value.ltvBps)}`,
        `reserve: ${money(reserveAssets, unit)}`,
        `debt service cover: ${coverBps === null ? "-" : `${coverText(coverBps, "bare")} times`}`,
        `next payment: ${moment(nextPaymentAt)}`,
        ...tableLines(
          [
            "tranche",
            "kind",
            "coupon",
            "quote",
            "shares offered",
            "price, % of principal left",
            "yield at that price",
            "maturity",
            "still to raise",
          ],
          rows,
        ),
        ...(isCallablePurchase(facility) ? [await worstLine(api, facility, quotes.at(-1)?.dirtyWad)] : []),
        "Yields are compounded, so they can exceed the coupon.",
        ...(quotes.some((quote) => quote?.basis === "mark")
          ? ["A mark is the value before safety discounts. A portfolio counts shares after them."]
          : []),
        ...(state === "Raising"
          ? [waitText(facility.raiseUntilAt).en, "A range's first yield includes that wait; other yields leave it out."]
          : []),
      ]),
    );
    shown.push({
      name,
      address,
      state,
      arrears,
      cautions,
      plantedLeaseIds: facility.plantedLeaseIds,
      formerLeases: facility.formerLeases,
      listedLotIds,
      assetSymbol,
      assetDecimalCount,
      netAssets,
      reserveAssets,
      coverBps,
      nextPaymentAt,
      classes: classes.map((one, place) => (state === "Raising" ? { ...one, waitedYieldBps: waitedBps[place] } : one)),
    });
  }
  return {
    json: { facilityCount: shown.length, facilities: shown },
    lines: shown.length === 0 ? ["There are no facilities yet."] : lines,
  };
}

async function portfolio(context: KeyContext, options: Options): Promise<VerbResult> {
  const api = context.api!;
  await api.signIn(context.signer);
  const shown = await api.request<Portfolio>(
    "GET",
    `v1/accounts/${context.account}/portfolio?method=${options.method}`,
  );
  const inMarkets =
    shown.loans.length === 0
      ? []
      : await api.list<AccountPosition>(`v1/accounts/${context.account}/positions`, "after");
  const findOwn = (id: string) => inMarkets.find(({ marketId }) => marketId === id);
  const loans = shown.loans.map((loan) => ({
    ...loan,
    course: findOwn(loan.marketId)?.course ?? null,
    outlook: findOwn(loan.marketId)?.outlook ?? null,
    assetDecimalCount: shown.wealth.find(({ asset }) => asset === loan.asset)?.assetDecimalCount,
  }));
  return {
    json: { ...shown, loans, decimals: decimalsOf(context.asset) },
    lines: portfolioLines(shown, inMarkets, context.asset),
  };
}

async function tax(
  { signer, provider, isDryRun }: KeyContext,
  { year, form, method, ...options }: Options,
): Promise<VerbResult> {
  const ending = form === "excel" ? ".xlsx" : form === "table" ? ".csv" : form === "pdf" ? ".pdf" : `-${form}.csv`;
  const file = options.out ?? `rackbond-tax-${year}${ending}`;
  demandWritable(file);
  const api = apiBeside(options.api, provider, FILE_LIMITS);
  await api.signIn(signer);
  const { totals } = await api.request<TaxYear>("GET", `v1/accounts/${signer.address}/tax/${year}?method=${method}`);
  if (!isDryRun)
    writeFileSync(file, (await api.answer("GET", taxFilePath(signer.address, year, form, method))).body, {
      mode: 0o600,
    });
  const sums = totals.flatMap((total) => {
    const unit = { symbol: total.assetSymbol, decimalCount: total.assetDecimalCount };
    const lines = taxSumsOf(total).map(
      ({ title, assets }) => `${title.en}: ${assets === null ? UNKNOWN.en : money(assets, unit)}`,
    );
    return ["", `Totals in ${unit.symbol}`, ...indented(lines)];
  });
  const notes = totals.length === 0 ? [] : ["", ...taxNotesOf(totals).map(({ en }) => `Note: ${en}`)];
  return {
    json: { dryRun: isDryRun, file, year, totals },
    lines: [`The year ${year} ${isDryRun ? "would be" : "is"} saved in ${file}.`, ...sums, ...notes],
  };
}
