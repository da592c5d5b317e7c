import { inBoth } from "../../language.tsx";

export const monitorWords = inBoth({
  en: {
    lead: "The GPUs behind a loan, as Prometheus recorded them hour by hour.",
    limits:
      "One party holds all keys of this record, and nothing shows that Prometheus told the truth. A lien here is only a note: it neither perfects a security interest nor reveals pledges elsewhere.",
    missing: "Missing in that hour",
    missingNote: "the collateral report lists each GPU",
    lastHour: "Last reported hour",
    firstDue: "First report due after",
    stalled: "Reports are overdue. Check the monitor's log, and that it reaches Prometheus.",
    unobserved: "No GPU was observed in the last reported hour. Check Prometheus and the exporters.",
    report: "Collateral report",
    reportLead: "The borrowing base, each GPU and its use. Keep each month's report: its hash reveals later changes.",
    month: "Month",
    workbook: "Workbook",
    tooFewHours: "The chart begins after three reported hours",
    week: "GPU power in the last reported week",
    weekLead: "A gap is an hour in which none of the lot's GPUs was observed.",
  },
  ja: {
    lead: "融資の担保であるGPUの状況を、Prometheusの記録に基づいて1時間ごとに表示します。",
    limits:
      "この記録の鍵はすべて一者が保有しており、Prometheusの値が真実であることの裏付けはありません。ここでの担保権は単なる記載です。対抗要件を備えるものではなく、他所での担保提供も分かりません。",
    missing: "その時間に未報告",
    missingNote: "GPUごとの状況は担保報告書に記載",
    lastHour: "最後に報告された時間",
    firstDue: "最初の報告予定（この時刻以降）",
    stalled: "報告が遅れています。モニターのログと、Prometheusへの接続を確認してください。",
    unobserved: "最後の報告ではGPUが1基も観測されていません。Prometheusとエクスポーターを確認してください。",
    report: "担保報告書",
    reportLead: "借入基準額、各GPU、稼働状況を記載します。毎月保管すると、ハッシュで後からの改変を検出できます。",
    month: "対象月",
    workbook: "Excel",
    tooFewHours: "3時間分の報告がそろうとグラフを表示します",
    week: "報告済みの直近7日間のGPU電力",
    weekLead: "線が途切れた時間には、このロットのGPUが1基も観測されていません。",
  },
});
