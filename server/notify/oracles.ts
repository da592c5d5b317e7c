import { sendOutbound } from "../base/outbound.ts";
import { utcText } from "../protocol/calendar.ts";
import { counted } from "../protocol/plural.ts";
import { HOUR_SEC } from "../protocol/seconds.ts";
import type { Notice } from "./notice.ts";

const LIMITS = { timeoutMs: 10_000, limitBytes: 1 << 22, isPrivateAllowed: true, isPrivateHttpAllowed: true };
const UNCHECKED_SEC = 6 * HOUR_SEC;

/** What an oracle's metrics say about its archive. The conditions are those of docs/monitoring/alerts.yml. */
export async function archiveNotices(oracle: URL, nowAt = Date.now() / 1000): Promise<Notice[]> {
  const { status, body } = await sendOutbound(new URL("metrics", oracle), LIMITS);
  if (status !== 200)
    throw new Error(
      `its /metrics answered with status ${status}; name its own port, or have it set RACKBOND_FORWARDED_METRICS=on`,
    );
  const figure = (name: string) => Number(new RegExp(`^rackbond_archive_${name} (\\d+)$`, "m").exec(String(body))?.[1]);
  const checkedAt = figure("checked_time_seconds");
  if (!checkedAt) throw new Error("it checks no archive; name an oracle of 0.4.0 or later whose archiving is on");

  const lostCount = figure("missing_epochs") + figure("damaged_epochs");
  const repairedCount = figure("repaired_epochs");
  const unfitCount = figure("unfit_epochs");
  const notice = (kind: string, severity: Notice["severity"], text: string): Notice => ({
    id: `archive/${oracle.href}/${kind}`,
    subject: "Archive",
    severity,
    text: `The oracle at ${oracle.href} ${text}`,
    page: "",
  });
  return [
    lostCount > 0 &&
      notice(
        "lost",
        "critical",
        `has lost the readings of ${counted(lostCount, "hour")}, and is asking its peers for them. An hour that every archive has lost cannot be audited. If this lasts, read its log.`,
      ),
    repairedCount > 0 &&
      notice(
        "repaired",
        "warning",
        `has repaired ${counted(repairedCount, "lost hour")} within the last day. Nothing is missing now, but more may be lost. Find out why its storage lost data.`,
      ),
    unfitCount > 0 &&
      notice(
        "unfit",
        "warning",
        `could not archive ${counted(unfitCount, "Final hour")}. A report may be false. Read its log.`,
      ),
    nowAt - checkedAt > UNCHECKED_SEC &&
      notice(
        "unchecked",
        "warning",
        `has not checked its archive since ${utcText(String(checkedAt))}. A loss of readings would go unnoticed. Read its log.`,
      ),
    figure("shared") > 0 &&
      notice(
        "shared",
        "warning",
        "shares its archive with another oracle. One failure would cost both their copies. Give each its own.",
      ),
  ].filter((one) => one !== false);
}
