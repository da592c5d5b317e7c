import { closeSync, openSync, rmSync, writeFileSync } from "node:fs";

import { Failure, messageOf } from "../../base/failure.ts";
import type { AuditTotals } from "../../audit/audit.ts";
import type { Difference } from "../../audit/auditHistory.ts";
import { OPENED_COLUMNS, openedRows } from "../../audit/openedFigures.ts";
import type { Reading } from "../../protocol/telemetry/reading.ts";

// What `rackbond audit` writes and says about sealed readings.

/** Runs `work`, which adds opened readings to a new, private CSV file. The file is removed if `work` throws. */
export async function writingOpened<T>(
  file: string,
  work: (add: (reading: Reading) => void) => Promise<T>,
): Promise<T> {
  let handle: number;
  try {
    handle = openSync(file, "wx", 0o600);
  } catch (error) {
    const message = `--opened: ${messageOf(error)}; name a new file in a folder that you can write to`;
    throw new Failure("Config_Opened", message, { cause: error });
  }
  // No cell needs quotes: each is a number, a hash or a time.
  const write = (rows: string[][]) => writeFileSync(handle, rows.map((row) => `${row.join(",")}\r\n`).join(""));
  try {
    write([OPENED_COLUMNS]);
    return await work((reading) => write(openedRows(reading)));
  } catch (error) {
    rmSync(file);
    throw error;
  } finally {
    closeSync(handle);
  }
}

export function sealedLines(totals: AuditTotals, unusedKeys: readonly string[] | undefined): string[] {
  const { sealedCount, openedCount, trustedCapCount } = totals;
  if (sealedCount === 0 && unusedKeys === undefined) return [];
  const rest =
    openedCount < sealedCount
      ? "; without its viewing key, a reading's hidden figures are checked only in their lot's sums"
      : "";
  const lines = [`${sealedCount} readings were sealed, ${openedCount} opened${rest}`];
  if (unusedKeys?.[0] !== undefined)
    lines.push(
      `${unusedKeys.length} of the keys cover no sealed reading that was checked, such as the one for ${unusedKeys[0]}; ` +
        "compare their lots, nodes and months with the epochs below",
    );
  if (trustedCapCount > 0)
    lines.push(
      `in ${trustedCapCount} hours of lots, the oracles capped the IT energy of sealed hosts; ` +
        "the amount (cappedE4MJ) is their word, and only the keys of all these lots' hosts check it",
    );
  return lines;
}

/** `counts` has the sealed readings that no key covered, by their lot. */
export function describeUnopened(counts: ReadonlyMap<bigint, number>): string[] {
  return [...counts].map(
    ([lotId, count]) =>
      `${count} sealed readings of lot ${lotId}; ask its operator for their keys, or name the keys' hours with --from and --to`,
  );
}

/** How to dispute the first difference in a sealed lot. The chain cannot decide such a fault by itself. */
export function disputeLines(differences: readonly Difference[]): string[] {
  const first = differences.find(({ sealedLotId }) => sealedLotId !== undefined);
  if (first === undefined) return [];
  const isKeyWrong = differences.some(({ found }) => found.startsWith("Seal_WrongKey"));
  return [
    ...(isKeyWrong ? ["a reading does not open: first ask the operator whether its host has another secret"] : []),
    "to dispute the hour before it is Final, save this output in a file and read docs/guide/auditor.md#dispute-an-hour:",
    `  rackbond dispute open --lot ${first.sealedLotId} --hour ${first.epoch} --evidence FILE`,
  ];
}
