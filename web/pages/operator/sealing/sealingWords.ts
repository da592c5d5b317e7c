import { counted } from "../../../../server/protocol/plural.ts";
import { withLabels } from "../../../words/labels.ts";
import { MAX_MONTH_COUNT } from "./months.ts";

/** Texts about making a lot's secret and its viewing keys. */
export const sealingWords = withLabels({
  en: {
    title: (lotId: string) => `Sealing of lot ${lotId}`,
    lead: "Sealing is optional. It hides each host's load, and changes no meter, invoice or value. A lot with one tenant still shows that tenant's load. All keys are made in your browser.",
    refused: "This server does not take sealed readings:",
    unknown:
      "This portal cannot tell whether the oracles take sealed readings. rackbond agent check asks each of them.",
    secret: "The lot's secret",
    make: "Make and download a new secret",
    makeHint:
      "The secret opens all hosts and months. Keep it off the hosts, readable only by you (chmod 600), and with a backup: without it you can make no more keys.",
    hasSecret: "This lot already has a secret. A new one does not open what the old one has sealed.",
    recipient: "Make viewing keys for",
    recipients: { auditor: "An auditor", tenant: "A tenant", agent: "An agent" },
    opens: {
      auditor: "All hosts that are in the lot now, in the months that you choose.",
      tenant: "Its own hosts, in the months of its lease.",
      agent: "Its host, in all months. The agent seals with this key.",
    },
    node: (nodeId: string) => `node ${nodeId}`,
    first: "First month (UTC)",
    last: "Last month (UTC)",
    badMonths: `Enter 1 to ${MAX_MONTH_COUNT} months, written like 2026-12.`,
    whose: (lessee: string) => `These keys open the hours of the lessee ${lessee}.`,
    acceptOtherTenants: "I accept that these keys may show the hours of other tenants.",
    otherTenants: (months: string) =>
      `A key opens whole months and cannot be taken back. This lot is not known to have one and the same lessee throughout ${months}.`,
    manyHosts: "These keys open several hosts in every month. An agent needs only the key of its own host.",
    download: "Download the viewing keys",
    saved: (file: string, count: string) => `${file} has ${counted(count, "key")}.`,
    uncovered: (scope: string) => `The keys above do not open ${scope}. Open this lot's secret.`,
    tooMany: "The file would be too large. Choose fewer hosts or months.",
  },
  ja: {
    title: (lotId: string) => `ロット${lotId}の非公開設定`,
    lead: "非公開設定は任意です。計測値を暗号化して各ホストの負荷を非公開にしますが、メーター、請求額、評価額は変わりません。テナントが1社だけのロットでは、その負荷が合計値に表れます。鍵はすべてブラウザ内で作成されます。",
    refused: "このサーバーは非公開の計測値を受け付けていません：",
    unknown:
      "オラクルが非公開の計測値を受け付けるかは、このポータルでは分かりません。rackbond agent check で各オラクルに確認できます。",
    secret: "ロットのシークレット",
    make: "新しいシークレットを作成して保存",
    makeHint:
      "シークレットがあれば、全ホストの全期間を閲覧できます。ホストには置かず、本人だけが読める状態（chmod 600）で保管し、バックアップしてください。失うと鍵を作成できなくなります。",
    hasSecret: "このロットには既にシークレットがあります。新しいものでは、これまでに暗号化した計測値を閲覧できません。",
    recipient: "閲覧鍵を渡す相手",
    recipients: { auditor: "監査人", tenant: "テナント", agent: "エージェント" },
    opens: {
      auditor: "現在ロットにある全ホストの、指定した月。",
      tenant: "利用しているホストの、リース期間の月。",
      agent: "そのホストの全期間。エージェントはこの鍵で暗号化します。",
    },
    node: (nodeId: string) => `ノード${nodeId}`,
    first: "最初の月（UTC）",
    last: "最後の月（UTC）",
    badMonths: `1〜${MAX_MONTH_COUNT}か月の期間を、2026-12の形式で入力してください。`,
    whose: (lessee: string) => `この鍵で閲覧できるのは、借り手${lessee}の利用状況です。`,
    acceptOtherTenants: "この鍵で他のテナントの利用状況も閲覧できる可能性があることを了承します。",
    otherTenants: (months: string) =>
      `鍵で閲覧できる範囲は月単位で、渡した鍵は取り消せません。${months}の全期間を通じて、このロットの借り手が同一であることを確認できません。`,
    manyHosts: "この鍵では複数のホストの全期間を閲覧できます。エージェントに必要なのは、そのホストの鍵だけです。",
    download: "閲覧鍵をダウンロード",
    saved: (file: string, count: string) => `${file}には${count}個の鍵があります。`,
    uncovered: (scope: string) => `上の鍵では${scope}を閲覧できません。このロットのシークレットを開いてください。`,
    tooMany: "ファイルが大きくなりすぎます。ホストか月を減らしてください。",
  },
});
