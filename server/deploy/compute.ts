import { VoidSigner, ZeroAddress } from "ethers";

import { Allocations__factory } from "../../types/factories/compute/Allocations__factory.ts";
import { CallAuction__factory } from "../../types/factories/compute/CallAuction__factory.ts";
import { ComputeMarket__factory } from "../../types/factories/compute/ComputeMarket__factory.ts";
import { Delivery__factory } from "../../types/factories/compute/Delivery.sol/Delivery__factory.ts";
import { Hosts__factory } from "../../types/factories/compute/Hosts__factory.ts";
import { Issuance__factory } from "../../types/factories/compute/Issuance.sol/Issuance__factory.ts";
import { Metadata__factory } from "../../types/factories/compute/Metadata.sol/Metadata__factory.ts";
import { Notices__factory } from "../../types/factories/compute/Notices__factory.ts";
import { Proofs__factory } from "../../types/factories/compute/Proofs.sol/Proofs__factory.ts";
import { Refunds__factory } from "../../types/factories/compute/Refunds__factory.ts";
import { Resale__factory } from "../../types/factories/compute/Resale__factory.ts";
import { Spot__factory } from "../../types/factories/compute/Spot__factory.ts";
import { Stops__factory } from "../../types/factories/compute/Stops__factory.ts";
import type { Addresses } from "../protocol/deployment.ts";
import type { Builder } from "./builder.ts";

const LIBRARIES = {
  Allocations: Allocations__factory,
  CallAuction: CallAuction__factory,
  Delivery: Delivery__factory,
  Hosts: Hosts__factory,
  Issuance: Issuance__factory,
  Metadata: Metadata__factory,
  Notices: Notices__factory,
  Proofs: Proofs__factory,
  Refunds: Refunds__factory,
  Resale: Resale__factory,
  Spot: Spot__factory,
  Stops: Stops__factory,
};

type Links = Parameters<typeof ComputeMarket__factory.linkBytecode>[0];
type Dependencies = Pick<Addresses, "asset" | "registry" | "telemetry" | "leases" | "computeIndex">;

/** Deploys the compute market with its libraries, and returns its address. */
export async function placeCompute(builder: Builder, dependencies: Dependencies): Promise<string> {
  const { asset, registry, telemetry, leases, computeIndex } = dependencies;
  const nobody = new VoidSigner(ZeroAddress);
  const links = {} as Links;
  for (const [name, { bytecode }] of Object.entries(LIBRARIES)) {
    const address = await builder.place(name, Promise.resolve({ data: bytecode }));
    links[`project/contracts/compute/${name}.sol:${name}` as keyof Links] = address;
  }
  const market = new ComputeMarket__factory(links, nobody);
  return await builder.place("compute", market.getDeployTransaction(asset, registry, telemetry, leases, computeIndex));
}
