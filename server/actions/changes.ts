import { Refusal } from "../protocol/refusal.ts";
import { DAY_SEC } from "../protocol/units.ts";
import { chainTimeAt, type ActionContext, type Effect, type Plan } from "./action.ts";
import { figureText, type Figure, type Language, type Text } from "./figures.ts";
import { isApproval } from "./stablecoin/wallet.ts";

// A person can take hours to confirm a preview. The plan is then made again, and the first one is sent only if both read
// the same. The portal's dialog, the commands that ask and the exit all decide that here.

export type Sender = Pick<ActionContext, "provider" | "account">;

/** The chain's time, and how many transactions the account has sent. */
export interface Moment {
  readonly at: bigint;
  readonly nonce: number;
}

/** A line of the preview that was confirmed, and the line in its place now. A new or a removed line has only one. */
export interface Change {
  readonly was?: Text | undefined;
  readonly is?: Text | undefined;
}

/** Figures and times may follow the clock for this long. After that, a preview that depends on it is shown again. */
export const DRIFT_SEC = 300;
/** A command's plan is about this old when its question is put. */
const PLANNING_SEC = 30n;
/** An auction's price falls by less than itself in 30 days. */
const OWN_RATE = 1 / (30 * Number(DAY_SEC));
/** Interest and late fees grow by less than the largest amount in a year. */
const LARGEST_RATE = 1 / (365 * Number(DAY_SEC));

/** A time, or a number with the word after it, which is its unit. */
const FIGURE = /(\d{4}-\d\d-\d\d \d\d:\d\d) UTC|\b(\d+(?:,\d{3})*(?:\.(\d+))?) (%|[A-Za-z]\w*)/g;
/** No part of an address. */
const NUMBER = /\b\d[\d,.]*\b/g;
/** A new plan has a new salt or time in its hashes. The confirmed plan is sent, with the hashes that were shown. */
const HASH = /0x[0-9a-f]{64}/gi;

/** The portal's API tells no nonce, so it counts as zero for an account that is read without a wallet. */
export async function readMoment(sender: Sender, hasNode = true): Promise<Moment> {
  const counting = hasNode ? sender.provider.getTransactionCount(sender.account, "pending") : 0;
  const [at, nonce] = await Promise.all([chainTimeAt(sender), counting]);
  return { at, nonce };
}

export function describeEffect({ label, before, after }: Effect): Text {
  const lineIn = (language: Language) => {
    const textOf = (figure: Figure) =>
      typeof figure === "object" && figure !== null && "en" in figure ? figure[language] : figureText(figure);
    return `${label[language]}: ${before === undefined ? "" : `${textOf(before)} → `}${textOf(after)}`;
  };
  return { en: lineIn("en"), ja: lineIn("ja") };
}

/** A line of a preview. That of a balance has the balance itself too. */
export type Shown = Text & { readonly heldUnits?: bigint };

/** What a person agrees to. Approvals move nothing, and may have been sent since. */
export function listShown({ heading, effects, warnings = [], steps, isWayOut }: Plan): Shown[] {
  const describe = ({ moved, ...effect }: Effect): Shown[] => {
    const { label, before = null } = effect;
    if (moved === undefined || before === null || typeof before === "string" || !("units" in before))
      return isWayOut === true ? [] : [describeEffect(effect)];
    return [describeEffect(moved), { ...describeEffect({ label, after: before }), heldUnits: before.units }];
  };
  return [
    ...(heading === undefined ? [] : [heading]),
    ...effects.flatMap(describe),
    ...warnings,
    ...steps.filter((step) => !("data" in step && isApproval(step))).map(({ label }) => label),
  ];
}

/**
 * The lines that differ by more than the passing of this much time explains. Without a time, only their words count. A
 * balance counts only if it fell, or a stranger could stop any action by sending a cent.
 */
export function findChanges(
  was: readonly Shown[],
  is: readonly Shown[],
  passedSec: bigint | undefined,
  mostSec = DRIFT_SEC,
): Change[] {
  const driftSec = Math.min(Math.max(Number(passedSec), 0), mostSec);
  const [earlier, left] = [was.map(readLine), is.map(readLine)];
  const largest = new Map<string, number>();
  for (const { unit, value } of earlier.flatMap(({ figures, text }) => (text.heldUnits === undefined ? figures : [])))
    largest.set(unit, Math.max(value, largest.get(unit) ?? 0));
  const isNear = ({ unit, value }: Line["figures"][number], now: number) =>
    unit === "UTC"
      ? now >= value && now - value <= Math.ceil(driftSec / 60) * 60
      : Math.abs(now - value) <= driftSec * (value * OWN_RATE + largest.get(unit)! * LARGEST_RATE);
  const isSame = (line: Line, now: Line) => {
    const { heldUnits } = line.text;
    if (heldUnits !== undefined) return now.label === line.label && (now.text.heldUnits ?? 0n) >= heldUnits;
    if (passedSec === undefined) return now.words.replace(NUMBER, "") === line.words.replace(NUMBER, "");
    return now.words === line.words && line.figures.every((one, at) => isNear(one, now.figures[at]!.value));
  };
  const take = (isMatch: (line: Line) => boolean) => {
    const place = left.findIndex(isMatch);
    return place < 0 ? undefined : left.splice(place, 1)[0];
  };
  const gone = earlier.filter((line) => take((now) => isSame(line, now)) === undefined);
  const changed = gone.map(({ text, label }) => ({ was: text, is: take((now) => now.label === label)?.text }));
  return [...changed, ...left.map(({ text }) => ({ is: text }))];
}

type Line = ReturnType<typeof readLine>;

function readLine(text: Shown) {
  const figures: { unit: string; value: number }[] = [];
  const words = text.en
    .replace(HASH, "")
    .replace(FIGURE, (_, time: string | undefined, number: string, decimals = "", word: string) => {
      // A price and an amount can have the same unit, but not the same digits.
      const unit = time === undefined ? `${word} ${(decimals as string).length}` : "UTC";
      const value = time === undefined ? Number(number.replaceAll(",", "")) : Date.parse(`${time}Z`) / 1000;
      figures.push({ unit, value });
      return `\0${unit}`;
    });
  return { text, figures, words, label: words.split(": ")[0] };
}

/** A plan that a person is asked about, and the means to make it again. */
export interface Asked {
  readonly plan: Plan;
  readonly planAgain: () => Plan | Promise<Plan>;
}

/** Waits for a person's answer. After a yes it throws if the plan has changed, or the account has sent something else. */
export async function askAbout(
  context: Sender,
  asked: Asked | undefined,
  ask: () => Promise<boolean>,
): Promise<boolean> {
  const then = await readMoment(context);
  if (!(await ask())) return false;
  const [now, again] = await Promise.all([readMoment(context), asked?.planAgain()]);
  const passedSec = now.at - then.at + PLANNING_SEC;
  const changes = again === undefined ? [] : findChanges(listShown(asked!.plan), listShown(again), passedSec);
  const sentences = changes.map(({ was, is }) =>
    [was && `It was "${was.en}".`, is && `It is now "${is.en}".`].filter(Boolean).join(" "),
  );
  if (now.nonce > then.nonce) sentences.unshift("The account has sent another transaction meanwhile.");
  if (sentences.length === 0) return true;
  throw new Refusal("Send_Changed", {
    en: `This was not sent, because its preview has changed. Start again to see the new one. ${sentences.join(" ")}`,
  });
}
