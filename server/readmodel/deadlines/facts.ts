import { isDateStuck } from "../../actions/due/nextPayment.ts";
import { amount, figureText } from "../../actions/figures.ts";
import { eventSql, type EventName, type NamedEvent } from "../../chain/eventFields.ts";
import { inTurn, type View } from "../../chain/events.ts";
import { dateAt } from "../../model/dates.ts";
import { INTERFACES, type ContractName } from "../../protocol/contracts.ts";
import { facilityNameOf } from "../../protocol/deal.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { hasDealTerms } from "../../protocol/financing/dealTerms.ts";
import { printable } from "../../protocol/printable.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { ADMIN_ROLE_ID } from "../../protocol/restricted.ts";
import { findOffice } from "../../protocol/roles.ts";
import type { Lease } from "../../schemas/leases.ts";
import { shownDebt } from "../../wording/shownAmounts.ts";
import { operationsBefore } from "../access/access.ts";
import { accessBooksOf, delaySecAt, roleOf } from "../access/accessBooks.ts";
import type { CallReaders, PendingCalls } from "../access/scheduledCalls.ts";
import { arrearsHistory, arrearsOf } from "../facility/arrears.ts";
import { listedIn } from "../currencies.ts";
import { booksOf } from "../facility/books.ts";
import { CREATED, datesOf, type Created } from "../facility/deals.ts";
import { indexIdsOf } from "../facility/floating.ts";
import { principalOf, repaidOf } from "../facility/income.ts";
import { listedOf } from "../facility/listing.ts";
import { NO_WORKOUT, workoutOf } from "../facility/workout.ts";
import { receivablesAfter } from "../lease/invoices.ts";
import { leasesAfter } from "../lease/leases.ts";
import { ALL } from "../pages.ts";
import { bondsOf, disputesBefore } from "../registry/bonds.ts";
import { listLots, lotsWith } from "../registry/lots.ts";
import { profilesAfter } from "../registry/profiles.ts";
import { haltOf } from "../telemetry/epochs.ts";
import type { Tokens } from "../tokens.ts";
import { readAgentFacts } from "./agentFacts.ts";
import { findNewLots, releasableOf, silenceOf, stallOf } from "./chainFacts.ts";
import { days } from "./duty.ts";
import { lendingMarketsOf } from "./lendingFacts.ts";
import { readLoanWork } from "./loanWork.ts";

// Reads what the rules of deadlines need. Most comes from events; no lot is valued and no meter is read.

export type Facts = Awaited<ReturnType<typeof factsOf>>;
export type Deal = NonNullable<Awaited<ReturnType<typeof dealOf>>>;

export interface Readers extends CallReaders {
  readonly deployment: Pick<Deployment, "addresses" | "facilities" | "indexFeeds">;
  readonly tokens: Tokens;
}

const MAX_SYMBOL_LENGTH = 16;

