import { utcText } from "../protocol/calendar.ts";

// What a sponsor must know of its time to draw.

export function drawDeadlineText(untilAt: bigint) {
  const until = utcText(untilAt);
  return {
    en: `The time to draw ends at ${until}. If nothing is drawn by then, or a listed lot is missing, the raise fails.`,
    ja: `引出期間は${until}に終了します。それまでに引き出しがない場合、または対象ロットが欠けている場合、募集は不成立になります。`,
  };
}

export function keptRentText(lotId: bigint) {
  return {
    en: `Rent of lot ${lotId} that the investors count on was invoiced before the draw, so the facility does not get it. The equity loses that rent, and the first payment can fall short. Send the rent to the facility after the draw, or let the raise fail.`,
    ja: `投資家が見込むロット${lotId}の賃料は引き出し前に請求済みのため、案件には入りません。その賃料は劣後持分の損失となり、初回の支払いが不足することがあります。引き出し後に賃料を案件へ送金するか、募集を不成立にしてください。`,
  };
}
