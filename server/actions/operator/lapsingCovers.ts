import { ZeroAddress, isError } from "ethers";

import type { Contracts } from "../../protocol/contracts.ts";
import { counted } from "../../protocol/plural.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { formatterOf } from "./amounts.ts";

// An insurer's cover pays only the creditor that it names. It does not follow the lien to a new one.

/** Anybody can give covers, so only a lot's first ones are read. */
const READ_COUNT = 200;

/** Warns of the covers of these lots that will not pay their next lien holder. After a payoff there is none. */
export async function coverWarnings(
  context: ActionContext,
  lotIds: readonly bigint[],
  holder: string = ZeroAddress,
): Promise<Text[]> {
  // A program whose facilities have no bonds can leave them out, or name the zero address.
  const { bonds } = context.contracts as Partial<Contracts>;
  if (bonds === undefined || (await bonds.getAddress()) === ZeroAddress) return [];
  const counts = await Promise.all(lotIds.map(async (lotId) => Number(await bonds.coverCount(lotId))));
  const warnings: Text[] = [];
  for (const [place, lotId] of lotIds.entries()) {
    const count = counts[place]!;
    if (count === 0) continue;
    const [nowAt, covers] = await Promise.all([chainTimeAt(context), readCovers(context, lotId, count)]);
    const lapsing = covers.filter(
      ({ assets, expiresAt, creditor }) =>
        assets > 0n && expiresAt > nowAt && creditor !== ZeroAddress && BigInt(creditor) !== BigInt(holder),
    );
    const sum = formatterOf(context.asset).amount(lapsing.reduce((total, { assets }) => total + assets, 0n));
    if (lapsing.length > 0)
      warnings.push({
        en: `Lot ${lotId} has ${sum} of insurers' cover that names another creditor than its next lien holder, and will pay that holder nothing. If the next lender relies on cover, have an insurer give a new one that names it.`,
        ja: `ロット${lotId}の保険会社による補償${sum}は、次の担保権者とは別の債権者を指定しているため、次の担保権者には支払われません。次の貸し手が補償を前提とする場合は、その貸し手を指定した補償を新たに設定してもらってください。`,
      });
    if (count > READ_COUNT)
      warnings.push({
        en: `Only the first ${READ_COUNT} of the ${counted(count, "cover")} of lot ${lotId} were checked. A cover pays only the creditor that it names.`,
        ja: `ロット${lotId}の補償${count}件のうち、最初の${READ_COUNT}件だけを確認しました。補償は指定された債権者にのみ支払われます。`,
      });
  }
  return warnings;
}

async function readCovers({ contracts: { bonds } }: ActionContext, lotId: bigint, count: number) {
  try {
    return await Promise.all(
      Array.from({ length: Math.min(count, READ_COUNT) }, (_, index) => bonds.coverAt(lotId, index)),
    );
  } catch (error) {
    if (isError(error, "BAD_DATA")) return []; // covers of 0.1.0 name no creditor, and follow the lien
    throw error;
  }
}
