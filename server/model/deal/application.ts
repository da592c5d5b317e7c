import { ZeroAddress } from "ethers";

import type { NewApplication } from "../../protocol/api/applications.ts";
import { demandPlainText } from "../../protocol/papers/plainText.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { parseDeal, type Deal } from "../dealFile.ts";

/** The deal in the text of an application. */
export function dealIn(text: string): Deal {
  try {
    return parseDeal("deal", JSON.parse(text)).content;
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
      leaseCount: deal.leases.length,
      feeCount: deal.fees.length,
      remedy: "name one lessee for each lease and one payee for each fee, none of them the zero address",
    },
  );
  demand(Date.parse(deal.startOn) / 1000 > nowAt, "Application_Began", {
    start: deal.startOn,
    remedy: "let the deal start on a later day, with time for the approvals and the raise",
  });
  return deal;
}
