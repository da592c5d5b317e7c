import { ZeroAddress } from "ethers";

import { answerOr } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { readInPages } from "../../protocol/pages.ts";
import { hintedEvents } from "../../protocol/searches.ts";
import type { EventSource } from "../operator/events.ts";
import { lendersOf } from "../operator/lenders.ts";
import { stopping } from "../risks.ts";

/**
 * A stop for each facility in which one of a new deal's parties is in default: as the sponsor or borrower of one that is
 * being enforced, or as a lessee that still owes it money after a declared default.
 */
export async function listDefaultStops(chain: EventSource, parties: readonly string[]) {
  const { contracts } = chain;
  const { leases, facilities } = contracts;
  const isParty = (account: string) => parties.some((party) => party.toLowerCase() === account.toLowerCase());
  const enforced = await readInPages(await lendersOf(chain), async ({ address, sponsor }) => {
    const facility = contracts.facility(address);
    if (FACILITY_STATES[Number(await facility.state())] !== "Enforcement") return [];
    const debtor = [sponsor, await answerOr(facility.borrower(), ZeroAddress)].find(isParty);
    if (debtor === undefined || debtor === ZeroAddress) return [];
    return stopping("inDefault", {
      en: `${debtor} is the sponsor or borrower of the facility ${address}, which is in default and being enforced.`,
      ja: `${debtor}がスポンサーまたは借り手である案件${address}は、債務不履行により担保権の実行中です。`,
    });
  });
  // The contract counts all leases, so a portal's hints cannot hide one.
  const opened = await hintedEvents(
    chain,
    leases,
    leases.filters.Opened(),
    async (found, at) => BigInt(found.length) === (await leases.leaseCount(at)),
  );
  const own = opened.filter(({ args }) => isParty(args.lessee));
  const unpaid = await readInPages(own, async ({ args: { leaseId, lessee } }) => {
    const { isInDefault, owedAssets, payee } = (await leases.lease(leaseId)).status;
    if (!isInDefault || owedAssets === 0n || !(await facilities.isFacility(payee))) return [];
    return stopping("inDefault", {
      en: `${lessee} is in default under lease ${leaseId}, and has not paid what it owes the facility ${payee}.`,
      ja: `${lessee}はリース${leaseId}で債務不履行となっており、案件${payee}への未払いが残っています。`,
    });
  });
  return [...enforced.flat(), ...unpaid.flat()];
}
