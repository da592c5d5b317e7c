import type { HardhatEthersSigner } from "@nomicfoundation/hardhat-ethers/types";
import { id, SigningKey, computeAddress, type ContractRunner } from "ethers";

import type { Hex } from "../server/protocol/bytes.ts";
import { contractsAt, type Contracts } from "../server/protocol/contracts.ts";
import type { Addresses } from "../server/protocol/deployment.ts";
import { operatingFeeIndexOf } from "../server/model/deal/budget.ts";
import type { Deal } from "../server/model/dealFile.ts";
import type { Chain } from "./chain.ts";

/** Everybody in a simulated deal, each with an account of its own unless it is the operator in another role. */
export interface Parties {
  admin: HardhatEthersSigner;
  auditor: HardhatEthersSigner;
  operator: HardhatEthersSigner;
  sponsor: HardhatEthersSigner;
  kycProvider: HardhatEthersSigner;
  keeper: HardhatEthersSigner;
  /** Buys the lots that are auctioned. */
  buyer: HardhatEthersSigner;
  /** In the order of the deal's fees, leases and classes. The last holder has the residual class. */
  payees: HardhatEthersSigner[];
  lessees: HardhatEthersSigner[];
  holders: HardhatEthersSigner[];
  /** They publish the price of compute. */
  publishers: HardhatEthersSigner[];
  /** The holders of a new facility's classes. */
  newHolders: HardhatEthersSigner[];
  /** The security agent. */
  agent: HardhatEthersSigner;
}

/** The contracts on a chain, and those who use them. */
export interface System {
  chain: Chain;
  addresses: Addresses;
  parties: Parties;
  as: (party: HardhatEthersSigner) => Contracts;
  /** What the parties did since the last payment date, in words. */
  story: string[];
}

export function partiesOf(deal: Deal, signers: readonly HardhatEthersSigner[]): Parties {
  let next = 0;
  const one = () => signers[next++]!;
  const several = (count: number) => Array.from({ length: count }, one);
  const parties = {
    admin: one(),
    auditor: one(),
    operator: one(),
    sponsor: one(),
    kycProvider: one(),
    keeper: one(),
    buyer: one(),
    payees: several(deal.fees.length),
    lessees: several(deal.leases.length),
    holders: several(deal.classes.length + 1),
    publishers: several(3),
    newHolders: several(2),
    agent: one(),
  };
  const operatingIndex = operatingFeeIndexOf(deal);
  if (operatingIndex >= 0) parties.payees[operatingIndex] = parties.operator;
  if (deal.ownership !== "loan") return parties;
  // The borrower is its own sponsor, and holds the residual class.
  const { operator, holders, newHolders } = parties;
  return {
    ...parties,
    sponsor: operator,
    holders: holders.with(-1, operator),
    newHolders: newHolders.with(-1, operator),
  };
}

const ORACLES = 4;

/** The oracles' keys, sorted by address as the contract needs them. */
export function oracleKeys(): { key: Hex; address: string }[] {
  return Array.from({ length: ORACLES }, (_, index) => {
    const key = id(`rackbond/simulate/oracle${index}`) as Hex;
    return { key, address: computeAddress(new SigningKey(key).publicKey) };
  }).sort((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
}

/** Returns the contracts, connected to the party that calls them. */
export function speaking(addresses: Addresses): (party: ContractRunner) => Contracts {
  return (party) => contractsAt(addresses, party);
}
