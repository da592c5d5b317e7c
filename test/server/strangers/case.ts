import { fromValue, toValue, type Values } from "./ends.ts";
import type { Holdings } from "./holdings.ts";
import { inputsOf, toValues, type FunctionName } from "./stranger.ts";

/** When a call is made: in one of the deal's first hours, in the next, two months later, or then after the keeper. */
export type Stage = "early" | "nextHour" | "due" | "paid";

/** A call that the contract accepts from the stranger. Its arguments are pushed from there. */
export interface Case {
  readonly name: FunctionName;
  readonly stage?: Stage;
  readonly from?: string;
  /** Prepares the chain for one more call, and returns its arguments. Undefined if nothing is left to call it for. */
  readonly args: () => unknown[] | undefined | Promise<unknown[] | undefined>;
  /** Signs pushed arguments anew. It returns the signatures by the names of their arguments. */
  readonly sign?: (named: Named) => Record<string, unknown>;
}

type Named = Record<string, never>;

/** The arguments with the signatures that belong to them. */
export function withSignatures({ name, sign }: Case, values: Values): Values {
  if (sign === undefined) return values;
  const types = inputsOf(name);
  const signed = sign(
    Object.fromEntries(types.map((type, place) => [type.name, fromValue(type, values[place]!)])) as Named,
  );
  return types.map((type, place) => (type.name in signed ? toValue(type, signed[type.name]) : values[place]!));
}

/** A case that takes the first of some calls that the contract accepts. The list is read when its stage has come. */
export function firstAccepted(
  own: Holdings,
  name: FunctionName,
  stage: Stage,
  candidates: () => Iterable<unknown[]> | Promise<Iterable<unknown[]>>,
  from?: string,
): Case {
  const args = async () => {
    for (const one of await candidates())
      if ((await own.refusalOf(name, toValues(name, one), from)) === undefined) return one;
    return undefined;
  };
  return { name, stage, args, ...(from !== undefined && { from }) };
}

/** The numbers from 1 to a count, the highest first. */
export const idsUpTo = (count: bigint) => Array.from({ length: Number(count) }, (_, place) => count - BigInt(place));
