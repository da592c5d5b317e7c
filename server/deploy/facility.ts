import { AbiCoder, ZeroAddress, hexlify, id, keccak256, toUtf8Bytes, VoidSigner } from "ethers";

import { ClassPrice__factory } from "../../types/factories/valuation/ClassPrice__factory.ts";
import { IndexFeed__factory } from "../../types/factories/valuation/IndexFeed__factory.ts";
import type { Deal } from "../model/dealFile.ts";
import type { ClassTerms, FacilityTerms, Step } from "../model/types.ts";
import { INTERFACES } from "../protocol/contracts.ts";
import { STEP_KINDS } from "../protocol/deal.ts";
import type { Addresses, Deployment } from "../protocol/deployment.ts";
import { listedTerms, type Listing } from "../protocol/financing/listing.ts";
import { DAY_SEC } from "../protocol/seconds.ts";
import type { Builder } from "./builder.ts";
import { LLTV_WAD, amountIn } from "./parameters.ts";

/** How long the value curve of a GPU model is valid. Risk governance renews it before. */
const CURVE_SEC = 400 * DAY_SEC;
const NOBODY = new VoidSigner(ZeroAddress);

/** What a facility needs besides its deal. */
export interface FacilityPlace {
  readonly addresses: Addresses;
  readonly sponsor: string;
  readonly raiseUntilAt: number;
  /** The decimals of the settlement token; the deal's amounts have 6. */
  readonly assetDecimalCount?: number;
}

/** The settings of a facility as the factory takes them. */
export function facilitySettings(deal: Deal, terms: FacilityTerms, place: FacilityPlace) {
  const { addresses, sponsor, raiseUntilAt, assetDecimalCount = 6 } = place;
  const amountOf = (assets: bigint) => amountIn(assets, assetDecimalCount);
  const names = [...deal.classes.map(({ name }) => name), "Residual"];
  const classOf = (one: ClassTerms) => ({
    ...one,
    kind: one.kind === "Senior" ? 0 : 1,
    principalKind: ["LevelPay", "Scheduled", "Balloon", "Sequential"].indexOf(one.principalKind),
    dayCount: one.dayCount === "Thirty360" ? 0 : 1,
    targetAssets: amountOf(one.targetAssets),
    minimumAssets: amountOf(one.minimumAssets),
    balloonAssets: amountOf(one.balloonAssets),
    scheduledWad: [...one.scheduledWad],
  });
  const stepOf = ({ kind, subjectIndex }: Step) => ({ kind: STEP_KINDS.indexOf(kind), subjectIndex });
  return {
    asset: addresses.asset,
    sponsor,
    leases: addresses.leases,
    registry: addresses.registry,
    gate: addresses.gate,
    appraisal: addresses.valuation,
    raiseUntilAt,
    firstPaymentAt: terms.firstPaymentAt,
    anticipatedRepaymentAt: terms.anticipatedRepaymentAt,
    callableAt: terms.callableAt,
    advanceBps: deal.advanceBps,
    minEvidenceClass: Math.min(...deal.lots.map(({ evidenceClass }) => evidenceClass)),
    reserveTargetAssets: amountOf(terms.reserveTargetAssets),
    initialReserveAssets: amountOf(terms.initialReserveAssets),
    classes: terms.classes.map((one, index) => ({
      name: `${deal.title} ${names[index]!}`,
      symbol: names[index]!.toUpperCase(),
      terms: classOf(one),
    })),
    fees: terms.fees.map((fee) => ({
      ...fee,
      fixedAssets: amountOf(fee.fixedAssets),
      capAssets: amountOf(fee.capAssets),
    })),
    covenants: {
      ...terms.covenants,
      countries: deal.covenants.countries.map((country) => hexlify(toUtf8Bytes(country))),
    },
    ratchet: terms.ratchet.map((row) => ({ ...row })),
    auction: terms.auction,
    performingSteps: terms.performingSteps.map(stepOf),
    amortisationSteps: terms.amortisationSteps.map(stepOf),
    enforcementSteps: terms.enforcementSteps.map(stepOf),
  };
}

