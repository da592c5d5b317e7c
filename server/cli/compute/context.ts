import { id as hashOf, isHexString, type JsonRpcProvider } from "ethers";

import { decimalCountOf } from "../../chain/provider.ts";
import { readBook } from "../../protocol/systemEvents.ts";
import { plainText } from "../../exit/reasons.ts";
import { Failure } from "../../base/failure.ts";
import { hoursOf, rightName, seriesName, type Book, type Series } from "../../protocol/compute/book.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { contractsAt, type Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import type { Unit } from "../../protocol/refusals/telling.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import { HOUR_SEC } from "../../protocol/units.ts";

// The compute market as a command sees it: the book from the chain's events, and the things in it by the names that people
// give.

export interface MarketContext {
  readonly deployment: Deployment;
  readonly provider: JsonRpcProvider;
  readonly contracts: Contracts;
  readonly market: NonNullable<Contracts["compute"]>;
  readonly book: Book;
  readonly asset: Unit;
  /** The names of the models by their ids. */
  readonly models: ReadonlyMap<string, string>;
  readonly nowAt: bigint;
  /** The start of the first hour that can still be bought. */
  readonly nextAt: bigint;
}

/** The context of an account that can send. */
export type AccountContext = MarketContext & { readonly account: string };

/** A right of an account. */
export interface Held extends ReturnType<typeof hoursOf> {
  readonly rightId: bigint;
  readonly series: Series;
  readonly gpuCount: bigint;
}

export async function openMarket(deployment: Deployment, provider: JsonRpcProvider): Promise<MarketContext> {
  const contracts = contractsAt(deployment.addresses, provider);
  const market = demandContract(contracts, "compute");
  const { registry } = contracts;
  const token = deployment.addresses.asset;
  const [book, added, decimalCount, symbol, block] = await Promise.all([
    readBook(provider, deployment),
    registry.queryFilter(registry.filters.ModelAdded(), deployment.startBlock),
    decimalCountOf(provider, token),
    contracts.classToken(token).symbol(),
    provider.getBlock("latest"),
  ]);
  const nowAt = BigInt(block!.timestamp);
  return {
    deployment,
    provider,
    contracts,
    market,
    book,
    asset: { decimalCount, symbol: plainText(symbol) },
    models: new Map(added.map(({ args }) => [args.modelId, plainText(args.name)])),
    nowAt,
    nextAt: (nowAt / HOUR_SEC + 1n) * HOUR_SEC,
  };
}

/** A series by its id in decimal, as the API has it, or by the first hexadecimal digits of that. */
export function seriesNamed({ book }: MarketContext, text: string): Series {
  const digits = text.toLowerCase().replace(/^0x/, "");
  const isIt = ({ seriesId }: Series) =>
    String(seriesId) === text || (digits.length >= 6 && seriesId.toString(16).padStart(64, "0").startsWith(digits));
  const found = [...book.series.values()].filter(isIt);
  if (found.length === 1) return found[0]!;
  throw new Failure(
    "Compute_UnknownSeries",
    found.length === 0
      ? `there is no series ${shortened(text)}; "rackbond compute list --all" shows their names`
      : `${found.length} series begin with ${shortened(text)}; give the whole id, which "rackbond compute list --json" shows`,
  );
}

/** The id of a model, from its id, its name, or a part of the name that no other model has. */
export function modelNamed({ models }: MarketContext, text: string): string {
  const exact = isHexString(text, 32) ? text.toLowerCase() : hashOf(text);
  if (models.has(exact)) return exact;
  const found = [...models].filter(([, name]) => name.toLowerCase().includes(text.toLowerCase()));
  if (found.length === 1) return found[0]![0];
  const names = (found.length === 0 ? [...models] : found).map(([, name]) => `"${name}"`).join(", ");
  throw new Failure("Compute_UnknownModel", `"${shortened(text)}" does not name one model; choose from ${names}`);
}

/** The rights that an account holds as tokens. */
export function rightsOf({ book }: MarketContext, account: string): Held[] {
  return [...book.series.values()].flatMap((series) =>
    [...series.balances].flatMap(([rightId, holders]) => {
      const hours = hoursOf(series, rightId);
      const units = holders.get(account);
      return units === undefined ? [] : [{ ...hours, rightId, series, gpuCount: units / hours.hourCount }];
    }),
  );
}

/** One of the account's rights by its name or id, and as many of its GPUs as are asked for; by default all. */
export function rightNamed(context: AccountContext, text: string, gpuCount?: bigint): Held {
  const found = rightsOf(context, context.account).filter(({ rightId }) =>
    [rightName(rightId), String(rightId)].includes(text),
  );
  const [held] = found;
  // Anybody can send the account a right, also one whose series was made to have the same short name.
  if (held === undefined || found.length > 1) {
    const why = held === undefined ? "holds no right" : "holds several rights with the name";
    const remedy = `"rackbond compute positions${held === undefined ? `" shows its rights` : ` --json" shows their ids`}`;
    throw new Failure("Compute_UnknownRight", `${context.account} ${why} ${shortened(text)}; ${remedy}`);
  }
  if (gpuCount !== undefined && gpuCount > held.gpuCount)
    throw new Failure("Compute_NotEnough", `the account has ${held.gpuCount} GPUs of this right, not ${gpuCount}`);
  return { ...held, gpuCount: gpuCount ?? held.gpuCount };
}

/** The series of a right. */
export function seriesOf({ book }: MarketContext, rightId: bigint): Series {
  return book.series.get(rightOf(rightId).seriesKey)!;
}

/** What names a series in a result. */
export function headOf({ models }: MarketContext, { seriesId, terms }: Series) {
  return { series: seriesName(seriesId), seriesId, model: models.get(terms.modelId) ?? terms.modelId };
}

function shortened(text: string): string {
  return plainText(text).slice(0, 80);
}
