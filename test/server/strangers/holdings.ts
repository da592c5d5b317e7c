import {
  AbiCoder,
  MaxUint256,
  TypedDataEncoder,
  Wallet,
  ZeroHash,
  concat,
  id,
  keccak256,
  toBeHex,
  zeroPadBytes,
  type TypedDataField,
} from "ethers";

import { FastSigningKey } from "../../../server/base/secp256k1.ts";
import { contractsAt, type ContractName } from "../../../server/protocol/contracts.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { TERMS } from "../../../server/protocol/leaseTerms.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import { presentCredential } from "../../../world/seed.ts";
import { START_AT, type RunningWorld } from "../../worlds/withProgram.ts";
import { ACCOMPLICE, STRANGER, type Sender } from "./stranger.ts";

// What the stranger owns, so that contracts accept its calls: money, a credential, shares, sites, lots, leases and series.

export const USD = 10n ** 6n;
export const [HOUR_SEC, DAY_SEC] = [3_600, 86_400];
export const MAX_U32 = 2n ** 32n - 1n;
export const MAX_U64 = 2n ** 64n - 1n;
export const MAX_U72 = 2n ** 72n - 1n;
export const MAX_U128 = 2n ** 128n - 1n;
/** What the stranger has before each call. It is more than exists of any stablecoin. */
const WEALTH_ASSETS = 10n ** 12n * USD;
const LOT_SERIES_COUNT = 16;
const COIN = TestStable__factory.createInterface();

/** Code that gives this answer to every call. */
const answering = (data: string) => {
  const size = toBeHex((data.length - 2) / 2, 1);
  return concat(["0x60", size, "0x600c60003960", size, "0x6000f3", data]);
};
const ODD_TOKENS = Object.entries({
  "an account without code": "0x",
  "a token whose every answer is the largest number": answering(toBeHex(MaxUint256)),
  "a token whose every answer is one": answering(toBeHex(1, 32)),
  "a token whose symbol is not UTF-8": answering(concat([toBeHex(32, 32), toBeHex(1, 32), zeroPadBytes("0xff", 32)])),
}).map(([name, code]) => ({ address: new Wallet(id(name)).address, code }));

export type Holdings = Awaited<ReturnType<typeof openHoldings>>;

