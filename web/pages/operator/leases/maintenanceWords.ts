import { WINDOW_FAULT_WORDS } from "../../../../server/protocol/leasing/maintenance.ts";
import { inBoth } from "../../../language.tsx";

/** Texts about announced maintenance. */
export const maintenanceWords = inBoth({
  en: {
    title: "Announced maintenance",
    lead: "Time that the lot is down inside an announced window is not downtime, so it causes no service credit.",
    agreed: (hours: string, left: string) =>
      `The lessee has agreed to ${hours} hours a year; ${left} are left in this year of the lease.`,
    notAgreed: "The lessee has not agreed to any hours of maintenance. Only the lessee can do that, on this page.",
    hoursAYear: "Hours a year",
    badHours: (agreed: string, most: string) => `Enter a whole number above ${agreed}, at most ${most}`,
    agree: "Agree",
    agreeTitle: (id: string) => `Agree to maintenance in lease ${id}`,
    agreeWarning: "You can raise the hours later, but never lower them.",
    from: "From",
    fromField: "From (UTC)",
    until: "Until",
    hours: "Hours",
    reason: "Reason",
    reasons: {
      Firmware: "firmware",
      Hardware: "hardware",
      Network: "network",
      Power: "power",
      Cooling: "cooling",
      Other: "other",
    },
    announcedAt: "Announced",
    announce: "Announce",
    announceTitle: (id: string) => `Announce maintenance in lease ${id}`,
    left: "Hours left in that year",
    announceWarning: "A window cannot be taken back. Its hours count whether or not it is used.",
    noWindows: "No window has been announced",
    maintenance: "Maintenance (GPU-hours)",
    downtime: "Downtime (GPU-hours)",
  },
  ja: {
    title: "予告メンテナンス",
    lead: "予告した時間帯のロットの停止は、ダウンタイムに数えられず、サービス減額の対象になりません。",
    agreed: (hours: string, left: string) =>
      `賃借人は年 ${hours} 時間に同意しています。リースの今年度の残りは ${left} 時間です。`,
    notAgreed: "賃借人はまだメンテナンス時間に同意していません。同意できるのは賃借人だけで、このページから行います。",
    hoursAYear: "年間の時間数",
    badHours: (agreed: string, most: string) => `${agreed} より大きく ${most} 以下の整数を入力してください`,
    agree: "同意する",
    agreeTitle: (id: string) => `リース ${id} のメンテナンスに同意`,
    agreeWarning: "時間数は後から増やせますが、減らすことはできません。",
    from: "開始",
    fromField: "開始 (UTC)",
    until: "終了",
    hours: "時間数",
    reason: "理由",
    reasons: {
      Firmware: "ファームウェア",
      Hardware: "ハードウェア",
      Network: "ネットワーク",
      Power: "電力",
      Cooling: "冷却",
      Other: "その他",
    },
    announcedAt: "予告日時",
    announce: "予告する",
    announceTitle: (id: string) => `リース ${id} のメンテナンスを予告`,
    left: "その年度の残り時間",
    announceWarning: "予告は取り消せません。使用したかどうかにかかわらず、時間数に数えられます。",
    noWindows: "予告されたメンテナンスはありません",
    maintenance: "メンテナンス(GPU 時間)",
    downtime: "ダウンタイム(GPU 時間)",
  },
});

/** Why a window cannot be announced. */
export const windowFaultWords = inBoth({
  en: WINDOW_FAULT_WORDS,
  ja: {
    NotWhole: () => "開始は正時、長さは1時間単位で指定してください。",
    TooSoon: (at) => `最も早い開始は ${at} です。2日前までの予告と、リース期間内であることが必要です。`,
    AfterLease: (at) => `リースは ${at} に終了します。それまでに終わるようにしてください。`,
    OverPeriod: (at) => `${at} にリースの新しい月が始まります。その前後で2つに分けて予告してください。`,
    NotAgreed: (hours) => `その年度に残っている時間は ${hours} 時間です。賃借人に追加の同意を依頼してください。`,
  },
});
