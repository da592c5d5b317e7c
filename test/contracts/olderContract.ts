import type { HardhatEthers } from "@nomicfoundation/hardhat-ethers/types";
import { olderBuilder } from "../worlds/older.ts";

/** A `deployContract` that gives a contract without libraries the frozen code of 0.9.0. */
export function deployingOlder(ethers: HardhatEthers): HardhatEthers["deployContract"] {
  const deploy = async (name: string, args: unknown[] = []) => {
    const builder = await olderBuilder(await ethers.provider.getSigner());
    const creation = (await ethers.getContractFactory(name)).getDeployTransaction(...args);
    return ethers.getContractAt(name, await builder.place(name, creation));
  };
  return deploy as HardhatEthers["deployContract"];
}
