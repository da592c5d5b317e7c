import { BATCH_OPEN_SEC } from "../../../server/model/batch.ts";
import type { MoneyBack } from "../../../server/model/moneyBack.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";

// The round amounts and the marks with which the page shows how long a redemption takes.

const MAX_MARK_COUNT = 60;

/** Whether a request is paid from cash as soon as its batch closes. */
export function isSoon({ at, inflowCount }: MoneyBack, { asOfAt }: Pick<VaultOutlook, "asOfAt">): boolean {
  return inflowCount === 0 && at <= BigInt(asOfAt) + 2n * BATCH_OPEN_SEC;
}

/** An amount with zeros after its first two digits, so that it promises no more than there is. */
export function cutToTwoDigits(assets: bigint): bigint {
  return assets - (assets % 10n ** BigInt(Math.max(0, String(assets).length - 2)));
}

/** The nearest of 1, 2.5, 5 and 10 times a power of ten. */
export function findRoundAmount(assets: bigint): bigint {
  const power = 10n ** BigInt(String(assets).length - 1);
  const tenths = (assets * 10n) / power;
  return (power * (tenths < 16n ? 10n : tenths < 36n ? 25n : tenths < 71n ? 50n : 100n)) / 10n;
}

/** For each coming payment, whether a request takes it. Many payments share a mark. */
export function listMarks(takenCount: number, allCount: number): boolean[] {
  const length = Math.min(allCount, MAX_MARK_COUNT);
  return Array.from({ length }, (_, place) => place * allCount < takenCount * length);
}
