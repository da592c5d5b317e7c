import { demand } from "../../protocol/refusal.ts";
import { GRADE_MEANINGS, GRADES, gradeText } from "../../wording/ratingScale.ts";
import { defineAction, stepOf } from "../action.ts";
import { addressField, choiceField, optional } from "../fields.ts";
import { bothLanguages } from "../operator/amounts.ts";
import { INPUT_WORDS } from "./inputs.ts";
import { planInput } from "./proposals.ts";
import { dateInput, validityField } from "./validity.ts";

const TITLE = { en: "Rate a lessee", ja: "リース先を格付け" };

const gradeField = optional({
  ...choiceField(INPUT_WORDS.grade, "the new grade; without it, the present one is renewed", [...GRADES, "withdrawn"]),
  hint: {
    en: "If the lessee has a grade, leave this empty to renew it.",
    ja: "格付け済みのリース先では、空欄にすると現在の格付けを更新します。",
  },
  choiceLabels: [
    ...GRADE_MEANINGS.map((meaning, bucket) => bothLanguages((to) => `${gradeText(bucket)[to]}: ${meaning[to]}`)),
    { en: "withdrawn: its rent no longer counts", ja: "撤回：賃料を評価に含めない" },
  ],
});

export const rateLessee = defineAction({
  group: "staff",
  name: "rate",
  title: TITLE,
  about: "rate a lessee, or renew or withdraw its rating; proposes that if the role has a delay",
  fields: { lessee: addressField(INPUT_WORDS.lessee, "account of the lessee"), grade: gradeField, days: validityField },
  async plan(context, { lessee, grade, days: validSec }) {
    const { valuation } = context.contracts;
    const old = await valuation.ratingOf(lessee);
    const isGraded = grade !== undefined && grade !== "withdrawn";
    demand(isGraded || old.maxAgeSec > 0n, "Staff_NotRated", {
      en: `${lessee} has no rating to renew or withdraw. Choose a grade: ${GRADES.join(", ")}.`,
      ja: `${lessee}には更新や撤回の対象となる格付けがありません。格付けを選んでください。`,
    });
    const rating = {
      asOfAt: await dateInput(context, old.asOfAt),
      maxAgeSec: grade === "withdrawn" ? 0n : validSec,
      lesseeBucket: isGraded ? GRADES.findIndex((one) => one === grade) : old.lesseeBucket,
    };
    return await planInput(context, await stepOf(TITLE, valuation.rate.populateTransaction(lessee, rating)));
  },
});
