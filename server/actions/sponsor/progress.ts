import { id } from "ethers";

import { raiseEndOf } from "../../model/deal/raiseEnd.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { termsDigest } from "../../protocol/leaseTerms.ts";
import { counted } from "../../protocol/plural.ts";
import { findMisassigned } from "../../protocol/securityAgent.ts";
import { domainOf } from "../../protocol/typed.ts";
import { formatAssets } from "../../protocol/units.ts";
import { drawDeadlineText } from "../../wording/raiseDeadlines.ts";
import { fundingEndAt } from "../due/fundingEnd.ts";
import { recordOf } from "../operator/price.ts";
import { chainTimeAt, type ActionContext, type Plan } from "../action.ts";
import type { Text } from "../figures.ts";
import { PUBLISH } from "../prospectuses.ts";
import { formatterOf } from "../operator/amounts.ts";
import { drawOnLot, pledgeLot, START_ACTIONS } from "../operator/financing.ts";
import { lienOf } from "../operator/lenders.ts";
import { describeRent } from "../operator/seenDrafts.ts";
import { subscribe } from "../shares/shares.ts";
import { APPLYING } from "./applying.ts";
import { isBindingName, spellApplication } from "./applicationHash.ts";
import { planApproval, proposalTexts, requestClauses, requestOf, type Request } from "./approval.ts";
import type { Clause } from "./callWords.ts";
import { differencesOf, lettingsOf, wantedLot, type Dossier } from "./dossier.ts";
import { readCreation } from "./creation.ts";
import { filedPriceText } from "./filedPrice.ts";
import { callWarnings } from "./platform.ts";
import { preparationsOf, type Preparation } from "./preparations.ts";
import { planProspectus, versionCountOf } from "./prospectus.ts";

// How far an application has come, and whose turn it is. It is read from the chain, for the portal and the command alike.

export const STAGE_TITLES = {
  risk: { en: "The risk manager approves the GPU models", ja: "リスク担当がGPUモデルを承認" },
  lots: { en: "The operator names the lots", ja: "GPU事業者がロットを指定" },
  leases: { en: "The leases are signed and opened", ja: "リースの署名と開始" },
  issuer: { en: "The issuer creates the facility", ja: "発行者が案件を作成" },
  setup: { en: "Lots, ratings and roles are set up", ja: "ロット・格付け・権限の準備" },
  prospectus: { en: "The sponsor publishes the prospectus", ja: "スポンサーが目論見書を公開" },
  raise: { en: "Investors subscribe", ja: "投資家の申し込み" },
  draw: { en: "The sponsor draws", ja: "スポンサーの引き出し" },
};

/** Something that one party can do now. */
export interface Move {
  readonly by: "sponsor" | "operator" | Request["office"];
  readonly title: Text;
  /** What follows `rackbond`. It ends with `--api` if the portal's address must follow. */
  readonly command: string;
  /** A move without a plan has a form or a page of its own. */
  readonly plan?: (context: ActionContext) => Promise<Plan>;
}

export interface Stage {
  readonly name: keyof typeof STAGE_TITLES;
  readonly state: "done" | "open" | "waiting";
  readonly lines?: readonly Text[];
  /** What an office is asked to sign. */
  readonly clauses?: readonly Clause[];
  readonly moves?: readonly Move[];
  /** Steps that go on beside the other stages. */
  readonly preparations?: readonly Preparation[];
}

export interface Progress {
  readonly stages: readonly Stage[];
  readonly warnings: readonly Text[];
}

const ENDS = {
  late: {
    en: "The deadline of the deal's raise has passed. Close this application, and submit the deal with a later start.",
    ja: "案件の募集期限を過ぎました。この申請を終了し、開始日を遅らせて再申請してください。",
  },
  failed: {
    en: "The raise has failed or was cancelled. Subscribers get their money back.",
    ja: "募集は不成立または中止となりました。申込金は返還されます。",
  },
};

const CREDENTIALS = {
  en: "Each investor needs a credential from a KYC provider.",
  ja: "各投資家には、KYCプロバイダーが発行する保有資格が必要です。",
};

