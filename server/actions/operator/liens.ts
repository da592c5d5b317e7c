import { ZeroAddress } from "ethers";

import { demand } from "../../protocol/refusal.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { defineAction, stepOf, type ActionContext, type Plan } from "../action.ts";
import { stopping } from "../risks.ts";
import { lienOf } from "./lenders.ts";
import { lotField } from "./lots.ts";

// The lien of an ordinary account, such as a bank that lends outside Rackbond.

const WORDS = {
  offer: { en: "Offer the lien", ja: "担保権を申し出る" },
  take: { en: "Take the lien", ja: "担保権を取得" },
  release: { en: "Release the lien", ja: "担保権を解除" },
  offeredTo: { en: "Offered to", ja: "申し出先" },
  holder: { en: "Lien holder", ja: "担保権者" },
  nobody: { en: "nobody", ja: "なし" },
  powerWarning: {
    en: "This address is not a facility, and no contract makes it pay you. Once it has taken the lien (rackbond operator take-lien), only it can release the lien, it gets the rent of new leases, and it can transfer the lot to anyone.",
    ja: "このアドレスは案件ではなく、支払いを強制するコントラクトはありません。担保権の取得（rackbond operator take-lien）後は、担保権者だけが解除でき、新しいリースの賃料を受け取り、ロットを第三者に移転することもできます。",
  },
  noteWarning: {
    en: "The lien is only a note in this registry. It neither perfects a security interest nor reveals pledges made elsewhere.",
    ja: "この担保権は本レジストリ上の記録にすぎません。対抗要件を備えるものではなく、他で設定された担保も分かりません。",
  },
  releaseWarning: {
    en: "You can take the lien again only if the operator offers it again.",
    ja: "GPU事業者が再び申し出ない限り、担保権を取り直すことはできません。",
  },
};

export async function planLienOffer(context: ActionContext, lotId: bigint, holder: string): Promise<Plan> {
  demandNewBusiness(context.deployment);
  const lien = await lienOf(context, lotId);
  const call = () => context.contracts.registry.offerLien.populateTransaction(lotId, holder);
  return {
    steps: lien === holder ? [] : [await stepOf(WORDS.offer, call())],
    effects: [{ label: WORDS.offeredTo, before: lien ?? WORDS.nobody, after: holder }],
    warnings: [lien === holder ? WORDS.powerWarning : stopping("othersDeal", WORDS.powerWarning)],
    preview: { lotId, holder, pledged: lien === holder },
    outcome: () => ({ pledged: true }),
  };
}

export const takeLien = defineAction({
  group: "operator",
  name: "take-lien",
  title: WORDS.take,
  about: "take the lien on a lot that was offered with `pledge --holder`; needs that holder's key",
  fields: { lot: lotField },
  isRepeatable: true,
  async plan({ contracts: { registry }, account }, { lot: lotId }) {
    await registry.lot(lotId); // refuses an unknown lot
    const holder = await registry.lienHolder(lotId);
    const isTaken = holder.toLowerCase() === account.toLowerCase();
    return {
      steps: isTaken ? [] : [await stepOf(WORDS.take, registry.takeLien.populateTransaction(lotId))],
      effects: [{ label: WORDS.holder, before: holder === ZeroAddress ? WORDS.nobody : holder, after: account }],
      warnings: [WORDS.noteWarning],
      preview: { lotId, holder: account, taken: isTaken },
      outcome: () => ({ taken: true }),
    };
  },
});

export async function planLienRelease(
  { contracts, account }: ActionContext,
  lotId: bigint,
  holder: string,
): Promise<Plan> {
  demand(holder.toLowerCase() === account.toLowerCase(), "Operator_CannotRelease", {
    en: `Only ${holder} can release its lien on lot ${lotId}. Ask it to run this command with its key.`,
    ja: `ロット${lotId}の担保権を解除できるのは${holder}だけです。担保権者に解除を依頼してください。`,
  });
  return {
    steps: [await stepOf(WORDS.release, contracts.registry.releaseLien.populateTransaction(lotId))],
    effects: [{ label: WORDS.holder, before: holder, after: WORDS.nobody }],
    warnings: [WORDS.releaseWarning],
    preview: { lotId, released: false },
    outcome: () => ({ released: true }),
  };
}
