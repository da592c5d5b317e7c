import { expect } from "chai";
import { MaxUint256, Wallet, id } from "ethers";

import { leaseTermsOf } from "../../../server/model/deal/leases.ts";
import { dollarCostOf, parseDeal } from "../../../server/model/dealFile.ts";
import { calendarOf, later } from "../../../server/model/dealTerms.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { countryBytes, openingData, signTerms } from "../../../server/protocol/leaseTerms.ts";
import type { Domain } from "../../../server/protocol/typed.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { domainOf } from "../../contracts/leasesStage.ts";
import { changed, OWN_TERMS } from "../../drawnDeals.ts";
import { commandWorld } from "./commandWorld.ts";
import { readGuideLines } from "./guideLines.ts";

// A guarded deployment with the real keeper, on which an SPV's Safe finances deliveries by the sponsor's guide. Alice
// lends, Bob pays a purchase's equity, and the stranger bids. No oracle runs, so the reporting covenant is off. This file
// has no test.

/** Three deliveries of 10,000,000. The second has come two months late. */
export const ORDER = changed(OWN_TERMS, { covenants: { minCoverageBps: 0 }, "draws/deliveries/1/on": "2027-08-01" });

export async function deliveriesWorld() {
  const w = await commandWorld();
  const { ethers, time, admin, lessee, registry, leases, asset, addresses, unit } = w;
  const { deployment } = await w.exitOf(admin);
  const [spv, escrow] = [await w.newSafe(), await w.newSafe()];
  const vendor = Wallet.createRandom().address;
  type Safe = typeof spv;
  const dealOf = (file: object) => parseDeal("deal", file).content;
  const pay = async (safe: Safe, to: string, amount: number) =>
    safe.execute([await asset.transfer.populateTransaction(to, BigInt(Math.round(amount * Number(unit))))]);
  const command = async (safe: Safe, line: string) => safe.execute((await w.save(safe.address, line)).calls);
  await spv.execute([await registry.registerSite.populateTransaction(countryBytes("US"), id("site"))]);
  const siteId = await registry.siteCount();

  const [printing, subscribing, passing, drawing] = readGuideLines("sponsor.md", "## Several deliveries").map(
    ({ fill }) =>
      (values: Record<string, string> = {}) =>
        fill({ ESCROW: escrow.address, SPV: spv.address, VENDOR: vendor, ...values }),
  );
  /** Runs a line of the guide from the Safe that it names. */
  const follow = (line: string) => {
    const [words, account] = line.split(" --as ");
    return command(
      [spv, escrow].find(({ address }) => address === account)!,
      words!,
    );
  };

  /** The file of one draw, as the command prints it. */
  const printDraw = async (order: object, number: number) => {
    w.write("order.json", JSON.stringify(order));
    const { out } = await w.done(admin, printing!({ N: String(number) }).split(" > ")[0]!);
    return JSON.parse(out) as { lots: { lease: object }[] };
  };

  /** The lot of a draw's file is installed on its first day. Its lessee prepays all the rent that it will ever pay. */
  const deliver = async (file: object, paidMonths = 36) => {
    const deal = dealOf(file);
    const lot = deal.lots[0]!;
    await time.increaseTo(Math.max(calendarOf(deal).startAt + 7200, (await time.latest()) + 1));
    const lotId = (await registry.lotCount()) + 1n;
    const place = { lotId, lessee: lessee.address, payee: spv.address, asset: addresses.asset };
    const terms = leaseTermsOf(deal, deal.leases[0]!, place);
    const signature = await signTerms(lessee, (await domainOf(leases)) as Domain, terms);
    const entry = [
      siteId,
      id(lot.model),
      lot.gpuCount,
      dollarCostOf(deal, lot),
      terms.startAt,
      id(`${lotId}`),
    ] as const;
    await spv.execute([await registry.registerLot.populateTransaction(...entry)]);
    await spv.execute([{ to: addresses.leases, data: openingData(terms, signature) }]);
    await registry.attest(lotId, 2, 2n ** 40n, id("report"));
    await command(spv, `operator bond --lot ${lotId}`);
    const leaseId = await leases.leaseOf(lotId);
    await leases.connect(lessee).prepay(leaseId, BigInt(paidMonths) * (await leases.rentAt(leaseId, 0)));
    return lotId;
  };

  /** The issuer creates a file's facility. It is filled, and its raise ends at its deadline. */
  const raise = async (file: object, lotIds: bigint[]) => {
    const deal = dealOf(file);
    w.write("deal.json", JSON.stringify(file));
    const state = `--state state-${await ethers.provider.getBlockNumber()}-${Date.now()}.json`;
    await w.done(admin, `facility --deal deal.json --sponsor ${spv.address} --lots ${lotIds.join()} ${state}`);
    const place = (JSON.parse(w.read("deployment.json")) as Deployment).facilities.at(-1)!;
    deployment.facilities.push(place);
    const facility = await ethers.getContractAt("Facility", place.address);
    const tokens = await Promise.all(place.classTokens.map((token) => ethers.getContractAt("ClassToken", token)));
    const holders = [w.alice, deal.ownership === "loan" ? spv : w.bob];
    for (const [index, holder] of holders.entries()) {
      const AMOUNT = String((await facility.classAt(index)).terms.targetAssets / unit);
      const values = { FACILITY: place.address, CLASS: String(index), AMOUNT, INVESTOR: holder.address };
      if (holder === spv) await follow(subscribing!({ ...values, ESCROW: spv.address }));
      else for (const line of [subscribing!, passing!]) await follow(line(values));
    }
    await time.increaseTo(calendarOf(deal).fundedAt - 1);
    await facility.startFunding();
    const claimAll = async () => {
      for (const holder of [w.alice, w.bob]) await w.run(holder, `exit claim --facility ${place.address} --yes`);
      const isOwed =
        (await facility.claimableAssets(spv.address)) + (await tokens[1]!.claimableAssets(spv.address)) > 0n;
      if (isOwed) await command(spv, `operator withdraw --facility ${place.address}`);
    };
    return {
      address: place.address,
      facility,
      claimAll,
      state: async () => FACILITY_STATES[Number(await facility.state())],
    };
  };

  /** One delivery, from its installation to a facility on which it can be drawn. */
  const prepare = async (file: object, paidMonths?: number) => {
    const lotId = await deliver(file, paidMonths);
    const made = await raise(file, [lotId]);
    await command(spv, `operator pledge --lot ${lotId} --facility ${made.address}`);
    return { ...made, lotId };
  };

  /** The same, up to a performing facility and a paid vendor. */
  const finance = async (file: object, paidMonths?: number) => {
    const made = await prepare(file, paidMonths);
    const hadAssets = await asset.balanceOf(vendor);
    await follow(drawing!({ LOT: String(made.lotId), PRICE: "10000000" }));
    expect(w.whole((await asset.balanceOf(vendor)) - hadAssets)).to.equal(10_000_000);
    await command(spv, `sponsor start-performing --facility ${made.address}`);
    return made;
  };

  /** Runs the keeper on the sixth day of each month of the order, until another month begins. */
  const until = async (untilMonth: number) => {
    for (let month = 0; month < untilMonth; month++) {
      const turnAt = later(w.startAt, month) + 5 * DAY;
      if ((await time.latest()) < turnAt - DAY) await w.turnAt(turnAt);
    }
  };

  /**
   * The stranger looks every fourth day, and buys a lot once it costs at most this part of its book value. A daily turn
   * of the keeper would come within seconds of the end of each 30-day auction, so the machine's speed would decide on
   * which day the next one starts.
   */
  const bid = async ({ facility }: Awaited<ReturnType<typeof raise>>, lotId: bigint, percent = 100n) => {
    await asset.connect(w.stranger).approve(facility, MaxUint256);
    const bidAssets = async () => ((await w.valuation.bookAssets(lotId)) * percent) / 100n;
    while ((await facility.auctionPriceAssets(lotId)) > (await bidAssets())) await w.pass(4);
    await facility.connect(w.stranger).buy(lotId, MaxUint256);
  };

  const parties = {
    lender: w.alice,
    equity: w.bob,
    spv,
    escrow,
    lessee,
    bidder: w.stranger,
    vendor: { address: vendor },
  };
  const balances = () => Promise.all(Object.values(parties).map(({ address }) => asset.balanceOf(address)));
  const opening = await balances();
  /** What each party has gained since the start, in tokens. */
  const gains = async () => {
    const now = await balances();
    const named = Object.keys(parties).map((name, index) => [
      name,
      Number(now[index]! - opening[index]!) / Number(unit),
    ]);
    return Object.fromEntries(named) as Record<keyof typeof parties, number>;
  };
  const commit = (investor: typeof admin, amount: number) =>
    asset.connect(investor).transfer(escrow.address, BigInt(amount) * unit);
  const moves = { printDraw, deliver, raise, prepare, finance, until, bid, command, pay, commit };
  return { ...w, spv, escrow, vendor, dealOf, ...moves, gains };
}

export type DeliveriesWorld = Awaited<ReturnType<typeof deliveriesWorld>>;
