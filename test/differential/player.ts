import type { Interface } from "ethers";
import type { Random } from "./random.ts";
import type { Act, Stage } from "./stage.ts";

// The base of every history: who acts, when a step ends, and which events were seen.

export interface Contract {
  readonly target: unknown;
  readonly interface: Interface;
}

export class Player {
  readonly events: Record<string, number> = {};
  readonly stage: Stage;
  readonly random: Random;
  nowAt = 0n;
  private acts: Act[] = [];
  private stepCount = 0;

  constructor(stage: Stage, random: Random) {
    this.stage = stage;
    this.random = random;
  }

  /** Queues a call that the contract must accept, or must refuse if the model did. `suffix` follows its arguments. */
  queue(actorIndex: number, contract: Contract, verb: string, args: unknown[], isRefused = false, suffix = ""): void {
    const data = contract.interface.encodeFunctionData(verb, args) + suffix;
    const text = `${actorIndex}: ${verb}(${args.map(String).join(", ")})${isRefused ? " refused" : ""}`;
    this.acts.push({ actorIndex, target: String(contract.target), data, isRefused, text });
  }

  /** Plays the queued calls and compares the balances. Every sixth step compares all watched values. */
  async step(): Promise<void> {
    await this.stage.play(this.nowAt, this.acts, this.stepCount++ % 6 === 0);
    this.acts = [];
    this.nowAt += 1n;
    this.count("step");
  }

  count(event: string, times = 1): void {
    this.events[event] = (this.events[event] ?? 0) + times;
  }
}

export function max(one: bigint, other: bigint): bigint {
  return one > other ? one : other;
}
