import { ZeroAddress } from "ethers";

import type { Application, NewApplication } from "../../schemas/applications.ts";
import { utcText } from "../../protocol/calendar.ts";
import { MAX_AHEAD_SEC } from "../../protocol/leaseTerms.ts";
import { demandPlainText } from "../../wording/papers/plainText.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { parseDeal, type Deal } from "../dealFile.ts";
import { calendarOf, later } from "../dealTerms.ts";
import { creationWarningsOf, withoutAssumptions } from "./assumptions.ts";
import { raiseEndOf } from "./raiseEnd.ts";
import { NEW_DEAL, type ReadingRules } from "./reading.ts";
import { demandNoRefusal, listRefusals } from "./refusals.ts";
import { parseWithRepeats } from "./repeats.ts";

/** A stored application keeps the deal that its file gave when it was submitted. */
export function rulesOf({ dealRules }: Pick<Application, "dealRules">): ReadingRules {
  const edition = dealRules ?? 0;
  return {
    isOlder: dealRules === undefined,
    repaysBeforeRent: edition < 3,
    hasLowFloor: edition < 4,
    limitsLeases: edition >= 4,
  };
}

/** The deal in the text of an application, as the contracts will have it. */
export function dealIn(text: string, rules?: ReadingRules): Deal {
  return withoutAssumptions(writtenDealIn(text, rules));
}

/** Whether a stored application's text gives another deal, or none, if it is read as a new file. */
export function isReadOtherwise(text: string, rules: ReadingRules): boolean {
  try {
    return JSON.stringify(dealIn(text)) !== JSON.stringify(dealIn(text, rules));
  } catch {
    return true;
  }
}

/** What `dealIn` leaves out of that text. */
export function assumptionWarningsIn(text: string, rules?: ReadingRules) {
  return creationWarningsOf(writtenDealIn(text, rules));
}

/** The deal in that text, with the terms that only its credit report follows. */
export function writtenDealIn(text: string, rules = NEW_DEAL): Deal {
  try {
    return parseDeal("deal", rules.isOlder ? JSON.parse(text) : parseWithRepeats(text), rules).content;
  } catch (error) {
    throw new Refusal("Application_BadDeal", { faults: (error as Error).message.slice(0, 2_000) });
  }
}

/** Refuses an application that could never become a facility, and returns its deal. */
export function checkApplication({ deal: text, operator, lessees, payees }: NewApplication, nowAt: bigint): Deal {
  const deal = dealIn(text);
  demandPlainText(deal.title, "title");
  for (const { model } of deal.lots) demandPlainText(model, "model");
  demand(
    lessees.length === deal.leases.length &&
      payees.length === deal.fees.length &&
      ![operator, ...lessees, ...payees].includes(ZeroAddress),
    "Application_BadParties",
    {
      en: `Name one lessee for each lease (${deal.leases.length}) and one payee for each fee (${deal.fees.length}). No party can be the zero address.`,
      ja: `リース（${deal.leases.length}件）ごとにリース先を、手数料（${deal.fees.length}件）ごとに受取人を指定してください。ゼロアドレスは使えません。`,
    },
  );
  demand(Date.parse(deal.startOn) / 1000 > nowAt, "Application_Began", {
    en: `${deal.startOn} has begun by the chain's clock. Let the deal start on a later day, with time for the approvals and the raise.`,
    ja: `チェーンの時刻では${deal.startOn}をすでに迎えています。承認と募集の期間を見込んで、開始日を遅らせてください。`,
  });
  const closing = utcText(BigInt(raiseEndOf(deal)));
  demand(raiseEndOf(deal) > nowAt, "Application_Began", {
    en: `The raise of this deal must end at ${closing}, which has passed by the chain's clock. Let the deal start on a later day.`,
    ja: `この案件の募集期限${closing}は、チェーンの時刻ではすでに過ぎています。開始日を遅らせてください。`,
  });
  const lastAt = later(calendarOf(deal).startAt, Math.max(...deal.leases.map(({ startMonth }) => startMonth)));
  demand(lastAt <= Number(nowAt) + MAX_AHEAD_SEC, "Application_TooFar", {
    en: "A lease can be opened at most 366 days before its start. Let every lease start within that time from today.",
    ja: "リースは開始日の366日前からしか締結できません。すべてのリースの開始日を本日から366日以内にしてください。",
  });
  demandNoRefusal(listRefusals(deal));
  return deal;
}
