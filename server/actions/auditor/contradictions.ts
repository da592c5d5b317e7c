import { counted } from "../../protocol/plural.ts";
import { MAX_LOT_DEVICES } from "../../protocol/telemetry/identityTree.ts";
import { sentence, time, type Text } from "../figures.ts";

// What an auditor, an issuer or a lender is told of a registration that cannot be true.

export function wrongCountText(
  { lotId, gpuCount }: { readonly lotId: bigint; readonly gpuCount: bigint },
  listedCount: number | undefined,
): Text {
  const list =
    listedCount === undefined
      ? { en: `no list can have more than ${MAX_LOT_DEVICES}`, ja: `一覧の上限は${MAX_LOT_DEVICES}基です` }
      : { en: `its list has ${counted(listedCount, "distinct GPU")}`, ja: `一覧は重複を除いて${listedCount}基です` };
  return {
    en: `Lot ${lotId} is registered with ${counted(gpuCount, "GPU")}, but ${list.en}.`,
    ja: `ロット${lotId}はGPU ${gpuCount}基として登録されていますが、${list.ja}。`,
  };
}

export function futureDayText(lot: { readonly lotId: bigint; readonly commissionedAt: bigint }): Text {
  return sentence(
    "The first day of service of lot {0} is in the future ({1}), so its book value does not fall until then.",
    "ロット{0}は稼働開始日が未来（{1}）のため、その日まで簿価が下がりません。",
    lot.lotId,
    time(lot.commissionedAt),
  );
}
