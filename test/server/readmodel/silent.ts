import { id, ZeroHash } from "ethers";

import type { Contracts } from "../../../server/protocol/contracts.ts";
import type { ReadModelOptions } from "../../../server/readmodel/readmodel.ts";
import type { Files } from "../../../server/store/files.ts";

const LOT_VALUE = "LotValue";

/** Contracts of a read model that is made of events alone: every token has six decimals, every facility is of today. */
export const silentContracts = {
  valuation: { lotValue: () => Promise.resolve(LOT_VALUE) },
  classToken: () => ({ decimals: () => Promise.resolve(6n), symbol: () => Promise.resolve("USDX") }),
  facility: (address: string) => ({
    lettingRules: () => Promise.resolve({}),
    getAddress: () => Promise.resolve(address),
    runner: { call: () => Promise.resolve(ZeroHash) },
  }),
} as unknown as Contracts;

const noChain = () => Promise.reject(new Error("no chain"));
const send = (_method: string, params: unknown) =>
  String(params).startsWith(LOT_VALUE) ? Promise.resolve(id("minEvidenceClass()")) : noChain();

/** All that such a read model needs beside its store and its deployment: no chain, no files and no nodes. */
export const silentParts: Omit<ReadModelOptions, "store" | "deployment"> = {
  follower: { isCurrent: () => true, version: () => 0, afterEach: () => undefined },
  provider: { send, call: noChain },
  files: {
    find: () => Promise.resolve(undefined),
    has: () => Promise.resolve(false),
    stampOf: () => Promise.resolve(undefined),
  } as unknown as Files,
  registry: { at: () => Promise.resolve({ lots: new Map(), nodes: new Map() }) },
  proofs: { indexOf: () => Promise.resolve(undefined) },
  contractsAfter: () => silentContracts,
};
