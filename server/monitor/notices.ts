import { existsSync } from "node:fs";
import { join } from "node:path";

import { messageOf } from "../base/failure.ts";
import { isOwnHost } from "../base/outbound.ts";
import type { Message, Notice } from "../notify/notice.ts";
import { openOutbox, type Recipient } from "../notify/outbox.ts";
import { readNotifySettings } from "../notify/settings.ts";
import { startWatch } from "../notify/watch.ts";
import { DAY_SEC } from "../protocol/seconds.ts";
import { declarationsOf, loansAt, type Loan } from "./declarations.ts";
import { clockAt } from "./folder.ts";
import { gpuNotices, newestHour, type ObservedHour } from "./gpuNotices.ts";
import type { Ledger } from "./ledger.ts";
import { notifyFileOf } from "./loans.ts";
import { newsOf } from "./news.ts";
import { mailMonths } from "./reports.ts";

const PATIENCE_COUNT = 2;
/** A new recipient hears of the changes of this time. */
const NEWS_SEC = 92 * DAY_SEC;
/** The text of an error can name the portal or the chain by its address. */
const OWN_ADDRESS = /http:\/\/127\.0\.0\.1[\w:/?=&%-]*(?<!:)/g;

const ownNotice = (id: string, text: string, isRecord: boolean): Notice => ({
  id: `monitor/${id}`,
  subject: "Monitor",
  // Warnings are repeated twice a day, so what is past or months away is only a notice.
  severity: isRecord ? "notice" : "warning",
  text,
  page: "",
  isRecord,
});

/** Logs the monitor's warnings. It also sends them to each loan's recipients, with that loan's notices and reports. */
export function openNotices(ledger: Ledger, apiUrl: string) {
  const { folder, say } = ledger;
  const warnings = new Map<string, readonly string[]>();
  const posts = new Map<string, ReturnType<typeof openPost>>();
  let hour: ObservedHour | undefined;
  /** Replaces the warnings on a topic. */
  const warn = (topic: string, texts: readonly string[]) => {
    for (const text of texts) if (!warnings.get(topic)?.includes(text)) say(`warning: ${text}`);
    warnings.set(topic, texts);
  };
  /** A warning that several lenders get is cut short, because it may name the hosts or the loan of one. */
  const warningsFor = (loanId: string, isAlone: boolean) =>
    [...warnings].flatMap(([topic, texts]) => {
      if (topic === "limits" || topic === "list") return texts.map((text) => ownNotice(`${topic}/${text}`, text, true));
      if (isAlone || topic === `mail/${loanId}`)
        return texts.map((text, index) => ownNotice(`${topic}/${index}`, text, false));
      if (topic.startsWith("mail/") || texts.length === 0) return [];
      return ownNotice(topic, `The monitor's log has a warning on its ${topic}. Ask whoever runs it.`, false);
    });
  const postOf = (loan: Loan) => {
    if (!posts.has(loan.loanId) && existsSync(join(folder, notifyFileOf(loan.loanId))))
      posts.set(loan.loanId, openPost(ledger, apiUrl, loan));
    return posts.get(loan.loanId);
  };
  for (const loan of loansAt(declarationsOf(folder))) postOf(loan);

  const send = async () => {
    const declared = declarationsOf(folder);
    const loans = loansAt(declared);
    for (const loan of loans) {
      const { loanId } = loan;
      const post = postOf(loan);
      if (post === undefined) continue;
      warn(`mail/${loanId}`, await mailMonths(ledger, post.recipients, loanId));
      const found = await post.check();
      // The watch counts the missing GPUs of a lot, whereas the monitor can name their hosts.
      const bySource = new Map(
        [...found.bySource].map(([source, all]) => [source, all.filter(({ subject }) => subject !== "GpuMissing")]),
      );
      try {
        hour = await newestHour(ledger, apiUrl, hour);
        warn("notices", []);
      } catch (error) {
        warn("notices", [`The newest readings cannot be checked for missing GPUs: ${messageOf(error)}`]);
      }
      if (hour !== undefined) bySource.set("gpus", gpuNotices(declared, loanId, hour));
      const news = newsOf(declared, loan).filter(({ madeAt }) => madeAt > clockAt() - NEWS_SEC);
      bySource.set("monitor", [
        ...warningsFor(loanId, loans.length === 1),
        ...news.map(({ id, text }) => ownNotice(id, text, true)),
      ]);
      const unasked = hour === undefined ? new Set([...found.unasked, "gpus"]) : found.unasked;
      await post.outbox.take({ bySource, unasked }, Date.now());
      await post.outbox.deliver(Date.now());
    }
  };
  return { warn, send };
}

/** A lender reads its mail on another machine, and cannot open a link to this one's loopback address. */
export function linkedTo(portal: URL, recipient: Recipient): Recipient {
  const host = portal.hostname.replace(/^\[|\]$/g, "");
  if (!isOwnHost(host) && host !== "0.0.0.0") return recipient;
  const send = ({ notices, ...message }: Message) =>
    recipient.send({
      ...message,
      notices: notices.map((one) => ({ ...one, text: one.text.replace(OWN_ADDRESS, "the monitor") })),
      isUnlinked: true,
    });
  return { ...recipient, send };
}

function openPost({ folder, say }: Ledger, apiUrl: string, { loanId, holder }: Loan) {
  const name = notifyFileOf(loanId);
  let settings;
  try {
    settings = readNotifySettings(join(folder, name), { api: new URL(apiUrl).origin, account: holder });
  } catch (error) {
    // Mail can be sent later, but hours that are not recorded are lost.
    say(`warning: nothing is sent until you correct this and restart: ${messageOf(error)}`);
    return undefined;
  }
  if (settings.warning !== undefined) say(settings.warning);
  // The file's own "api" serves only for links, since a proxy in front of the portal asks for a login.
  const check = startWatch({ ...settings.watched, link: apiUrl }, PATIENCE_COUNT);
  const outbox = openOutbox({
    ...settings,
    recipients: settings.recipients.map((one) => linkedTo(settings.watched.api, one)),
    file: join(folder, name.replace("notify", "notified")),
    portal: settings.watched.api,
    log: say,
  });
  return { recipients: settings.recipients, check, outbox };
}
