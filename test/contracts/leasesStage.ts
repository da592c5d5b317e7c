import { network } from "hardhat";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import type { Addressable, Signer, TypedDataDomain, TypedDataField } from "ethers";
import { Leases__factory } from "../../types/factories/lease/Leases__factory.ts";
import type { Leases } from "../../types/lease/Leases.ts";
import { deployCode, quick } from "./quickDeploy.ts";
import { IS_MUTATED } from "./reusable.ts";

// The clock is fixed, so that tests do not depend on today. Leases start on the 31st, a day that many months lack.
export const { ethers, networkHelpers } = await network.create({
  override: { initialDate: "2030-01-10T08:00:00Z" },
});

const genesis = await networkHelpers.takeSnapshot();

export const at = (date: string): number => Date.parse(`${date}T00:00:00Z`) / 1000;
export const LOT_ID = 7n;
export const GPU_COUNT = 8;
export const BASE = 10_000_000_000n; // 10,000 a month, six decimals
export const DUE_SEC = 10 * 86_400;
/** The ends of the periods of a lease that starts on 31 January 2030. */
export const ENDS = ["2030-01-31", "2030-02-28", "2030-03-31", "2030-04-30"].map(at) as [
  number,
  number,
  number,
  number,
];

export type Terms = Omit<typeof NO_CLAUSES, "sla"> & {
  sla: { availabilityBps: number | bigint; creditBps: number | bigint }[];
  lotId: bigint;
  lessee: string;
  payee: string;
  asset: string;
  pricing: number;
  startAt: number;
  periodCount: number;
  baseRentAssets: bigint;
  gpuHourRateAssets: bigint;
  documentHash: string;
  salt: string;
};

/** Every clause that a take-or-pay lease of three periods may have. */
export const FULL_CLAUSES = {
  efficiency: { metric: 1n, targetUnits: 13_000n, sharedBps: 5000n, maxBps: 1000n, kWhRateAssets: 80_000n },
  payment: {
    dueSec: BigInt(DUE_SEC),
    lateFeeBps: 1800n,
    cureSec: 432_000n,
    prepaidMonthCount: 1n,
    depositAssets: BASE,
  },
  exit: {
    minPeriodCount: 1n,
    noticeSec: 259_200n,
    renewalPeriodCount: 2n,
    renewalRentBps: 9500n,
    terminationFeeAssets: BASE / 4n,
    purchaseAssets: 50n * BASE,
  },
  lesseeBucket: 2n,
  countries: ["0x4445"],
} satisfies Partial<Terms>;

/** The clauses of an index-linked lease: 90 % of the index, between 5 and 9 units a GPU-hour. */
export const LINKED_CLAUSES = {
  pricing: 2,
  baseRentAssets: 0n,
  index: {
    source: "0x00000000000000000000000000000000000000A1",
    participationBps: 9000n,
    floorAssets: 5n,
    capAssets: 9n,
  },
} satisfies Partial<Terms>;

export type Counters = {
  gpuCount?: number;
  available?: number;
  allocated?: number;
  curtailed?: number;
  itEnergyWh?: number;
  facilityEnergyWh?: number;
};

type AbiField = { name: string; type: string; internalType: string; components?: readonly AbiField[] };

const structName = (internalType: string): string => internalType.replace(/^struct \w+\./, "").replace("[]", "");

/** Derives a struct's EIP-712 types from the ABI. */
function typesOf(struct: AbiField): Record<string, TypedDataField[]> {
  const fields = struct.components ?? [];
  const nested = fields.filter(({ components }) => components !== undefined);
  const types: Record<string, TypedDataField[]> = {
    [structName(struct.internalType)]: fields.map(({ name, type, internalType, components }) => ({
      name,
      type: components === undefined ? type : internalType.replace(/^struct \w+\./, ""),
    })),
  };
  return Object.assign(types, ...nested.map(typesOf)) as Record<string, TypedDataField[]>;
}

const openAbi = Leases__factory.abi.find((entry) => entry.type === "function" && entry.name === "open");
export const TERMS_TYPES = typesOf((openAbi as unknown as { inputs: [AbiField] }).inputs[0]);

export interface RentStep {
  fromPeriodIndex: number;
  rentBps: number;
}

export const STEPPED_TYPES = {
  ...TERMS_TYPES,
  SteppedTerms: [
    { name: "terms", type: "Terms" },
    { name: "steps", type: "RentStep[]" },
  ],
  RentStep: [
    { name: "fromPeriodIndex", type: "uint8" },
    { name: "rentBps", type: "uint16" },
  ],
};

export async function domainOf(leases: Leases): Promise<TypedDataDomain> {
  const { name, version, chainId, verifyingContract } = await leases.eip712Domain();
  return { name, version, chainId, verifyingContract };
}

/** Deploys the leases and the libraries that they link to. */
export async function deployLeases(registry: Addressable, telemetry: Addressable, chain = ethers): Promise<Leases> {
  const libraries = {
    Invoice: await deployCode(chain, "Invoice"),
    LeaseEnds: await deployCode(chain, "LeaseEnds"),
    Opening: await deployCode(chain, "Opening"),
    LeaseTerms: await deployCode(chain, "LeaseTerms"),
  };
  return quick(chain).deployContract("Leases", [registry, telemetry], { libraries });
}

