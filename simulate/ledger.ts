import type { Interface, Log, LogDescription } from "ethers";

import { INTERFACES } from "../server/protocol/contracts.ts";
import type { FacilityEvent } from "../server/model/replay.ts";
import { jsonFields } from "../server/protocol/eventJson.ts";
import { FACILITY_STATES, STEP_KINDS } from "../server/protocol/deal.ts";
import { TestStable__factory } from "../types/factories/mocks/TestStable__factory.ts";
import { withUnit } from "./prices.ts";
import type { Conservation, StepResult } from "./result.ts";
import type { Stage } from "./stage.ts";

// Reads a facility's history a second way: from its events and from the settlement token's transfers.

/** One run of the priority of payments, from its events. */
export interface PaidDate {
  paymentIndex: number;
  dueAt: number;
  /** The cash to pay from: collections, and the reserve and trapped cash of the date before. */
  cashAssets: bigint;
  /** The part of that cash that the principal account paid. */
  principalAssets?: bigint;
  /** The part of the Residual step that the operators of sold lots got. */
  recourseAssets?: bigint;
  reserveBeforeAssets: bigint;
  /** The rent that belongs to this date. Rent that came early belongs to later dates. */
  rentAssets: bigint;
  state: (typeof FACILITY_STATES)[number];
  /** `prepaidAssets` is the part of a Principal step that prices repay ahead of the schedule. */
  steps: (StepResult & { kindIndex: number; subjectIndex: number; prepaidAssets?: bigint })[];
  netAssets: bigint;
  serviceAssets: bigint;
  reserveAssets: bigint;
  trappedAssets: bigint;
  collectionsAssets: bigint;
}

/** The events on-chain since the last read. */
export interface Chapter {
  payments: PaidDate[];
  /** Payments to the classes by a redemption, and the losses that were written off when the facility closed. */
  redeemed: { classIndex: number; incomeAssets: bigint; principalAssets: bigint }[];
  writtenOff: Map<number, bigint>;
  story: string[];
}

export interface Ledger {
  read(): Promise<Chapter>;
  conservation(): Promise<Conservation>;
}

const TOKEN = TestStable__factory.createInterface();
const TRIGGERS = ["DSCR", "LTV", "coverage", "country", "interest", "maturity"];

