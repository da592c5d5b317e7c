import { RELEASES } from "./older.ts";

// The differences between an older API's answers and today's that are meant, each with the last version that has it.

const CORRECTED: readonly (readonly [string, RegExp])[] = [
  // A tax year had no sums for an account without tranches.
  ["0.1.0", /\/tax\/\d+\.json\.totals\.length was 0, is 1$/],
  // The list lacked the cautions for a facility without a workout, and without a declared owner.
  ["0.3.0", /\.cautions\.length was \d, is \d$/],
  // These forecasts took a buyer's bid from the end of a lot's year of age.
  ["0.4.0", /\/outcomes\.json\.outcomes\.\d\.(?:payments\.\d+\.\w+|seniorLossAssets) was "/],
  // A holding had a yearly return after its first week. These holdings are a month old.
  ["0.7.0", /\/portfolio\.json\.(?:positions|totals)\.\d+\.xirrBps was -?\d+, is null$/],
  // A loan to value was rounded down, and past use was divided by today's GPUs.
  ["0.7.0", /\.(?:ltvBps|trendBps\.\d+) was \d+, is \d+$/],
  // The deployment takes no new business, so its modules are closed and nobody is asked to complete a raise.
  ["0.10.0", /^\/v1\/summary\.json\.modules\.\w+ was "open", is "closed"$/],
  ["0.10.0", /^deadlines\.facility\/\w+\/raise was .*"subscribe".*, is undefined$/],
  // Only a lot that had a cover or an unmet loss has these fields.
  ["0.10.0", /^\/v1\/bonds\.json\.items\.\d+\.(?:coverAssets|unmetAssets|covers) was (?:"0"|\[\]), is undefined$/],
  // The vault is no module, and no text names it.
  ["0.10.0", /^\/v1\/summary\.json\.usedModules\.(?:length was \d, is \d|\d was "vault", is undefined)$/],
  ["0.10.0", /\.otherwise\.en was "[^"]*vault[^"]*", is "/],
  // The renewal of levels 3 and 4 reads the lot's list, so its command names the portal.
  ["0.10.0", /^deadlines\.evidence\/\d+\/[34]\.command\.length was 8, is 10$/],
];

/** The differences from the answers of a version that nothing explains. A commit counts as older than all. */
export function dropCorrected(version: string, differences: readonly string[]): string[] {
  const versions = Object.keys(RELEASES);
  const patterns = CORRECTED.filter(([last]) => versions.indexOf(version) <= versions.indexOf(last));
  return differences.filter((line) => !patterns.some(([, pattern]) => pattern.test(line)));
}
