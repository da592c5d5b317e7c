import { ZeroAddress } from "ethers";

import { judgeCreation, listCreationStops } from "../../actions/sponsor/creationChecks.ts";
import { tokenOfDeal } from "../../actions/sponsor/platform.ts";
import { unitOf } from "../../actions/stablecoin/wallet.ts";
import { connectFirst } from "../../chain/provider.ts";
import { withoutAssumptions } from "../../model/deal/assumptions.ts";
import { creationOf } from "../../model/deal/creation.ts";
import { raiseEndOf } from "../../model/deal/raiseEnd.ts";
import { listLotAges, type Deal } from "../../model/dealFile.ts";
import { facilityTermsOf } from "../../model/dealTerms.ts";
import { contractsAt } from "../../protocol/contracts.ts";
import { isAccepted, nameFlag, type Accepting } from "../../protocol/losses.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { readDeployment, type PlaceOptions } from "../commandContext.ts";
import { failInEnglish } from "../deploy/english.ts";
import { chooseListings } from "../deploy/facilityListing.ts";

export interface ChainCheck {
  /** The lots that were compared with the file. */
  readonly lotIds: readonly bigint[];
  /** What was compared, or why nothing was. */
  readonly line: string;
  readonly refusals: readonly { code: string; en: string }[];
}

interface Flags extends PlaceOptions, Accepting {
  readonly lots?: readonly bigint[];
  readonly asset?: string;
}

/** Reviews the creation that `rackbond facility` would send for a deal. Its sponsor is unknown; the lots' operator borrows. */
export async function checkOnChain(written: Deal, flags: Flags): Promise<ChainCheck> {
  const skip = (why: string) => ({
    lotIds: [],
    line: `No lot or lease was compared with the file: ${why}.`,
    refusals: [],
  });
  const deployment = readDeployment(flags.deployment);
  const { addresses } = deployment;
  if (isOlderSystem(addresses)) return skip("this deployment takes no new facility");
  const provider = await connectFirst(flags.rpc, deployment, {});
  try {
    const chain = { deployment, provider, contracts: contractsAt(addresses, provider) };
    const deal = withoutAssumptions(written);
    const asset = await tokenOfDeal(chain, deal, flags.asset).catch(failInEnglish);
    const listings = await chooseListings(chain, deal, asset, flags.lots);
    const lotIds = listings.map(({ lotId }) => lotId);
    if (lotIds.length === 0)
      return skip(
        "the chain has no single match for each lot among those that are attested and unpledged. Name them with --lots",
      );
    const isListed = deal.leases.some(({ pricing }) => pricing === "TakeOrPay");
    if (flags.lots === undefined && isListed && listings.every(({ leaseId }) => leaseId === 0n)) {
      const leaseIds = await Promise.all(lotIds.map((lotId) => chain.contracts.leases.leaseOf(lotId)));
      if (leaseIds.every((leaseId) => leaseId === 0n))
        return skip(`the matching lots (${lotIds.join(", ")}) are not let yet`);
    }
    const { operator } = await chain.contracts.registry.lot(lotIds[0]!);
    const data = creationOf({
      deal,
      terms: facilityTermsOf(
        deal,
        deal.fees.map(() => operator),
      ),
      addresses,
      asset,
      assetDecimalCount: (await unitOf(chain, asset)).decimalCount,
      sponsor: ZeroAddress,
      borrower: operator,
      raiseUntilAt: raiseEndOf(deal),
      listings,
    });
    const ages = listLotAges(written);
    const refusals = (await judgeCreation(chain, data, { deal, ages })).map(({ code, facts }) => ({
      code,
      en: String(facts["en"]),
    }));
    for (const { loss, en } of await listCreationStops(chain, data, deal))
      if (!isAccepted(flags, loss))
        refusals.push({ code: "Loss_NotAccepted", en: `${en} If you mean this, add ${nameFlag(loss)}.` });
    return { lotIds, line: `These lots and their leases were compared with the file: ${lotIds.join(", ")}.`, refusals };
  } finally {
    provider.destroy();
  }
}