export async function factsOf(view: View, readers: Readers, pendingCalls: readonly PendingCalls[]) {
  const { db, head } = view;
  const { deployment, tokens } = readers;
  const all = { limit: ALL };
  const created = (await db.query<Created>(CREATED)).rows;
  const leases = await leasesAfter(view, all);
  const deals = (await inTurn(created, (one) => dealOf(view, readers, one, leases))).filter((one) => one !== undefined);
  const unpaid = [
    ...(await receivablesAfter(view, all, { state: "Overdue" })),
    ...(await receivablesAfter(view, all, { state: "Open" })),
  ];
  const access = await accessBooksOf(db);

  const profiles = await profilesAfter(
    view,
    all,
    leases.flatMap(({ lessee, payee }) => [lessee, payee]),
  );
  const names = new Map(profiles.map(({ account, name }) => [account, name]));
  for (const { address, settings } of created)
    names.set(address, facilityNameOf(settings.classes.map(({ name }) => name)));
  // Anyone can open a lease in a token of their own, whose failure must not take the list from everybody.
  const assets = [
    ...new Set([
      deployment.addresses.asset,
      ...[...unpaid, ...created.map(({ settings }) => settings)].map(({ asset }) => asset),
    ]),
  ];
  const unitOf = async (asset: string) => [asset, await tokens.factsOf(asset, head).catch(() => undefined)] as const;
  const units = new Map(await Promise.all(assets.map(unitOf)));
  const currencies = await listedIn(view, deployment.addresses.asset);
  const creation = `${deployment.addresses.markets} ${INTERFACES.markets.getFunction("createMarket").selector}`;
  const isOlder = isOlderSystem(deployment.addresses);
  const isCreationRestricted = !isOlder || (access.functions.get(creation) ?? ADMIN_ROLE_ID) !== ADMIN_ROLE_ID;
  const contracts = readers.contractsAfter(head);
  // Other lots, which anyone can register, are in no duty.
  const attested = await listLots(view, { wasAttested: true, isRetired: false });
  const bought = leases.filter(({ state }) => state === "Bought");
  const lotIds = [...[...attested, ...bought].map(({ lotId }) => lotId), ...deals.flatMap((deal) => [...deal.lotIds])];
  const lots = (await lotsWith(view, lotIds)).filter(({ isRetired }) => !isRetired);

  return {
    nowAt: Number(head.time),
    addresses: deployment.addresses,
    deals,
    leases,
    unpaid,
    lots,
    disputes: await disputesBefore(view, all, { isOpen: true }),
    proposals: await operationsBefore(view, deployment, all, false),
    pendingCalls,
    administrators: [...roleOf(access, ADMIN_ROLE_ID).members.keys()],
    relatedByTerms: await relatedByTermsOf(view),
    ratings: await newestOf(view, "valuation", ["Rated"], ["lessee"]),
    curves: await newestOf(view, "valuation", ["CurveSet"], ["modelId"]),
    fixedDays: await fixedDaysOf(view),
    publishers: await newestOf(view, "computeIndex", ["PublisherListed"], ["publisher"]),
    rates: await newestOf(view, "referenceRates", ["RatePublished"], ["indexId"]),
    oracleSets: await newestOf(view, "telemetry", ["ConfigSet"], []),
    shortOracleBonds: (await bondsOf(view, undefined, [])).filter(({ kind, isMet }) => kind === "oracle" && !isMet),
    lendingMarkets: await lendingMarketsOf(view, { deployment, contracts, lots, isCreationRestricted }, deals),
    loanWork: isOlder ? [] : await readLoanWork(view, contracts, tokens),
    isBeforeRevision: await tokens.isBeforeRevision(head),
    halt: await haltOf(view),
    silence: leases.some(needsMeters) ? await silenceOf(contracts) : undefined,
    attestations: await newestOf(view, "registry", ["Attested"], ["lotId", "level"]),
    shortenings: await findShortenings(view),
    voidings: await newestOf(view, "registry", ["AttestationVoided", "GraceSet"], ["lotId", "level"]),
    heldPrices: await newestOf(view, "leases", ["PriceHeld", "PriceFreed"], ["leaseId"]),
    unbondings: await newestOf(
      view,
      "bonds",
      ["UnbondingStarted", "UnbondingCancelled", "Withdrawn"],
      ["bondId", "owner"],
    ),

    /** The office that may call a function, its holders, and the longest delay among them. */
    officeOf: (target: string, selector: string) => {
      const roleId = access.functions.get(`${target} ${selector}`) ?? ADMIN_ROLE_ID;
      const { members } = roleOf(access, roleId);
      return {
        role: findOffice(roleId) ?? "admin",
        accounts: [...members.keys()],
        delaySec: Math.max(0, ...[...members.values()].map(({ delay }) => delaySecAt(delay, head.time))),
      };
    },
    /** Nobody checks a name, so it comes with the start of its address. */
    nameOf: (account: string) =>
      names.has(account) ? `${printable(names.get(account)!)} (${account.slice(0, 8)}…)` : account,
    money: (assets: string, asset: string) => {
      const unit = units.get(asset);
      if (unit === undefined) return `${assets} base units of ${asset}`;
      return figureText(
        amount(shownDebt(assets, unit.decimalCount, currencies.find(({ token }) => token === asset)?.code), {
          ...unit,
          symbol: printable(unit.symbol.slice(0, MAX_SYMBOL_LENGTH)),
        }),
      );
    },
  };
}

