import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { earnFee } from "./leasing.ts";
import { USD, type Cases, type Parties, type Texts } from "./parties.ts";

// GPU-hours, and the power programmes.

const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";

/** A seller, and its offer of ten days at 2 for a GPU-hour. */
async function draftOffer({ admit, registerLot, writeHour }: Parties, aheadDayCount = 0) {
  const by = await admit();
  const from = (await writeHour(24 * aheadDayCount)).slice(0, 10);
  return { by, texts: { lot: await registerLot(by), from, days: "10", price: "2" } };
}

async function offerSeries(parties: Parties, more: Texts = {}, aheadDayCount = 0) {
  const { by: seller, texts } = await draftOffer(parties, aheadDayCount);
  const { seriesId } = await parties.act<{ seriesId: bigint }>(seller, "compute offer", { ...texts, ...more });
  return { seller, series: seriesId, buyer: await parties.admit() };
}

/** The demo's series, which has a bastion and hosts of two GPUs. */
async function findHosts({ contracts, cast }: Parties): Promise<bigint> {
  const compute = contracts.compute!;
  const issued = await compute.queryFilter(compute.filters.SeriesIssued());
  return issued.findLast(({ args }) => args.terms.seller === cast.operator.address)!.args.seriesId;
}

/** A buyer that has rented one of those hosts for three hours. */
async function rentHost(parties: Parties) {
  const [buyer, series] = [await parties.admit(), await findHosts(parties)];
  const texts = { series, hours: "3", price: "10", key: KEY };
  const { allocationIds } = await parties.act<{ allocationIds: bigint[] }>(buyer, "compute rent", texts);
  return { buyer, series, allocation: allocationIds[0]! };
}

/** What one of those hosts costs for two hours. */
async function quoteHost({ contracts, readNowAt }: Parties, series: bigint, aheadCount: number): Promise<bigint> {
  const fromAt = (Math.floor((await readNowAt()) / HOUR_SEC) + aheadCount) * HOUR_SEC;
  return 4n * (await contracts.compute!.quote(series, fromAt, fromAt + 2 * HOUR_SEC)).priceAssets;
}

/** A buyer that has paid 8 for four hours, which begin after its seller's notice of a day. */
async function buyHours(parties: Parties) {
  const offered = await offerSeries(parties);
  const from = await parties.writeHour(26);
  const texts = { series: offered.series, from, hours: "4", price: "2" };
  const { rightIds } = await parties.act<{ rightIds: bigint[] }>(offered.buyer, "compute buy", texts);
  return { ...offered, from, right: rightIds[0]! };
}

/** A standing order for two hours, which has paid 3 for each. */
async function placeOrder(parties: Parties) {
  const { buyer, series } = await offerSeries(parties);
  const texts = { series, hours: "2", price: "3", key: KEY };
  return { buyer, order: (await parties.act<{ orderId: bigint }>(buyer, "compute order", texts)).orderId };
}

/** The payer of a programme that the demo's operator has joined, and its event for 10. */
async function draftEvent({ admit, act, cast, writeHour }: Parties) {
  const by = await admit();
  const terms = { site: "1", kind: "demand-response", cap: "5000", evidenceClass: "2" };
  const { programmeId: programme } = await act<{ programmeId: bigint }>(by, "power open", terms);
  await act(cast.operator, "power join", { programme });
  return { by, texts: { programme, price: "5000", from: await writeHour(12), hours: "1", kwh: "2" } };
}

export const HOURS = {
  "power announce": async (parties) => ({ ...(await draftEvent(parties)), change: -10n * USD }),
  // The event's day is reported before anybody uses GPU-hours, because from then on hours cannot pass in bulk.
  async "power reclaim"(parties) {
    const { act, cast, stage } = parties;
    const { by, texts } = await draftEvent(parties);
    const event = (await act<{ eventIds: bigint[] }>(by, "power announce", texts)).eventIds[0]!;
    await act(cast.operator, "power commit", { event, lot: (await stage.job.demo!.state()).bastion.lotId!, kwh: "1" });
    await stage.job.passInBulk(Infinity);
    return { by, texts: { event }, change: 5n * USD };
  },
  async "compute offer"(parties) {
    const { by, texts } = await draftOffer(parties);
    return { by, texts: { ...texts, bond: "300" }, change: -300n * USD };
  },
  async "compute bond"(parties) {
    const { seller, series } = await offerSeries(parties);
    return { by: seller, texts: { series, add: "300" }, change: -300n * USD };
  },
  async "compute buy"(parties) {
    const { buyer, series } = await offerSeries(parties);
    return { by: buyer, texts: { series, hours: "4", price: "3" }, change: -8n * USD };
  },
  async "compute transfer"(parties) {
    const [{ buyer, right }, { saver }] = [await buyHours(parties), parties.cast];
    const read = () => parties.contracts.compute!.balanceOf(saver, right);
    return { by: buyer, texts: { right, to: saver.address }, change: 4n, read };
  },
  async "compute bid"(parties) {
    const { buyer, series } = await offerSeries(parties, { auctionGpus: "4" }, 5);
    return { by: buyer, texts: { series, price: "2" }, change: -480n * USD };
  },
  async "compute order"(parties) {
    const { buyer, series } = await offerSeries(parties);
    return { by: buyer, texts: { series, hours: "2", price: "1.5", key: KEY }, change: -3n * USD };
  },
  async "compute cancel"(parties) {
    const { buyer, order } = await placeOrder(parties);
    return { by: buyer, texts: { order }, change: 6n * USD };
  },
  async "compute fill"(parties) {
    const { buyer, order } = await placeOrder(parties);
    return { by: buyer, texts: { order }, change: 2n * USD };
  },
  async "compute rent"(parties) {
    const [by, series] = [await parties.admit(), await findHosts(parties)];
    const texts = { series, from: await parties.writeHour(2), hours: "2", price: "10", key: KEY };
    return { by, texts, change: -(await quoteHost(parties, series, 2)) };
  },
  async "compute extend"(parties) {
    const { buyer, series, allocation } = await rentHost(parties);
    return { by: buyer, texts: { allocation, hours: "2" }, change: -(await quoteHost(parties, series, 4)) };
  },
  async "compute stop"(parties) {
    const { buyer, allocation } = await rentHost(parties);
    const { refundAssets } = await parties.as(buyer).compute!.stopOf(allocation);
    return { by: buyer, texts: { allocation }, change: refundAssets };
  },
  async "compute reclaim"(parties) {
    const { seller, series, from, right } = await buyHours(parties);
    const read = async () => (await parties.contracts.compute!.refundOf(right, 1)).paidAssets;
    return { by: seller, texts: { series, from }, change: 8n * USD, read };
  },
  async "compute refund"(parties) {
    const { seller, buyer, series, from } = await buyHours(parties);
    await parties.act(seller, "compute reclaim", { series, from });
    return { by: buyer, texts: {}, change: 8n * USD };
  },
  "compute collect": async (parties) => ({ by: await earnFee(parties), texts: {}, change: 2_000n * USD }),
} satisfies Cases;
