import { amountOf, type Deal } from "../../model/dealFile.ts";
import { calendarOf } from "../../model/dealTerms.ts";
import { leasedLotOf } from "../../model/financing/leasedLot.ts";
import { LOAN_TERMS, loanFileOf, type LoanChoices } from "../../model/financing/loanFile.ts";
import { periodStartAt, rentAt } from "../../model/lease.ts";
import { listingOf } from "../../protocol/currencies.ts";
import { listableLeaseOf } from "../../protocol/financing/listing.ts";
import type { Application } from "../../schemas/applications.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";

// Recognises an application that was made from a running lease, by writing its deal file again from the chain.

type Filed = Pick<Application, "asset" | "lotIds" | "lessees" | "dealRules"> & {
  readonly deal: Deal;
  readonly file: string;
};

interface LoanFile {
  readonly about?: string;
  readonly letting?: object;
  readonly lots: readonly { readonly lease?: object }[];
  readonly operatingCosts?: LoanChoices["operatingCosts"];
}

/** These fields follow the rent index, the exchange rate and the auditors, so they change while an application is open. */
const MOVING = ["residualBps", "cost", "currency", "evidenceClass"];

/** Up to version 0.10.0, a file had none of these terms of a lease, and told of an exit in other words. */
const NEWER = ["exit", "renewal", "efficiencyCreditBps", "about"];

function isAlike({ dealRules = 0 }: Filed, ...both: [unknown, unknown]): boolean {
  const ignored = [...MOVING, ...(dealRules < 4 ? NEWER : [])];
  const [one, other] = both.map((part) =>
    JSON.stringify(part, (key, value: unknown) => (ignored.includes(key) ? undefined : value)),
  );
  return one === other;
}

/**
 * What a proposed loan's file was written from. Undefined for any other deal, and if the file does not state the lot's
 * lease as it is. `isAsProposed` is false if the sponsor has edited other terms.
 */
export async function filedLoanOf(context: ActionContext, dossier: Filed) {
  const { contracts, deployment } = context;
  const { deal, asset, lotIds, lessees } = dossier;
  const [filed, senior] = [deal.leases[0], deal.classes[0]!];
  if (deal.ownership !== "loan" || lotIds.length !== 1 || filed === undefined) return undefined;
  const [lotId, token] = [BigInt(lotIds[0]!), await listingOf(contracts, deployment, asset)];
  if (deal.name !== `loan-on-lot-${lotId}` || token === undefined) return undefined;
  if ((await listableLeaseOf(contracts, lotId, asset)) === 0n) return undefined;

  const dollarDecimalCount = context.asset.decimalCount;
  const now = await leasedLotOf(contracts, lotId, { ...token, dollarDecimalCount }, await chainTimeAt(context));
  // A better rating than the file's does not make the file wrong.
  const clauses = { ...now.clauses, bucket: Math.max(now.clauses.bucket, filed.bucket) };
  const leased = { ...now, clauses, isRated: now.isRated && filed.unrated !== true };
  const { lease } = leased;
  const closing = { dayAt: calendarOf(deal).startAt, first: -1 };
  while (periodStartAt(lease, closing.first + 1) <= closing.dayAt) closing.first++;
  if (closing.first < 0 || closing.first >= lease.periodCount || rentAt(lease, closing.first) === 0n) return undefined;

  const file = JSON.parse(dossier.file) as LoanFile;
  const choices = {
    principalAssets: amountOf(deal, senior.target),
    months: senior.months,
    couponBps: senior.couponBps,
    reserveMonths: LOAN_TERMS.reserveMonths,
    operatingCosts: file.operatingCosts ?? {},
  };
  const again = loanFileOf(leased, closing, choices) as LoanFile;
  const leaseOf = ({ about, lots }: LoanFile) => ({ about, lease: lots[0]!.lease });
  if (lessees[0] !== clauses.lessee || !isAlike(dossier, leaseOf(file), leaseOf(again))) return undefined;
  // Up to version 0.5.0, a proposal had no limit on later leases.
  const isAsProposed = isAlike(dossier, { ...file, letting: file.letting ?? again.letting }, again);
  return { leased, closing, choices, file, isAsProposed };
}
