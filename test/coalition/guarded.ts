import type { Builder } from "../../server/deploy/builder.ts";
import { buildSystem } from "../../server/deploy/deploy.ts";
import { HOUR } from "../contracts/capitalStage.ts";
import { placeOf } from "./chain/contracts.ts";
import { equip, openChain } from "./system.ts";

// A guarded deployment, made by the product's own steps with its parameters. The token and
// the telemetry are the game's mocks. The deployer keeps every office, and no player has one.

export async function deployGuarded() {
  const chain = await openChain();
  const { ethers, clock, contracts, admin } = chain;
  const asset = await ethers.deployContract("MockCoin", [6]);
  const meters = await ethers.deployContract("MockMeters");
  const codeOf = (address: string) => clock.request<string>("eth_getCode", [address, "latest"]);
  const setTelemetry = (code: string) => clock.request("hardhat_setCode", [placeOf(meters), code]);
  const mockCode = await codeOf(placeOf(meters));
  const builder: Builder = {
    deployer: admin.address,
    async place(name, creation) {
      const address = await contracts.place((await creation).data);
      if (name !== "telemetry") return address;
      // Later constructors read the real telemetry's time limits, so the mock has its code until they have run.
      await setTelemetry(await codeOf(address));
      return placeOf(meters);
    },
    async call(name, to, data) {
      if (to === placeOf(meters)) return;
      const { status } = await clock.send(admin.address, to, data);
      if (status !== "0x1") throw new Error(`The deployment's step "${name}" was refused.`);
    },
  };
  const addresses = await buildSystem(builder, {
    guarded: true,
    asset: placeOf(asset),
    auditor: admin.address,
    oracles: [admin.address],
    startEpoch: BigInt(clock.now() / HOUR),
  });
  await setTelemetry(mockCode);
  const core = await equip(chain, {
    authority: addresses.authority,
    asset,
    meters,
    gate: await ethers.getContractAt("Gate", addresses.gate),
    registry: await ethers.getContractAt("Registry", addresses.registry),
    leases: await ethers.getContractAt("Leases", addresses.leases),
    valuation: await ethers.getContractAt("Valuation", addresses.valuation),
    facilities: await ethers.getContractAt("Facilities", addresses.facilities),
  });
  const modules = {
    addresses,
    manager: await ethers.getContractAt("Authority", addresses.authority),
    bonds: await ethers.getContractAt("Bonds", addresses.bonds),
    markets: await ethers.getContractAt("Markets", addresses.markets),
  };
  return { core, modules };
}

/** The contracts that only a guarded stage has. */
export type Modules = Awaited<ReturnType<typeof deployGuarded>>["modules"];
