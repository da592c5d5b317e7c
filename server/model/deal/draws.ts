import { sum } from "../../protocol/bigints.ts";
import { assetsOf, faultText, groupedOf, isMarked } from "../dealFigures.ts";
import { dayOf, later, noonOf } from "./dates.ts";
import type { Written } from "./fields.ts";
import { lotsOf } from "./pool.ts";
import type { Reading } from "./reading.ts";
import { currencyOf, readWritten, resolveDeal } from "./resolve.ts";
import type { DealFault } from "./types.ts";

// A deal file with `draws` describes a whole order and its whole debt. Each delivery becomes an ordinary deal file, and
// so a facility of its own. Amounts here have six decimals.

export type Draws = NonNullable<Written["draws"]>;
export type Delivery = Draws["deliveries"][number];

/** A file with `draws`: as it is written, and as it is read. It can be divided only if its reading has no fault. */
export interface DrawnDeal {
  readonly json: unknown;
  readonly file: Written;
  readonly draws: Draws;
  readonly reading: Reading;
  readonly lots: ReturnType<typeof lotsOf>;
}

const ONE = assetsOf("1");

export function hasDraws(json: unknown): boolean {
  return findValue(json, "/draws") !== undefined;
}

/** Reads a file that `hasDraws`, and lists the faults of its plan. */
export function readDrawnDeal(json: unknown): { drawn: DrawnDeal; faults: DealFault[] } {
  const { file, reading } = readWritten(json);
  currencyOf(file, reading);
  const drawn = { json, file, draws: file.draws!, reading, lots: lotsOf(file, reading) };
  if (reading.faults.length === 0) checkDraws(drawn);
  return { drawn, faults: reading.faults.length > 0 ? reading.faults : listFaults(drawn, 0) };
}

/** As `readDrawnDeal`, but it throws an error with a line for each fault. */
export function parseDrawnDeal(name: string, json: unknown): DrawnDeal {
  const { drawn, faults } = readDrawnDeal(json);
  const lines = faults.map(({ path, value, rule }) => `${name}: ${faultText(path, value, rule)}`);
  if (lines.length > 0) throw new Error(lines.join("\n"));
  return drawn;
}

function checkDraws({ file, draws, reading }: DrawnDeal): void {
  const { committedOn, availableUntil, maturity, deliveries } = draws;
  const first = [committedOn, file.startOn].toSorted().at(-1)!;
  reading.demand(availableUntil >= first, "/draws/availableUntil", `must not be before ${first}`);
  const placed = new Set<number>();
  for (const [index, { lots, on, principal }] of deliveries.entries()) {
    const path = `/draws/deliveries/${index}`;
    for (const [place, lot] of lots.entries()) {
      const rule = `must be below ${file.lots.length}, because the lots are counted from 0`;
      reading.demand(lot < file.lots.length, `${path}/lots/${place}`, rule);
      reading.demand(!placed.has(lot), `${path}/lots/${place}`, "this lot is in a delivery already; name it once");
      placed.add(lot);
    }
    const earliest = [first, deliveries[index - 1]?.on ?? ""].toSorted().at(-1)!;
    const rule = `must not be before ${earliest}, the last of the start, the commitment and the delivery before`;
    reading.demand(on >= earliest, `${path}/on`, rule);
    reading.demand(on <= availableUntil, `${path}/on`, `must not be after availableUntil, ${availableUntil}`, [
      "availableUntil",
    ]);
    const isAlike = principal !== undefined || deliveries.every((one) => one.principal === undefined);
    reading.demand(isAlike, `${path}/principal`, "is required, because another delivery has one");
  }
  const left = [...file.lots.keys()].filter((lot) => !placed.has(lot));
  reading.demand(left.length === 0, "/draws/deliveries", `must name every lot; add ${left.join(", ")}`, ["lots"]);
  for (const key of ["asOf", "firstPayment", "paymentDates", "residual", "callPricesBps"] as const) {
    const rule = "belongs to one facility; leave it out here, and add it to the file that deal FILE --draw N prints";
    reading.demand(file[key] === undefined, `/${key}`, rule);
  }
  reading.demand(file.leases.length === 0, "/leases", "cannot stand beside draws; write each lease in its lot");
  for (const [index, { lease }] of file.lots.entries()) {
    const rule = `must be ${index}, the lot that the lease is written in`;
    reading.demand((lease?.lot ?? index) === index, `/lots/${index}/lease/lot`, rule);
  }
  reading.demand(file.termMonths !== undefined, "/termMonths", "is required beside draws");
  for (const [index, { residual, schedule }] of file.classes.entries()) {
    const path = `/classes/${index}`;
    reading.demand(!residual, `${path}/residual`, "each draw gets an equity of its own; leave this tranche out");
    const rule = 'cannot be shortened for a common maturity; write "amortisation": "linear" in its place';
    reading.demand(schedule === undefined || maturity === "own", `${path}/schedule`, rule);
  }
  if (deliveries[0]!.principal === undefined) return;
  const [drawnAssets, debtAssets] = [sum(listWeights(file)), sum(listTargets(file))];
  const rule = `the deliveries' principals add up to ${groupedOf(drawnAssets)}, and must equal the tranches', ${groupedOf(debtAssets)}`;
  reading.demand(drawnAssets === debtAssets, "/classes/0/target", rule, ["principal", "residual"]);
}

