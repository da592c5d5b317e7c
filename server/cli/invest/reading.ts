import { writeFileSync } from "node:fs";

import { InvalidArgumentError, Option, type Command } from "commander";

import { apiAt, type ApiClient } from "../../base/apiClient.ts";
import type { Facility, Summary } from "../../protocol/api/api.ts";
import type { Vault, VaultHolding } from "../../protocol/api/exchange.ts";
import { BASIS_METHODS, type BasisMethod, type Portfolio, type TaxYear } from "../../protocol/api/money.ts";
import { TAX_FORMS, taxFilePath, type TaxForm } from "../../protocol/api/taxForms.ts";
import type { FacilityValue } from "../../protocol/api/values.ts";
import type { VaultOutlook } from "../../protocol/api/vaultOutlook.ts";
import type { CommandContext, SendingOptions } from "../commandContext.ts";
import { API } from "./given.ts";
import { printForPeople } from "./lines.ts";
import { demandWritable } from "./outFile.ts";
import { decimalsOf, keyedVerb } from "./verb.ts";

// The verbs that show what a portal knows: its facilities, its vault, and an account's portfolio and tax files.

const FILE_LIMITS = { timeoutMs: 600_000, limitBytes: 256 << 20 };
const SHOWN_INFLOW_COUNT = 3;

interface Options extends SendingOptions {
  readonly api: string;
  readonly method: BasisMethod;
  readonly year: string;
  readonly form: TaxForm;
  readonly out?: string;
}

/** Adds the verbs that ask the portal. */
export function addReading(invest: Command): void {
  const verb = (name: string, description: string) =>
    invest
      .command(name)
      .description(description)
      .requiredOption(...API);
  const keyless = (command: Command, read: (api: ApiClient) => Promise<object>) =>
    command.option("--json", "print the result as one line of JSON").action(async (options: Options) => {
      printForPeople(await read(apiAt(options.api)), options.json === true);
    });
  const method = () =>
    new Option("--method <method>", "which shares count as sold first").choices(BASIS_METHODS).default("fifo");
  keyless(verb("facilities", "show the facilities with their classes, yields and coverage"), facilities);
  keyless(verb("vault", "show what the vault earned and holds, who allocates, and its queue"), vault);
  keyedVerb(
    verb("portfolio", "show your classes, vault shares and loans with cost, income and return"),
    portfolio,
  ).addOption(method());
  keyedVerb(verb("tax", "save all you did in a year, for a tax adviser or a tax program"), tax)
    .requiredOption("--year <year>", "calendar year, in UTC", yearIn)
    .addOption(
      new Option("--form <form>", "form of the file; table is CSV for a spreadsheet")
        .choices(Object.keys(TAX_FORMS))
        .default("excel"),
    )
    .addOption(method())
    .option("--out <file>", "file to write; default: a name with the year and the form");
}

function yearIn(text: string): string {
  if (!/^(19[7-9]\d|[2-9]\d{3})$/.test(text)) throw new InvalidArgumentError("not a year, such as 2026");
  return text;
}

async function facilities(api: ApiClient): Promise<object> {
  const shown = [];
  for (const facility of await api.list<Facility>("v1/facilities", "after")) {
    const { name, address, state, assetSymbol, assetDecimalCount, reserveAssets, nextPaymentAt } = facility;
    const value = await api.request<FacilityValue>("GET", `v1/facilities/${address}/value`);
    const classes = facility.classes.map(({ classIndex, symbol, kind, couponBps, targetAssets, totalShares }) => ({
      symbol,
      kind,
      couponBps,
      yieldBps: value.classes[classIndex]?.scheduledYieldBps ?? null,
      openAssets: state === "Raising" ? BigInt(targetAssets) - BigInt(totalShares) : 0n,
    }));
    const netAssets = value.computedAt === null ? null : value.exitAssets;
    const coverBps = facility.cover?.ratioBps ?? null;
    shown.push({
      name,
      address,
      state,
      assetSymbol,
      assetDecimalCount,
      netAssets,
      reserveAssets,
      coverBps,
      nextPaymentAt,
      classes,
    });
  }
  return { facilityCount: shown.length, facilities: shown };
}

async function vault(api: ApiClient): Promise<object> {
  const { assetDecimalCount } = await api.request<Summary>("GET", "v1/summary");
  const now = await api.request<Vault>("GET", "v1/vault");
  const { earnings, allocators, curators, inflows } = await api.request<VaultOutlook>("GET", "v1/vault/outlook");
  const holdings = await api.list<VaultHolding>("v1/vault/holdings", "after");
  return {
    assetDecimalCount,
    shareDecimalCount: now.shareDecimalCount,
    symbol: now.symbol,
    exitPriceWad: now.exitWad,
    entryPriceWad: now.entryWad,
    earnings,
    cashAssets: now.cashAssets,
    queuedShares: now.pendingShares,
    holdings: holdings.map(({ symbol, exitAssets }) => ({ symbol, exitAssets })),
    inflows: inflows.slice(0, SHOWN_INFLOW_COUNT),
    allocators,
    curators,
  };
}

async function portfolio(context: CommandContext, options: Options): Promise<object> {
  const { signer } = context;
  const api = apiAt(options.api);
  await api.signIn(signer);
  const shown = await api.request<Portfolio>("GET", `v1/accounts/${signer.address}/portfolio?method=${options.method}`);
  const loans = shown.loans.map((loan) => ({
    ...loan,
    assetDecimalCount: shown.wealth.find(({ asset }) => asset === loan.asset)?.assetDecimalCount,
  }));
  return { ...shown, loans, decimals: await decimalsOf(context) };
}

async function tax({ signer }: CommandContext, { year, form, method, ...options }: Options): Promise<object> {
  const ending = form === "excel" ? ".xlsx" : form === "table" ? ".csv" : `-${form}.csv`;
  const file = options.out ?? `rackbond-tax-${year}${ending}`;
  demandWritable(file);
  const api = apiAt(options.api, FILE_LIMITS);
  await api.signIn(signer);
  const { totals } = await api.request<TaxYear>("GET", `v1/accounts/${signer.address}/tax/${year}?method=${method}`);
  const isDryRun = options.dryRun === true;
  if (!isDryRun)
    writeFileSync(file, (await api.answer("GET", taxFilePath(signer.address, year, form, method))).body, {
      mode: 0o600,
    });
  return { dryRun: isDryRun, file, year, totals };
}
