import type { Lease } from "../schemas/leases.ts";
import { describeSaving, type ExitFormatter } from "../wording/earlyExit.ts";
import { boundLease, committedRent } from "./committedRent.ts";

// A lease's term in words that tell the committed rent from the rent that is only hoped for.

export function committedText(lease: Lease, nowAt: bigint, format: ExitFormatter): { en: string; ja: string } {
  const { endAt, untilAt, exit, purchase, hopedAssets } = committedRent(boundLease(lease), nowAt);
  const end = format.day(endAt);
  if (endAt <= nowAt) return { en: `Ended on ${end}.`, ja: `${end}に終了しました。` };
  if (untilAt === null)
    return {
      en: `Runs to ${end}, but rent by use is not committed.`,
      ja: `${end}まで。従量の賃料は確定していません。`,
    };
  const until = format.day(untilAt);
  const saving = describeSaving(hopedAssets, (assets) => format.money(assets));
  const text =
    untilAt === endAt
      ? { en: `Committed to its end, ${end}${saving.en}.`, ja: `終了日の${end}まで賃料は確定しています${saving.ja}。` }
      : {
          en: `Committed to ${until}, though it runs to ${end}.`,
          ja: `契約は${end}までですが、賃料の確定は${until}までです。`,
        };
  if (exit !== null) {
    const [day, fee] = [format.day(exit.at), exit.feeAssets === 0n ? undefined : format.money(exit.feeAssets)];
    text.en += ` The lessee may leave on ${day} ${fee ? `for a fee of ${fee}` : "without a fee"}.`;
    text.ja += `リース先は${day}に${fee ? `解約金${fee}で` : "解約金なしで"}解約できます。`;
  }
  if (purchase !== null) {
    const [day, price] = [format.day(purchase.at), format.money(purchase.assets)];
    text.en += ` The lessee may buy the lot for ${price} from ${day}.`;
    text.ja += `リース先は${day}以降、ロットを${price}で購入できます。`;
  }
  return text;
}
