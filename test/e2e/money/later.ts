import { send } from "../../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { postShares } from "./investing.ts";
import { buyLeasedLot, oweFee } from "./leasing.ts";
import { USD, type Cases, type Parties } from "./parties.ts";

// The cases that need days or months to pass. No hour is reported meanwhile, so the demo is of no use afterwards.

/** The two lots on which the facility that takes lots has drawn. They have no agent. */
async function listSilentLots({ contracts, stage }: Parties): Promise<bigint[]> {
  const facility = contracts.facility(stage.funding);
  return (await facility.queryFilter(facility.filters.Drawn())).map(({ args }) => args.lotId);
}

/** The security agent has scheduled the release of a lot, and has waited a week. */
async function scheduleRelease({ act, give, skipDays, cast }: Parties, lot: bigint) {
  const by = cast.offices.AGENT;
  await give(by, 1_000_000n * USD);
  const scheduled = await act<{ proposalId: string; priceAssets: bigint }>(by, "workout release-lost", { lot });
  await skipDays(7);
  return { by, proposal: scheduled.proposalId, change: -scheduled.priceAssets };
}

/** Runs the next payment date of the facility that has paid. */
async function passPaymentDate({ contracts, stage, skipDays, readNowAt }: Parties): Promise<void> {
  const facility = contracts.facility(stage.performing);
  await skipDays(Math.ceil((Number(await facility.nextPaymentAt()) - (await readNowAt())) / DAY_SEC) + 16);
  await send(facility.distribute());
}

export const LATER = {
  // The demo's hosts never draw less power, so the payer's reserved money is freed and the lot earns nothing.
  async "power settle"({ contracts, cast, skipDays }) {
    const power = contracts.power!;
    const { commitmentId, eventId } = (await power.queryFilter(power.filters.LotCommitted())).at(-1)!.args;
    await skipDays(2);
    const read = async () => (await power.eventOf(eventId)).reservedAssets;
    return { by: cast.operator, texts: { commitment: commitmentId }, change: -5n * USD, read };
  },
  async "workout release-lost"(parties) {
    // The keeper declares that the lots have not reported.
    await parties.stage.job.program.keep(BigInt(await parties.readNowAt()));
    const lot = (await listSilentLots(parties))[0]!;
    const { by, change } = await scheduleRelease(parties, lot);
    return { by, texts: { lot }, change };
  },
  async "staff execute"(parties) {
    const { by, proposal, change } = await scheduleRelease(parties, (await listSilentLots(parties))[1]!);
    return { by, texts: { proposal }, change };
  },
  async "invest repay-from-income"(parties) {
    const by = parties.cast.borrowers[0]!;
    await passPaymentDate(parties);
    const read = () => parties.contracts.markets.claimableIncome(parties.place.markets[0]!, by);
    return { by, texts: {}, change: -(await read()), read };
  },
  async "invest claim-income"(parties) {
    const by = await postShares(parties);
    await passPaymentDate(parties);
    return { by, texts: {}, change: await parties.contracts.markets.claimableIncome(parties.place.markets[0]!, by) };
  },
  async "operator unbond"({ admit, registerLot, act, skipDays }) {
    const by = await admit();
    const lot = await registerLot(by);
    await act(by, "operator bond", { lot, amount: "400" });
    await act(by, "operator retire", { lot });
    await act(by, "operator unbond", { lot });
    await skipDays(15);
    return { by, texts: { lot }, change: 400n * USD };
  },
  async "lease default"(parties) {
    const { operator, lease } = await oweFee(parties);
    await parties.skipDays(3);
    const read = async () => (await parties.contracts.leases.lease(lease)).status.depositAssets;
    return { by: operator, texts: { lease, month: "2" }, change: -2_000n * USD, read };
  },
  async "lease end-purchase"(parties) {
    const { lessee, lease } = await buyLeasedLot(parties);
    await parties.skipDays(31);
    const read = () => parties.contracts.leases.collectableAssets(lessee, parties.addresses.asset);
    return { by: lessee, texts: { lease }, change: 50_000n * USD, read };
  },
  async "lease settle"({ openLease, act, skipDays, contracts, addresses }) {
    const { operator, lessee, lease } = await openLease();
    await act(lessee, "lease prepay", { lease, amount: "9000" });
    await skipDays(80);
    const read = () => contracts.leases.collectableAssets(operator, addresses.asset);
    return { by: operator, texts: { lease }, change: 3_000n * USD, read };
  },
  async "operator buy"({ admit, give, skipDays, readNowAt, contracts, stage }) {
    const facility = contracts.facility(stage.performing);
    const keepAfter = async (dayCount: number) => {
      await skipDays(dayCount);
      await stage.job.program.keep(BigInt(await readNowAt()));
    };
    while (FACILITY_STATES[Number(await facility.state())] !== "Enforcement") await keepAfter(90);
    await keepAfter(60);
    const [by, priceAssets] = [await admit(), await facility.auctionPriceAssets(2)];
    await give(by, priceAssets);
    return { by, texts: { lot: "2" }, change: -priceAssets };
  },
  async "workout pay-off"(parties) {
    const { as, give, contracts, cast, place, stage } = parties;
    await passPaymentDate(parties);
    // A sponsor that has all of the equity needs no appraisal, which would need a recent report.
    await stage.job.demo!.admit(cast.sponsor.address, "buyer");
    await send(as(cast.usher).classToken(place.classTokens[1]!).recover(cast.operator, cast.sponsor));
    const priceAssets = await contracts.facility(stage.performing).redemptionAssets();
    await give(cast.sponsor, 2n * priceAssets);
    const texts = { facility: stage.performing, operator: cast.operator.address };
    return { by: cast.sponsor, texts, change: -priceAssets };
  },
} satisfies Cases;
