import { assetsOf } from "../../server/model/dealFigures.ts";
import { answerOrRefusal, send } from "../../server/protocol/contracts.ts";
import { Refusal } from "../../server/protocol/refusal.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import { EPOCH_SEC } from "../../server/protocol/units.ts";
import { fund } from "../../world/seed.ts";
import { RATE, type Opened } from "./opening.ts";
import type { Services } from "./services.ts";

// The checks that follow the simulated hours. Each function throws if its check fails.

/** Asks the API, while the chain goes on: on a fast one, the API leaves the blocks of the last minute for later. */
async function askApi({ network }: Opened, url: string): Promise<Response> {
  await network.mine();
  return await timedFetch(url);
}

/** The API proves a GPU's last reported hour, and the keeper has given the senior class a price. */
export async function checkServices(opened: Opened, { apiUrl }: Services, hourCount: number): Promise<void> {
  const { cast, facility, host, until, setSequencer } = opened;
  const epoch = BigInt(opened.startAt) / EPOCH_SEC + BigInt(hourCount - 1);
  const proof = `${apiUrl}/v1/epochs/${epoch}/devices/${host.boards[0]!.deviceId}/proof`;
  await until(`the API serves ${proof}`, async () => (await askApi(opened, proof)).ok, 1_000);
  const price = () => answerOrRefusal(opened.as(cast.admin).classPrice(facility.prices[0]!).price());
  await until("the senior class has a price", async () => !((await price()) instanceof Refusal), 1_000);
  if (setSequencer === undefined) return;
  await setSequencer(false);
  if (!((await price()) instanceof Refusal)) throw new Error("there is a price while the sequencer is down");
  await setSequencer(true);
}

/** The first month's money, in base units. */
export interface Paid {
  readonly rentAssets: string;
  readonly claimedAssets: string;
}

/** The keeper invoices what the host signed, the lessee pays, the keeper runs the payment date, and a holder claims. */
export async function claimMonth(opened: Opened, { apiUrl }: Services, allocatedSec: bigint): Promise<Paid> {
  const { cast, provider, facility, as, until } = opened;
  const { addresses } = opened.deployment;
  const [lessee, holder] = [cast.lessees[0]!, cast.investors[0]!];
  const { leases, classToken } = as(lessee);
  await until("the keeper invoices the month", async () => (await leases.lease(1)).status.settledCount > 0n, 1_000);
  const { assets: rentAssets } = await leases.receivable(1, 0);
  const meteredAssets = (allocatedSec * assetsOf(RATE)) / EPOCH_SEC;
  if (rentAssets !== meteredAssets)
    throw new Error(`the invoice is ${rentAssets}, but the readings give ${meteredAssets}`);
  await fund({ provider, addresses }, lessee, addresses.leases, rentAssets);
  await send(leases.pay(1, 0, rentAssets));
  const claimable = () => classToken(facility.classTokens[0]!).claimableAssets(holder.address);
  await until("the keeper runs the payment date", async () => (await claimable()) > 0n, 1_000);
  const dueAssets = await claimable();
  await opened.run(holder, "invest claim", { class: 0 });
  const claimedAssets = await classToken(addresses.asset).balanceOf(holder.address);
  if (claimedAssets !== dueAssets) throw new Error(`the holder got ${claimedAssets} of ${dueAssets}`);
  const isShown = async () => {
    const answer = await askApi(opened, `${apiUrl}/v1/facilities/${facility.address}/payments`);
    return ((await answer.json()) as { items?: unknown[] }).items?.length === 1;
  };
  await until("the API shows the payment", isShown, 1_000);
  return { rentAssets: String(rentAssets), claimedAssets: String(claimedAssets) };
}
