import { bn254 } from "@noble/curves/bn254.js";
import { FpIsSquare } from "@noble/curves/abstract/modular.js";

import { hexOf, type Hex } from "../bytes.ts";
import { keccakText } from "../keccak.ts";
import { Refusal } from "../refusal.ts";
import { derived } from "./keys.ts";
import { SUM_NAMES, type Sums } from "./sums.ts";

// Pedersen commitments on bn254: each sum and the blinding, times a generator of its own. A point is written as x and
// y, as the EVM takes it.

const { Point } = bn254.G1;
const { Fp, Fn } = Point;
type Point = typeof Point.BASE;

/** The order of the group. Blindings are added modulo this number. */
export const GROUP_ORDER = Fn.ORDER;

const NAMES = [...SUM_NAMES, "blinding"] as const;
/** Tables of multiples cost as much as about this many commitments without them, so they are made only then. */
const TABLES_AFTER_COUNT = 50;
const TABLE_BITS = 8;

let generators: Point[] | undefined;
let madeCount = 0;

/** The first point whose x is the hash of a fixed text, with the even y. So nobody knows a relation between two. */
function generatorOf(name: string, tryIndex = 0): Point {
  const x = Fp.create(BigInt(keccakText(`rackbond sealed 1 generator ${name} ${tryIndex}`)));
  const square = Fp.add(Fp.pow(x, 3n), Point.CURVE().b);
  if (!FpIsSquare(Fp, square)) return generatorOf(name, tryIndex + 1);
  const y = Fp.sqrt(square);
  return Point.fromAffine({ x, y: y % 2n === 0n ? y : Fp.neg(y) });
}

/** The blinding of a reading. It is reduced from 512 bits, so that no value is noticeably more likely. */
export function blindingOf(key: Hex): bigint {
  return Fn.create(BigInt(hexOf(derived(key, "blinding", 64))));
}

/** The commitment to sums. Values count modulo `GROUP_ORDER`. The time that it takes depends on them. */
export function commitToSums(values: Sums & { readonly blinding: bigint }): Hex {
  generators ??= NAMES.map((name) => generatorOf(name));
  if (++madeCount === TABLES_AFTER_COUNT) for (const generator of generators) generator.precompute(TABLE_BITS);
  return sumText(generators.map((generator, i) => generator.multiplyUnsafe(Fn.create(values[NAMES[i]!]))));
}

/** The sum of commitments, which commits to the sums of their values. Refuses one that is no point of the curve. */
export function addCommitments(commitments: readonly Hex[]): Hex {
  return sumText(commitments.map(parsePoint));
}

function parsePoint(commitment: Hex): Point {
  try {
    const point = Point.fromAffine({ x: BigInt(commitment.slice(0, 66)), y: BigInt(`0x${commitment.slice(66)}`) });
    point.assertValidity();
    return point;
  } catch {
    throw new Refusal("Seal_NotAPoint", { commitment });
  }
}

function sumText(points: readonly Point[]): Hex {
  const { x, y } = points.reduce((sum, point) => sum.add(point), Point.ZERO).toAffine();
  return `0x${[x, y].map((part) => part.toString(16).padStart(64, "0")).join("")}`;
}
