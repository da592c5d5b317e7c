import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";

import { replaceFile } from "../base/disk.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import {
  SEVERITIES,
  updateOf,
  type Change,
  type Letter,
  type Message,
  type Notice,
  type Subject,
  type NoticeUpdate,
} from "./notice.ts";

// Remembers what each recipient was sent, and keeps each message on disk until the recipient has accepted it.

/** A way to reach somebody. */
export interface Channel {
  /** Names the recipient in the state file. */
  readonly key: string;
  /** Names it for people. */
  readonly name: string;
  /** The most notices that one request can carry. */
  readonly maxNoticeCount: number;
  /** Whether the recipient keeps each notice open until it hears of its end. */
  readonly needsEnds?: boolean;
  /** Throws unless the recipient accepted the message. */
  send(message: Message): Promise<void>;
  /** The same for a letter, which only e-mail can carry. */
  sendLetter?(letter: Letter): Promise<void>;
}

/** The recipient is there, but does not take this message. It may take others. */
export class MessageRefused extends Failure {
  constructor(why: string) {
    super("Notify_Refused", why);
  }
}

export interface Recipient extends Channel {
  readonly subjects: ReadonlySet<Subject>;
}

/** What one check found. The notices of an unreachable source are not listed, but have not ended either. */
export interface Findings {
  readonly bySource: ReadonlyMap<string, readonly Notice[]>;
  readonly unasked: ReadonlySet<string>;
}

interface Open extends Notice {
  readonly source: string;
  toldMs: number;
}

interface Waiting extends Message {
  notices: Message["notices"];
  /** If the recipient refused the message: when it is tried again. Later messages do not wait for it. */
  retryMs?: number;
}

/** The notices that a recipient was sent, and the messages that wait for it. */
interface Ledger {
  open: Open[];
  waiting: Waiting[];
  failedCount: number;
  nextTryMs: number;
}

export interface OutboxOptions {
  readonly file: string;
  readonly portal: URL;
  readonly recipients: readonly Recipient[];
  readonly remindHours: number;
  readonly log: (line: string) => void;
}

const HOUR_MS = 3_600_000;
const FIRST_PAUSE_MS = 30_000;
/** More messages than this for one recipient are joined into one. */
const MAX_WAITING_COUNT = 20;

