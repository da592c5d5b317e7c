import { dataSlice, getAddress, id, toQuantity } from "ethers";
import { network } from "hardhat";
import type { Facilities, Gate, Leases, MockCoin, MockMeters, Registry, Valuation } from "../../types/index.ts";
import { DAY, HOUR } from "../contracts/capitalStage.ts";
import { deployIndex, deployValuation, POINTS_BPS, type Ethers, type Signer } from "../contracts/capitalValues.ts";
import { accessManager, at, CREDENTIAL, FOREVER, US } from "../contracts/facilityWorld.ts";
import { MODEL } from "../contracts/reports.ts";
import { Chain } from "./chain/chain.ts";
import { Contracts, placeOf } from "./chain/contracts.ts";

// Deploys the contracts that facilities need, on a chain of their own. All are real except two mocks: the telemetry,
// whose meters follow the game's record of the hardware, and the settlement token.

const START_AT = at("2026-12-01T01:00:00Z");
/** A model for which the risk officer has set no curve. */
export const OTHER_MODEL = "UNKNOWN-1";

/** Starts a chain without contracts. */
export async function openChain() {
  const connection = await network.create({
    override: {
      initialDate: "2026-12-01T00:00:00Z",
      allowBlocksWithSameTimestamp: true,
      blockGasLimit: 4_000_000_000,
      throwOnCallFailures: false,
      throwOnTransactionFailures: false,
    },
  });
  const signers = await connection.ethers.getSigners();
  const [admin, provider, agent] = [signers[0]!, signers[9]!, signers[15]!];
  const clock = new Chain(connection.ethers.provider, START_AT);
  const contracts = new Contracts(clock, admin.address);
  for (const signer of signers) contracts.quicken(signer);
  const ethers = {
    ...connection.ethers,
    deployContract: (name: string, args?: unknown[]) => contracts.deploy(name, args),
    getContractAt: (name: string, address: string) => contracts.at(name, address),
  } as unknown as Ethers;
  return { ethers, clock, contracts, libraries: contracts.libraries, signers, admin, provider, agent };
}

export async function deploySystem() {
  const chain = await openChain();
  const { ethers, clock, contracts, signers, admin } = chain;
  const authority = await contracts.place(accessManager.bytecode + admin.address.slice(2).padStart(64, "0"));
  const gate = await ethers.deployContract("Gate", [authority, 1]);
  const asset = await ethers.deployContract("MockCoin", [6]);
  const registry = await ethers.deployContract("Registry", [authority]);
  const meters = await ethers.deployContract("MockMeters");
  const leases = await ethers.deployContract("Leases", [registry, meters]);
  const { index, fix } = await deployIndex(ethers, authority, signers.slice(10, 13));
  const valuation = await deployValuation(ethers, { authority, registry, telemetry: meters, leases, index });
  const code = [await ethers.deployContract("Facility"), await ethers.deployContract("ClassToken")];
  const facilities = await ethers.deployContract("Facilities", [authority, ...code]);
  await leases.setFactory(facilities);
  const deployed = { authority, gate, asset, registry, meters, leases, valuation, facilities };
  const core = await equip(chain, deployed);
  const referenceDayAt = core.today() - DAY;
  return {
    ...core,
    index,
    /** Sets the depreciation curve for 400 days. */
    setCurve: () => valuation.setCurve(id(MODEL), clock.now(), 400 * DAY, referenceDayAt, POINTS_BPS),
    fixYesterday: (cents: number) => fix(core.today() - DAY, [cents, cents, cents]),
  };
}

interface Deployed {
  readonly authority: string;
  readonly gate: Gate;
  readonly asset: MockCoin;
  readonly registry: Registry;
  readonly meters: MockMeters;
  readonly leases: Leases;
  readonly valuation: Valuation;
  readonly facilities: Facilities;
}

/** Lists a provider of credentials and the GPU models, and adds what every stage does with its contracts. */
export async function equip(chain: Awaited<ReturnType<typeof openChain>>, deployed: Deployed) {
  const { ethers, clock, provider } = chain;
  const { gate, registry, meters, valuation, facilities } = deployed;
  await gate.listProvider(provider.address, true);
  for (const model of [MODEL, OTHER_MODEL]) await registry.addModel(model, 700);

  const today = () => clock.now() - (clock.now() % DAY);
  const { chainId } = await ethers.provider.getNetwork();
  let issuedAt = at("2026-11-01");
  const verbs = {
    today,
    admit: async (holder: string, expiresAt = FOREVER, place = gate) => {
      const domain = { name: "Rackbond Gate", version: "1", chainId, verifyingContract: placeOf(place) };
      const credential = {
        holder,
        provider: provider.address,
        country: US,
        category: 1,
        issuedAt: ++issuedAt,
        expiresAt,
      };
      await place.present(credential, await provider.signTypedData(domain, CREDENTIAL, credential));
    },
    /** An account without a key, for somebody who signs nothing but transactions. */
    account: async (name: string): Promise<Signer> => {
      const signer = await ethers.getImpersonatedSigner(dataSlice(id(name), 12));
      await clock.request("hardhat_setBalance", [signer.address, toQuantity(10n ** 24n)]);
      return signer;
    },
    /** The facility that was created last. Only the event tells its address, which a stranger can move. */
    newestFacility: () => {
      const { topicHash } = facilities.interface.getEvent("FacilityCreated");
      const { topics } = clock.logs.findLast((log) => log.topics[0] === topicHash)!;
      return ethers.getContractAt("Facility", getAddress(dataSlice(topics[1]!, 12)));
    },
    /** Marks the telemetry as reported up to the last full hour. */
    report: async () => {
      const hourAt = clock.now() - (clock.now() % HOUR);
      if ((await meters.reportedUntilAt()) < hourAt) await meters.setReportedUntil(hourAt);
    },
    rate: (lessee: string) => valuation.rate(lessee, { asOfAt: clock.now(), maxAgeSec: 300 * DAY, lesseeBucket: 1 }),
  };
  return { ...chain, ...deployed, ...verbs };
}

/** What a plain and a guarded system have in common. */
export type Core = Awaited<ReturnType<typeof equip>>;
export type System = Awaited<ReturnType<typeof deploySystem>>;
