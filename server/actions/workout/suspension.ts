import { DAY_SEC } from "../../protocol/units.ts";
import { chainTimeAt, defineAction, stepOf } from "../action.ts";
import { amount, time } from "../figures.ts";
import { CURRENCY, inVault } from "../vault/vault.ts";
import { demandRole, demandWorkout } from "./access.ts";

/** How long a suspension lasts, and how long fills are open before the next (contracts/vault/Holdings.sol). */
const SUSPENSION_SEC = 3n * DAY_SEC;

const WORDS = {
  suspend: { en: "Suspend the vault's redemptions", ja: "ボールトの償還を一時停止" },
  until: { en: "No request is paid before", ja: "支払いを停止する期限" },
  next: { en: "The next suspension is possible from", ja: "次に停止できる日時" },
  queue: { en: "Worth of the waiting requests", ja: "待機中の申請の評価額" },
  guardian: { en: "the guardian", ja: "ガーディアン" },
  older: {
    en: "Tell all its depositors of a markdown at the same time.",
    ja: "評価の引き下げは、すべての預入者に同時に知らせてください。",
  },
  fixed: {
    en: "A suspension can be neither ended early nor extended, so schedule the markdown now. Deposits stay open unless you pause them too.",
    ja: "停止は短縮も延長もできないため、評価の引き下げは今すぐ予約してください。預入は、別途停止しない限り受け付けられます。",
  },
};

export const suspendVault = defineAction({
  group: "workout",
  name: "suspend",
  title: WORDS.suspend,
  about: "stop the vault's redemptions for three days ahead of a markdown, as the guardian",
  fields: { currency: CURRENCY },
  async plan(given, { currency }) {
    const context = await inVault(given, currency);
    const { vault } = context.contracts;
    await demandWorkout("vault", vault, WORDS.older);
    const step = await stepOf(WORDS.suspend, vault.suspend.populateTransaction());
    await demandRole(context, step, WORDS.guardian);
    const untilAt = (await chainTimeAt(context)) + SUSPENSION_SEC;
    const waitingAssets = await vault.convertToAssets(await vault.pendingShares());
    return {
      steps: [step],
      effects: [
        { label: WORDS.until, after: time(untilAt) },
        { label: WORDS.next, after: time(untilAt + SUSPENSION_SEC) },
        { label: WORDS.queue, after: amount(waitingAssets, context.asset) },
      ],
      warnings: [WORDS.fixed],
      preview: { vault: step.to, untilAt, waitingAssets },
    };
  },
});
