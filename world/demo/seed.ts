import { ZeroAddress, type Wallet } from "ethers";

import { ROLES } from "../../server/deploy/governance.ts";
import { USUAL_LETTING, lettingRulesOf } from "../../server/model/deal/letting.ts";
import { listedTerms, type Listing } from "../../server/protocol/financing/listing.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import type { Cast } from "../cast.ts";
import { GPU_MODELS } from "../catalogue.ts";
import { PLAIN_DEBT, facilitySettings, openFacility, reserveTargetOf, type Offering } from "../facility.ts";
import { openPrice } from "../feeds.ts";
import { addModel, fund, operatingFeeOf, presentCredential, type SeedOptions } from "../seed.ts";
import { orderOf, placeOrder } from "./order.ts";

// What the demo adds to a world before the hand-over, because afterwards it would take days: two more facilities,
// names, and the powers with which visitors and their deals are let in at once.

type Place = Deployment["facilities"][number];

const DOLLAR = 1_000_000n;
const RAISING = {
  name: "Rackbond Two",
  symbol: "RB2",
  seniorAssets: 3_125_000n * DOLLAR,
  costAssets: 5_000_000n * DOLLAR,
};
const FUNDING = {
  name: "Rackbond Three",
  symbol: "RB3",
  seniorAssets: 6_250_000n * DOLLAR,
  costAssets: 10_000_000n * DOLLAR,
};
export const FUNDING_ADVANCE_BPS = 7_000;
/** Both raises stay open for as long as anybody will keep a demo. */
const [RAISE_SEC, FIRST_PAYMENT_SEC] = [300 * DAY_SEC, 390 * DAY_SEC];

/** Returns the facility that raises and the one that funds. */
export async function seedDemo(options: SeedOptions): Promise<Place[]> {
  const { cast, addresses, provider, genesisAt, startAt } = options;
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const admin = as(cast.admin);
  const dates = { raiseUntilAt: startAt + RAISE_SEC, firstPaymentAt: startAt + FIRST_PAYMENT_SEC };

  /** Creates a loan to the borrower or, without one, a purchase. */
  const create = async (
    offering: Offering,
    advanceBps: number,
    listings: Listing[],
    borrower = ZeroAddress,
  ): Promise<Place> => {
    const initialReserveAssets = reserveTargetOf(offering.seniorAssets);
    // The reserve is a part of what the facility raises, so that its classes have round targets.
    const amounts = { initialReserveAssets, costAssets: offering.costAssets - initialReserveAssets };
    const settings = { ...facilitySettings(addresses, cast, { ...offering, ...amounts }), advanceBps };
    const terms = listedTerms(addresses.bonds, listings, [], lettingRulesOf(USUAL_LETTING));
    const { facility, classTokens } = await openFacility(
      admin,
      admin.facilities.createWithOwnership(settings, terms, PLAIN_DEBT, borrower === ZeroAddress, borrower),
    );
    const prices = [];
    for (const index of classTokens.keys())
      prices.push(await openPrice(cast.admin.connect(provider), addresses, facility, index, options.priceCode));
    return { address: facility, classTokens, prices, markets: [] };
  };
  const subscribe = async ({ address }: Place, wallet: Wallet, classIndex: number, assets: bigint) => {
    await fund(options, wallet, address, assets);
    await send(as(wallet).facility(address).subscribe(classIndex, assets));
  };

  const { model: ordered } = options.fleet[0]!;
  const { gpuCount } = orderOf(ordered, RAISING.costAssets);
  const operatingFee = operatingFeeOf(options, [{ model: ordered, gpuCount }]);
  const order = await placeOrder(options, ordered, { ...dates, budgetAssets: RAISING.costAssets });
  const raising = await create({ ...RAISING, ...dates, operatingFee }, 10_000, [order]);
  await subscribe(raising, cast.lender, 0, (RAISING.seniorAssets * 2n) / 5n);
  await subscribe(raising, cast.equity, 1, RAISING.costAssets - RAISING.seniorAssets);

  // This one lists nothing, because it is to take the lots that visitors register later. The first of them starts its
  // funding (counterparts.ts). It is a loan to the simulated operator, which takes the first loss.
  const funding = await create({ ...FUNDING, ...dates }, FUNDING_ADVANCE_BPS, [], cast.operator.address);
  await subscribe(funding, cast.lender, 0, FUNDING.seniorAssets);
  if (!(await admin.gate.isVerified(cast.operator)))
    await presentCredential(options, admin, cast.operator.address, genesisAt - DAY_SEC);
  await subscribe(funding, cast.operator, 1, FUNDING.costAssets - FUNDING.seniorAssets);

  // A visitor's hardware may be of any model of the catalogue.
  for (const model of GPU_MODELS)
    if (!options.fleet.some((lot) => lot.model.name === model.name)) await addModel(admin, model, genesisAt);

  for (const [name, wallet] of namesOf(cast)) {
    const { profiles } = as(wallet);
    if (profiles !== undefined) await send(profiles.setProfile(`Demo ${name}`, ""));
  }

  await send(admin.authority.setRoleAdmin(ROLES.AUDITOR.roleId, ROLES.AUDITOR.roleId));
  for (const { roleId } of [ROLES.COMPLIANCE, ROLES.ISSUER, ROLES.RISK])
    await send(admin.authority.grantRole(roleId, cast.usher.address, 0));
  return [raising, funding];
}

function namesOf(cast: Cast): [name: string, wallet: Wallet][] {
  return [
    ["Operator", cast.operator],
    ["Sponsor", cast.sponsor],
    ["Auditor", cast.auditor],
    ["Trustee", cast.trustee],
    ["Servicer", cast.servicer],
    ["KYC Provider", cast.kycProvider],
    ["Grid Operator", cast.gridOperator],
    ["Platform Staff", cast.usher],
    ["Security Agent", cast.offices.AGENT],
    ...cast.lessees.map((lessee, index): [string, Wallet] => [`Lessee ${index + 1}`, lessee]),
  ];
}
