import { demand } from "../refusal.ts";

/** The largest answer of an honest oracle has two thirds as many. */
const MAX_VALUE_COUNT = 1_000_000;
/** A bundle of votes is no longer. Beyond it, oracles write no colon except after a short key. */
const FREE_LENGTH = 1 << 22;
const ODD_COLON = /:(?<![{,]"\w{1,64}":)/;
const REMEDY = "an honest oracle sends no such answer, so tell the peer's operator";

/**
 * Refuses a peer's JSON if parsing it would cost far more than its size. Tiny values take thirty times the memory of
 * their text, and very long keys take quadratic time.
 */
export function requireCheapJson(text: string): void {
  if (text.length <= MAX_VALUE_COUNT) return;
  demand(text.length <= FREE_LENGTH || !ODD_COLON.test(text), "Lines_OddKey", {
    length: text.length,
    reason: "the peer's JSON has an unusual key and was not parsed",
    remedy: REMEDY,
  });
  const marks = /[,[{]/g;
  let count = 0;
  while (count <= MAX_VALUE_COUNT && marks.test(text)) count++;
  demand(count <= MAX_VALUE_COUNT, "Lines_TooManyValues", {
    maxCount: MAX_VALUE_COUNT,
    reason: "the peer's JSON has too many values and was not parsed",
    remedy: REMEDY,
  });
}
