import type { BaseContract } from "ethers";
import type { Ethers } from "../contracts/capital-values.ts";

// Reads about a hundred views in one call, because everybody's money is compared after every move.

interface Read {
  readonly target: string;
  readonly data: string;
  wordCount: number;
}

/** Returns one 32-byte word of a view's result, as of the last time that the sheet was read. */
export type Cell = () => bigint;

/** The address of a contract that a test deployed. */
export const placeOf = ({ target }: BaseContract): string => target as string;

const WORD_DIGITS = 64;
const GAS = "0x3b9aca00";

export class Sheet {
  private readonly ethers: Ethers;
  private readonly reader: BaseContract;
  private readonly reads: Read[] = [];
  private readonly answers: bigint[][] = [];
  private call: string | undefined;

  private constructor(ethers: Ethers, reader: BaseContract) {
    [this.ethers, this.reader] = [ethers, reader];
  }

  static async create(ethers: Ethers): Promise<Sheet> {
    return new Sheet(ethers, await ethers.deployContract("MockReader"));
  }

  /** Adds a view to the sheet, and returns a cell for one word of its result. Pass accounts as addresses. */
  watch(contract: BaseContract, view: string, args: readonly unknown[] = [], wordIndex = 0): Cell {
    const target = placeOf(contract);
    const data = contract.interface.encodeFunctionData(view, args);
    let place = this.reads.findIndex((read) => read.target === target && read.data === data);
    if (place < 0) place = this.reads.push({ target, data, wordCount: 0 }) - 1;
    const read = this.reads[place]!;
    read.wordCount = Math.max(read.wordCount, wordIndex + 1);
    this.call = undefined;
    return () => this.answers[place]![wordIndex]!;
  }

  /** The number of watched views. `forget(size)` drops those that were added later. */
  get size(): number {
    return this.reads.length;
  }

  forget(size: number): void {
    if (size === this.reads.length) return;
    this.reads.length = size;
    this.call = undefined;
  }

  async read(): Promise<void> {
    this.call ??= this.reader.interface.encodeFunctionData("read", [this.reads]);
    const transaction = { to: this.reader.target, data: this.call, gas: GAS };
    const answer = (await this.ethers.provider.send("eth_call", [transaction, "latest"])) as string;
    let at = 2 + 2 * WORD_DIGITS; // the place of the bytes and their length come first
    for (const [i, { wordCount }] of this.reads.entries()) {
      this.answers[i] = Array.from({ length: wordCount }, () => {
        at += WORD_DIGITS;
        return BigInt(`0x${answer.slice(at - WORD_DIGITS, at)}`);
      });
    }
  }
}