export function ledgerOf(stage: Stage): Ledger {
  const { deal, chain, asset, facility, as, parties } = stage;
  const classNames = [...deal.classes.map(({ name }) => name), "residual"];
  const holders = new Set(parties.holders.map(({ address }) => address));
  const book = as(parties.keeper).facility(facility);
  let nextBlock = 0;
  let before = { reserveAssets: 0n, trappedAssets: 0n };
  let state: PaidDate["state"] = "Raising";
  /**
   * `openAssets`: collected rent that no date has counted yet. `laterAssets`: the part of it that the current date
   * leaves to later ones.
   */
  let rent = { openAssets: 0n, laterAssets: 0n };
  /** What the principal account paid on the current date, and what of it each class got ahead of its schedule. */
  let used = { assets: 0n, recourseAssets: 0n, refilledAssets: 0n, prepaid: new Map<number, bigint>() };
  let [inAssets, claimedAssets, outAssets, repaidAssets] = [0n, 0n, 0n, 0n];

  const count = (log: Log) => {
    const parsed = TOKEN.parseLog(log);
    if (parsed?.name !== "Transfer") return;
    const [from, to, assets] = parsed.args.toArray() as [string, string, bigint];
    if (to === facility) inAssets += assets;
    if (from !== facility) return;
    outAssets += assets;
    if (holders.has(to)) claimedAssets += assets;
  };

  const payment = (steps: LogDescription[], made: LogDescription, cover: LogDescription | undefined): PaidDate => {
    const { paymentIndex, dueAt, collectionsAssets, reserveAssets, trappedAssets } = made.args as unknown as {
      [name in keyof PaidDate]: bigint;
    };
    const { netAssets, serviceAssets } = (cover?.args ?? { netAssets: 0n, serviceAssets: 0n }) as unknown as {
      [name in keyof PaidDate]: bigint;
    };
    const rentAssets = rent.openAssets - rent.laterAssets;
    const cashAssets = rentAssets - used.refilledAssets + used.assets + before.reserveAssets + before.trappedAssets;
    const reserveBeforeAssets = before.reserveAssets;
    before = { reserveAssets, trappedAssets };
    rent = { openAssets: rent.laterAssets, laterAssets: 0n };
    const { assets: principalAssets, recourseAssets, prepaid } = used;
    used = { assets: 0n, recourseAssets: 0n, refilledAssets: 0n, prepaid: new Map() };
    return {
      principalAssets,
      recourseAssets,
      paymentIndex: Number(paymentIndex),
      dueAt: Number(dueAt),
      cashAssets,
      collectionsAssets,
      reserveBeforeAssets,
      rentAssets,
      state,
      netAssets,
      serviceAssets,
      reserveAssets,
      trappedAssets,
      steps: steps.map(({ args }) => {
        const { step, dueAssets, paidAssets } = args as unknown as {
          step: { kind: bigint; subjectIndex: bigint };
          dueAssets: bigint;
          paidAssets: bigint;
        };
        const [kindIndex, subjectIndex] = [Number(step.kind), Number(step.subjectIndex)];
        const kind = STEP_KINDS[kindIndex]!;
        const subject = subjectOf(kind, subjectIndex);
        const prepaidAssets = kind === "Principal" ? (prepaid.get(subjectIndex) ?? 0n) : 0n;
        return {
          kind,
          subject,
          kindIndex,
          subjectIndex,
          prepaidAssets,
          due: String(dueAssets),
          paid: String(paidAssets),
        };
      }),
    };
  };

  const subjectOf = (kind: (typeof STEP_KINDS)[number], index: number): string => {
    if (kind === "Fee" || kind === "FeeExcess") return deal.fees[index]!.name;
    const isOfClass = kind === "Interest" || kind === "Principal" || kind === "Turbo";
    return isOfClass ? classNames[index]! : "";
  };

  return {
    async read() {
      const untilBlock = (await chain.blockNumber()) + 1;
      for (const log of await chain.logsSince(asset, nextBlock)) count(log);
      const events = (await chain.logsSince(facility, nextBlock))
        .map((log) => INTERFACES.facility.parseLog(log))
        .filter((event) => event !== null);
      nextBlock = untilBlock;
      const chapter: Chapter = {
        payments: [],
        redeemed: [],
        writtenOff: new Map(),
        story: [],
      };
      let steps: LogDescription[] = [];
      let cover: LogDescription | undefined;
      for (const event of events) {
        const args = event.args as unknown as Record<string, bigint>;
        if (event.name === "PerformingStarted") before = { reserveAssets: args["reserveAssets"]!, trappedAssets: 0n };
        if (event.name === "PerformingStarted") state = "Performing";
        if (event.name === "StateChanged") state = FACILITY_STATES[Number(args["to"])]!;
        if (event.name === "CoverTested") cover = event;
        if (event.name === "ReserveFreed") before.reserveAssets -= args["assets"]!;
        if (event.name === "PrincipalUsed") used.assets = args["priceAssets"]! + args["foundAssets"]!;
        if (event.name === "DeficiencyChanged") used.refilledAssets = args["refilledAssets"]!;
        if (event.name === "ClassPrepaid") used.prepaid.set(Number(args["classIndex"]), args["assets"]!);
        if (event.name === "OperatorPaid") {
          used.recourseAssets += args["assets"]!;
          repaidAssets += args["assets"]!;
        }
        if (event.name === "StepPaid") steps.push(event);
        if (event.name === "PaymentMade") {
          chapter.payments.push(payment(steps, event, cover));
          steps = [];
          cover = undefined;
        }
        if (event.name === "Collected") rent.openAssets += args["rentAssets"]!;
        if (event.name === "SetAside") rent.laterAssets = args["rentAssets"]!;
        if (event.name === "ClassRedeemed") {
          const incomeAssets = args["interestAssets"]! + args["premiumAssets"]!;
          const principalAssets = args["principalAssets"]!;
          chapter.redeemed.push({ classIndex: Number(args["classIndex"]), incomeAssets, principalAssets });
        }
        if (event.name === "ClassWrittenOff") chapter.writtenOff.set(Number(args["classIndex"]), args["lossAssets"]!);
        const words = wordsOf(event, stage, classNames);
        if (words !== undefined) chapter.story.push(words);
      }
      return chapter;
    },
    async conservation() {
      const { leases } = as(parties.keeper);
      const [fees, drawn, reserve, trapped, escrow, ownCollections, waiting, ledger, ...unclaimed] = await Promise.all([
        book.feesPaidAssets(),
        book.totalDrawnAssets(),
        book.reserveAssets(),
        book.trappedAssets(),
        book.escrowAssets(),
        book.collectionsAssets(),
        leases.collectableAssets(facility, asset),
        book.ledgerAssets(),
        ...stage.tokens.map((token) => book.unclaimedAssets(token)),
      ]);
      const held = await TestStable__factory.connect(asset, parties.keeper).balanceOf(facility);
      if (held !== inAssets - outAssets || held !== ledger) {
        throw new Error(
          `the facility holds ${held}, but its books have ${ledger} and its transfers give ${inAssets - outAssets}`,
        );
      }
      const amounts = {
        received: inAssets - drawn - repaidAssets + waiting,
        fees,
        claimable: unclaimed.reduce((sum, assets) => sum + assets, 0n),
        // A loan's borrower is a holder, but its draws are no claims.
        claimed: claimedAssets - (holders.has(parties.sponsor.address) ? drawn : 0n),
        reserve,
        trapped,
        escrow,
        collections: ownCollections + waiting,
      };
      return Object.fromEntries(
        Object.entries(amounts).map(([name, assets]) => [name, String(assets)]),
      ) as unknown as Conservation;
    },
  };
}

