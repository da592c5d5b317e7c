import { isDeepStrictEqual } from "node:util";

import { someOf } from "../protocol/files/records.ts";
import { gpusText } from "../protocol/hardware/modelNames.ts";
import { counted } from "../protocol/plural.ts";
import { LIFE_MONTH_COUNT, MISSING_HOUR_COUNT } from "../schemas/papers.ts";
import { coinDigitCount, decimalText } from "../wording/shownAmounts.ts";
import {
  dayOf,
  hostsAt,
  loansAt,
  renamingsOf,
  type Declarations,
  type DeclaredHost,
  type Loan,
} from "./declarations.ts";

// Says what has changed in one loan's declarations, with old and new values. It never mentions another loan.

export const moneyText = (cents: bigint | string, currency: string) =>
  `${decimalText(BigInt(cents), 2, coinDigitCount(currency))} ${currency}`;

const SHOWN_COUNT = 10;

type Shown = Record<string, string | undefined>;

const differences = (old: Shown, now: Shown) =>
  Object.keys(now).flatMap((name) =>
    old[name] === now[name] ? [] : `the ${name} changed from ${old[name] ?? "none"} to ${now[name] ?? "none"}`,
  );

const shownTerms = ({ lender, borrower, reference, advanceRate, lifeMonths, windowHours }: Loan): Shown => ({
  lender,
  borrower,
  reference,
  "advance rate": advanceRate && `${advanceRate} %`,
  "useful life": `${lifeMonths ?? LIFE_MONTH_COUNT} months`,
  "window of eligibility": counted(Number(windowHours ?? MISSING_HOUR_COUNT), "hour"),
});

function hostChanges(old: DeclaredHost | undefined, now: DeclaredHost, { loanId, currency }: Loan): string[] {
  const content = ({ uuids, model, gpuCostCents }: DeclaredHost) =>
    `${gpusText(uuids.length, model)} per host at ${moneyText(gpuCostCents, currency)} per GPU`;
  if (old?.loanId !== loanId)
    return now.loanId === loanId ? [`pledged, with ${content(now)}, in service since ${now.commissioned}`] : [];
  if (now.loanId !== loanId) return [`released, with ${content(old)}`];
  const shown = ({ gpuCostCents, commissioned, model, site, serial }: DeclaredHost): Shown => ({
    "cost per GPU": moneyText(gpuCostCents, currency),
    "first day of service": commissioned,
    model,
    site,
    "serial number": serial,
  });
  const swaps = now.uuids.flatMap((uuid, at) => (uuid === old.uuids[at] ? [] : `${uuid} replaced ${old.uuids[at]}`));
  return [...differences(shown(old), shown(now)), ...swaps];
}

/** A loan's changes, each with an id that stays. Hosts that changed alike at one time share a sentence. */
export function newsOf(declared: Declarations, loan: Loan): { id: string; madeAt: number; text: string }[] {
  const own = declared.terms.filter(({ loanId }) => loanId === loan.loanId);
  const terms = own.flatMap(({ madeAt, fromAt, debtCents }, place) => {
    if (madeAt === 0) return [];
    const termsAt = (count: number, untilAt: number) => loansAt({ terms: own.slice(0, count) }, untilAt)[0]!;
    // A backdated term also overrides what was declared for later days.
    const times = own.slice(0, place + 1).flatMap((one) => (one.fromAt < fromAt ? [] : one.fromAt));
    const told = new Set<string>();
    const sentences = times
      .sort((a, b) => a - b)
      .flatMap((at) => {
        const old = termsAt(place, at + 1);
        const now = termsAt(place + 1, at + 1);
        const plan = isDeepStrictEqual(old.plan, now.plan) ? [] : ["the plan changed"];
        const changes = [...differences(shownTerms(old), shownTerms(now)), ...plan].filter((one) => !told.has(one));
        for (const change of changes) told.add(change);
        return changes.length === 0 ? [] : `As of ${dayOf(at)}, ${changes.join("; ")}.`;
      });
    if (debtCents !== undefined) {
      const last = own.slice(0, place).findLast((one) => one.debtCents !== undefined);
      const was = last && ` (last stated: ${moneyText(last.debtCents!, loan.currency)} on ${dayOf(last.fromAt)})`;
      sentences.push(`As of ${dayOf(fromAt)}, the debt is ${moneyText(debtCents, loan.currency)}${was ?? ""}.`);
    }
    return sentences.length === 0 ? [] : { id: `terms/${place}`, madeAt, text: sentences.join(" ") };
  });

  const newest = new Map<string, DeclaredHost>();
  const changed = declared.hosts.flatMap((host, place) => {
    const change = hostChanges(newest.get(host.id), host, loan).join("; ");
    newest.set(host.id, host);
    return change === "" ? [] : { ...host, place, change };
  });
  const hosts = [...Map.groupBy(changed, ({ madeAt, change }) => `${madeAt} ${change}`).values()].map((alike) => {
    const { place, madeAt, change } = alike[0]!;
    return { id: `hosts/${place}`, madeAt, text: `${someOf(alike.map(({ name }) => name))}: ${change}.` };
  });

  const exclusions = declared.exclusions.flatMap(({ madeAt, fromAt, uuid, reason }, place) => {
    const host = [madeAt, fromAt]
      .flatMap((at) => [...hostsAt(declared, at + 1).values()])
      .find(({ loanId, uuids }) => loanId === loan.loanId && uuids.includes(uuid));
    if (host === undefined) return [];
    const state = reason === "" ? "no longer excluded." : `excluded from the collateral: ${reason}`;
    return { id: `exclusions/${place}`, madeAt, text: `As of ${dayOf(fromAt)}, ${uuid} of ${host.name} is ${state}` };
  });

  const renamings = [...Map.groupBy(renamingsOf(declared, loan.loanId), ({ at }) => at)].map(([madeAt, own]) => {
    const sentences = [...new Set(own.map(({ from, to }) => `${from} is now called ${to}.`))];
    const rest = sentences.length > SHOWN_COUNT ? ["The collateral report lists the other renamed hosts."] : [];
    return { id: `renamings/${madeAt}`, madeAt, text: [...sentences.slice(0, SHOWN_COUNT), ...rest].join(" ") };
  });
  return [...terms, ...hosts, ...exclusions, ...renamings];
}

/** What `now` has added to `old` in any loan, for the one who runs the monitor. */
export function newsSince(old: Declarations, now: Declarations): string[] {
  return loansAt(now).flatMap((loan, _, loans) => {
    const known = new Set(newsOf(old, loan).map(({ id, text }) => id + text));
    const prefix = loans.length > 1 ? `${loan.lender ?? loan.loanId}: ` : "";
    return newsOf(now, loan).flatMap(({ id, text }) => (known.has(id + text) ? [] : prefix + text));
  });
}
