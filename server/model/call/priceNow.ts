import { ZeroAddress } from "ethers";

import { max, min, minus, sum } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { hasDealTerms } from "../../protocol/financing/dealTerms.ts";
import { lotValueOf } from "../../protocol/lotValue.ts";
import { demand } from "../../protocol/refusal.ts";
import { BPS } from "../../protocol/units.ts";
import type { CallPrice } from "../../schemas/outcomes.ts";
import { ceilDiv } from "../schedule.ts";
import { computeTableAssets } from "./table.ts";

// The facility names its price only after the due dates and an appraisal. This computes it before them, by
// docs/rules/deal.md, "Release, close, redemption".

/** The price of a call, each class's part of it, and which of its floors binds. Refuses inputs too old for an appraisal. */
export async function readCallPrice(contracts: Contracts, address: string, lotIds: bigint[], nowAt: bigint) {
  const facility = contracts.facility(address);
  const seniorAssets = await readSeniorAssets(contracts, address);
  const { token, outstandingAssets, terms } = await facility.classAt(seniorAssets.length);
  const principalAssets = (await hasDealTerms(facility))
    ? minus(outstandingAssets, await facility.capitalAssets())
    : 0n;
  const residual = contracts.classToken(token);
  const needsAppraisal =
    (await facility.borrower()) === ZeroAddress ||
    (await residual.balanceOf(await facility.sponsor())) < (await residual.totalSupply());
  const claimAssets = sum(seniorAssets) + principalAssets;
  const worthAssets = needsAppraisal ? await readWorth(contracts, address, lotIds, nowAt) : 0n;
  const pricesWad = needsAppraisal ? [...terms.scheduledWad] : [];
  const tableAssets =
    pricesWad.length === 0
      ? undefined
      : computeTableAssets(
          pricesWad,
          await countDatesUntil(contracts, address, nowAt),
          await readDrawn(contracts, address, lotIds),
        );
  const priceAssets = [claimAssets, worthAssets, tableAssets ?? 0n].reduce(max);
  const binding: CallPrice["binding"] =
    priceAssets === claimAssets ? "Claims" : priceAssets === worthAssets ? "Appraisal" : "Table";
  // The recourses of sold lots rank behind the equity's principal.
  const recourseAssets = min(await answerOr(facility.recourseAssets(), 0n), priceAssets - claimAssets);
  const classAssets = [...seniorAssets, priceAssets - sum(seniorAssets) - recourseAssets];
  return { priceAssets, classAssets, binding, tableAssets, needsAppraisal };
}

/** What a call pays each senior class. It has the whole premium, which `callPremiumAssets` lacks in enforcement. */
export async function readSeniorAssets(contracts: Contracts, address: string): Promise<bigint[]> {
  const facility = contracts.facility(address);
  return await Promise.all(
    Array.from({ length: Number(await facility.classCount()) - 1 }, async (_, index) => {
      const { outstandingAssets, terms } = await facility.classAt(index);
      return (await facility.owedAssets(index)) + ceilDiv(outstandingAssets * terms.callPremiumBps, BPS);
    }),
  );
}

/** What a facility has drawn on these lots. */
export async function readDrawn(contracts: Contracts, address: string, lotIds: readonly bigint[]): Promise<bigint> {
  const facility = contracts.facility(address);
  let assets = 0n;
  for (const lotId of lotIds) assets += await facility.drawnAssets(lotId);
  return assets;
}

/** The payment dates that have come. They are all run before a call. */
async function countDatesUntil(contracts: Contracts, address: string, nowAt: bigint): Promise<number> {
  const facility = contracts.facility(address);
  let count = Number(await facility.paymentCount());
  while ((await facility.paymentAt(count)) <= nowAt) count++;
  return count;
}

/** What an appraisal would find the lots worth for a redemption. */
async function readWorth(contracts: Contracts, address: string, lotIds: bigint[], nowAt: bigint): Promise<bigint> {
  const { valuation, telemetry, facility } = contracts;
  const worth = await (await lotValueOf(valuation)).appraise(address, await facility(address).asset(), lotIds);
  const computedAt = lotIds.length === 0 ? worth.knownAt : min(worth.knownAt, await telemetry.reportedUntilAt());
  demand(nowAt <= computedAt + (await valuation.maxAgeSec()), "Facility_StaleValue", { computedAt });
  return max(worth.evidencedAssets, worth.exitAssets + worth.owedAssets);
}
