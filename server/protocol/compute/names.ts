// The names of the compute market's enums, in the order of contracts/compute/IComputeMarket.sol.

/** A later one is faster. */
export const INTERCONNECTS = ["Ethernet", "RoCE", "InfiniBand", "NVLink"] as const;

export type Interconnect = (typeof INTERCONNECTS)[number];