export function openOutbox({ file, portal, recipients, remindHours, log }: OutboxOptions) {
  const kept = readLedgers(file);
  const ledgers = new Map<Recipient, Ledger>(
    recipients.map((one) => [one, kept[one.key] ?? { open: [], waiting: [], failedCount: 0, nextTryMs: 0 }]),
  );
  const save = () => {
    const byKey = Object.fromEntries([...ledgers].map(([{ key }, ledger]) => [key, ledger]));
    return replaceFile(file, JSON.stringify({ format: 1, recipients: byKey }));
  };

  const changesFor = (
    { subjects, needsEnds = false }: Recipient,
    ledger: Ledger,
    { bySource, unasked }: Findings,
    nowMs: number,
  ) => {
    const before = new Map(ledger.open.map((one) => [one.id, one]));
    const open = ledger.open.filter(({ source }) => unasked.has(source));
    const changes: NoticeUpdate[] = [];
    for (const [source, notices] of bySource) {
      for (const notice of notices.filter(({ subject }) => subjects.has(subject))) {
        const was = before.get(notice.id);
        const change = was === undefined ? "began" : changeOf(was, notice, nowMs - was.toldMs >= remindHours * HOUR_MS);
        if (change !== undefined) changes.push(updateOf(notice, change, portal));
        open.push({ ...notice, source, toldMs: change === undefined ? was!.toldMs : nowMs });
      }
    }
    for (const { id } of open) before.delete(id);
    ledger.open = open;
    const ended = [...before.values()].filter(
      ({ subject, isRecord }) => subjects.has(subject) && (needsEnds || isRecord !== true),
    );
    return [...changes, ...ended.map((one) => updateOf(one, "ended", portal))];
  };

  /** Sends a message, in as many parts as the recipient needs. What was accepted leaves the ledger. */
  const sendWhole = async (recipient: Recipient, ledger: Ledger, message: Waiting) => {
    while (message.notices.length > 0) {
      const notices = message.notices.slice(0, recipient.maxNoticeCount);
      await recipient.send({ id: message.id, madeMs: message.madeMs, notices });
      // An older message that was refused must not bring older news of these notices later.
      const ids = new Set(notices.map(({ id }) => id));
      for (const one of ledger.waiting.slice(0, ledger.waiting.indexOf(message) + 1))
        one.notices = one.notices.filter(({ id }) => !ids.has(id));
      ledger.failedCount = 0;
      log(`told ${recipient.name} of ${[...ids].slice(0, 10).join(", ")}`);
    }
  };

  const deliverTo = async (recipient: Recipient, ledger: Ledger, nowMs: number) => {
    const next = () => ledger.waiting.find(({ notices, retryMs = 0 }) => notices.length > 0 && retryMs <= nowMs);
    for (let message = next(); message !== undefined; message = next()) {
      try {
        await sendWhole(recipient, ledger, message);
      } catch (error) {
        if (error instanceof MessageRefused) {
          const isFirst = message.retryMs === undefined;
          if (isFirst) Object.assign(message, withoutTexts(message));
          message.retryMs = isFirst ? nowMs : nowMs + HOUR_MS;
          const then = isFirst ? "sending it without its text" : "trying again in an hour";
          log(`${recipient.name} refused a message: ${error.message}; ${then}`);
          continue;
        }
        const pauseMs = Math.min(HOUR_MS, FIRST_PAUSE_MS * 2 ** ledger.failedCount++);
        ledger.nextTryMs = nowMs + pauseMs;
        log(`cannot reach ${recipient.name}: ${messageOf(error)}; trying again in ${pauseMs / 1000} s`);
        break;
      }
    }
    ledger.waiting = ledger.waiting.filter(({ notices }) => notices.length > 0);
  };

  return {
    /** Makes a message for each recipient that has news. The messages are on disk when this returns. */
    async take(findings: Findings, nowMs: number): Promise<void> {
      for (const [recipient, ledger] of ledgers) {
        const changes = changesFor(recipient, ledger, findings, nowMs);
        if (changes.length > 0) ledger.waiting.push(messageWith(changes, nowMs));
        if (ledger.waiting.length > MAX_WAITING_COUNT) ledger.waiting = [joined(ledger.waiting, nowMs)];
      }
      await save();
    },

    /** Sends what is due, in order, and returns how many messages still wait. */
    async deliver(nowMs: number): Promise<number> {
      const due = [...ledgers].filter(([, { waiting, nextTryMs }]) => waiting.length > 0 && nextTryMs <= nowMs);
      await Promise.all(due.map(([recipient, ledger]) => deliverTo(recipient, ledger, nowMs)));
      if (due.length > 0) await save();
      return [...ledgers.values()].reduce((count, { waiting }) => count + waiting.length, 0);
    },
  };
}

/** Only warnings and worse are repeated. */
function changeOf(was: Notice, now: Notice, isLongAgo: boolean): Change | undefined {
  const hasNewCommand = now.task?.command !== undefined && !isDeepStrictEqual(was.task?.command, now.task.command);
  if (was.severity !== now.severity || hasNewCommand) return "changed";
  return isLongAgo && now.severity !== "notice" && now.isToldOnce !== true ? "lasting" : undefined;
}

/** A message with the most severe notice first and the ended ones last. */
export function messageWith(notices: readonly NoticeUpdate[], madeMs: number): Message {
  const rankOf = ({ change, severity }: NoticeUpdate) =>
    change === "ended" ? SEVERITIES.length : SEVERITIES.indexOf(severity);
  return { id: `msg_${randomUUID()}`, madeMs, notices: notices.toSorted((a, b) => rankOf(a) - rankOf(b)) };
}

/** A message with only words of our own, because a stranger's words may be why it was refused. */
function withoutTexts({ notices, madeMs }: Message): Message {
  const plain = (one: NoticeUpdate) => ({ ...one, text: `${one.subject}; the text was refused, see the portal.` });
  return messageWith(notices.map(plain), madeMs);
}

/** Joins messages into one, which has the newest update of each notice. */
function joined(messages: readonly Message[], madeMs: number): Message {
  const newest = new Map(messages.flatMap(({ notices }) => notices).map((one) => [one.id, one]));
  return messageWith([...newest.values()], madeMs);
}

function readLedgers(file: string): Record<string, Ledger> {
  if (!existsSync(file)) return {};
  try {
    const { format, recipients } = readJsonFile(file) as { format?: number; recipients?: Record<string, Ledger> };
    if (format === 1 && recipients !== undefined) return recipients;
    throw new Error("it is not a state file of this version");
  } catch (error) {
    const remedy = "name another file with --state; all that lasts is then told again";
    throw new Failure("Config_Unreadable", `${file}: ${messageOf(error)}; ${remedy}`);
  }
}
