import { id } from "ethers";
import { openMarkets } from "../contracts/capital-places.ts";
import { A, capitalStage, COMMISSIONED_AT, DAY, R, UNIT } from "../contracts/capital-stage.ts";
import type { Signer } from "../contracts/capital-values.ts";
import { openVault } from "../contracts/capital-vault.ts";
import { FOREVER } from "../contracts/facility-world.ts";
import { MODEL } from "../contracts/reports.ts";
import { openCompute } from "./compute/stage.ts";
import { openBonds } from "./surety.ts";

// The whole deployed system with its people: a group of accomplices on one side, everybody else on the other.

/**
 * The accomplices, who sign anything with each other. The operator sponsors both facilities, the trader holds half of
 * each residual class, and the borrower starts with money only.
 */
export const GROUP = ["operator", "trader", "borrower"] as const;
export const HONEST = [
  "seniorHolder",
  "otherSenior",
  "mezzanine",
  "residualHolder",
  "lender",
  "depositor",
  "tenant",
  "buyer",
  "insurer",
  "customer",
  "grid",
] as const;
/** Passive accounts, which only receive fees. */
const OTHERS = ["servicer", "treasury"] as const;

export type Accomplice = (typeof GROUP)[number];
export type Person = Accomplice | (typeof HONEST)[number] | (typeof OTHERS)[number];
export const PEOPLE: readonly Person[] = [...GROUP, ...HONEST, ...OTHERS] as Person[];

/** These buy hours and power, and never hold shares. */
export const CLIENTS: readonly Person[] = ["customer", "grid"];
export const RATED: readonly Person[] = ["tenant", "customer"];

/** The classes that each person may hold, as indexes into F1A, F1B, F1R, F2A, F2R. */
export const HOLDINGS: Partial<Record<Person, readonly number[]>> = {
  operator: [0, 1, 2, 3, 4],
  trader: [0, 1, 2, 3, 4],
  borrower: [0, 1, 2, 3, 4],
  seniorHolder: [0, 3],
  otherSenior: [0, 3],
  mezzanine: [1],
  residualHolder: [2, 4],
  buyer: [0, 1, 2, 3, 4],
};

/** The honest people who hold shares or lend against them. They bear any loss that a rule puts on a class. */
export const HOLDERS = [
  "residualHolder",
  "mezzanine",
  "seniorHolder",
  "otherSenior",
  "depositor",
  "lender",
  "buyer",
] as readonly Person[];

/** The first lots are pledged to the facilities; the last one is the operator's own. */
export const LOTS = [1, 2, 3, 4] as const;
/** The price of a GPU-hour, in cents, at the time when the lots were priced. */
export const REFERENCE_CENTS = 200;
/** The group's holding of each facility's most senior class. */
const GROUPS_SENIOR = 60_000n * UNIT;
const FREE_COST = 500_000n * UNIT;
/**
 * The first facility's rules for lettings. Its classes are collateral in the markets, and without rules its sponsor
 * could set their value by letting a lot to a friend for nothing (docs/rules/deal.md). The second facility has no such
 * rules, so nobody lends against its classes.
 */
const LETTING = { minRentBps: 5_000, minPurchaseBps: 8_500, maxMonthCount: 24, maxUnpaidSec: 30 * DAY };