/** A facility that is not over. */
async function dealOf(view: View, readers: Readers, created: Created, leases: readonly Lease[]) {
  const { tokens, contractsAfter } = readers;
  const { address, settings } = created;
  const books = await booksOf(view, address);
  const { state } = books;
  if (state === "Closed" || state === "Refunding") return undefined;
  const hasWorkout = !(await tokens.isOlder(address, view.head)) && (await tokens.hasWorkout(address, view.head));
  const { standstill, lowDscr, paidOffAt, unwoundAt } = hasWorkout ? await workoutOf(view, created, books) : NO_WORKOUT;
  if (paidOffAt !== null || unwoundAt !== null) return undefined;
  const everListed = await listedOf(view, created);
  const listed = state === "Raising" || state === "Funding" ? everListed : [];
  const asksEvidence = everListed.length > 0 && !(await tokens.isBeforeRevision(view.head));
  const [raised, repaid] = [await principalOf(view, address), await repaidOf(view, created.tokens)];
  const outstanding = created.tokens.map((token, index) => (raised.get(index) ?? 0n) - (repaid.get(token) ?? 0n));
  const isPurchase = created.ownership === "purchase";
  const isRepaid = books.drawn > 0n && outstanding.every((assets) => assets === 0n);
  const prepaidLotIds = [...books.lotIds].filter((lotId) =>
    leases.some((one) => one.lotId === lotId && one.prepaidAssets !== "0" && one.settledCount < one.endCount),
  );
  return {
    address,
    sponsor: settings.sponsor,
    classTokens: created.tokens,
    state,
    isPurchase,
    hasWorkout,
    standstill,
    lowDscr,
    agent: await readAgentFacts(view, readers, created, books, everListed),
    /** The lots that it holds, and those that it can still draw on. */
    lotIds: new Set([...books.lotIds, ...listed.map(({ lotId }) => lotId)]),
    undrawnLotIds: listed.map(({ lotId }) => lotId).filter((lotId) => !books.lotIds.has(lotId)),
    /** Below this evidence class a lot is in doubt. It is 0 if the terms have no say in that. */
    agreedClass: asksEvidence ? Number(settings.minEvidenceClass) : 0,
    hasDrawn: books.drawn > 0n,
    /** Whether its funding lasts 31 days at most. */
    isFundingShort: state === "Funding" && (await hasDealTerms(contractsAfter(view.head).facility(address))),
    createdAt: Number(created.createdAt),
    raiseUntilAt: Number(settings.raiseUntilAt),
    periodStartAt: Number(books.periodStartAt),
    callableAt: Number(settings.callableAt),
    anticipatedRepaymentAt: Number(settings.anticipatedRepaymentAt),
    covenantCureSec: Number(settings.covenants.covenantCureSec),
    interestCureSec: Number(settings.covenants.interestCureSec),
    dates: datesOf(created),
    paymentCount: books.paymentCount,
    isStuck:
      view.head.time >= dateAt(datesOf(created), books.paymentCount) &&
      (await isDateStuck(contractsAfter(view.head), address)),
    stall: state === "Enforcement" ? undefined : await stallOf(contractsAfter(view.head), address, prepaidLotIds),
    releasableLotIds:
      isRepaid && !isPurchase ? await releasableOf(contractsAfter(view.head), address, [...books.lotIds]) : undefined,
    indexIds: indexIdsOf(created),
    breaches: [...books.breaches.values()],
    newLotIds: await findNewLots(contractsAfter(view.head), [...books.breaches.values()], view.head.time),
    arrears: arrearsOf(await arrearsHistory(view, created))?.parts ?? [],
    classes: settings.classes.map(({ name, terms }, classIndex) => ({
      classIndex,
      name: printable(name),
      termCount: Number(terms.termMonthCount),
      minimumAssets: BigInt(terms.minimumAssets),
      targetAssets: BigInt(terms.targetAssets),
      outstandingAssets: outstanding[classIndex]!,
      missedAt: books.missedAt.get(classIndex),
    })),
  };
}

