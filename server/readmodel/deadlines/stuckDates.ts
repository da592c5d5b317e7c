import { dateAt } from "../../model/dates.ts";
import { RENT_WAIT_SEC } from "../../model/lease.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { utc, type Duty } from "./duty.ts";
import { concerning, type Facts } from "./facts.ts";
import { callOf, officeDuty } from "./offices.ts";

// Values do not show that a facility cannot pay, so the guardian must act (docs/guide/trouble.md).

export function stuckDateDuties(facts: Facts): Duty[] {
  return facts.deals
    .filter(({ isStuck }) => isStuck)
    .map((deal) => {
      const name = facts.nameOf(deal.address);
      const dueAt = Number(dateAt(deal.dates, deal.paymentCount));
      const cause = {
        en: `Its payment date of ${utc(dueAt)} waits for no rent, but fails. The token is probably paused or has blocklisted it, which values do not show.`,
        ja: `${utc(dueAt)}の分配日は、賃料待ちではないのに実行できません。トークンの停止やブロックリスト登録が疑われますが、評価額には反映されません。`,
      };
      const lateAt = utc(dueAt + Number(RENT_WAIT_SEC));
      const thaw = {
        en: ` If only the lease contract is blocklisted, the date runs without its money from ${lateAt}, which can lower the cover and lead to enforcement.`,
        ja: `リース契約だけがブロックリストに登録されている場合、${lateAt}以降はその資金を除いて分配が実行され、DSCRの低下や担保権実行につながるおそれがあります。`,
      };
      const later = isOlderSystem(facts.addresses) ? { en: "", ja: "" } : thaw;
      const pause = officeDuty(facts, callOf(facts, "pauseBorrowing"), {
        kind: "PaymentStuck",
        ...concerning([deal]),
        dueAt,
        deadlineId: `facility/${deal.address}/stuck/pause`,
        stages: () => ({ critical: dueAt }),
        what: {
          en: `Pause borrowing against ${name}, and ask the security agent for a standstill.`,
          ja: `${name}を担保とする借入を停止し、担保エージェントにスタンドスティルを依頼してください。`,
        },
        otherwise: {
          en: `${cause.en}${later.en} Use \`rackbond govern call markets.pauseBorrowing MARKET\`.`,
          ja: `${cause.ja}${later.ja}\`rackbond govern call markets.pauseBorrowing MARKET\` で停止できます。`,
        },
        command: null,
      });
      return { ...pause, page: `facilities/${deal.address}` };
    });
}
