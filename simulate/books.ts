import { dscrBpsOf, ltvBpsOf } from "../server/protocol/cover.ts";
import { FACILITY_STATES } from "../server/protocol/deal.ts";
import { checkConserved, checkLevelPayment, checkModelled, checkSeniorFirst } from "./checks.ts";
import type { Figure } from "../server/model/dealFigures.ts";
import { amountOf } from "../server/model/dealFile.ts";
import { calendarOf } from "../server/model/dealTerms.ts";
import { replay } from "../server/model/replay.ts";
import { days30360 } from "../server/protocol/calendar.ts";
import { hundredthsOf, withSign } from "./prices.ts";
import { historyOf, ledgerOf, type Chapter, type PaidDate } from "./ledger.ts";
import type { Checks, ClassPeriod, ClassResult, Conservation, PeriodResult, SimulationResult } from "./result.ts";
import type { Scenario } from "./scenario.ts";
import type { Stage } from "./stage.ts";
import { xirr, type Flow } from "../server/model/yields.ts";
import { formatAssets, RAY, WAD } from "../server/protocol/units.ts";

/** In the units of the lots' costs. */
const DOLLAR = 10n ** 6n;
const OF_CLASSES = new Set(["Interest", "Principal", "Turbo", "Residual"]);

/** The state of a facility after a payment date, for the wardens. */
export interface Standing {
  seniorAssets: bigint;
  /** Whether the date left interest or principal unpaid. */
  isShort: boolean;
}

interface Worth extends Omit<Standing, "isShort"> {
  valueAssets: bigint;
  bookAssets: bigint;
  perDollar?: string;
}

/** Runs payment dates, claims what they pay, and records and checks the results. */
export interface Books {
  state(): Promise<string>;
  /** Lets each holder claim what it has been paid. */
  claim(): Promise<void>;
  payDate(invoicedAssets: bigint): Promise<{ period: PeriodResult; standing: Standing }>;
  result(
    figures: Figure[],
    scenario: Scenario,
  ): Promise<Omit<SimulationResult, "reports" | "transactions" | "seconds">>;
}

/**
 * The running account of a class: what is outstanding, what its schedule says, what it received, and the payments and
 * claims of its holder (`flows`).
 */
interface Account {
  name: string;
  outstanding: bigint;
  scheduled: bigint;
  levelPayment: bigint;
  raised: bigint;
  interest: bigint;
  principal: bigint;
  loss: bigint;
  flows: Flow[];
}

