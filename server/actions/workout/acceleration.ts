import { sum } from "../../protocol/bigints.ts";
import { readInPages } from "../../protocol/pages.ts";
import { demand } from "../../protocol/refusal.ts";
import type { AgentCall } from "../../protocol/scheduledCalls.ts";
import { defineAction } from "../action.ts";
import { inCents } from "../operator/amounts.ts";
import { facilityField, ONLY_ONE } from "../operator/financing.ts";
import { lenderNamed } from "../operator/lenders.ts";
import { pledgedLots } from "../pledgedLots.ts";
import { asking } from "../risks.ts";
import { readBookAssets, readListedRentAssets } from "./lotWorth.ts";
import { previewProceeds } from "./proceeds.ts";
import {
  demandAgentPowers,
  END_STANDSTILL,
  findScheduled,
  planExecution,
  planScheduling,
  type AgentVerb,
} from "./twoSteps.ts";

type Acceleration = Extract<AgentCall, { name: "accelerate" }>;

const CALL: Acceleration = { name: "accelerate" };

const WORDS = {
  title: { en: "Accelerate a loan", ja: "ローンの期限の利益を喪失させる" },
  cash: { en: "The facility's cash", ja: "案件の現金" },
  book: { en: "Book value of its lots", ja: "ロットの簿価の合計" },
  rent: { en: "Listed rent to come", ja: "対象リースの残りの賃料" },
  unknown: { en: "unknown", ja: "不明" },
  older: {
    en: "Wait for a missed payment, which is the only way to enforcement there.",
    ja: "そこでは、支払いの不履行がなければ担保権を実行できません。",
  },
  final: {
    en: "Once executed, this starts enforcement for good, even if all payments were made. Anyone can then start the auction of each lot. The borrower can still pay the loan off until its last lot is sold.",
    ja: "実行すると、支払いに遅れがなくても担保権の実行が始まり、元には戻りません。誰でも各ロットのオークションを開始できます。借り手は、最後のロットが売却されるまで一括返済できます。",
  },
  basis: {
    en: "Each tranche's figure assumes that the lots sell at once, at book value with their listed rent. A sale can bring much less.",
    ja: "各トランシェの配分見込みは、ロットが簿価と対象リースの残りの賃料の合計で直ちに売れると仮定しています。実際の売却額は大きく下回ることがあります。",
  },
};

export const ACCELERATING: AgentVerb<Acceleration> = {
  async review(context, { facility: address, unit }) {
    const { contracts } = context;
    const lotIds = await pledgedLots(contracts)(address);
    const books = await readInPages(lotIds, (lotId) => readBookAssets(contracts, address, lotId));
    const bookAssets = books.includes(null) ? null : sum(books as bigint[]);
    const rents: bigint[] = [];
    for (const lotId of lotIds) rents.push(await readListedRentAssets(contracts, address, lotId));
    const [cashAssets, listedRentAssets] = [await contracts.facility(address).cashAssets(), sum(rents)];
    const proceeds =
      bookAssets === null ? undefined : await previewProceeds(context, address, bookAssets + listedRentAssets, unit);
    return {
      label: WORDS.title,
      effects: [
        { label: WORDS.cash, after: inCents(cashAssets, unit) },
        { label: WORDS.book, after: bookAssets === null ? WORDS.unknown : inCents(bookAssets, unit) },
        { label: WORDS.rent, after: inCents(listedRentAssets, unit) },
        ...(proceeds?.effects ?? []),
      ],
      warnings: [...asking(WORDS.final), ...(proceeds === undefined ? [] : [WORDS.basis])],
      preview: { cashAssets, bookAssets, listedRentAssets, tranches: proceeds?.tranches ?? null },
    };
  },
  explain({ code }) {
    demand(code !== "Facility_WrongState", "Workout_NoGround", {
      en: "Only a loan in early amortisation can be accelerated. Check the facility's state.",
      ja: "期限の利益を喪失させられるのは、早期償還中のローンだけです。案件の状態を確認してください。",
    });
    demand(code !== "Facility_CashCovers", "Workout_NoGround", {
      en: "The facility's cash covers all that its senior tranches are owed, so it cannot be accelerated. Wait for the next payment date.",
      ja: "案件の現金でシニアトランシェの全額を賄えるため、期限の利益を喪失させることはできません。次の分配日をお待ちください。",
    });
    const noGrounds = ["Facility_NoBreach", "Facility_CureRuns", "Facility_NotCovenanted", "Facility_CovenantHolds"];
    demand(!noGrounds.includes(code), "Workout_NoGround", {
      en: "Neither a low debt service cover nor a breach of the LTV limit has outlasted its cure period. Wait until one has; the agent's deadlines then say so.",
      ja: "DSCRの不足もLTV上限の違反も、治癒期間を過ぎていません。過ぎるまでお待ちください。その時点で担保エージェントの期限一覧に表示されます。",
    });
  },
};

export const accelerate = defineAction({
  group: "workout",
  name: "accelerate",
  title: WORDS.title,
  about: "enforce a loan whose breach has lasted, as the security agent; schedules, and executes a week later",
  fields: { facility: facilityField(ONLY_ONE), endStandstill: END_STANDSTILL },
  async plan(context, { facility: named, endStandstill }) {
    demandAgentPowers(context, WORDS.older);
    const { address, name } = await lenderNamed(context, named);
    demand(!(await context.contracts.facility(address).isPurchase()), "Workout_NoLoan", {
      en: `${name} is a purchase, which cannot be accelerated. Offer each lot whose listed lease is over with "rackbond workout offer".`,
      ja: `${name}は買取型のため、期限の利益の喪失はありません。対象リースが終了したロットを個別に売りに出してください。`,
    });
    const found = await findScheduled(context, address, CALL);
    if (found === undefined) return await planScheduling(context, ACCELERATING, address, CALL);
    return await planExecution(context, ACCELERATING, found.proposal, endStandstill);
  },
});