/** The faults of the draws' files if every delivery is so late, each at its place in the whole file. */
export function listFaults(drawn: DrawnDeal, lateMonths: number): DealFault[] {
  const { json, file, draws } = drawn;
  const terms = [file, ...file.classes.map(({ termMonths, months }) => ({ termMonths: termMonths ?? months }))];
  const shortest = Math.min(...terms.map(({ termMonths }) => termMonths ?? Infinity));
  const found = draws.deliveries.flatMap((delivery, index) => {
    const { on } = delay(delivery, lateMonths);
    if (on > draws.availableUntil) return [];
    const rule = `a delivery on ${on} leaves no whole month of a term of ${shortest} months from the start; lengthen the term`;
    if (countLostMonths(drawn, on) >= shortest) return { index, path: `/draws/deliveries/${index}/on`, rule };
    return resolveDeal(splitDelivery(drawn, index, lateMonths)).reading.faults.map((fault) => ({
      index,
      path: restorePaths(fault.path, delivery),
      rule: restorePaths(fault.rule, delivery),
    }));
  });
  return [...Map.groupBy(found, ({ path }) => path)].map(([path, same]) => {
    const { index, rule } = same[0]!;
    const isCommon = same.filter((one) => one.rule === rule).length === draws.deliveries.length;
    return { path, value: findValue(json, path), rule: `in ${isCommon ? "every draw" : `draw ${index + 1}`}, ${rule}` };
  });
}

/** A text about one draw's file, with the places that its lots have in the whole file. */
export function restorePaths(text: string, { lots }: Delivery): string {
  return text.replace(/(?<=(?:^| )\/lots\/)\d+/g, (place) => String(lots[Number(place)]));
}

export function delay(delivery: Delivery, monthCount: number): Delivery {
  return { ...delivery, on: dayOf(later(noonOf(delivery.on), monthCount)) };
}

/** The months of a common term that have begun before this day. So no draw matures after the common day. */
function countLostMonths({ file, draws }: DrawnDeal, on: string): number {
  let count = 0;
  while (draws.maturity === "common" && later(noonOf(file.startOn), count) < noonOf(on)) count++;
  return count;
}

function listTargets({ classes }: Written): bigint[] {
  return classes.map(({ target }) => assetsOf(target));
}

/** What the debt is divided by: the deliveries' principals, or else their costs. */
export function listWeights({ draws, lots }: Written): bigint[] {
  return draws!.deliveries.map((one) =>
    one.principal === undefined ? sum(one.lots.map((lot) => assetsOf(lots[lot]!.cost))) : assetsOf(one.principal),
  );
}

/** Divides an amount by weights without a remainder. All parts but the last are whole units. */
function apportion(assets: bigint, weights: readonly bigint[]): bigint[] {
  const upTo = (count: number) =>
    count === weights.length ? assets : ((assets * sum(weights.slice(0, count))) / (sum(weights) || 1n) / ONE) * ONE;
  return weights.map((_, index) => upTo(index + 1) - upTo(index));
}

/** The debt of each draw. */
export function listPrincipals({ file, draws }: DrawnDeal): bigint[] {
  const weights = listWeights(file);
  return draws.deliveries[0]!.principal === undefined ? apportion(sum(listTargets(file)), weights) : weights;
}

/** The tranches of one draw. Each draw takes from what the earlier ones have left, so tranches and draws both add up. */
function divideTranches(drawn: DrawnDeal, index: number): bigint[] {
  let [left, parts] = [listTargets(drawn.file), [0n]];
  for (const principal of listPrincipals(drawn).slice(0, index + 1)) {
    parts = principal === sum(left) ? left : apportion(principal, left);
    left = left.map((assets, place) => assets - parts[place]!);
  }
  return parts;
}

/**
 * The ordinary deal file of one delivery, in the whole file's own words. A late delivery's lots are older by the delay.
 * Fixed fees and the reserve are divided by `weights`.
 */
