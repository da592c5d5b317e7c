import { id } from "ethers";

import type { Call } from "../../server/actions/action.ts";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import type { Hex } from "../../server/protocol/bytes.ts";
import { nodeKeyHash } from "../../server/protocol/telemetry/identity.ts";
import { namedIdentityRoot } from "../../server/protocol/telemetry/identityTree.ts";

// The calls that fill a registry with hundreds of lots.

const MODEL = "NVIDIA H100 test";
/** The generator of P-256. */
const POINT: { x: Hex; y: Hex } = {
  x: "0x6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296",
  y: "0x4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5",
};

/** What an auditor has who compared a lot with its boards. */
export function inventoryOf(lot: number, boardCount = 1) {
  const boards = lotsOf(1, boardCount).map((place) => ({ name: String(place * 1_000_000 + lot), nodeId: 1n }));
  const identityRoot = namedIdentityRoot(boards, () => nodeKeyHash(POINT.x, POINT.y));
  const listed = boards.map(({ name }, index) => ({ line: index + 1, names: [name] }));
  return { lotId: BigInt(lot), boards, identityRoot, listed, dayCount: 365n };
}

export function registryCalls({ addresses }: Pick<Deployment, "addresses">) {
  const code = INTERFACES.registry;
  const call = (data: string): Call => ({ to: addresses.registry, data });
  return {
    /** For the administrator, who then is the operator too. */
    opening: [
      call(code.encodeFunctionData("addModel", [MODEL, 700])),
      call(code.encodeFunctionData("registerSite", ["0x5553", id("ERCOT")])),
      call(code.encodeFunctionData("registerNodes", [1, [POINT]])),
    ],
    register: (lot: number, gpuCount = 1n, { identityRoot } = inventoryOf(lot)) =>
      call(code.encodeFunctionData("registerLot", [1, id(MODEL), gpuCount, 1e12, 1, identityRoot])),
    attest: (lot: number) => call(code.encodeFunctionData("attest", [lot, 1, 2n ** 32n, id("inventory")])),
  };
}

/** The numbers from `first` to `last`. */
export const lotsOf = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, i) => first + i);