export async function openBooks(stage: Stage): Promise<Books> {
  const { deal, chain, lotIds, parties, as, story, terms, tokens } = stage;
  const keeper = as(parties.keeper);
  const facility = keeper.facility(stage.facility);
  const ledger = ledgerOf(stage);
  const checks: Checks = { conserved: 0, seniorFirst: 0, levelPayments: 0 };
  const accounts = await openAccounts(stage);
  const periods: PeriodResult[] = [];
  const covers: { net: bigint; service: bigint }[] = [];
  const isFirstOdd = days30360(BigInt(calendarOf(deal).fundedAt), terms.firstPaymentAt) !== 30n;
  await ledger.read();

  const claim = async () => {
    for (const [index, holder] of parties.holders.entries()) {
      const token = as(holder).classToken(tokens[index]!);
      const assets = await token.claimableAssets(holder.address);
      if (assets === 0n) continue;
      await chain.send(() => token.claim(holder.address));
      accounts[index]!.flows.push({ at: chain.nowAt(), assets });
    }
  };

  const value = async (): Promise<Worth> => {
    const flags = await Promise.all(lotIds.map((lotId) => facility.isPledged(lotId)));
    const lots = lotIds.filter((_, index) => flags[index]);
    await chain.send(() => keeper.valuation.appraise(stage.facility, lots));
    const { exitAssets: valueAssets } = await keeper.valuation.facilityValue(stage.facility);
    const owed = await Promise.all(deal.classes.map((_, index) => facility.owedAssets(index)));
    const books = await Promise.all(lots.map((lotId) => keeper.valuation.bookAssets(lotId)));
    const { rateRay, isForeign } = await facility.exchangeRate();
    return {
      valueAssets,
      seniorAssets: owed.reduce((sum, assets) => sum + assets, 0n),
      bookAssets: books.reduce((sum, assets) => sum + (assets * rateRay) / RAY, 0n),
      ...(isForeign && { perDollar: formatAssets((rateRay * DOLLAR * DOLLAR) / (RAY * amountOf(deal, "1")), 6) }),
    };
  };

  /** Adds a run of the priority of payments to the accounts. */
  const post = async (where: string, { redeemed, writtenOff }: Chapter, paid: PaidDate): Promise<ClassPeriod[]> => {
    checkSeniorFirst(checks, where, paid);
    for (const { classIndex, incomeAssets, principalAssets } of redeemed) {
      const account = accounts[classIndex]!;
      account.interest += incomeAssets;
      account.principal += principalAssets;
      account.outstanding -= principalAssets;
    }
    const rows: ClassPeriod[] = [];
    for (const [index, account] of accounts.entries()) {
      const { outstandingAssets } = await facility.classAt(index);
      const stepsAssets = paid.steps
        .filter(({ kind, subjectIndex }) => subjectIndex === index && OF_CLASSES.has(kind))
        .reduce((sum, step) => sum + BigInt(step.paid), 0n);
      const paidAssets = stepsAssets - (account === accounts.at(-1) ? (paid.recourseAssets ?? 0n) : 0n);
      const loss = writtenOff.get(index) ?? 0n;
      const principal = account.outstanding - outstandingAssets - loss;
      const class_ = terms.classes[index]!;
      if (class_.kind === "Senior" && class_.principalKind === "LevelPay") {
        const level = {
          terms: class_,
          levelPaymentAssets: account.levelPayment,
          outstandingBefore: account.outstanding,
        };
        const isOddPeriod = paid.paymentIndex === 0 && isFirstOdd;
        const standing = { ...level, outstandingAfter: outstandingAssets + loss, isOddPeriod };
        account.scheduled = checkLevelPayment(checks, where, standing, account.scheduled, paid, index);
      }
      account.outstanding = outstandingAssets;
      account.interest += paidAssets - principal;
      account.principal += principal;
      account.loss += loss;
      rows.push({
        name: account.name,
        interest: String(paidAssets - principal),
        principal: String(principal),
        outstanding: String(outstandingAssets),
        poolFactor: ratio(outstandingAssets, account.raised),
      });
    }
    return rows;
  };

  const stateOf = async () => FACILITY_STATES[Number(await facility.state())]!;

  const periodOf = async (chapter: Chapter, paid: PaidDate, invoiced: bigint, worth: Worth) => {
    const where = `payment date ${paid.paymentIndex + 1}`;
    covers.push({ net: paid.netAssets, service: paid.serviceAssets });
    const last = covers.slice(-deal.covenants.dscrPeriods);
    const service = last.reduce((sum, cover) => sum + cover.service, 0n);
    const net = last.reduce((sum, cover) => sum + cover.net, 0n);
    const classes = await post(where, chapter, paid);
    const cash = await ledger.conservation();
    checkConserved(checks, where, cash);
    const period: PeriodResult = {
      index: paid.paymentIndex,
      dueOn: dateOf(paid.dueAt),
      state: await stateOf(),
      collections: String(paid.collectionsAssets),
      rent: String(paid.rentAssets),
      invoiced: String(invoiced),
      net: String(paid.netAssets),
      service: String(paid.serviceAssets),
      dscrBps: last.length < deal.covenants.dscrPeriods ? null : dscrBpsOf(net, service),
      ltvBps: ltvBpsOf(worth.seniorAssets, worth.valueAssets),
      value: String(worth.valueAssets),
      debt: String(worth.seniorAssets),
      book: String(worth.bookAssets),
      ...(worth.perDollar !== undefined && { perDollar: worth.perDollar }),
      steps: paid.steps.map(({ kind, subject, due, paid: assets }) => ({ kind, subject, due, paid: assets })),
      classes,
      reserve: String(paid.reserveAssets),
      trapped: String(paid.trappedAssets),
      events: [...story.splice(0), ...chapter.story, ...shortfallsOf(stage, paid)],
      cash,
    };
    return period;
  };

  return {
    state: stateOf,
    claim,
    async payDate(invoiced) {
      const coupons = await Promise.all(
        deal.classes.map(async ({ floating }, index) => floating && (await facility.couponE7(index))),
      );
      await chain.send(() => facility.distribute());
      await claim();
      const worth = await value();
      const chapter = await ledger.read();
      const paid = chapter.payments.at(-1)!;
      const period = await periodOf(chapter, paid, invoiced, worth);
      for (const [index, rateE7] of coupons.entries())
        if (rateE7 !== undefined) period.classes[index]!.couponE7 = Number(rateE7);
      periods.push(period);
      const isShort = paid.steps.some((step) => /^(Interest|Principal)$/.test(step.kind) && step.due !== step.paid);
      return { period, standing: { ...worth, isShort } };
    },
    async result(figures, scenario) {
      await claim();
      const chapter = await ledger.read();
      const closing = chapter.payments.at(-1);
      const last = closing === undefined ? undefined : await periodOf(chapter, closing, 0n, NOTHING);
      const cash: Conservation = await ledger.conservation();
      checkConserved(checks, "the end", cash);
      checkModelled(checks, replay(await historyOf(stage)));
      const level = accounts.find(({ levelPayment }) => levelPayment > 0n);
      return {
        deal: deal.name,
        title: deal.title,
        about: deal.about,
        scenario: scenario.name,
        scenarioAbout: scenario.about,
        ...(level === undefined
          ? {}
          : { levelPayment: hundredthsOf(deal, level.levelPayment + amountOf(deal, "0.005")) }),
        ...(deal.currency && { currency: deal.currency.code }),
        decimals: deal.currency?.decimals ?? 6,
        figures,
        covenants: { trapDscrBps: deal.covenants.trapDscrBps, amortiseDscrBps: deal.covenants.amortiseDscrBps },
        classes: accounts.map((account, index) => classResult(stage, account, index)),
        periods,
        ...(last === undefined ? {} : { closing: last }),
        cash,
        checks,
        state: await stateOf(),
      };
    },
  };
}

