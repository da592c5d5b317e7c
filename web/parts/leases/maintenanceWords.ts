import { counted } from "../../../server/protocol/plural.ts";
import { withLabels } from "../../words/labels.ts";

/** Texts about announced maintenance. */
export const maintenanceWords = withLabels({
  en: {
    title: "Announced maintenance",
    lead: "Time that the lot is down inside an announced window is not downtime, so it causes no service credit.",
    agreed: (hours: string, left: string) =>
      `The lessee has agreed to ${counted(hours, "hour")} a year; ${counted(left, "is", "are")} left in this year of the lease.`,
    notAgreed: "The lessee has not agreed to any hours of maintenance. Only the lessee can do that, on this page.",
    hoursAYear: "Hours a year",
    badHours: (agreed: string, most: string) => `Enter a whole number above ${agreed}, at most ${most}`,
    agree: "Agree",
    agreeTitle: (id: string) => `Agree to maintenance in lease ${id}`,
    fromField: (zone: string) => `From (${zone})`,
    hours: "Hours",
    announcedAt: "Announced",
    announce: "Announce",
    announceTitle: (id: string) => `Announce maintenance in lease ${id}`,
    noWindows: "No window has been announced",
    maintenance: "Maintenance (GPU-hours)",
    downtime: "Downtime (GPU-hours)",
  },
  ja: {
    title: "予告メンテナンス",
    lead: "予告した時間帯のロットの停止は、ダウンタイムに数えられず、サービス減額の対象になりません。",
    agreed: (hours: string, left: string) =>
      `リース先は年${hours}時間に同意しています。リースの今年度の残りは${left}時間です。`,
    notAgreed:
      "リース先はまだメンテナンス時間に同意していません。同意できるのはリース先だけで、このページから行います。",
    hoursAYear: "年間の時間数",
    badHours: (agreed: string, most: string) => `${agreed}より大きく${most}以下の整数を入力してください`,
    agree: "同意",
    agreeTitle: (id: string) => `リース${id}のメンテナンスに同意`,
    fromField: (zone: string) => `開始（${zone}）`,
    hours: "時間数",
    announcedAt: "予告日時",
    announce: "予告",
    announceTitle: (id: string) => `リース${id}のメンテナンスを予告`,
    noWindows: "予告されたメンテナンスはありません",
    maintenance: "メンテナンス（GPU時間）",
    downtime: "ダウンタイム（GPU時間）",
  },
});
