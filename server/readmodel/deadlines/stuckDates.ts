import { dateAt } from "../../model/dates.ts";
import { utc, type Duty } from "./duty.ts";
import { concerning, type Facts } from "./facts.ts";
import { callOf, officeDuty } from "./offices.ts";

// Values do not show that a facility cannot pay, so the guardian and the auditor must act (docs/guide/trouble.md).

export function stuckDateDuties(facts: Facts): Duty[] {
  return facts.deals
    .filter(({ isStuck }) => isStuck)
    .flatMap((deal) => {
      const name = facts.nameOf(deal.address);
      const dueAt = Number(dateAt(deal.dates, deal.paymentCount));
      const shared = { kind: "PaymentStuck", ...concerning([deal]), dueAt } as const;
      const page = `facilities/${deal.address}`;
      const cause = {
        en: `Its payment date of ${utc(dueAt)} waits for no rent, but fails. The token is probably paused or has blocklisted it, which values do not show.`,
        ja: `${utc(dueAt)}の分配日は、賃料待ちではないのに実行できません。トークンの停止やブロックリスト登録が疑われますが、評価額には反映されません。`,
      };
      const pause = officeDuty(facts, callOf(facts, "pauseBorrowing"), {
        ...shared,
        deadlineId: `facility/${deal.address}/stuck/pause`,
        stages: () => ({ critical: dueAt }),
        what: {
          en: `Pause borrowing against ${name} and deposits in a vault that holds it, and ask the security agent for a standstill.`,
          ja: `${name}を担保とする借入と、これを保有するボールトへの預入を停止し、担保エージェントにスタンドスティルを依頼してください。`,
        },
        otherwise: {
          en: `${cause.en} Use \`rackbond govern call markets.pauseBorrowing MARKET\` and \`rackbond govern call vault.pause\`.`,
          ja: `${cause.ja}\`rackbond govern call markets.pauseBorrowing MARKET\` と \`rackbond govern call vault.pause\` で停止できます。`,
        },
        command: null,
      });
      const lot = facts.lots.find(
        ({ lotId, levels }) => deal.lotIds.has(lotId) && levels.some(({ level }) => level === 1),
      );
      // Before 0.4.0 an unattested lot is a known zero, so a revocation would cause liquidations.
      if (lot === undefined || !deal.hasWorkout) return [{ ...pause, page }];
      const revocation = officeDuty(facts, callOf(facts, "revokeAttestation", lot.lotId), {
        ...shared,
        deadlineId: `facility/${deal.address}/stuck/revoke`,
        isChoice: true,
        lotId: lot.lotId,
        stages: () => ({ warning: dueAt }),
        what: {
          en: `If this lasts and a vault holds shares of ${name}, revoke the attestations of its lots, so that nobody redeems at par.`,
          ja: `この状態が続き、ボールトが${name}の持分を保有している場合は、額面での償還を防ぐため、ロットの証明を取り消してください。`,
        },
        otherwise: {
          en: `${cause.en} The readings of a revoked lot do not count. Leave a lot without a rated lessee attested if it is not listed or the contracts are of 0.4.0, because it would count as nothing. For the others, use \`rackbond govern call registry.revokeAttestation LOT 1\`.`,
          ja: `${cause.ja}証明を取り消したロットの計測値は算入されません。格付けのあるリース先がいないロットは、条件に未記載の場合やコントラクトが0.4.0の場合にはゼロと評価されるため、取り消さないでください。それ以外は \`rackbond govern call registry.revokeAttestation LOT 1\` で取り消せます。`,
        },
        // The auditor must choose the lots, because revoking a wrong one liquidates sound loans.
        command: null,
      });
      return [pause, revocation].map((duty) => ({ ...duty, page }));
    });
}
