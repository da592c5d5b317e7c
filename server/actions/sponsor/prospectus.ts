import { yieldToWorstOf } from "../../model/call/dealWorst.ts";
import { outlineCallPrices } from "../../model/call/dealTable.ts";
import { listAcceptedRisks } from "../../model/deal/acceptedRisks.ts";
import { callAtOf, NO_CALL } from "../../model/deal/closing.ts";
import { OWNERSHIP_WORDS } from "../../model/deal/ownership.ts";
import { vendorTieLines, vendorTiesOf } from "../../model/deal/vendorTies.ts";
import { amountOf, costOf, drawsOf, raisedOf, type Deal } from "../../model/dealFile.ts";
import { calendarOf, paymentAtOf } from "../../model/dealTerms.ts";
import { budgetRowsOf } from "../../model/energy/budgetRows.ts";
import type { EarlyExit } from "../../schemas/pool.ts";
import { MAX_SUMMARY_LENGTH, type LegalDocument, type Prospectus } from "../../schemas/prospectus.ts";
import { CALL_PRICE_WORDS } from "../../wording/callPrices.ts";
import { earlyExitText } from "../../wording/earlyExit.ts";
import { demand } from "../../protocol/refusal.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { printable } from "../../protocol/printable.ts";
import { counted } from "../../protocol/plural.ts";
import type { ActionContext, Plan } from "../action.ts";
import { exitFormatterOf } from "../earlyExit.ts";
import { demandRaised } from "../newBusiness.ts";
import { fetchVersions, planVersion } from "../prospectuses.ts";
import { listedDocuments } from "./documents.ts";
import { differencesOf, inToken, type Dossier } from "./dossier.ts";
import { findEarlyExit } from "./earlyExit.ts";

export async function versionCountOf(context: ActionContext, facility: string): Promise<number> {
  return (await fetchVersions(context, facility)).length;
}

/** The sponsor signs a first prospectus, which says what the deal file says. Later versions are its own files. */
export async function planProspectus(
  context: ActionContext,
  dossier: Dossier,
  added: readonly LegalDocument[] = [],
): Promise<Plan> {
  const { facility, unit } = dossier;
  demand(facility !== null && (await versionCountOf(context, facility)) === 0, "Prospectus_NotFirst", {
    en: "This needs a facility that the issuer has created, and that has no prospectus yet. Publish a later version from a file of your own.",
    ja: "作成済みで、目論見書がまだない案件が必要です。次の版は、ご自身のファイルから公開してください。",
  });
  await demandRaised(context, facility);
  const documents = await listedDocuments(context, dossier, added);
  const budgets = budgetRowsOf(dossier.deal, dossier.lotIds, unit.decimalCount);
  const vendorTies = vendorTiesOf(dossier.deal, (assets) => inToken(dossier, assets));
  const acceptedRisks = listAcceptedRisks(dossier.deal);
  const prospectus = {
    ...(acceptedRisks.length > 0 && { acceptedRisks }),
    ...prospectusOf(dossier, await findEarlyExit(context, dossier), !isOlderSystem(context.deployment.addresses)),
    ...(documents.length > 0 && { documents }),
    ...(budgets.length > 0 && { budgets }),
    ...(vendorTies.length > 0 && { vendorTies }),
  };
  const isKept = {
    en: "You sign these words, and they stay public.",
    ja: "この文面に署名します。文面は公開されたまま残ります。",
  };
  const plan = planVersion(context, facility, prospectus, unit, vendorTieLines(dossier.deal));
  return { ...plan, warnings: [...(await differencesOf(context, dossier)), isKept] };
}

function prospectusOf(dossier: Dossier, earlyExit: EarlyExit | undefined, hasAgent: boolean): Prospectus {
  const { deal } = dossier;
  const { startAt, periodCount } = calendarOf(deal);
  const callAt = callAtOf(deal);
  const reserveAssets = amountOf(deal, deal.reserve.initial);
  const isLoan = deal.ownership === "loan";
  const drawnAssets = isLoan ? drawsOf(deal).reduce((sum, assets) => sum + assets) : costOf(deal);
  const uses = Object.entries({
    [isLoan ? "The loan to the operator, at most" : "The GPUs, at most"]: drawnAssets,
    "The reserve": reserveAssets,
    "Returned to the holders": raisedOf(deal) - drawnAssets - reserveAssets,
  });
  const gpuCount = deal.lots.reduce((sum, lot) => sum + lot.gpuCount, 0);
  return {
    version: 1,
    summary: fitted(
      `${deal.title} finances ${counted(gpuCount, "leased GPU")}. Their rent pays fees, and the interest and principal of tranche ` +
        `${deal.classes.map(({ name }) => name).join(", then ")}, on ${counted(periodCount, "date")}. The equity gets the rest and takes the first loss.` +
        (deal.ownership === undefined ? "" : ` ${OWNERSHIP_WORDS[deal.ownership].en}`) +
        (isLoan ? ` ${deal.about}` : ""),
    ),
    gpus: deal.lots.map(({ model, gpuCount, country }) => ({ model, gpuCount, country })),
    uses: uses
      .filter(([, assets]) => assets > 0n)
      .map(([purpose, assets]) => ({ purpose, assets: String(inToken(dossier, assets)) })),
    risks: risksOf(dossier, earlyExit, hasAgent),
    dates: [
      { what: "The deal starts", at: String(startAt) },
      ...(callAt === undefined ? [] : [{ what: "The sponsor can first repay early", at: String(callAt) }]),
      { what: "The senior tranches are to be repaid", at: String(paymentAtOf(deal, periodCount - 1)) },
    ],
  };
}

