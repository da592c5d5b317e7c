import { stepOf, type ActionContext, type Plan } from "../../actions/action.ts";
import { disputeOf } from "../../actions/disputes.ts";
import { amount, time, type Text } from "../../actions/figures.ts";
import { leading } from "../../actions/ranks.ts";
import { approvalSteps, demandHeld, holdingOf, walletEffect } from "../../actions/stablecoin/wallet.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { demand } from "../../protocol/refusal.ts";
import { meterWordsOf } from "../../protocol/telemetry/report.ts";
import { epochStartAt, HOUR_SEC } from "../../protocol/units.ts";
import { allDisputes } from "./records.ts";

// What the parties of a dispute send (docs/rules/telemetry.md §9).

const CONTRACT = { en: "the contract Disputes", ja: "Disputesコントラクト" };
const STAKE_NOTE = {
  en:
    "You lose the stake if the arbiter rules against you, and a twentieth of it if the arbiter does not rule. " +
    "If you win, you get it back with at most half as much again; a pledged lot may pay you nothing. " +
    "A dispute cannot be withdrawn, and corrects no meter.",
  ja:
    "裁定で負けると供託金の全額を、裁定がなければその20分の1を失います。" +
    "勝てば供託金が戻り、最大でその半額を受け取りますが、担保のロットからは受け取れないことがあります。" +
    "異議は取り下げられず、メーターも訂正されません。",
};
const FILE_NOTE = {
  en: "Only the file's hash is sent. Publish the file unchanged, and give it to the other side and the arbiter. So keep keys and sealed figures out of it.",
  ja: "送信されるのはファイルのハッシュだけです。ファイルをそのまま公開し、相手方と裁定者に渡してください。鍵や非公開の数値は含めないでください。",
};

export async function opening(
  context: ActionContext,
  lotId: bigint,
  epoch: bigint,
  evidenceHash: string,
): Promise<Plan> {
  const { disputes, telemetry } = context.contracts;
  const spender = context.deployment.addresses.disputes;
  const { reportHash, submittedAt, meters } = await filingAt(telemetry, epoch);
  const meterIndex = meters.findIndex((meter) => meter.lotId === lotId);
  demand(meterIndex >= 0, "Proof_LotNotReported", { lotId, epoch });
  const [stakeAssets, answerSec, rulingSec, challengeSec, cash, earlier] = await Promise.all([
    disputes.bondAssets(),
    disputes.answerSec(),
    disputes.rulingSec(),
    telemetry.challengeSec(),
    holdingOf(context),
    allDisputes(context),
  ]);
  demandHeld(cash, stakeAssets);
  const finalAt = submittedAt + challengeSec;
  const same = earlier.findLast((one) => one.lotId === lotId && one.epoch === epoch);
  const words = meterWordsOf(meters);
  return {
    steps: [
      ...(await approvalSteps(context, cash, stakeAssets, spender, CONTRACT)),
      await stepOf(
        { en: `Dispute lot ${lotId} in epoch ${epoch}`, ja: `ロット${lotId}のエポック${epoch}に異議を申し立て` },
        disputes.dispute.populateTransaction(lotId, epoch, reportHash, words, meterIndex, submittedAt, evidenceHash),
      ),
    ],
    effects: [
      { label: { en: "Hour from", ja: "対象時間の開始" }, after: time(epochStartAt(epoch)) },
      leading({ label: { en: "Your stake", ja: "供託金" }, after: amount(stakeAssets, cash) }),
      { label: { en: "Can be disputed until", ja: "申立期限" }, after: time(finalAt) },
      { label: { en: "The operator's time to answer", ja: "GPU事業者の回答期間" }, after: hours(answerSec) },
      { label: { en: "Then the arbiter's time to rule", ja: "その後の裁定期間" }, after: hours(rulingSec) },
      { label: { en: "Hash of the evidence", ja: "証拠のハッシュ" }, after: evidenceHash },
    ],
    warnings: [STAKE_NOTE, FILE_NOTE, ...(same === undefined ? [] : [repeatNote(same.disputeId)])],
    preview: { lotId, epoch, stakeAssets, finalAt, answerSec, rulingSec, evidenceHash },
    outcome(receipts) {
      const log = receipts.at(-1)!.logs.find(({ address }) => address.toLowerCase() === spender.toLowerCase())!;
      const { args } = disputes.interface.parseLog(log)!;
      return { disputeId: args["disputeId"] as bigint, deadlineAt: args["deadlineAt"] as bigint };
    },
  };
}

export async function answering(context: ActionContext, disputeId: bigint, answerHash: string): Promise<Plan> {
  const { disputes } = context.contracts;
  const { lotId, epoch, deadlineAt } = await disputeOf(context, disputeId);
  const label = {
    en: `Answer dispute ${disputeId} about lot ${lotId} in epoch ${epoch}; the answer cannot be changed`,
    ja: `ロット${lotId}、エポック${epoch}の異議${disputeId}に回答（変更不可）`,
  };
  return {
    steps: [await stepOf(label, disputes.answer.populateTransaction(disputeId, answerHash))],
    effects: [
      { label: { en: "Can be answered until", ja: "回答期限" }, after: time(deadlineAt) },
      { label: { en: "Hash of the answer", ja: "回答のハッシュ" }, after: answerHash },
    ],
    warnings: [FILE_NOTE],
    preview: { disputeId, answerHash },
  };
}

export async function closing(context: ActionContext, disputeId: bigint): Promise<Plan> {
  const { state } = await disputeOf(context, disputeId);
  const ending = state === "Open" ? "DisputerWon" : "Undecided";
  const label = { en: `Close dispute ${disputeId}`, ja: `異議${disputeId}を終了` };
  return {
    steps: [await stepOf(label, context.contracts.disputes.close.populateTransaction(disputeId))],
    effects: [{ label: { en: "State", ja: "状態" }, before: state, after: ending }],
    preview: { disputeId, state: ending },
  };
}

/** Disputes pays out of disputers' stakes, and Bonds out of slashed bonds. So a winner may have a claim on both. */
export async function claiming(context: ActionContext): Promise<Plan> {
  const { account, contracts } = context;
  const steps = [];
  let claimedAssets = 0n;
  for (const [payer, label] of [
    [contracts.disputes, { en: "Collect from disputes", ja: "異議の供託金から受け取り" }],
    [contracts.bonds, { en: "Collect from slashed bonds", ja: "没収された保証金から受け取り" }],
  ] as const) {
    const assets = await payer.claimableAssets(account);
    claimedAssets += assets;
    if (assets > 0n) steps.push(await stepOf(label, payer.claim.populateTransaction(account)));
  }
  demand(claimedAssets > 0n, "Disputes_NothingToClaim", { account });
  return { steps, effects: [walletEffect(await holdingOf(context), claimedAssets)], preview: { claimedAssets } };
}

function repeatNote(disputeId: bigint): Text {
  return {
    en: `Dispute ${disputeId} is about the same hour. The lot's bond pays only once for a report.`,
    ja: `異議${disputeId}も同じ時間が対象です。ロットの履行保証金からの支払いは報告ごとに1回だけです。`,
  };
}

function hours(spanSec: bigint): string {
  return `${Number(spanSec) / Number(HOUR_SEC)} h`;
}
