import type { Contracts } from "../../../server/protocol/contracts.ts";

/** Contracts of a read model that is made of events alone: every token has six decimals, every facility is of today. */
export const silentContracts = {
  classToken: () => ({ decimals: () => Promise.resolve(6n), symbol: () => Promise.resolve("USDX") }),
  facility: () => ({ lettingRules: () => Promise.resolve({}) }),
} as unknown as Contracts;