export async function progressOf(context: ActionContext, dossier: Dossier): Promise<Progress> {
  const { closing, facility, deal } = dossier;
  const ended = (why: Text) => ({ stages: [], warnings: [why] });
  if (facility !== null) {
    const state = FACILITY_STATES[Number(await context.contracts.facility(facility).state())]!;
    if (state === "Refunding") return ended(ENDS.failed);
    const stages = [
      ...(await approvalStages(context, dossier)),
      await setupStage(context, dossier, state),
      ...(await facilityStages(context, dossier, facility, state)),
    ];
    return { stages, warnings: state === "Raising" ? await differencesOf(context, dossier) : [] };
  }
  if (closing !== null)
    return ended({
      en: `Closed by ${closing.by}: ${closing.reason}`,
      ja: `${closing.by}が終了しました：${closing.reason}`,
    });
  if ((await chainTimeAt(context)) >= raiseEndOf(deal)) return ended(ENDS.late);
  const later = (["prospectus", "raise", "draw"] as const).map((name): Stage => ({ name, state: "waiting" }));
  return {
    stages: [...(await approvalStages(context, dossier)), await setupStage(context, dossier), ...later],
    warnings: [...callWarnings(deal), ...(await differencesOf(context, dossier))],
  };
}

/** The one stage that the application waits for. The set-up goes on beside the others, so it is never that one. */
export function currentStageOf(stages: readonly Stage[]): Stage | undefined {
  return stages.find(({ name, state }) => state === "open" && name !== "setup");
}

async function approvalStages(context: ActionContext, dossier: Dossier): Promise<Stage[]> {
  const { applicationId, hash = applicationId, deal, lotIds, facility } = dossier;
  const request = await requestOf(context, dossier);
  const isCreated = facility !== null;
  const asked = async (one: Request): Promise<Stage> => ({
    name: one.office,
    state: "open",
    lines: await proposalTexts(context, one),
    clauses: await requestClauses(context, dossier, one),
    moves: [
      {
        by: one.office,
        title: { en: "Approve", ja: "承認" },
        command: `sponsor approve --application ${spellApplication(context, hash)} --api`,
        plan: (own) => planApproval(own, dossier),
      },
    ],
  });
  const mayName = request?.office !== "risk" && !isCreated;
  const lettings = await lettingsOf(context, dossier);
  const unlet = isCreated ? [] : lettings.filter(({ leaseId }) => leaseId === 0n);
  const domain = unlet.length === 0 ? undefined : domainOf(await context.contracts.leases.eip712Domain());
  return [
    request?.office === "risk"
      ? await asked(request)
      : { name: "risk", state: "done", lines: await curveLines(context, dossier) },
    {
      name: "lots",
      state: lotIds.length > 0 ? "done" : mayName ? "open" : "waiting",
      lines: deal.lots.map((_, index) => {
        const [lotId, wanted] = [lotIds[index], wantedLot(context, deal, index)];
        return lotId === undefined
          ? { en: `To register: ${wanted}`, ja: `登録するロット：${wanted}` }
          : { en: `Lot ${lotId} for ${wanted}`, ja: `ロット${lotId}：${wanted}` };
      }),
      moves:
        mayName && request === undefined
          ? [
              {
                by: "operator",
                title: APPLYING.draft,
                command: `sponsor draft --application ${spellApplication(context, hash)} --lots ${lotIds.join() || "IDS"} --api`,
              },
            ]
          : [],
    },
    {
      name: "leases",
      state: lotIds.length === 0 ? "waiting" : unlet.length > 0 ? "open" : "done",
      lines: unlet.map(({ terms }) => {
        const { lotId, lessee, periodCount } = terms;
        const rent = describeRent(terms, dossier.unit);
        return {
          en: `Lot ${lotId}, for ${counted(periodCount, "month")} at ${rent.en}: ${lessee} signs the draft, then the operator opens it.`,
          ja: `ロット${lotId}（${periodCount}か月、賃料は${rent.ja}）：${lessee}が契約案に署名し、GPU事業者が開始します。`,
        };
      }),
      moves: unlet.map(({ terms }) => ({
        by: "operator",
        title: { en: `Open the lease of lot ${terms.lotId}`, ja: `ロット${terms.lotId}のリースを開始` },
        command: `operator lease open --draft ${isBindingName(context, hash) ? termsDigest(domain!, terms) : "DRAFT"} --api`,
      })),
    },
    request?.office === "issuer" ? await asked(request) : { name: "issuer", state: isCreated ? "done" : "waiting" },
  ];
}