const NOTHING = { seniorAssets: 0n, valueAssets: 0n, bookAssets: 0n };

/** What a performing facility failed to pay. Its state does not show that until the time to cure is over. */
function shortfallsOf({ deal }: Stage, { state, steps, paymentIndex }: PaidDate): string[] {
  if (state !== "Performing" && state !== "CashTrap") return [];
  return steps.flatMap(({ kind, subjectIndex, due, paid }) => {
    if (due === paid || (kind !== "Interest" && kind !== "Principal")) return [];
    const { name, principal, months } = deal.classes[subjectIndex]!;
    // Until its last date, a sequential class is owed only what there is.
    if (kind === "Principal" && principal === "Sequential" && paymentIndex < months - 1) return [];
    return [`class ${name} misses ${withSign(deal, BigInt(due) - BigInt(paid))} of ${kind.toLowerCase()}`];
  });
}

async function openAccounts(stage: Stage): Promise<Account[]> {
  const { deal, chain, parties, as } = stage;
  const facility = as(parties.keeper).facility(stage.facility);
  const names = [...deal.classes.map(({ name }) => name), "residual"];
  return await Promise.all(
    names.map(async (name, index) => {
      const { raisedAssets, outstandingAssets, levelPaymentAssets } = await facility.classAt(index);
      return {
        name,
        outstanding: outstandingAssets,
        scheduled: outstandingAssets,
        levelPayment: levelPaymentAssets,
        raised: raisedAssets,
        interest: 0n,
        principal: 0n,
        loss: 0n,
        flows: [{ at: chain.nowAt(), assets: -raisedAssets }],
      };
    }),
  );
}

function classResult({ deal }: Stage, account: Account, index: number): ClassResult {
  const terms = deal.classes[index];
  const claimed = account.flows.slice(1).reduce((sum, { assets }) => sum + assets, 0n);
  const paid = account.interest + account.principal;
  // Most of what the residual class gets is income. So its loss is the part of its payment that never came back.
  const short = paid < account.raised ? account.raised - paid : 0n;
  const isBorrower = terms === undefined && deal.ownership === "loan";
  return {
    name: account.name,
    kind: terms === undefined ? "Residual" : "Senior",
    principalKind: terms?.principal ?? "Residual",
    couponBps: terms?.couponBps ?? 0,
    raised: String(account.raised),
    interest: String(account.interest),
    principal: String(account.principal),
    outstanding: String(account.outstanding),
    loss: String(terms === undefined ? short : account.loss),
    yield: isBorrower ? null : xirr(account.flows),
    multiple: isBorrower ? null : Number(claimed) / Number(account.raised),
  };
}

function ratio(part: bigint, whole: bigint): string {
  const parts = (part * WAD) / whole;
  return `${parts / WAD}.${String(parts % WAD)
    .padStart(18, "0")
    .slice(0, 6)}`;
}

function dateOf(timeAt: number): string {
  return new Date(timeAt * 1000).toISOString().slice(0, 10);
}
