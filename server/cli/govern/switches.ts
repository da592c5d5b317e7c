import type { Switches } from "../../protocol/modules.ts";
import { holdersOf, type Governance, type Holder } from "./authority.ts";

/** The modules' switches as a node has them. Events are searched only if a permit has a role. */
export function switchesOf(governance: Governance): Switches {
  const { contracts } = governance;
  let holders: Holder[] | undefined;
  return {
    mayHoldShares: async (contract) => (await contracts.gate.holderOf(contract)).listed,
    roleOf: (contract, selector) => contracts.authority.getTargetFunctionRole(contract, selector),
    async membersOf(roleId) {
      holders ??= await holdersOf(governance);
      return holders.filter((one) => one.roleId === roleId).map(({ account }) => account);
    },
  };
}