/** `state` is that of the facility, if it exists. */
async function setupStage(context: ActionContext, dossier: Dossier, state?: string): Promise<Stage> {
  const isDrawn = state !== undefined && state !== "Raising" && state !== "Funding";
  const preparations = state === "Closed" ? [] : await preparationsOf(context, dossier, isDrawn);
  if (preparations.length > 0) return { name: "setup", state: "open", preparations };
  return { name: "setup", state: state === undefined ? "waiting" : "done" };
}

/** A model has one curve for all facilities, so a deal file cannot replace one that is set. */
async function curveLines({ contracts }: ActionContext, { deal }: Dossier): Promise<Text[]> {
  const lines: Text[] = [];
  for (const [model, filed] of new Map(deal.lots.map((lot) => [lot.model, lot.residualBps]))) {
    const points = [...(await contracts.valuation.curve(id(model))).residualBps];
    if (points.join() === filed.join()) continue;
    const parts = points.map((bps) => Number(bps) / 100).join(", ");
    lines.push({
      en: `The platform values ${model} by its own curve, not by the file's: ${parts}% of cost, year by year.`,
      ja: `${model}は、ファイルではなくプラットフォームの曲線で評価されます：各年に取得原価の${parts}%。`,
    });
  }
  return lines;
}

const NOT_COMPARED = {
  en: "The facility's terms above could not be compared with the file that you submitted. Read them before you sign.",
  ja: "上記の案件の条件は、提出したファイルと照合できていません。署名する前に確認してください。",
};

/** The sponsor chooses who gets a draw on another operator's lot. */
const PAYEES = [
  { pay: "operator", en: " and pay its operator", ja: "（GPU事業者に支払う）" },
  { pay: "sponsor", en: " and keep the money", ja: "（スポンサーが受け取る）" },
] as const;

