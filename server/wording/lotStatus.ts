import type { EpochDetail, LotDetail } from "../schemas/api.ts";
import type { Hex } from "../protocol/bytes.ts";
import { unpackMeter } from "../protocol/telemetry/meter.ts";

// A lot's status in one line: "registered, not attested, 0 of 800 reporting".

/** The words in English. The portal has them in Japanese too. */
export const LOT_STATUS_WORDS = {
  registered: "registered",
  retired: "retired",
  frozen: "frozen",
  notAttested: "not attested",
  attested: (evidenceClass: string) => `attested (class ${evidenceClass})`,
  reporting: (some: string, all: string) => `${some} of ${all} reporting`,
  ReportsFull: "not metered: the reports are full",
  TooManyGpus: "never metered: too many GPUs for a report",
  leased: "leased",
  pledged: "pledged",
  separator: ", ",
};

/** By lot: how many of its boards are in a report. A skipped epoch has none. */
export function reportingCounts(epoch: Pick<EpochDetail, "report"> | undefined): Map<string, number> {
  return new Map(
    epoch?.report?.meters.map(({ lotId, timeWord, energyWord, resourceWord }) => {
      const words = { timeWord: timeWord as Hex, energyWord: energyWord as Hex, resourceWord: resourceWord as Hex };
      return [lotId, Number(unpackMeter(words).reportingCount)];
    }),
  );
}

export function lotStatus(
  lot: Pick<LotDetail, "isRetired" | "isFrozen" | "evidenceClass" | "gpuCount" | "leaseId" | "lienHolder" | "noRoom">,
  reportingCount: number,
  words: typeof LOT_STATUS_WORDS,
  count: (count: number) => string,
): string {
  if (lot.isRetired) return words.retired;
  const evidence = lot.evidenceClass === 0 ? words.notAttested : words.attested(String(lot.evidenceClass));
  return [
    words.registered,
    lot.isFrozen ? words.frozen : evidence,
    lot.noRoom === undefined ? words.reporting(count(reportingCount), count(lot.gpuCount)) : words[lot.noRoom],
    ...(lot.leaseId === null ? [] : [words.leased]),
    ...(lot.lienHolder === null ? [] : [words.pledged]),
  ].join(words.separator);
}
