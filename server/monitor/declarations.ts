import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import { readSettingsFile } from "../base/jsonFile.ts";
import { strict } from "../protocol/schemaTypes.ts";
import { LIFE_MONTH_COUNT } from "../schemas/papers.ts";
import { PLAN_MARKS, PlanSchema } from "../schemas/plan.ts";
import { FIRST_LOAN, ScheduledHostSchema, type Schedule, type ScheduledHost } from "../schemas/schedule.ts";
import { hasFile, pathIn, termsIn, writeJson } from "./folder.ts";

// Everything that the user has declared, in the order in which it was said. The lists only grow, so they give the
// schedule of any period, and the old value of anything that has changed.

const Text = Type.Optional(Type.String());
/** When it was declared, and from when it holds. Both are 0 for what a record begins with, which covers imported hours. */
const DATED = { madeAt: Type.Integer(), fromAt: Type.Integer() };
/** A term that is left out stays as it is, and an empty text removes it. */
const Terms = Type.Object(
  {
    ...DATED,
    loanId: Type.String(),
    holder: Text,
    lender: Text,
    borrower: Text,
    reference: Text,
    currency: Text,
    advanceRate: Text,
    lifeMonths: Text,
    windowHours: Text,
    debtCents: Text,
    plan: Type.Optional(Type.Union([PlanSchema, Type.Literal("")])),
  },
  strict,
);
/** A host without a loan is only recorded, and one without GPUs has left the record. */
const Host = Type.Object(
  {
    ...DATED,
    ...Type.Omit(ScheduledHostSchema, ["gpus", "spans", "formerNames"]).properties,
    loanId: Text,
    country: Type.String(),
    watts: Type.Integer(),
    uuids: Type.Array(Type.String()),
  },
  strict,
);
/** An empty reason ends an exclusion. */
const Exclusion = Type.Object({ ...DATED, uuid: Type.String(), reason: Type.String() }, strict);
/** A host's new name, and when it was noticed. All entries of the host then have the new name. */
const Renaming = Type.Object({ id: Type.String(), at: Type.Integer(), from: Type.String(), to: Type.String() }, strict);
const Declarations = Type.Object(
  {
    terms: Type.Array(Terms),
    hosts: Type.Array(Host),
    exclusions: Type.Array(Exclusion),
    renamings: Type.Optional(Type.Array(Renaming)),
  },
  strict,
);
const ENTERED = ["loanId", "model", "gpuCostCents", "commissioned", "site", "serial"] as const;
const DECLARATIONS = Compile(Declarations);

export type Declarations = Static<typeof Declarations>;
export type DeclaredTerms = Static<typeof Terms>;
export type DeclaredHost = Static<typeof Host>;
/** What a row of the list of hosts says. */
export type Entry = Omit<DeclaredHost, "madeAt" | "fromAt" | "country">;
export type Loan = DeclaredTerms & { holder: string; currency: string };
interface Period {
  readonly fromAt: bigint | number;
  readonly untilAt: bigint | number;
}

export const dayOf = (at: bigint | number) => new Date(Number(at) * 1000).toISOString().slice(0, 10);

/** A folder of 0.5.0 has only the terms of one loan. Its hosts are taken from its lots when its chain is next opened. */
export function declarationsOf(folder: string): Declarations {
  if (hasFile(folder, "declarations")) return readSettingsFile(pathIn(folder, "declarations"), DECLARATIONS);
  const first = { madeAt: 0, fromAt: 0, loanId: FIRST_LOAN, ...termsIn(pathIn(folder, "terms")) };
  return { terms: [first], hosts: [], exclusions: [] };
}

export function saveDeclarations(folder: string, declared: Declarations): void {
  writeJson(pathIn(folder, "declarations"), declared);
}

const before = <T extends { fromAt: number }>(all: readonly T[], untilAt: number) =>
  all.filter(({ fromAt }) => fromAt < untilAt);

/** The loans, with the terms that held just before a time. Of two declarations that both hold, the later one wins. */
export function loansAt({ terms }: Pick<Declarations, "terms">, untilAt = Infinity): Loan[] {
  return [...Map.groupBy(before(terms, untilAt), ({ loanId }) => loanId).values()].map((own) => {
    const newest = new Map(own.flatMap((one) => Object.entries(one)));
    return { currency: "USD", ...Object.fromEntries([...newest].filter(([, value]) => value !== "")) } as Loan;
  });
}

/** The hosts that were in the record just before a time, by their ids. */
export function hostsAt({ hosts }: Declarations, untilAt = Infinity): Map<string, DeclaredHost> {
  const newest = new Map(before(hosts, untilAt).map((host) => [host.id, host]));
  return new Map([...newest].filter(([, { uuids }]) => uuids.length > 0));
}

/** The declarations that would make the hosts match a list. A host without a row leaves the record. */
export function changesFor(declared: Declarations, entries: readonly Entry[], country: string, nowAt: number) {
  const at = declared.hosts.length === 0 ? 0 : nowAt;
  const unlisted = hostsAt(declared);
  const changes = entries.flatMap((entry): DeclaredHost[] => {
    const old = unlisted.get(entry.id);
    unlisted.delete(entry.id);
    if (old !== undefined && ENTERED.every((name) => old[name] === entry[name])) return [];
    return [{ madeAt: at, fromAt: at, ...entry, country: old?.country ?? country }];
  });
  for (const host of unlisted.values()) {
    const gone = { ...host, madeAt: at, fromAt: at, uuids: [] };
    delete gone.loanId;
    changes.push(gone);
  }
  return changes;
}

