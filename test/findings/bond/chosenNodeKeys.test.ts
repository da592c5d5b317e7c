import { createHash } from "node:crypto";
import { p256 } from "@noble/curves/nist.js";
import { expect } from "chai";
import { toBeHex } from "ethers";
import { isSignedBy, keyOf } from "../../../server/attestation/nodekey.ts";
import { statementCall } from "../../../server/audit/faults.ts";
import { bytesOf, type Hex } from "../../../server/protocol/bytes.ts";
import { lowerS } from "../../../server/protocol/telemetry/signature.ts";
import { Stage, readingProof } from "../../contracts/faultsStage.ts";

// A reading's hash does not cover the node's key, so an operator can choose a signature first and register the key that
// fits. Without a precompile, Faults verifies in Solidity. It must accept every signature that the oracles accept.

const { BASE, Fn } = p256.Point;
const N = Fn.ORDER;
type Point = typeof BASE;
type Choice = (hash: bigint) => { key: Point; r: bigint; s: bigint };

const times = (point: Point, factor: bigint) => point.multiplyUnsafe(Fn.create(factor));
/** The key for which (R, s) signs the hash. */
const fitted = (R: Point, s: bigint, hash: bigint) => {
  const r = Fn.create(R.x);
  return { key: times(times(R, s).subtract(times(BASE, hash)), Fn.inv(r)), r, s };
};
const firstPointFrom = (x: bigint): Point => {
  try {
    return p256.Point.fromHex(`02${toBeHex(x, 32).slice(2)}`);
  } catch {
    return firstPointFrom(x + 1n);
  }
};
/** Private keys whose multiples meet those of the generator in the verifier's table. */
const weak = (top: bigint, bottom: bigint): Choice => {
  const [secret, R] = [Fn.div(Fn.create(top), bottom), times(BASE, 12_345n)];
  return (hash) => fitted(R, Fn.div(Fn.create(hash + R.x * secret), 12_345n), hash);
};

const CHOICES: Choice[] = [
  ...[1n, 2n, 3n, -1n, -2n, -3n].flatMap((top) => [1n, 2n, 3n].map((bottom) => weak(top, bottom))),
  ...[firstPointFrom(1n), firstPointFrom(N + 1n), times(BASE, 2n)].flatMap((R) =>
    [() => 1n, () => N >> 1n, () => Fn.create(R.x), (hash: bigint) => Fn.create(hash)].map(
      (sOf): Choice =>
        (hash) =>
          fitted(R, sOf(hash), hash),
    ),
  ),
];

describe("Findings: a node key that its operator chose", () => {
  const at = new Stage();

  it("proves no false signature against oracles that checked it", async () => {
    const { registry, operator, faults, prover } = at.world;
    for (const choice of CHOICES) {
      const nodeId = (await registry.nodeCount()) + 1n;
      const { reading, readingHash } = at.reading({}, { nodeId });
      const { key, r, s } = choice(BigInt(`0x${createHash("sha256").update(bytesOf(readingHash)).digest("hex")}`));
      const point = { x: toBeHex(key.x, 32) as Hex, y: toBeHex(key.y, 32) as Hex };
      const signature = lowerS(`${toBeHex(r, 32)}${toBeHex(s, 32).slice(2)}` as Hex);
      expect(isSignedBy(keyOf(point), readingHash, signature)).to.equal(true);
      // An operator can register a key only once, and equal fractions give the same key.
      if (
        !(await registry
          .connect(operator)
          .registerNodes(1n, [point])
          .then(Boolean, () => false))
      )
        continue;
      const statement = await at.liars.sign(await at.liars.report([{ reading, readingHash, signature }]));
      const leaf = readingProof({ ...reading, leafIndex: 0, readingHash, signature }, statement);
      await expect(
        faults.proveFalseSignature(at.config, statementCall(statement), leaf, point.x, point.y, prover),
      ).to.be.revertedWithCustomError(faults, "Faults_SignatureHolds");
    }
    expect((await registry.nodeCount()) - 2n).to.equal(26n);
  }).timeout(120_000);
});
