import { Compile } from "typebox/compile";

import { Failure, messageOf } from "../base/failure.ts";
import { EvidenceBlockSchema, type EvidenceBlock } from "../audit/nodeEvidence.ts";

// Chooses the block that a node's evidence is made after. An agent cannot ask the chain, and evidence for a block
// that does not exist is worthless. So no single oracle decides.

/** Asks an oracle for a path, and gives the answer's status and body. */
export type AskOracle = (oracle: string, path: string) => Promise<{ readonly status: number; readonly body: Buffer }>;

/**
 * The middle one of the numbers that the oracles name, which lies between two honest answers, with the hash that most
 * of them have for it.
 */
export async function recentBlock(oracles: readonly string[], ask: AskOracle): Promise<EvidenceBlock> {
  const schema = Compile(EvidenceBlockSchema);
  const failures: string[] = [];
  const blockOf = async (oracle: string, query: string) => {
    try {
      const { status, body } = await ask(oracle, `v1/evidence/block${query}`);
      const block: unknown = status === 200 ? JSON.parse(body.toString("utf8")) : undefined;
      if (schema.Check(block)) return block;
      failures.push(`${oracle} answered with ${status === 200 ? "something else" : `status ${status}`}`);
    } catch (error) {
      failures.push(messageOf(error));
    }
    return undefined;
  };

  const named = await Promise.all(oracles.map((oracle) => blockOf(oracle, "")));
  const numbers = named.flatMap((block) => (block === undefined ? [] : [BigInt(block.blockNumber)]));
  if (numbers.length === 0)
    throw new Failure(
      "Evidence_NoBlock",
      `no oracle named a recent block: ${failures.join("; ")}; check --oracle and the network`,
    );
  const number = String(numbers.sort((a, b) => (a < b ? -1 : 1))[(numbers.length - 1) >> 1]);
  const answers = await Promise.all(
    oracles.map(async (oracle, i) =>
      named[i]?.blockNumber === number ? named[i] : await blockOf(oracle, `?blockNumber=${number}`),
    ),
  );
  const votes = answers.filter((block): block is EvidenceBlock => block?.blockNumber === number);
  const countOf = (one: EvidenceBlock) =>
    votes.filter(({ blockHash, blockAt }) => blockHash === one.blockHash && blockAt === one.blockAt).length;
  const block = votes.find((one) => 2 * countOf(one) > votes.length);
  if (block === undefined)
    throw new Failure(
      "Evidence_NoBlock",
      `the oracles disagree about the block ${number}; check that all of --oracle serve the same chain`,
    );
  return block;
}
