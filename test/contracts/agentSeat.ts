import type { HardhatEthers } from "@nomicfoundation/hardhat-ethers/types";
import { Contract, type ContractTransactionResponse, type Signer } from "ethers";
import { ROLES } from "../../server/deploy/governance.ts";
import type { Facility } from "../../types/facility/Facility.ts";
import { accessManager } from "./facilityWorld.ts";

// The security agent of a facility, with the roles and the delay that a deployment gives it.

const DELAYED = ["offerLot", "accelerate", "releaseLost"] as const;
type Call = [name: "offerLot" | "releaseLost", lotId: bigint | number, assets: bigint | number] | [name: "accelerate"];

export const AGENT_DELAY_SEC = ROLES.ENFORCER.delaySec;

/** Gives `agent` the seat for a facility. The chain's first account must administer the access manager. */
export async function seatAgent({ ethers }: { ethers: HardhatEthers }, facility: Facility, agent: Signer) {
  const [address, admin] = [await facility.authority(), await ethers.provider.getSigner(0)];
  const manager = new Contract(address, accessManager.abi, admin);
  for (const [{ roleId, delaySec }, names] of [
    [ROLES.AGENT, ["standstill"]],
    [ROLES.ENFORCER, DELAYED],
  ] as const) {
    const selectors = names.map((name) => facility.interface.getFunction(name).selector);
    await manager.getFunction("setTargetFunctionRole")(facility, selectors, roleId);
    await manager.getFunction("grantRole")(roleId, agent, delaySec);
  }
  const own = manager.connect(agent);

  /** Announces a call, unless it is pending. `send` makes it at once, which the contracts refuse before `dueAt`. */
  const schedule = async (...[name, ...args]: Call) => {
    const data = facility.interface.encodeFunctionData(name as "offerLot", args as [bigint, bigint]);
    const callId: unknown = await own.getFunction("hashOperation")(agent, facility, data);
    const readDueAt = async () => Number(await own.getFunction("getSchedule")(callId));
    if ((await readDueAt()) === 0) await own.getFunction("schedule")(facility, data, 0);
    const send = () => facility.connect(agent).getFunction(name)(...args) as Promise<ContractTransactionResponse>;
    return { dueAt: await readDueAt(), send };
  };
  /** Announces a call, waits for the seven days, and makes it. A refused call stays pending for another week. */
  const call = async (...args: Call) => {
    const { dueAt, send } = await schedule(...args);
    const { timestamp } = (await ethers.provider.getBlock("latest"))!;
    if (timestamp < dueAt) await ethers.provider.send("evm_setNextBlockTimestamp", [dueAt]);
    return await send();
  };
  const standstill = (durationSec: number) => facility.connect(agent).standstill(durationSec);
  return { schedule, call, standstill };
}

export type AgentSeat = Awaited<ReturnType<typeof seatAgent>>;
