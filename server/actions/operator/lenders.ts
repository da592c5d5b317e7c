import { isAddress, ZeroAddress } from "ethers";

import { isOlder } from "../../older/marks.ts";
import type { Advance } from "../../schemas/operators.ts";
import { countryText } from "../../protocol/bytes.ts";
import { facilityNameOf } from "../../protocol/deal.ts";
import { advanceOf, type Lender } from "../../model/financing/advance.ts";
import { newestMeterOf } from "../../model/financing/covenants.ts";
import { demand } from "../../protocol/refusal.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { eachRange, type EventSource } from "./events.ts";

// The facilities that can lend on a lot, and how people name them.

/** All facilities, as the events of their creation have them. */
export async function lendersOf(context: EventSource): Promise<Lender[]> {
  const { facilities } = context.contracts;
  const lenders: Lender[] = [];
  await eachRange(context, async (from, to) => {
    const events = await facilities.queryFilter(facilities.filters.FacilityCreated(), from, to);
    for (const { args } of events) {
      const { sponsor, asset, advanceBps, minEvidenceClass, initialReserveAssets, classes, covenants } = args.settings;
      const name = facilityNameOf([...classes].map((one) => one.name));
      const countries = [...covenants.countries].map(countryText);
      lenders.push({
        address: args.facility,
        name,
        sponsor,
        asset,
        advanceBps,
        minEvidenceClass,
        initialReserveAssets,
        countries,
      });
    }
    return events.length;
  });
  return lenders;
}

/** The facility at an address with its checksum; undefined for any other account. */
export async function lenderAt(context: EventSource, account: string): Promise<Lender | undefined> {
  return (await lendersOf(context)).find(({ address }) => address === account);
}

/** The facility with an address or a name, or the only one in the deployment file. `hint` ends the refusal. */
export async function lenderNamed(context: EventSource, given: string | undefined, hint = ""): Promise<Lender> {
  const lenders = await lendersOf(context);
  const { facilities } = context.deployment;
  const wanted = (given ?? (facilities.length === 1 ? facilities[0]!.address : "")).toLowerCase();
  const [found, ...others] = lenders.filter(({ address, name }) =>
    isAddress(wanted) ? address.toLowerCase() === wanted : name.toLowerCase() === wanted,
  );
  const known = lenders.map(({ name, address }) => `${name} (${address})`).join(", ");
  demand(found !== undefined && others.length === 0, "Invest_UnknownFacility", {
    en: `Name one facility: ${known || "there is none yet"}.${hint}`,
    ja: `案件を1つ指定してください：${known || "まだありません"}。`,
  });
  return found;
}

/** The facility of an advance that the API lists. */
export function lenderOf(advance: Advance): Lender {
  const { facility: address, name, sponsor, asset, allowedCountries: countries } = advance;
  const [advanceBps, minEvidenceClass] = [BigInt(advance.advanceBps), BigInt(advance.minEvidenceClass)];
  const initialReserveAssets = BigInt(advance.keptAssets);
  return { address, name, sponsor, asset, advanceBps, minEvidenceClass, initialReserveAssets, countries };
}

/** `meter` is the lot's newest meter, if the caller has begun to search for it. */
export async function advanceNow(
  context: ActionContext,
  lender: Lender,
  lotId: bigint,
  meter?: ReturnType<typeof newestMeterOf>,
): Promise<Advance> {
  const { contracts } = context;
  const known = { ...lender, isOlder: await isOlder("facility", contracts.facility(lender.address)) };
  return await advanceOf(
    contracts,
    known,
    lotId,
    await chainTimeAt(context),
    () => meter ?? newestMeterOf(contracts, lotId),
  );
}

/** The address that holds the lien on a lot, or else was offered it. Refuses an unknown lot. */
export async function lienOf({ contracts: { registry } }: ActionContext, lotId: bigint): Promise<string | undefined> {
  await registry.lot(lotId);
  const both = await Promise.all([registry.lienHolder(lotId), registry.lienOfferedTo(lotId)]);
  return both.find((address) => address !== ZeroAddress);
}
