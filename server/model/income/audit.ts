import type { FiledEpoch, OnDifference } from "../../audit/auditHistory.ts";
import { min, minus } from "../../protocol/bigints.ts";
import type { ListedToken } from "../../protocol/currencies.ts";
import type { ArgsOf } from "../../protocol/plainEvent.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { INCOME_CATEGORIES, byIncomeCategory, type IncomeCategory } from "../../protocol/leasing/incomeCategories.ts";
import { openFacts, type Findings, type IncomeEvent } from "./facts.ts";
import { marketAuditor, type MarketRules } from "./market.ts";
import { powerAuditor, type PowerRules } from "./power.ts";
import { rentAuditor, type Money, type RentRules } from "./rent.ts";

// Recomputes every lot's income from the chain's events and the reported meters, and compares it with what the contracts
// invoiced, settled, refunded and passed on (docs/rules/verification.md).

/** Income by category, in the settlement token. Rent counts when it is invoiced, the rest when it is settled. */
export type Income = Record<`${IncomeCategory}Assets`, bigint>;

type OtherRent = ListedToken & { readonly assets: bigint };

export interface IncomeTotals {
  readonly lots: readonly (Income & { readonly lotId: bigint })[];
  /** The facilities and operators that get it. */
  readonly payees: readonly (Income & { readonly payee: string })[];
  /** The rent in each other token, if there is any. It is in none of the sums above. */
  readonly otherRents?: readonly OtherRent[];
  readonly invoiceCount: number;
  readonly dayCount: number;
  readonly refundCount: number;
  readonly commitmentCount: number;
}

export interface IncomeAudit {
  /** In the order of the chain. */
  readonly events: readonly IncomeEvent[];
  readonly filed: readonly FiledEpoch[];
  readonly money: Money;
  /** Facilities get the income of the lots that they hold, unless their creation shows another token. */
  readonly facilities: readonly string[];
  /** Those of today's leases, if none are given. */
  readonly rentRules?: RentRules | undefined;
  /** Those of today's market, if none are given. */
  readonly marketRules?: MarketRules | undefined;
  /** Those of today's power programmes, if none are given. */
  readonly powerRules?: PowerRules | undefined;
  readonly onDifference: OnDifference;
}

/** Income that the leases must pass on. */
interface Due {
  readonly lotId: bigint;
  readonly category: IncomeCategory;
  readonly assets: bigint;
  readonly dayAt: bigint;
  readonly maxRentAssets: bigint | undefined;
}

export function auditIncome(audit: IncomeAudit): IncomeTotals {
  const { events, filed, money, facilities, rentRules, onDifference } = audit;
  const facts = openFacts(filed, money.oneAssets);
  const [lots, payees] = [new Map<bigint, Income>(), new Map<string, Income>()];
  const otherRents = new Map<string, OtherRent>();
  const foreignFacilities = new Set<string>();
  const dues: Due[] = [];
  /** The part of the next remittance that is not rent. */
  let cappedAssets = 0n;
  let now: Pick<IncomeEvent, "blockAt" | "txHash"> = { blockAt: 0n, txHash: "" };

  const differs = (subject: string, expected: unknown, found: unknown) =>
    onDifference({
      epoch: undefined,
      subject,
      expected: String(expected),
      found: String(found),
      where: `transaction ${now.txHash}`,
    });
  const findings: Findings = {
    compare(subject, expected, found) {
      for (const field of Object.keys(expected) as (keyof typeof expected & string)[])
        if (expected[field] !== found[field]) differs(`${subject}: ${field}`, expected[field], found[field]);
    },
    earn(lotId, category, assets, dueAt, maxRentAssets) {
      const dayAt = (min(dueAt, now.blockAt) / DAY_SEC) * DAY_SEC;
      if (assets > 0n) dues.push({ lotId, category, assets, dayAt, maxRentAssets });
    },
  };
  const book = (lotId: bigint, payee: string, category: IncomeCategory, assets: bigint) => {
    if (!lots.has(lotId)) lots.set(lotId, noIncome());
    if (!payees.has(payee)) payees.set(payee, noIncome());
    for (const income of [lots.get(lotId)!, payees.get(payee)!]) income[`${category}Assets`] += assets;
  };

  /** No event says which token another lien holder uses. If it is not the settlement token, the operator is paid. */
  const payeeOf = (lotId: bigint, paid?: string) => {
    const { lienHolder, operator } = facts.lot(lotId);
    if (lienHolder === undefined || foreignFacilities.has(lienHolder)) return operator;
    const isFacility = facilities.some((address) => address.toLowerCase() === lienHolder.toLowerCase());
    return isFacility || paid !== operator ? lienHolder : operator;
  };
  const remitted = (args: ArgsOf<"leases", "Remitted">) => {
    const category = INCOME_CATEGORIES[Number(args.category) + 1]!;
    const subject = `${category} income of lot ${args.lotId}`;
    const due = dues.shift();
    if (due === undefined) {
      differs(subject, "none", args.assets);
      return;
    }
    const payee = payeeOf(due.lotId, args.payee);
    const { maxRentAssets, ...expected } = due;
    findings.compare(subject, { ...expected, payee }, { ...args, category });
    if (maxRentAssets !== undefined && payee === facts.lot(due.lotId).lienHolder)
      findings.compare(subject, { cappedAssets: minus(due.assets, maxRentAssets) }, { cappedAssets });
    book(due.lotId, payee, due.category, due.assets);
  };
  const endTransaction = () => {
    for (const { lotId, category, assets } of dues.splice(0)) {
      differs(`${category} income of lot ${lotId}`, assets, "none passed on");
      book(lotId, payeeOf(lotId), category, assets);
    }
  };

  const takers = [marketAuditor(facts, findings, audit.marketRules), powerAuditor(facts, findings, audit.powerRules)];
  const rentOf = rentAuditor(facts, findings, money, rentRules);
  let invoiceCount = 0;
  for (const event of events) {
    if (event.txHash !== now.txHash) endTransaction();
    now = event;
    facts.add(event);
    for (const take of takers) take(event);
    if (event.name === "FacilityCreated" && event.args.settings.asset.toLowerCase() !== money.asset.toLowerCase())
      foreignFacilities.add(event.args.facility);
    if (event.name === "Remitted") remitted(event.args);
    cappedAssets = event.name === "RentCapped" ? event.args.assets : 0n;
    const rent = rentOf(event);
    if (rent === undefined) continue;
    invoiceCount++;
    const { lotId, payee, assets, token } = rent;
    if (token === undefined) book(lotId, payee, "lease", assets);
    else otherRents.set(token.token, { ...token, assets: assets + (otherRents.get(token.token)?.assets ?? 0n) });
  }
  endTransaction();

  const countOf = (wanted: IncomeEvent["name"]) => events.filter(({ name }) => name === wanted).length;
  return {
    lots: [...lots].map(([lotId, income]) => ({ lotId, ...income })).sort((a, b) => Number(a.lotId - b.lotId)),
    payees: [...payees].map(([payee, income]) => ({ payee, ...income })),
    ...(otherRents.size === 0 ? {} : { otherRents: [...otherRents.values()] }),
    invoiceCount,
    dayCount: countOf("DaySettled"),
    refundCount: countOf("RightRefunded"),
    commitmentCount: countOf("CommitmentSettled"),
  };
}

function noIncome(): Income {
  return byIncomeCategory(0n);
}