export function splitDelivery(drawn: DrawnDeal, index: number, lateMonths = 0, weights = listPrincipals(drawn)) {
  const { file, reading } = drawn;
  const { lots, on } = delay(drawn.draws.deliveries[index]!, lateMonths);
  const json = structuredClone(unmark(drawn.json)) as Record<string, unknown>;
  const put = (path: string, value: unknown) => putValue(json, reading.writtenPath(path), value);
  // The other lots may have been all that showed the file's decimal mark, so each divided amount shows it.
  const hasCommas = reading.decimalMarks.has("second") && !reading.decimalMarks.has("first");
  const putAmount = (path: string, assets: bigint) => {
    const text = groupedOf(assets).replace(/^[^.]+$/, "$&.00");
    put(path, hasCommas ? text.replace(/[.,]/g, (mark) => (mark === "." ? "," : ".")) : text);
  };
  const share = <Key extends string>(path: string, owner: Partial<Record<Key, string>>, ...keys: Key[]) => {
    for (const key of keys)
      if (Number(owner[key]) > 0) putAmount(`${path}/${key}`, apportion(assetsOf(owner[key]!), weights)[index]!);
  };
  const lostCount = countLostMonths(drawn, on);
  const shorten = (path: string, months?: number) => {
    if (months !== undefined && lostCount > 0) put(path, Math.max(1, months - lostCount));
  };

  delete json.draws;
  put("/name", `${file.name.slice(0, 39)}-${index + 1}`);
  put(
    "/title",
    `${Array.from(file.title ?? file.name)
      .slice(0, 52)
      .join("")}, draw ${index + 1}`,
  );
  put("/startOn", on);
  shorten("/termMonths", file.termMonths);
  shorten("/anticipatedRepaymentMonth", file.anticipatedRepaymentMonth);
  for (const [place, assets] of divideTranches(drawn, index).entries()) {
    const [one, path] = [file.classes[place]!, `/classes/${place}`];
    for (const key of ["target", "balloon", "scheduleBalloon", "levelPayment"] as const)
      if (one[key] !== undefined) {
        const part = (assetsOf(one[key]) * assets) / assetsOf(one.target);
        putAmount(`${path}/${key}`, part === assets ? part : part - (part % ONE));
      }
    for (const key of ["termMonths", "months"] as const) shorten(`${path}/${key}`, one[key]);
  }
  for (const [place, fee] of file.fees.entries()) share(`/fees/${place}`, fee, "fixed", "cap");
  share("/reserve", file.reserve, "target", "initial", "floor");
  for (const [place, tie] of file.vendorTies?.entries() ?? [])
    if (tie.kind !== "stake") share(`/vendorTies/${place}`, tie, "amount");
  for (const [place, lot] of lots.entries()) {
    const [{ name, model, tdpW, lease, ageMonths = 0 }, path] = [file.lots[lot]!, `/lots/${lot}`];
    // These defaults depend on the other lots.
    if (name === undefined) put(`${path}/name`, drawn.lots[lot]!.name);
    if (tdpW === undefined && file.lots.some((other) => other.model === model && other.tdpW !== undefined))
      put(`${path}/tdpW`, drawn.lots[lot]!.tdpW);
    if (lease !== undefined && lease.lessee === undefined)
      put(`${path}/lease/lessee`, `Lessee ${file.lots.slice(0, lot + 1).filter((one) => one.lease).length}`);
    if (lease?.lot !== undefined) put(`${path}/lease/lot`, place);
    if (lateMonths > 0) put(`${path}/ageMonths`, ageMonths + lateMonths);
  }
  const all = findValue(json, "/lots") as unknown[];
  all.splice(0, all.length, ...lots.map((lot) => all[lot]));
  return json;
}

function unmark(json: unknown): unknown {
  return isMarked(json) ? json.value : json;
}

/** The value at a path of a file, without the mark of its source. */
function findValue(json: unknown, path: string): unknown {
  const names = path.split("/").slice(1);
  return names.reduce((at, name) => unmark((Object(at) as Record<string, unknown>)[name]), unmark(json));
}

/** Sets a value. One that had a source is now calculated from it, and an assumed one stays assumed. */
function putValue(json: unknown, path: string, value: unknown): void {
  const cut = path.lastIndexOf("/");
  const [owner, name] = [findValue(json, path.slice(0, cut)) as Record<string, unknown>, path.slice(cut + 1)];
  const old = owner[name];
  owner[name] = isMarked(old) ? { ...old, value, mark: old.mark === "A" ? "A" : "D" } : value;
}
