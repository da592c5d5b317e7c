import { inBoth } from "../../language.tsx";

/** Why the compute market refuses something, and what to do. `{name}` stands for that argument of the contract's error. */
export const refusalWords = inBoth({
  en: {
    Wallet_Short: "This costs {neededAssets}, and your wallet has {heldAssets}.",
    Compute_NotAllowed: "Only {allowed} may do this. Connect that account.",
    Compute_SeriesKnown: "A series with exactly these terms was issued before. Change one of them.",
    Compute_BadWindow: "The window must have 1 to 31 days, must not be over, and must begin within a year.",
    Compute_BadDevices:
      "The lot has {lotGpuCount} GPUs, and a series at most {maxGpuCount}. Choose a range within that.",
    Compute_BadService:
      "The terms are out of range: curtailment up to 50 %, refund cap 100 to 200 %, penalty up to 100 %, and 72 hours of maintenance in all.",
    Compute_BadPricing:
      "The start price must not be above the cap, the target must be below 100 %, and the step at most 5 %.",
    Compute_BadForward:
      "The auction must close in the future, before the window begins, and cannot have more GPUs than the series. Choose a later first day.",
    Compute_BadFloor: "The least price must not be above the cap of {capAssets}.",
    Compute_NotBacked:
      "Lot {lotId} lacks evidence class {minEvidenceClass}, or has left its country. It must be attested again.",
    Compute_EvidenceExpires:
      "The lot's attestation ends at {expiresAt}. Have it renewed, or end the window before that.",
    Compute_LotPassed: "Lot {lotId} has another operator now, so this series sells nothing more.",
    Compute_LotLeased: "Lot {lotId} is leased from {fromAt} to {untilAt}, renewals included. Choose other days.",
    Compute_HoursIssued: "Another series has some of these GPUs from {fromAt} to {untilAt}. Choose other GPUs or days.",
    Compute_TooManySeries: "A lot can have {maxCount} series that are not settled. Wait until one is.",
    Compute_BondShort:
      "This needs a bond of {neededAssets}, and the series has {bondAssets}. Take less, or the seller must add to it.",
    Compute_BadHour: "Choose an hour from {earliestAt} to {latestAt}.",
    Compute_BadGpuCount: "The number of GPUs must be from {minCount} to {maxCount}.",
    Compute_SoldOut: "Only {freeGpuCount} GPUs are free in all of these hours.",
    Compute_PriceAbove: "The price of {priceAssets} is above the limit of {maxAssets}.",
    Compute_PriceBelow: "The price must be at least {minAssets}.",
    Compute_FloorAboveCap:
      "The floor of {floorAssets} is above the cap of {capAssets}, so these hours are not for sale.",
    Compute_AuctionOpen: "This is possible only after the auction, which closes at {closesAt}.",
    Compute_AuctionClosed: "The auction is closed.",
    Compute_TooEarly: "This is possible from {earliestAt} on.",
    Compute_TooLate: "This was possible only until {latestAt}.",
    Compute_NoticeTooShort: "The notice is too short. Choose a time after {earliestAt}.",
    Compute_NoMaintenanceLeft: "All {maintenanceCount} windows of maintenance that the terms allow are announced.",
    Compute_HoursEnded: "The series ends at {endAt}.",
    Compute_Firm: "Its forward sales count in the value of a pledged lot, so these hours cannot be taken back.",
    Compute_AllocationNotOpen: "This refund has been paid.",
    Compute_OrderNotOpen: "This order is already filled or closed.",
    Compute_NothingHeld: "This has been paid.",
    Facility_RentTooLow:
      "The facility that holds the lot's lien does not accept so low a least price. The seller must raise it.",
    ERC1155InsufficientBalance: "The holder no longer has these hours.",
  },
  ja: {
    Wallet_Short: "{neededAssets} が必要ですが、ウォレットの残高は {heldAssets} です。",
    Compute_NotAllowed: "この操作ができるのは {allowed} だけです。そのアカウントを接続してください。",
    Compute_SeriesKnown: "まったく同じ条件のシリーズが発行済みです。条件を変更してください。",
    Compute_BadWindow: "提供期間は1〜31日で、終了前であり、1年以内に始まる必要があります。",
    Compute_BadDevices:
      "ロットのGPUは {lotGpuCount} 基、シリーズの上限は {maxGpuCount} 基です。その範囲で指定してください。",
    Compute_BadService:
      "条件が範囲外です。出力抑制は50%まで、返金上限は100〜200%、違約金は100%まで、メンテナンスは合計72時間までです。",
    Compute_BadPricing: "開始価格は上限価格以下、目標利用率は100%未満、変動幅は5%以下にしてください。",
    Compute_BadForward:
      "オークションの締切は現在より後で提供期間より前、GPU数はシリーズ以下である必要があります。初日を遅らせてください。",
    Compute_BadFloor: "最低価格は上限価格 {capAssets} 以下にしてください。",
    Compute_NotBacked:
      "ロット {lotId} は証拠クラス {minEvidenceClass} を満たさないか、国外に移動しています。再度の証明が必要です。",
    Compute_EvidenceExpires:
      "ロットの証明は {expiresAt} に失効します。更新するか、提供期間をそれより前に終えてください。",
    Compute_LotPassed: "ロット {lotId} の運用者が変わったため、このシリーズは販売を終了しました。",
    Compute_LotLeased:
      "ロット {lotId} は更新分を含め {fromAt} から {untilAt} までリースされています。別の日を選んでください。",
    Compute_HoursIssued:
      "{fromAt} から {untilAt} まで、別のシリーズがこのGPUの一部を使っています。別のGPUか日を選んでください。",
    Compute_TooManySeries: "未精算のシリーズはロットごとに {maxCount} 件までです。精算をお待ちください。",
    Compute_BondShort:
      "保証金が {neededAssets} 必要ですが、シリーズには {bondAssets} しかありません。数量を減らすか、売り手が追加する必要があります。",
    Compute_BadHour: "{earliestAt} から {latestAt} までの時刻を選んでください。",
    Compute_BadGpuCount: "GPU数は {minCount} から {maxCount} までです。",
    Compute_SoldOut: "この期間を通して空いているGPUは {freeGpuCount} 基だけです。",
    Compute_PriceAbove: "価格 {priceAssets} が上限 {maxAssets} を超えています。",
    Compute_PriceBelow: "価格は {minAssets} 以上にしてください。",
    Compute_FloorAboveCap:
      "下限価格 {floorAssets} が上限価格 {capAssets} を超えているため、この時間帯は販売されません。",
    Compute_AuctionOpen: "この操作はオークション({closesAt} 締切)の後に可能になります。",
    Compute_AuctionClosed: "オークションは締め切られました。",
    Compute_TooEarly: "この操作は {earliestAt} から可能です。",
    Compute_TooLate: "この操作は {latestAt} までしかできません。",
    Compute_NoticeTooShort: "予告期間が足りません。{earliestAt} より後の時刻を選んでください。",
    Compute_NoMaintenanceLeft: "条件で認められた {maintenanceCount} 回のメンテナンスはすべて予告済みです。",
    Compute_HoursEnded: "シリーズは {endAt} に終了します。",
    Compute_Firm: "先渡し販売が担保ロットの評価額に算入されているため、このGPU時間は回収できません。",
    Compute_AllocationNotOpen: "この返金は支払済みです。",
    Compute_OrderNotOpen: "この注文は約定済みか、取り消し済みです。",
    Compute_NothingHeld: "すでに支払済みです。",
    Facility_RentTooLow:
      "ロットの担保権を持つファシリティは、この最低価格を認めていません。売り手が引き上げる必要があります。",
    ERC1155InsufficientBalance: "保有者はこのGPU時間をもう持っていません。",
  },
});
