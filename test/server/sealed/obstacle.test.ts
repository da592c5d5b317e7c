import { expect } from "chai";
import { ContractFactory, getCreateAddress, makeError, type Provider } from "ethers";

import { sealingObstacle } from "../../../server/chain/sealing.ts";
import { contractsAt, deployed, send } from "../../../server/protocol/contracts.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import older from "../../vectors/olderFaults.json" with { type: "json" };
import { startDeployed } from "../../worlds/deployed.ts";
import { deployRelease, readRelease } from "../../worlds/older.ts";

const [SLASHER, HALTER] = [2n, 3n];

describe("the obstacle to sealed readings", () => {
  let site: Awaited<ReturnType<typeof startDeployed>>;
  let addresses: Addresses;
  const admin = () => site.cast.admin.connect(site.provider);
  const obstacleOf = (faults: string) => sealingObstacle(site.provider, { addresses: { ...addresses, faults } });
  const create = async (code: string, inputs: string, ...args: string[]) =>
    await deployed(new ContractFactory([`constructor(${inputs})`], code, admin()).deploy(...args));

  before(async () => {
    site = await startDeployed();
    const { auditor, oracles } = site.cast;
    const startEpoch = BigInt(Math.floor((await site.provider.getBlock("latest"))!.timestamp / 3600));
    const options = { auditor: auditor.address, oracles: oracles.map(({ address }) => address), startEpoch };
    ({ addresses } = await deployRelease("0.10.0", admin(), options));
  });
  after(() => site.stop());

  it("is none on a new deployment, although its Faults lacks the function that marked the capable ones", async () => {
    expect(await sealingObstacle(site.provider, site.deployment)).to.equal(undefined);
  });

  it("is none on a deployment of 0.10.0", async () => expect(await obstacleOf(addresses.faults)).to.equal(undefined));

  it("is a Faults of an early release, for as long as it has a role", async () => {
    const { telemetry, registry, bonds } = addresses;
    const early = await (
      await create(older.bytecode, "address,address,address", telemetry, registry, bonds)
    ).getAddress();
    expect(await obstacleOf(early)).to.include("does not know sealed readings");
    expect(await obstacleOf(site.cast.auditor.address)).to.include("does not exist");

    const creator = await create(readRelease("0.10.0").code["NextFaults"]!, "address", early);
    const next = getCreateAddress({ from: await creator.getAddress(), nonce: 1 });
    expect(await obstacleOf(next)).to.include("lacks the role");
    const manager = contractsAt(addresses, admin()).authority;
    for (const account of [early, next])
      for (const roleId of [SLASHER, HALTER]) await send(manager.grantRole(roleId, account, 0));
    for (const roleId of [SLASHER, HALTER]) {
      expect(await obstacleOf(next)).to.include("is still granted");
      await send(manager.revokeRole(roleId, early));
    }
    expect(await obstacleOf(next)).to.equal(undefined);
  });

  it("takes no failure of the node for an answer", async () => {
    const limited = makeError("rate limit", "CALL_EXCEPTION", { data: null } as never);
    const provider = { getCode: () => Promise.resolve("0x01"), call: () => Promise.reject(limited) };
    const thrown = await sealingObstacle(provider as unknown as Provider, { addresses }).catch(
      (error: unknown) => error,
    );
    expect(thrown).to.equal(limited);
  });
});