async function facilityStages(
  context: ActionContext,
  dossier: Dossier,
  address: string,
  state: string,
): Promise<Stage[]> {
  const { applicationId, hash = applicationId, deal, lotIds, sponsor, unit } = dossier;
  const facility = context.contracts.facility(address);
  const { amount, time } = formatterOf(unit);
  const [endRaise, endDraws] = START_ACTIONS.map((action): Move => ({
    by: "sponsor",
    title: action.title,
    command: `sponsor ${action.name} --facility ${address}`,
    plan: (own) => action.plan(own, { facility: address }),
  }));
  const publish: Move = {
    by: "sponsor",
    title: PUBLISH,
    command: `sponsor prospectus --application ${spellApplication(context, hash)} --api`,
    // Only a page uses this plan, and a browser keeps no copy of what the sponsor submitted.
    async plan(own) {
      const creation = { to: own.deployment.addresses.facilities, data: (await readCreation(own, address)).call };
      const clauses = await requestClauses(own, dossier, { office: "issuer", calls: [creation] });
      const { effects, warnings = [], ...plan } = await planProspectus(own, dossier);
      const terms = clauses.map(({ label, text }) => ({ label, after: text }));
      return { ...plan, effects: [...effects, ...terms], warnings: [NOT_COMPARED, ...warnings] };
    },
  };
  const isPublished = (await versionCountOf(context, address)) > 0;
  const names = [
    ...deal.classes.map(({ name }) => ({ en: `Tranche ${name}`, ja: `トランシェ${name}` })),
    { en: "Equity", ja: "劣後持分" },
  ];
  const classes = await Promise.all(names.map((_, index) => facility.classAt(index)));
  const raised = classes.map(({ raisedAssets, terms: { targetAssets } }, index) => ({
    en: `${names[index]!.en}: ${amount(raisedAssets)} of ${amount(targetAssets)}`,
    ja: `${names[index]!.ja}：${amount(raisedAssets)} / ${amount(targetAssets)}`,
  }));
  // An earlier version may have created the facility, with another deadline than the deal gives today.
  const raiseUntilAt = state === "Raising" ? BigInt((await recordOf(context, address)).settings.raiseUntilAt) : 0n;
  const until = time(raiseUntilAt);
  const deadline = {
    en: `The raise is open until ${until}, and the keeper ends it then. Interest runs from the day on which it ends, also before the leases begin.`,
    ja: `募集期限は${until}で、期限後はキーパーが募集を終了します。利息は、リース開始前でも募集終了日から発生します。`,
  };
  const isFull = classes.every(({ raisedAssets, terms }) => raisedAssets >= terms.targetAssets);
  const [isRaising, isFunding] = [state === "Raising", state === "Funding"];
  const equity = await borrowerTurn(context, dossier, address);

  const lines: Text[] = isRaising || isFunding ? [drawDeadlineText(await fundingEndAt(facility, raiseUntilAt))] : [];
  const moves: Move[] = [];
  // Until the last listed lot is drawn on, the facility pays nothing that could be passed on.
  const missingCount = isFunding ? await facility.missingLotCount() : 0n;
  const payees = PAYEES.filter(({ pay }) => pay === "sponsor" || missingCount <= 1n);
  // A draw that was interrupted before its withdrawal is offered again.
  const hasClaim = isFunding && (await facility.claimableAssets(sponsor)) > 0n && missingCount === 0n;
  for (const lot of lotIds.map(BigInt)) {
    const drawnAssets = await facility.drawnAssets(lot);
    if (drawnAssets > 0n)
      lines.push({
        en: `Lot ${lot}: ${amount(drawnAssets)} drawn`,
        ja: `ロット${lot}：${amount(drawnAssets)}を引き出し済み`,
      });
    if ((isRaising || isFunding) && (await lienOf(context, lot)) !== address) {
      lines.push({
        en: `Lot ${lot} waits for its operator's pledge.`,
        ja: `ロット${lot}はGPU事業者の担保提供を待っています。`,
      });
      moves.push({
        by: "operator",
        title: { en: `Pledge lot ${lot}`, ja: `ロット${lot}を担保提供` },
        command: `operator pledge --lot ${lot} --facility ${address}`,
        plan: (own) => pledgeLot.plan(own, { lot, facility: address }),
      });
    } else if (isFunding && (drawnAssets === 0n || hasClaim)) {
      const price = await filedPriceText(context, dossier, address, lot);
      const command = `sponsor draw --lot ${lot}${price === undefined ? "" : ` --amount ${price}`}`;
      const isOwn = (await context.contracts.registry.lot(lot)).operator.toLowerCase() === sponsor.toLowerCase();
      for (const { pay, en, ja } of isOwn ? [{ pay: undefined, en: "", ja: "" }] : payees)
        moves.push({
          by: "sponsor",
          title: { en: `Draw on lot ${lot}${en}`, ja: `ロット${lot}で引き出す${ja}` },
          command: pay === undefined ? command : `${command} --pay ${pay}`,
          plan: (own) => drawOnLot.plan(own, { lot, amount: price, pay }),
        });
    }
  }
  return [
    { name: "prospectus", state: isPublished ? "done" : "open", moves: isPublished ? [] : [publish] },
    isRaising
      ? {
          name: "raise",
          state: "open",
          lines: [...raised, CREDENTIALS, ...equity.lines, deadline],
          moves: isFull ? [endRaise!] : equity.moves,
        }
      : { name: "raise", state: "done", lines: raised },
    {
      name: "draw",
      state: isRaising ? "waiting" : isFunding ? "open" : "done",
      lines,
      moves: isFunding && moves.length === 0 ? [endDraws!] : moves,
    },
  ];
}

/** A loan's raise is full only when its borrower has subscribed to the residual class. */
async function borrowerTurn(
  { contracts, deployment }: ActionContext,
  { deal, operator, unit }: Dossier,
  facility: string,
): Promise<{ lines: Text[]; moves: Move[] }> {
  const classIndex = BigInt(deal.classes.length);
  const { terms, raisedAssets } = await contracts.facility(facility).classAt(classIndex);
  const amount = terms.targetAssets - raisedAssets;
  if (deal.ownership !== "loan" || amount === 0n) return { lines: [], moves: [] };
  const token = await contracts.facility(facility).classToken(classIndex);
  const line = {
    en: `Only the borrower ${operator} can subscribe to the equity. It needs a credential, like any holder.`,
    ja: `劣後持分に申し込めるのは借り手${operator}だけです。他の保有者と同じく、保有資格が必要です。`,
  };
  const move: Move = {
    by: "operator",
    title: { en: "Subscribe to the equity", ja: "劣後持分に申し込む" },
    command: `invest subscribe --facility ${facility} --class ${classIndex} --amount ${formatAssets(amount, unit.decimalCount)}`,
    plan: (own) => subscribe.plan(own, { facility, class: { facility, classIndex, token }, amount }),
  };
  const isOpen = (await findMisassigned({ contracts, deployment }, facility)).length === 0;
  return { lines: [line], moves: isOpen ? [move] : [] };
}