export async function coalitionStage() {
  const stage = await capitalStage(LETTING);
  const clock = await holdClock(stage);
  const { places: allPlaces, ...credit } = await openMarkets(stage);
  const places = allPlaces.filter(({ deal }) => deal === 0);
  const trade = await openVault(stage, { ...credit, places });
  const { ethers, asset, leases, deals, registry, signers, sponsor } = stage;
  const { markets } = credit;
  const { vault, vaultGate, exchange } = trade;
  const { customer, grid, ...hours } = await openCompute(stage, [sponsor, stage.dave, stage.mallory]);
  const people: Record<Person, Signer> = {
    operator: sponsor,
    trader: stage.dave,
    borrower: stage.mallory,
    seniorHolder: stage.alice,
    otherSenior: stage.bob,
    mezzanine: stage.carol,
    residualHolder: signers[14]!,
    lender: stage.erin,
    depositor: signers[15]!,
    tenant: signers[16]!,
    buyer: signers[17]!,
    insurer: signers[18]!,
    customer,
    grid,
    servicer: stage.servicer,
    treasury: trade.treasury,
  };

  await registry
    .connect(sponsor)
    .registerLot(1, id(MODEL), 8, FREE_COST, COMMISSIONED_AT, id("boards of the operator"));
  await registry.attest(LOTS.length, 3, 2n ** 40n, id("report"));
  const surety = await openBonds(stage, trade.treasury);
  for (const who of [people.residualHolder, people.depositor, people.tenant, people.buyer, people.insurer])
    await asset.mint(who, 100_000_000n * UNIT);
  for (const who of [sponsor, stage.mallory, people.residualHolder, people.depositor, people.buyer]) {
    await stage.admit(who.address);
    await stage.admit(who.address, FOREVER, vaultGate);
  }
  const tokens = deals.flatMap((deal) => deal.tokens);
  for (const name of PEOPLE.filter((one) => !CLIENTS.includes(one))) {
    const who = people[name];
    const { bonds, disputes } = surety;
    for (const spender of [leases, markets, vault, exchange, bonds, disputes, ...deals.map(({ facility }) => facility)])
      await asset.connect(who).approve(spender, ethers.MaxUint256);
    for (const token of tokens)
      for (const spender of [markets, exchange]) await token.connect(who).approve(spender, ethers.MaxUint256);
    for (const spender of [markets, exchange]) await vault.connect(who).approve(spender, ethers.MaxUint256);
  }

  for (const { tokens: classes } of deals) {
    const residual = classes.at(-1)!;
    const shares = await residual.balanceOf(people.trader);
    await residual.connect(people.trader).transfer(people.residualHolder, shares / 2n);
  }
  for (const { tokens: classes } of deals)
    await classes[A]!.connect(stage.alice).transfer(people.trader, GROUPS_SENIOR);
  for (const who of RATED) await stage.rate(people[who].address);

  await stage.fixYesterday(200);
  await stage.appraise();
  await vault.connect(people.depositor).deposit(100_000n * UNIT, people.depositor);
  const buy = async (owner: Signer, token: (typeof tokens)[0], shares: bigint) => {
    const sale = await trade.order(owner, token, { shares, assets: shares });
    await vault.connect(trade.allocator).buy(sale.order, sale.signature, shares, 2n ** 100n);
  };
  for (const { tokens: classes } of deals) await buy(people.otherSenior, classes[A]!, 40_000n * UNIT);
  await buy(people.residualHolder, deals[1]!.tokens.at(-1)!, 15_000n * UNIT);
  return { ...stage, ...credit, places, ...trade, ...surety, ...hours, people, clock, tokens };
}

export type CoalitionStage = Awaited<ReturnType<typeof coalitionStage>>;

/** Stops the chain's clock: every transaction is in the same second until the clock is moved. */
async function holdClock({ ethers, networkHelpers }: Awaited<ReturnType<typeof capitalStage>>) {
  const { provider } = ethers;
  const send = provider.send.bind(provider);
  let now = await networkHelpers.time.latest();
  let sentCount = 0;
  provider.send = async (method, params) => {
    if (method !== "eth_sendTransaction") return send(method, params) as Promise<unknown>;
    await send("evm_setNextBlockTimestamp", [now]);
    const hash: unknown = await send(method, params);
    ++sentCount;
    return hash;
  };
  return {
    now: () => now,
    /** The number of successful transactions so far. */
    sent: () => sentCount,
    pass: async (seconds: number) => {
      now += seconds;
      await networkHelpers.time.increaseTo(now);
    },
    /** Resets the clock after a snapshot was restored. */
    set: (at: number) => {
      now = at;
    },
  };
}

export { A, DAY, R, UNIT };