/** The events from which the model replays a facility: its creation, and then the others in the order of the chain. */
export async function historyOf({ chain, addresses, facility, parties, as }: Stage): Promise<FacilityEvent[]> {
  const { leases } = as(parties.keeper);
  const { topicHash } = INTERFACES.leases.getEvent("Purchased");
  const isPurchase = ({ topics }: Log) => topics[0] === topicHash;
  const isOwn = ({ topics }: Log) => BigInt(topics[1] ?? 0) === BigInt(facility);
  const sources: [string, Interface, Log[]][] = [
    ["facilities", INTERFACES.facilities, (await chain.logsSince(addresses.facilities, 0)).filter(isOwn)],
    ["referenceRates", INTERFACES.referenceRates, await chain.logsSince(addresses.referenceRates!, 0)],
    ["leases", INTERFACES.leases, (await chain.logsSince(addresses.leases, 0)).filter(isPurchase)],
    ["facility", INTERFACES.facility, await chain.logsSince(facility, 0)],
  ];
  const logs = sources
    .flatMap(([contract, abi, own]) => own.map((log) => ({ contract, abi, log })))
    .sort(({ log: one }, { log: other }) => one.blockNumber - other.blockNumber || one.index - other.index);
  const events: FacilityEvent[] = [];
  let block = { number: -1, timestamp: 0 };
  for (const { contract, abi, log } of logs) {
    const parsed = abi.parseLog(log);
    if (parsed === null) continue;
    if (block.number !== log.blockNumber) block = await log.getBlock();
    const { address, transactionHash } = log;
    const args = jsonFields(parsed.fragment.inputs, parsed.args);
    if (contract === "leases") args["lotId"] = String((await leases.lease(args["leaseId"] as string)).terms.lotId);
    const event = { contract, name: parsed.name, address, args, blockAt: String(block.timestamp), transactionHash };
    if (event.name === "FacilityCreated") events.unshift(event);
    else events.push(event);
  }
  return events;
}

function wordsOf(event: LogDescription, { deal, lotIds }: Stage, classes: string[]): string | undefined {
  const args = event.args as unknown as Record<string, bigint>;
  const amount = (name: string) => withUnit(deal, args[name]!);
  const lot = (name = "lotId") => deal.lots[lotIds.indexOf(args[name]!)]?.name ?? "";
  const subject = () => (args["subjectId"] === 0n ? "" : ` of ${lot("subjectId")}`);
  const trigger = () => TRIGGERS[Number(args["trigger"])] ?? "";
  switch (event.name) {
    case "StateChanged":
      return `${FACILITY_STATES[Number(args["from"])] ?? ""} → ${FACILITY_STATES[Number(args["to"])] ?? ""}`;
    case "CoverLow":
      return event.args[0] === 0n ? "the low DSCR has recovered" : "the DSCR is low, and its cure period begins";
    case "BreachOpened":
      return `breach: ${trigger()}${subject()}`;
    case "BreachCured":
      return `cured: ${trigger()}${subject()}`;
    case "AmortisationDeclared":
      return `early amortisation is declared: ${trigger()}${subject()}`;
    case "DefaultDeclared":
      if (Number(args["classIndex"]) === classes.length - 1) return "the residual class has the idle lots auctioned";
      if (trigger() === "DSCR" || trigger() === "LTV") return `the security agent accelerates the loan: ${trigger()}`;
      return `default is declared: ${trigger()} of ${classes[Number(args["classIndex"])] ?? ""}`;
    case "AuctionStarted":
      return `${lot()} is offered for sale, starting at ${amount("startAssets")} and falling to ${amount("floorAssets")}`;
    case "LotSold":
      return `${lot()} is sold for ${amount("priceAssets")}`;
    case "OperatorPaid":
      return `the operator of ${lot()} gets ${amount("assets")} of its price back`;
    case "LotPurchased":
      return `${lot()} now belongs to the lessee`;
    case "Released":
      return deal.ownership === "loan" ? `${lot()} is released to the borrower` : undefined;
    case "Redeemed":
      return `redeemed for ${amount("priceAssets")}`;
    case "ClassWrittenOff":
      if (Number(args["classIndex"]) === classes.length - 1) return undefined;
      return `class ${classes[Number(args["classIndex"])] ?? ""} loses ${amount("lossAssets")}`;
    case "FacilityClosed":
      return "closed";
    default:
      return undefined;
  }
}