export async function openHoldings(world: RunningWorld, sender: Sender) {
  const { deployment, cast, provider } = world;
  const { addresses } = deployment;
  const { prepare } = sender;
  const contracts = contractsAt(addresses, provider);
  const facility = deployment.facilities[0]!;
  const { modelId } = await contracts.registry.lot(1);
  const me = STRANGER.address;
  let uniqueCount = 0;
  const unique = () => id(`unique ${++uniqueCount}`);

  // The token is an ERC-20 of OpenZeppelin, whose first slot has the balances.
  const refill = async () => {
    for (const { address } of [STRANGER, ACCOMPLICE]) {
      const slot = keccak256(AbiCoder.defaultAbiCoder().encode(["address", "uint256"], [address, 0]));
      await sender.demand("anvil_setStorageAt", [addresses.asset, slot, toBeHex(WEALTH_ASSETS, 32)]);
    }
  };
  await refill();
  for (const { address, code } of ODD_TOKENS) await sender.demand("anvil_setCode", [address, code]);
  const spenders = ["leases", "bonds", "disputes", "compute", "power", "markets", "exchange"] as const;
  const admin = contractsAt(addresses, cast.admin.connect(provider));
  for (const { address: from } of [STRANGER, ACCOMPLICE]) {
    for (const name of spenders) {
      const data = COIN.encodeFunctionData("approve", [addresses[name]!, MaxUint256]);
      await sender.transact({ from, to: addresses.asset, data });
    }
    await presentCredential({ cast }, admin, from, START_AT - 3 * DAY_SEC);
    for (const name of ["markets", "exchange"] as const)
      await prepare("classToken.approve", [addresses[name], MaxUint256], from);
  }

  const domains = new Map<string, string>();
  const keys = new Map([STRANGER, ACCOMPLICE].map((one) => [one.address, new FastSigningKey(one.privateKey)]));
  const signerOf = (name: ContractName, types: object) => {
    const encoder = TypedDataEncoder.from(types as Record<string, TypedDataField[]>);
    return (value: object, signer = me) =>
      keys.get(signer)!.sign(keccak256(concat(["0x1901", domains.get(name)!, encoder.hash(value)])));
  };
  const { leases, exchange } = contracts;
  const classToken = contracts.classToken(facility.classTokens[0]!);
  for (const [name, contract] of Object.entries({ leases, exchange, classToken }))
    domains.set(name, TypedDataEncoder.hashDomain(domainOf(await contract.eip712Domain())));
  const signTerms = signerOf("leases", TERMS.types);

  const newSite = () => prepare("registry.registerSite", ["0x5a5a", toBeHex(MaxUint256)]);
  const siteId = await newSite();
  const newLot = (gpuCount = MAX_U32, commissionedAt = MAX_U64, root = unique()) =>
    prepare("registry.registerLot", [siteId, modelId, gpuCount, MaxUint256, commissionedAt, root]);
  /** The auditor is careless: only the number of GPUs is one that a report can have. */
  const newAttestedLot = async (gpuCount = 128n, commissionedAt = MAX_U64, root = unique()) => {
    const lotId = await newLot(gpuCount, commissionedAt, root);
    await prepare("registry.attest", [lotId, 4, MAX_U64, id("inventory")], cast.auditor.address);
    return lotId;
  };

  const leaseTerms = (lotId: bigint, change: object = {}) => ({
    ...NO_CLAUSES,
    lotId,
    lessee: me,
    payee: me,
    asset: addresses.asset,
    pricing: 0,
    startAt: START_AT,
    periodCount: 12,
    baseRentAssets: MAX_U128,
    gpuHourRateAssets: 0n,
    exit: { ...NO_CLAUSES.exit, terminationFeeAssets: MAX_U128 },
    countries: ["0x5a5a", "0x0000", "0xffff"],
    documentHash: ZeroHash,
    salt: unique(),
    ...change,
  });
  const newLease = async (change: object = {}, lot?: bigint) => {
    const terms = leaseTerms(lot ?? (await newLot()), change);
    return { lotId: terms.lotId, leaseId: await prepare("leases.open", [terms, signTerms(terms).serialized]) };
  };

  const seriesTerms = (lotId: bigint, change: object = {}) => ({
    lotId,
    seller: me,
    firstDeviceIndex: 0,
    gpuCount: 8,
    fromAt: START_AT,
    untilAt: START_AT + 4 * DAY_SEC,
    country: "0x5a5a",
    minEvidenceClass: 1,
    interconnect: 0,
    modelId,
    asset: addresses.asset,
    service: {
      availabilityBps: 9_900,
      flexibilityBps: 1_000,
      refundCapBps: 20_000,
      penaltyBps: 1_000,
      noticeSec: HOUR_SEC,
      maintenanceCount: 1,
      maintenanceSec: 3 * DAY_SEC,
    },
    pricing: { startAssets: 2n * USD, capAssets: MAX_U72, targetBps: 5_000, stepBps: 0 },
    forward: { gpuCount: 0, closesAt: 0 },
    ...change,
  });
  const floor = { minAssets: USD, centsPerMWh: Array<number>(24).fill(0) };
  /** Nobody is asked at this address, because it is no name of a host. */
  const bastion = { endpoint: "no host", hostKey: "no key", daemon: ACCOMPLICE.address };
  const hosting = { hostGpuCount: 1, hasBuyerList: true, bastion, buyers: [me, ACCOMPLICE.address] };
  const bondAssets = WEALTH_ASSETS / 2n;
  let [seriesLotId, seriesCount] = [0n, 0];
  const newSeries = async (change: object = {}, isHosted = false) => {
    const place = seriesCount++ % LOT_SERIES_COUNT;
    if (place === 0) seriesLotId = await newAttestedLot();
    const args = [seriesTerms(seriesLotId, { firstDeviceIndex: 8 * place, ...change }), floor, bondAssets];
    return await (isHosted ? prepare("compute.issueHosted", [...args, hosting]) : prepare("compute.issue", args));
  };

  return {
    ...sender,
    world,
    contracts,
    facility,
    modelId,
    siteId,
    floor,
    bastion,
    hosting,
    bondAssets,
    oddTokens: ODD_TOKENS.map(({ address }) => address),
    nowAt: async () => (await provider.getBlock("latest"))!.timestamp,
    refill,
    unique,
    signerOf,
    signTerms,
    newSite,
    newLot,
    newAttestedLot,
    leaseTerms,
    newLease,
    seriesTerms,
    newSeries,
  };
}
