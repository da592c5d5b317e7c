import { ZeroAddress, id } from "ethers";

import { planOpening } from "../../server/actions/operator/drafts.ts";
import type { Hex } from "../../server/protocol/bytes.ts";
import type { LeaseDraft } from "../../server/protocol/leasing/drafts.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { formatAssets } from "../../server/protocol/units.ts";
import { termsFromFields, USUAL } from "../../server/wording/draftFields.ts";
import { headAt } from "../blockTime.ts";
import { costOf, monthlyRentOf } from "../seed.ts";
import { deliverLot, demandRoom } from "./delivery.ts";
import type { Scene } from "./scene.ts";
import { act, contextOf } from "./sponsors.ts";

// The simulated operator offers each visiting lessee a lot of its own, and opens the lease once it is signed.

const GPU_COUNT = 8;
/** Tells these offers from the operator's other drafts. */
const SALT = id("offer to a visiting lessee") as Hex;
/** Notice is possible from the first day, so that a visitor can get an invoice without waiting a month. */
const OFFER = {
  ...USUAL,
  months: "12",
  minMonths: "0",
  noticeDays: "1",
  terminationFee: "500",
  renewalMonths: "12",
  renewalRent: "90",
  sla: [
    { availability: "99", credit: "10" },
    { availability: "95", credit: "25" },
    { availability: "50", credit: "100" },
  ],
};

async function offersOf({ api, cast }: Scene): Promise<LeaseDraft[]> {
  const drafts = await (await api.as(cast.operator)).list<LeaseDraft>("/v1/lease-drafts", "before");
  return drafts.filter(({ operator, terms }) => operator === cast.operator.address && terms.salt === SALT);
}

const isOpen = ({ state }: LeaseDraft) => state === "Drafted" || state === "Signed";

/** Offers a lease to a visitor that has neither an offer nor a lease. */
export async function offerLease(scene: Scene, lessee: string): Promise<void> {
  const { model, cast } = scene;
  const earlier = (await offersOf(scene)).filter(({ terms }) => terms.lessee === lessee);
  if (earlier.some(({ state }) => state !== "Withdrawn")) return;
  await demandRoom(scene);
  const lot = { model: model.name, gpuCount: GPU_COUNT, country: "US", gridZone: "US-ERCOT", evidenceClass: 2 };
  const context = await contextOf(scene, cast.operator);
  const lotId = await deliverLot(scene, context, lot, costOf({ model, gpuCount: GPU_COUNT }));
  await scene.follow();
  await draftOffer(scene, String(lotId), lessee);
}

async function draftOffer(scene: Scene, lotId: string, lessee: string): Promise<void> {
  const { cast, model, addresses, provider } = scene;
  const { api, asset } = await contextOf(scene, cast.operator);
  const rent = formatAssets(monthlyRentOf({ model, gpuCount: GPU_COUNT }), asset.decimalCount).split(".")[0]!;
  const startDay = new Date(((await headAt(provider)) + DAY_SEC) * 1000).toISOString().slice(0, 10);
  const terms = termsFromFields(
    { ...OFFER, lotId, lessee, startDay, baseRent: rent, deposit: rent },
    {
      payee: cast.operator.address,
      asset: addresses.asset,
      assetDecimalCount: asset.decimalCount,
      assetSymbol: asset.symbol,
      indexSource: ZeroAddress,
      salt: SALT,
    },
  );
  await api!.request("POST", "v1/lease-drafts", { terms });
}

/** Opens the offers that are signed, and replaces those whose first day is over. */
export async function answerLessees(scene: Scene, onRefusal: (error: unknown) => void): Promise<void> {
  const { api, cast, provider } = scene;
  for (const offer of (await offersOf(scene)).filter(isOpen)) {
    const { lotId, lessee, startAt } = offer.terms;
    if ((await headAt(provider)) >= Number(startAt) + DAY_SEC) {
      await (await api.as(cast.operator)).request("DELETE", `/v1/lease-drafts/${offer.draftId}`);
      await draftOffer(scene, lotId, lessee).catch(onRefusal);
    } else if (offer.state === "Signed")
      await act(scene, cast.operator, (context) => planOpening(context, offer)).catch(onRefusal);
  }
}