/** A text as one paragraph that is not too long for a summary. */
function fitted(text: string): string {
  const letters = Array.from(printable(text).trim());
  return letters.length > MAX_SUMMARY_LENGTH
    ? `${letters.slice(0, MAX_SUMMARY_LENGTH - 1).join("")}…`
    : letters.join("");
}

/** A risk has at most 600 characters, so a table of call prices needs several. */
export function describeCallRisks(deal: Deal): Prospectus["risks"] {
  const worst = yieldToWorstOf(deal)?.text.en;
  if (worst === undefined) return [];
  const [title, opening] = ["The sponsor may buy you out", `From month ${deal.callableMonth} it can end the deal at`];
  const prices = outlineCallPrices(deal);
  if (prices === undefined) return [{ title, text: `${opening} the appraised value. ${worst}` }];
  const { inWorst, scope } = CALL_PRICE_WORDS;
  return [
    {
      title,
      text: `${opening} the greater of the appraised value and the table of call prices, which runs ${prices}. The senior tranches are repaid from that price first.`,
    },
    { title: "A payoff can lower the equity's yield", text: worst.replace(` ${inWorst.en}`, "") },
    { title: "The call prices have limits", text: `${scope.en} ${inWorst.en}` },
  ];
}

function risksOf(
  { deal, lessees, sponsor, operator, unit }: Dossier,
  earlyExit: EarlyExit | undefined,
  hasAgent: boolean,
): Prospectus["risks"] {
  const lesseeCount = new Set(lessees).size;
  return [
    earlyExit !== undefined && {
      title: "A lessee may leave early",
      text: earlyExitText(earlyExit, exitFormatterOf(unit)).en,
    },
    {
      title: "A lessee may not pay",
      text: `All rent comes from ${counted(lesseeCount, "lessee")}. After a default the GPUs must be let again or sold, probably for less.`,
    },
    lessees.some((one) => one === sponsor || one === operator) && {
      title: "A lessee is not independent",
      text: "The sponsor or the operator is itself a lessee, so the rent may not be a market rent.",
    },
    {
      title: "GPUs lose value quickly",
      text: "A new generation can cut rents and resale prices before the senior tranches are repaid.",
    },
    hasAgent && {
      title: "The deal relies on its security agent",
      text: "Only the platform's agent can hold an auction's price or settle a casualty. If it is absent, a lone bidder's price falls by a fifth with each auction. If it is dishonest, it can sell the GPUs too early or too cheaply, unless the administrator cancels its call within seven days.",
    },
    deal.ownership === undefined && { title: "The operator may keep the GPUs", text: OWNERSHIP_WORDS.undeclared.en },
    deal.ownership === "purchase" && {
      title: "The GPUs may find only one bidder",
      text: "Once its listed lease is over and the senior tranches are repaid, a lot is auctioned at a falling price. If nobody else bids, the operator can buy it back cheaply.",
    },
    ...describeCallRisks(deal),
    deal.callableMonth === undefined && { title: "There is no call date", text: NO_CALL.en },
    deal.leases.some(({ pricing }) => pricing === "Metered") && {
      title: "Rent follows use",
      text: "A metered lease pays only for the hours that are used.",
    },
    deal.classes.some(({ floating }) => floating !== undefined) && {
      title: "Interest rates may rise",
      text: "A coupon floats, but the rent does not follow it.",
    },
    (deal.currency?.code ?? "USD") !== "USD" && {
      title: "The dollar may fall",
      text: "GPUs are valued in dollars, so the collateral falls with the dollar while the debt does not.",
    },
    {
      title: "The raise may fail",
      text: "If a tranche misses its target, or a listed lot is not drawn on in time, you get your money back without interest.",
    },
    {
      title: "You may find no buyer",
      text: "Shares can be sold only to accounts with a credential, and only if one wants them.",
    },
  ].filter((risk) => risk !== false);
}
