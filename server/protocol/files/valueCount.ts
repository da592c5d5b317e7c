import { demand } from "../refusal.ts";

/** The largest answer of an honest oracle has two thirds as many. */
const MAX_VALUE_COUNT = 1_000_000;

/** Refuses JSON that may have too many values to parse: tiny ones take thirty times the memory of their text. */
export function requireFewValues(text: string): void {
  if (text.length <= MAX_VALUE_COUNT) return;
  const marks = /[,[{]/g;
  let count = 0;
  while (count <= MAX_VALUE_COUNT && marks.test(text)) count++;
  demand(count <= MAX_VALUE_COUNT, "Lines_TooManyValues", { maxCount: MAX_VALUE_COUNT });
}
