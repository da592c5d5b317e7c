/** The chains of anvil, Hardhat and Ganache. They have one node, which answers any number of requests. */
const LOCAL_CHAIN_IDS = [31_337, 1_337];

/** Whether this is a developer's local chain. Only such a chain ever becomes shorter. */
export function isLocalChain(chainId: number): boolean {
  return LOCAL_CHAIN_IDS.includes(chainId);
}