async function deployOverMocks() {
  await genesis.restore();
  const { deployContract } = quick(ethers);
  const lots = await deployContract("MockLots");
  const meters = await deployContract("MockMeters");
  const coin = await deployContract("MockCoin", [6]);
  const leases = await deployLeases(lots, meters);
  return { lots, meters, coin, leases, start: await networkHelpers.takeSnapshot() };
}
let deployed: ReturnType<typeof deployOverMocks> | undefined;

/**
 * Takes the chain back to the leases over mocks, with one lot of 8 GPUs. The payee holds the lot's lien; the lessee and
 * the stranger have money and have approved the leases.
 */
export async function stage() {
  if (deployed === undefined || IS_MUTATED) deployed = deployOverMocks();
  const { lots, meters, coin, leases, start } = await deployed;
  await start.restore();
  const [operator, lessee, payee, stranger] = await ethers.getSigners();
  if (!operator || !lessee || !payee || !stranger) throw new Error("the chain has too few accounts");
  const addLot = (lotId: bigint, owner: Addressable = operator) =>
    lots.setLot(lotId, {
      siteId: 1,
      operator: owner,
      gpuCount: GPU_COUNT,
      tdpW: 700,
      modelId: ethers.ZeroHash,
      costAssets: 0,
      commissionedAt: 0,
      identityRoot: ethers.ZeroHash,
    });
  await addLot(LOT_ID);
  await lots.connect(payee).takeLien(LOT_ID);
  for (const account of [lessee, stranger]) {
    await coin.mint(account, 100n * BASE);
    await coin.connect(account).approve(leases, ethers.MaxUint256);
  }
  const terms: Terms = {
    ...NO_CLAUSES,
    lotId: LOT_ID,
    lessee: lessee.address,
    payee: payee.address,
    asset: await coin.getAddress(),
    pricing: 0,
    startAt: ENDS[0],
    periodCount: 3,
    baseRentAssets: BASE,
    gpuHourRateAssets: 0n,
    payment: { ...NO_CLAUSES.payment, dueSec: BigInt(DUE_SEC) },
    sla: [
      { availabilityBps: 9900, creditBps: 1000 },
      { availabilityBps: 9500, creditBps: 2500 },
    ],
    documentHash: ethers.id("contract"),
    salt: ethers.id("salt"),
  };
  const sign = async (signed: Terms, signer: Signer = lessee, domain: TypedDataDomain = {}) =>
    signer.signTypedData({ ...(await domainOf(leases)), ...domain }, TERMS_TYPES, signed);
  const open = async (changed: Partial<Terms> = {}) => {
    const changedTerms = { ...terms, ...changed };
    return leases.connect(operator).open(changedTerms, await sign(changedTerms));
  };
  const record = (time: number, counters: Counters = {}, lotId = LOT_ID) =>
    meters.record(lotId, time / 3600 - 1, {
      gpuCount: counters.gpuCount ?? GPU_COUNT,
      reportingCount: GPU_COUNT,
      availableGpuSec: counters.available ?? 0,
      allocatedGpuSec: counters.allocated ?? 0,
      smActiveGpuSec: 0,
      gpuEnergyWh: 0,
      itEnergyWh: counters.itEnergyWh ?? 0,
      facilityEnergyWh: counters.facilityEnergyWh ?? 0,
      cfeMatchedWh: 0,
      waterMl: 0,
      emissionsGCO2e: 0,
      curtailedGpuSec: counters.curtailed ?? 0,
      workUnits: 0,
    });
  return { operator, lessee, payee, stranger, lots, meters, coin, leases, terms, addLot, sign, open, record };
}

/** The stage with lease 1 open and a meter at every period's end. All GPU time was delivered and allocated. */
export async function leasedStage(changed: Partial<Terms> = {}) {
  const world = await stage();
  await world.open(changed);
  for (const end of ENDS) await world.record(end, whole(end));
  return world;
}

export type World = Awaited<ReturnType<typeof leasedStage>>;

/** The counters at a time, if all GPU time since the lease's start was delivered and allocated. */
export function whole(time: number): Counters {
  const gpuSec = GPU_COUNT * (time - ENDS[0]);
  return { available: gpuSec, allocated: gpuSec };
}

/** Everything the ledger says about lease 1 and its payee. */
export async function ledger({ leases, coin, payee, lessee }: World) {
  const { status } = await leases.lease(1);
  return {
    settledCount: Number(status.settledCount),
    prepaid: status.prepaidAssets,
    deposit: status.depositAssets,
    owed: status.owedAssets,
    receivable: await leases.receivableAssets(payee, coin),
    collectable: await leases.collectableAssets(payee, coin),
    refundable: await leases.collectableAssets(lessee, coin),
    held: await coin.balanceOf(leases),
  };
}

export const EMPTY = {
  settledCount: 0,
  prepaid: 0n,
  deposit: 0n,
  owed: 0n,
  receivable: 0n,
  collectable: 0n,
  refundable: 0n,
  held: 0n,
};

/** Tells the leases a factory that created the payee. */
export async function withFactory<Stage extends Pick<World, "leases" | "payee">>(world: Stage) {
  const factory = await quick(ethers).deployContract("MockFactory");
  await factory.add(world.payee);
  await world.leases.setFactory(factory);
  return { ...world, factory };
}

/** Settles the first `count` periods, and leaves the clock at the end of the last one. */
export async function settled(count: number, changed: Partial<Terms> = {}): Promise<World> {
  const world = await leasedStage(changed);
  await networkHelpers.time.increaseTo(ENDS[count]!);
  for (let periodIndex = 0; periodIndex < count; periodIndex++) await world.leases.settle(1, periodIndex);
  return world;
}