export interface FacilityOptions extends FacilityPlace {
  readonly deal: Deal;
  readonly terms: FacilityTerms;
  /** The lots and leases that the facility lists; none by default. */
  readonly listings?: readonly Listing[];
  /** The factory is of the older contracts, and takes no terms. */
  readonly isOlderFactory?: boolean;
  /** The chain's time. New value curves are dated with it. */
  readonly nowAt: number;
  /** The deal's GPU models that may lack their curve or their entry in the registry. */
  readonly newModels: readonly string[];
  /** The models without a feed of their rent. */
  readonly modelsWithoutFeed: readonly string[];
  /** The uptime feed of an L2's sequencer, if there is one. Prices stop while the sequencer is down. */
  readonly sequencer?: string | undefined;
  /** The most that the vault may hold of the facility; undefined if it may hold none. */
  readonly vaultCapAssets?: bigint | undefined;
  /** The facility that the step "facility" created, and its class tokens. */
  readonly created: () => Promise<{ readonly facility: string; readonly classTokens: readonly string[] }>;
}

type Created = Pick<Deployment, "indexFeeds"> & { readonly facility: Deployment["facilities"][number] };

/**
 * Creates a facility, a price for each class and a market for each senior class. Adds the deal's GPU models before, and
 * lists the senior classes in the vault after.
 */
export async function buildFacility(builder: Builder, options: FacilityOptions): Promise<Created> {
  const { addresses, deal, nowAt, sequencer = ZeroAddress, vaultCapAssets } = options;
  const { registry, valuation, markets, vault } = INTERFACES;
  for (const name of options.newModels) {
    const { tdpW, residualBps } = deal.lots.find(({ model }) => model === name)!;
    const curve = valuation.encodeFunctionData("setCurve", [id(name), nowAt, CURVE_SEC, 0, residualBps]);
    // The curve comes first, so that an interruption leaves no model without one.
    await builder.call(`curve ${name}`, addresses.valuation, curve);
    await builder.call(`model ${name}`, addresses.registry, registry.encodeFunctionData("addModel", [name, tdpW]));
  }
  await builder.call("facility", addresses.facilities, creationOf(options));
  const { facility, classTokens } = await options.created();
  const prices: string[] = [];
  for (const classIndex of classTokens.keys()) {
    const creation = new ClassPrice__factory(NOBODY).getDeployTransaction(
      addresses.valuation,
      facility,
      classIndex,
      sequencer,
    );
    prices.push(await builder.place(`price ${classIndex}`, creation));
  }
  const opened: Created["facility"]["markets"] = [];
  for (const classIndex of deal.classes.keys()) {
    const params = {
      loanToken: addresses.asset,
      collateralToken: classTokens[classIndex]!,
      oracle: prices[classIndex]!,
      irm: addresses.rateModel,
      lltv: LLTV_WAD,
    };
    await builder.call(`market ${classIndex}`, addresses.markets, markets.encodeFunctionData("createMarket", [params]));
    opened.push({ id: marketId(Object.values(params)), ...params, lltv: String(LLTV_WAD) });
    if (vaultCapAssets === undefined) continue;
    const listing = vault.encodeFunctionData("list", [facility, classIndex, vaultCapAssets]);
    await builder.call(`listing ${classIndex}`, addresses.vault, listing);
  }
  const indexFeeds: Created["indexFeeds"] = [];
  for (const model of options.modelsWithoutFeed) {
    const creation = new IndexFeed__factory(NOBODY).getDeployTransaction(addresses.computeIndex, model);
    indexFeeds.push({ model, address: await builder.place(`index ${model}`, creation) });
  }
  return { facility: { address: facility, classTokens: [...classTokens], prices, markets: opened }, indexFeeds };
}

/** The call to the factory. An older one has only `create`. */
function creationOf(options: FacilityOptions): string {
  const { addresses, deal, terms, listings = [], isOlderFactory = false } = options;
  const settings = facilitySettings(deal, terms, options);
  return isOlderFactory
    ? INTERFACES.facilities.encodeFunctionData("create", [settings])
    : INTERFACES.facilities.encodeFunctionData("createWithTerms", [
        settings,
        listedTerms(addresses.bonds, listings, terms.datesAt),
      ]);
}

/** The id of a market: the hash of its parameters. */
function marketId(params: readonly unknown[]): string {
  return keccak256(AbiCoder.defaultAbiCoder().encode(["address", "address", "address", "address", "uint256"], params));
}
