import { BrowserProvider, MaxUint256, id, type ContractRunner, type Signer, type TransactionRequest } from "ethers";

import { directBuilder } from "../../../server/deploy/builder.ts";
import { buildFacility } from "../../../server/deploy/facility.ts";
import { openHolder, type Exit } from "../../../server/exit/steps.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { defaultPayeesOf } from "../../../server/model/deal/budget.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf, later } from "../../../server/model/dealTerms.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { keeperWorld } from "./keeperWorld.ts";

// A guarded deployment with the real keeper, in which the template's lot can pass through several
// deals. Alice holds tranche A, Bob a purchase's equity, and the stranger lends in the markets. This file has no test.

export const START = "2027-02-01";
export const LOAN = { ...dealTemplate(START), ownership: "loan", callableMonth: 3 };
/** The telemetry keeps the end of its newest report in the top 64 bits of this slot. */
const REPORTED_SLOT = 260;

export async function twoDealsWorld(...given: Parameters<typeof keeperWorld>) {
  const w = await keeperWorld(...given);
  const { ethers, time, admin, operator, addresses, unit, leases, registry } = w;
  const factory = await ethers.getContractAt("Facilities", addresses.facilities);
  const markets = await ethers.getContractAt("Markets", addresses.markets);
  const valuation = await ethers.getContractAt("Valuation", addresses.valuation);
  const places: Deployment["facilities"] = [];
  const deployment = { chainId: 31337, addresses, facilities: places, startBlock: 0, indexFeeds: [] } as never;
  await w.bonds.connect(operator).post(await w.bonds.lotBondId(1), await w.bonds.requiredLotAssets(1));

  /** Creates the facility of a deal file with its market, and fills its classes. */
  const raise = async (file: object, change = (terms: ReturnType<typeof facilityTermsOf>) => terms, lotIds = [1n]) => {
    const deal = parseDeal("deal", file).content;
    const { fundedAt } = calendarOf(deal);
    const { facility: place } = await buildFacility(await directBuilder(admin), {
      deal,
      terms: change(facilityTermsOf(deal, defaultPayeesOf(deal, admin.address, operator.address))),
      addresses,
      assetDecimalCount: Number(await w.asset.decimals()),
      listings: await Promise.all(lotIds.map(async (lotId) => ({ lotId, leaseId: await leases.leaseOf(lotId) }))),
      raiseUntilAt: fundedAt,
      sponsor: operator.address,
      nowAt: await time.latest(),
      newModels: [],
      modelsWithoutFeed: [],
      created: async () => (await factory.queryFilter(factory.filters.FacilityCreated())).at(-1)!.args,
    });
    places.push(place);
    for (const market of place.markets) await markets.createMarket(market);
    const facility = await ethers.getContractAt("Facility", place.address);
    for (const [i, holder] of [w.alice, deal.ownership === "loan" ? operator : w.bob].entries()) {
      await w.asset.connect(holder).approve(facility, MaxUint256);
      await facility.connect(holder).subscribe(i, (await facility.classAt(i)).terms.targetAssets);
    }
    await w.asset.connect(operator).approve(facility, MaxUint256);
    const tokens = await Promise.all(place.classTokens.map((token) => ethers.getContractAt("ClassToken", token)));
    await tokens[0]!.connect(w.alice).approve(markets, MaxUint256);
    const drawAssets = (await facility.escrowAssets()) - BigInt(Math.ceil(Number(deal.reserve.initial))) * unit;
    const draw = async () => {
      await time.increaseTo(fundedAt - 1);
      await facility.startFunding();
      await registry.connect(operator).offerLien(1, facility);
      await facility.connect(operator).draw(1, drawAssets);
      await facility.connect(operator).startPerforming();
      await facility.connect(operator).withdraw(operator);
    };
    return { facility, address: place.address, tokens, market: place.markets[0]!, fundedAt, drawAssets, draw };
  };

  const contracts = contractsAt(addresses, {
    provider: ethers.provider,
    call: w.call,
    getAddress: () => admin.getAddress(),
    estimateGas: (request: TransactionRequest) => admin.estimateGas(request),
    sendTransaction: (request: TransactionRequest) => admin.sendTransaction({ ...request, gasLimit: 12_000_000 }),
  } as ContractRunner);
  const start = () => startKeeper(contracts, deployment, { isWarden: true });
  let [keeper, renewedAt] = [start(), 0];

  /** Takes a turn of the keeper, and returns its verbs. */
  const turn = async () => (await keeper.run(BigInt(await time.latest()))).actions.map(({ verb }) => verb);

  /** Goes to a time, with fresh reports, curve and rating, and takes a turn. */
  const turnAt = async (timeAt: number) => {
    await w.reach(Math.floor((timeAt - w.startAt) / DAY));
    const nowAt = await time.latest();
    const word = BigInt.asUintN(192, BigInt(await ethers.provider.getStorage(w.telemetry, REPORTED_SLOT)));
    await w.connection.networkHelpers.setStorageAt(addresses.telemetry, REPORTED_SLOT, word | (BigInt(nowAt) << 192n));
    if (nowAt > renewedAt + 300 * DAY) {
      renewedAt = nowAt;
      const modelId = id("NVIDIA H200");
      await valuation.setCurve(modelId, nowAt, 400 * DAY, 0, [...(await valuation.curve(modelId)).residualBps]);
      await valuation.rate(w.lessee, { asOfAt: nowAt, maxAgeSec: 400 * DAY, lesseeBucket: 4 });
    }
    return await turn();
  };
  const pass = async (days: number) => turnAt((await time.latest()) + days * DAY);

  /** Months whose rent is in the lease's escrow before its invoice. */
  const months = async (from: number, until: number) => {
    for (let month = from; month < until; month++) {
      await leases.connect(w.lessee).prepay(1, await leases.rentAt(1, month));
      await turnAt(later(w.startAt, month + 1) + 5 * DAY);
    }
  };

  /** What `rackbond exit --yes` gives its verbs. `said` gets all that it prints. */
  const exitOf = async (signer: Signer, said: string[] = []): Promise<Exit> => {
    const request = ({ method, params }: { method: string; params?: unknown }) =>
      ethers.provider.send(method, params as []);
    const provider = new BrowserProvider({ request }, undefined, { cacheTimeout: -1 });
    return {
      ...(await openHolder(deployment, provider, await signer.getAddress())),
      async offer({ text, to, data }, effects = []) {
        said.push(text, ...effects);
        await signer.sendTransaction({ to, data });
        return true;
      },
      note: (text) => void said.push(text),
    };
  };

  /** Returns a function that goes back to now, with a new keeper. */
  const keep = async () => {
    const [snapshot, count] = [await w.mark(), places.length];
    return async () => {
      await snapshot.restore();
      [places.length, keeper, renewedAt] = [count, start(), 0];
    };
  };

  const whole = (assets: bigint) => Number(assets / unit);
  return { ...w, factory, markets, valuation, raise, turn, turnAt, pass, months, exitOf, keep, whole };
}

export type TwoDealsWorld = Awaited<ReturnType<typeof twoDealsWorld>>;