/** The renamings of hosts that were pledged to a loan at the time. */
export function renamingsOf(declared: Declarations, loanId: string) {
  return [...Map.groupBy(declared.renamings ?? [], ({ at }) => at)].flatMap(([at, own]) => {
    const hosts = hostsAt(declared, at + 1);
    return own.filter(({ id }) => hosts.get(id)?.loanId === loanId);
  });
}

/** What is declared for one loan. Whatever a host was before or after its pledge is left out. */
export function declarationsFor(declared: Declarations, loanId: string): Declarations {
  const newest = new Map<string, DeclaredHost>();
  const pledgedUntil = new Map<string, number>();
  const hosts = declared.hosts.flatMap((host) => {
    const old = newest.get(host.id);
    newest.set(host.id, host);
    if (old?.loanId === loanId) for (const uuid of old.uuids) pledgedUntil.set(uuid, host.fromAt);
    if (host.loanId === loanId) return host;
    if (old?.loanId !== loanId) return [];
    const { loanId: _, ...released } = old;
    return { ...released, madeAt: host.madeAt, fromAt: host.fromAt, uuids: [] };
  });
  for (const host of newest.values())
    if (host.loanId === loanId) for (const uuid of host.uuids) pledgedUntil.set(uuid, Infinity);
  return {
    terms: declared.terms.filter((one) => one.loanId === loanId),
    hosts,
    exclusions: declared.exclusions.filter(({ uuid, fromAt }) => fromAt < (pledgedUntil.get(uuid) ?? 0)),
    renamings: renamingsOf(declared, loanId),
  };
}

/** The schedules of the loans that had a host in a period. It needs no key, so it also works on an export. */
export const schedulesOf = (folder: string, period: Period) => schedulesIn(declarationsOf(folder), period);

export function schedulesIn(declared: Declarations, period: Period): Schedule[] {
  const untilAt = Number(period.untilAt);
  const histories = [...Map.groupBy(declared.hosts, ({ id }) => id).values()];
  const exclusions = new Map(before(declared.exclusions, untilAt).map((one) => [one.uuid, one]));
  return loansAt(declared, untilAt).flatMap((loan) => {
    const { loanId, holder, lender, borrower, reference, currency, advanceRate, plan } = loan;
    // A host is shown under its newest name, so a renaming after the period is listed too.
    const renamings = Map.groupBy(renamingsOf(declared, loanId), ({ id, at }) => (at < period.fromAt ? undefined : id));
    const hosts = histories
      .flatMap((history) => scheduledHost(history, loanId, period) ?? [])
      .map((host) => ({
        ...host,
        formerNames: renamings.get(host.id)?.map(({ from, at }) => ({ name: from, untilAt: at })),
      }));
    const debt = before(declared.terms, untilAt)
      .filter((one) => one.loanId === loanId && one.debtCents !== undefined)
      .sort((a, b) => a.fromAt - b.fromAt)
      .at(-1);
    const schedule = {
      loanId,
      holder,
      lender,
      borrower,
      reference,
      currency,
      advanceRateBps: advanceRate && Math.round(Number(advanceRate) * 100),
      lifeMonthCount: Number(loan.lifeMonths ?? LIFE_MONTH_COUNT),
      windowHourCount: loan.windowHours && Number(loan.windowHours),
      debt: debt && { cents: debt.debtCents, day: dayOf(debt.fromAt) },
      hosts,
      exclusions: hosts
        .flatMap(({ spans, gpus }) => (spans.at(-1)!.untilAt === undefined ? gpus : []))
        .flatMap(({ uuid }) => exclusions.get(uuid) ?? [])
        .flatMap(({ uuid, reason, fromAt }) => (reason === "" ? [] : { uuid, reason, fromAt })),
      plan: plan ? { ...plan, ...PLAN_MARKS } : undefined,
    };
    // It must equal what is read back from its file, where nothing is undefined.
    return hosts.length === 0 ? [] : (JSON.parse(JSON.stringify(schedule)) as Schedule);
  });
}

/** A host's pledge, GPUs and site are those of the period. Later changes to the rest are corrections, and apply to it. */
function scheduledHost(history: readonly DeclaredHost[], loanId: string, period: Period) {
  const past = before(history, Number(period.untilAt));
  const spans: ScheduledHost["spans"] = [];
  let gpus: ScheduledHost["gpus"] = [];
  let site: string | undefined;
  for (const [place, host] of past.entries()) {
    const untilAt = past[place + 1]?.fromAt;
    if (host.loanId !== loanId) continue;
    const { fromAt } = spans.at(-1)?.untilAt === host.fromAt ? spans.pop()! : host;
    spans.push(untilAt === undefined ? { fromAt } : { fromAt, untilAt });
    if (host.fromAt < period.fromAt || host.uuids.length !== gpus.length) gpus = [];
    gpus = host.uuids.map((uuid, index) => {
      const old = gpus[index] ?? { uuid };
      if (old.uuid === uuid) return old;
      return { uuid, replaced: [...(old.replaced ?? []), { uuid: old.uuid, untilAt: host.fromAt }] };
    });
    site = host.site;
  }
  const within = spans.filter(({ untilAt = Infinity }) => untilAt >= period.fromAt);
  if (within.length === 0) return undefined;
  const newest = history.findLast((host) => host.loanId === loanId)!;
  const { id, name, serial, model, gpuCostCents, commissioned } = newest;
  return { id, name, site: site ?? newest.site, serial, model, gpuCostCents, commissioned, gpus, spans: within };
}
