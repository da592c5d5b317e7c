import { getAddress } from "ethers";
import { HttpProblem } from "../problems.ts";

// Checks on parameters that schemas cannot express: their range, their checksum, which of two comes first.

const INT8_MAX = 2n ** 63n - 1n; // no id, epoch or index is larger

/** The number in a decimal text that has passed its schema. Refuses a number that is out of range. */
export function numberOf(text: string, name: string): bigint {
  const value = BigInt(text);
  if (value > INT8_MAX)
    throw new HttpProblem(400, "Request_Invalid", `${name} ${text} is too large; check the number`, { [name]: text });
  return value;
}

/** A range of epochs. Refuses a start that is after the end. */
export function rangeOf({ from, to }: { from: string; to: string }): { fromEpoch: bigint; toEpoch: bigint } {
  const [fromEpoch, toEpoch] = [numberOf(from, "from"), numberOf(to, "to")];
  if (fromEpoch <= toEpoch) return { fromEpoch, toEpoch };
  throw new HttpProblem(400, "Request_Invalid", `from ${from} must not be after to ${to}`, { from, to });
}

/** The address with its checksum. Refuses an address that has a wrong checksum. */
export function addressOf(text: string, name: string): string {
  try {
    return getAddress(text);
  } catch {
    throw new HttpProblem(
      400,
      "Request_Invalid",
      `${name} ${text} is not a valid address: its checksum is wrong; copy it again`,
      {
        [name]: text,
      },
    );
  }
}

/** The same for a parameter that may be missing. */
export function givenAddress(text: string | undefined, name: string): string | undefined {
  return text === undefined ? undefined : addressOf(text, name);
}

export function givenNumber(text: string | undefined, name: string): bigint | undefined {
  return text === undefined ? undefined : numberOf(text, name);
}

/** A yes or no that may be missing. */
export function flagOf(text: "true" | "false" | undefined): boolean | undefined {
  return text === undefined ? undefined : text === "true";
}

/** The parameter `before` as a number, if it is given. */
export function beforeOf({ before }: { readonly before?: string | undefined }): { before?: bigint } {
  return before === undefined ? {} : { before: numberOf(before, "before") };
}

/** One page: asks for one item more than is shown, to know whether there is a next page. */
export async function pageOf<T>(
  limitText: string,
  fetch: (limit: number) => Promise<T[]>,
  keyOf: (item: T) => string,
): Promise<{ items: T[]; next: string | null }> {
  const limit = Number(limitText);
  const found = await fetch(limit + 1);
  const items = found.slice(0, limit);
  const last = items.at(-1);
  return { items, next: found.length > limit && last !== undefined ? keyOf(last) : null };
}

/** One page of a list that is in memory as a whole; `next` is an index in the list. */
export function offsetPage<T>(
  { limit, after }: { readonly limit: string; readonly after?: string | undefined },
  all: readonly T[],
): { items: T[]; next: string | null } {
  const from = after === undefined ? 0 : Number(numberOf(after, "after"));
  const until = from + Number(limit);
  return { items: all.slice(from, until), next: until < all.length ? String(until) : null };
}