/** The newest of these events for each value of their key fields, with its time. */
async function newestOf<Name extends ContractName, Event extends EventName<Name>>(
  { db }: View,
  contract: Name,
  names: readonly Event[],
  keys: readonly (keyof NamedEvent<Name, Event>["args"] & string)[],
) {
  const key = ["e.contract", ...keys.map((field) => `e.args ->> '${field}'`)].join(", ");
  const { rows } = await db.query<NamedEvent<Name, Event> & { at: number }>(
    `select n.name, n.args, b.time::float8 at from (
       select distinct on (${key}) e.name, e.args, e.block from events e where ${eventSql(contract, names, "e").is}
       order by ${key}, e.block desc, e.log_index desc) n join blocks b on b.number = n.block`,
  );
  return rows;
}

/** The attestations of the last week that end sooner than the one before them, with that one's expiry. */
async function findShortenings({ db, head }: View) {
  const attested = eventSql("registry", "Attested", "e");
  const [lotId, level, expiresAt] = (["lotId", "level", "expiresAt"] as const).map((field) => attested.text(field));
  const { rows } = await db.query<{ lotId: string; level: string; at: number; formerAt: number }>(
    `select n."lotId", n.level, b.time::float8 at, n.former::float8 "formerAt" from (
       select ${lotId} "lotId", ${level} "level", e.block, ${expiresAt}::numeric expiry,
         lag(${expiresAt}::numeric) over (partition by ${lotId}, ${level} order by e.block, e.log_index) former
       from events e where ${attested.is}) n join blocks b on b.number = n.block
     where n.expiry < n.former and b.time > $1 order by n.former desc`,
    [Number(head.time) - days(7)],
  );
  return rows;
}

/** The leases whose terms call the lessee related. Values ignore a later declaration, which anyone can bring about. */
async function relatedByTermsOf({ db }: View): Promise<Set<string>> {
  const opened = eventSql("leases", "Opened", "e");
  const { rows } = await db.query<{ leaseId: string }>(
    `select ${opened.text("leaseId")} "leaseId" from events e
     where ${opened.is} and ${opened.text("terms.relatedParty")} = 'true'`,
  );
  return new Set(rows.map(({ leaseId }) => leaseId));
}

/** By model: the latest day with a fixed index. An earlier day can be fixed after it. */
async function fixedDaysOf({ db }: View): Promise<Map<string, number>> {
  const fixed = eventSql("computeIndex", "Fixed", "e");
  const { rows } = await db.query<{ modelId: string; dayAt: bigint }>(
    `select ${fixed.text("modelId")} "modelId", max(${fixed.text("dayAt")}::int8) "dayAt"
     from events e where ${fixed.is} group by 1`,
  );
  return new Map(rows.map(({ modelId, dayAt }) => [modelId, Number(dayAt)]));
}

/** Whether a lease still has to invoice rent by the hour, which it cannot do without reports. */
export function needsMeters({ pricing, settledCount, endCount }: Lease): boolean {
  return pricing !== "TakeOrPay" && settledCount < endCount;
}

/** The facilities that depend on any of these lots. */
export function dealsWith({ deals }: Facts, lots: readonly { lotId: string }[]): Deal[] {
  return deals.filter(({ lotIds }) => lots.some(({ lotId }) => lotIds.has(lotId)));
}

/** The fields of a duty that concerns these facilities, their sponsors, and further accounts. */
export function concerning(deals: readonly Deal[], ...others: string[]) {
  return {
    facilities: deals.map(({ address }) => address),
    parties: [...deals.map(({ sponsor }) => sponsor), ...others],
  };
}
