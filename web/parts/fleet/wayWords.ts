import { inBoth } from "../../language.tsx";

/** Texts about the steps from hardware to its first reading. */
export const wayWords = inBoth({
  en: {
    way: "Steps to the first reading",
    steps: {
      enrol: "1 · Enrol hosts",
      upload: "2 · Upload",
      register: "3 · Register",
      attest: "4 · Attest",
      bond: "5 · Performance deposit",
      reading: "6 · First reading",
    },
    states: {
      done: "done",
      open: "your turn",
      waiting: "the auditor's turn",
      later: "later",
      optional: "not needed yet",
    },
    enrolLead:
      "Install the program rackbond-agent on each GPU host, and enrol the host. That makes its key, and a file with its GPUs and the key's public half. Nothing has to be registered first.",
    onEachHost: "On each host",
    install: "How to install the agent",
    build: "Once, in Rackbond's source folder",
    installHint:
      "Copy the package that this makes to each host. It needs Node 20.15 or later; its README covers hosts without Node, containers and Kubernetes.",
    enrolHint:
      "The agent asks dcgm-exporter on port 9400. Without one, add --exporter nvidia-smi. A host that is enrolled again keeps its key.",
    simulated: "Use a simulated host",
    unfinished: "These lots have steps left",
    title: (id: string) => `Set up lot ${id}`,
    lead: (count: string, model: string) => `${count} × ${model}. You can leave this page and go on later.`,
    retired: "This lot is retired. If it was corrected, it has a new id.",
    frozen: "This lot is frozen, so it cannot report.",
    noRoom: {
      ReportsFull:
        "The hourly reports are full. This lot must wait for a place, and is not metered meanwhile. A place becomes free 32 days after another lot is retired.",
      TooManyGpus: "This lot has more than 1,048,576 GPUs, so no report will name it. Register them in smaller lots.",
    },
    unpublished:
      "The lot is on the chain, but this server knows none of its hosts. Register it again with the same files and entries: only what is missing is sent.",
    attestLead: "An auditor compares the list with your hardware. Readings count only after that.",
    attestDemo: "The demo's auditor does so by itself, within seconds.",
    auditorLink: "Link for your auditor",
    attested: (evidenceClass: string) => `An auditor has attested the lot. Verification: level ${evidenceClass} of 4.`,
    readingLead:
      "Once the lot is attested, start the agent on each host with the files below. They are the same for all hosts. A reading arrives about a minute after each full hour.",
    readingDemo: "A simulated host needs no agent. It reports at the end of the hour.",
    skip: "Skip to the next report",
    reported: (some: string, all: string) => `Hosts that have reported: ${some} of ${all}`,
    unseen: "This portal sees the hosts' readings only when a report with this lot is published",
    awaited: (hosts: string) => `No reading from: ${hosts}`,
    bondLater: "A lease does not need it, and applying for a loan pays it.",
    toFleet: "Go to the fleet",
    toLeases: "Lease the lot",
    toFinancing: "Finance the lot",
    another: "Register another lot",
  },
  ja: {
    way: "最初の計測値までの手順",
    steps: {
      enrol: "1 · ホストの準備",
      upload: "2 · アップロード",
      register: "3 · 登録",
      attest: "4 · 証明",
      bond: "5 · 履行保証金",
      reading: "6 · 最初の計測値",
    },
    states: {
      done: "完了",
      open: "要対応",
      waiting: "監査人の対応待ち",
      later: "前の手順の後",
      optional: "現時点では不要",
    },
    enrolLead:
      "各GPUホストにrackbond-agentをインストールし、次のコマンドを実行します。ホストの鍵と、GPUと公開鍵を記載したファイルが作成されます。事前の登録は不要です。",
    onEachHost: "各ホストで実行",
    install: "エージェントのインストール方法",
    build: "Rackbondのソースフォルダーで1回実行",
    installHint:
      "作成されたパッケージを各ホストにコピーします。Node 20.15以降が必要です。Nodeのないホスト、コンテナ、Kubernetesについては同梱のREADMEをご覧ください。",
    enrolHint:
      "エージェントはポート9400のdcgm-exporterを読み取ります。ない場合は --exporter nvidia-smi を追加してください。再実行しても鍵は変わりません。",
    simulated: "模擬ホストを使う",
    unfinished: "手順が残っているロット",
    title: (id: string) => `ロット${id}の設定`,
    lead: (count: string, model: string) => `${model} × ${count}基。ページを閉じても、後で続きから再開できます。`,
    retired: "このロットは除却されています。訂正した場合は、新しい番号が付いています。",
    frozen: "このロットは凍結されているため、報告できません。",
    noRoom: {
      ReportsFull:
        "毎時のレポートに空きがありません。このロットは空きが出るまで待機となり、その間は計測されません。空きは、他のロットが除却されてから32日後に出ます。",
      TooManyGpus:
        "このロットはGPUが1,048,576基を超えているため、レポートに載りません。小さいロットに分けて登録してください。",
    },
    unpublished:
      "ロットはチェーンに登録されていますが、このサーバーにホストの情報がありません。同じファイルと入力内容でもう一度登録してください。不足分だけが送信されます。",
    attestLead: "監査人が一覧と実機を照合します。計測値が有効になるのは、その後です。",
    attestDemo: "デモでは、監査人が数秒以内に自動で証明します。",
    auditorLink: "監査人に送るリンク",
    attested: (evidenceClass: string) =>
      `監査人がロットの実在を確認しました。検証レベルは4段階中の${evidenceClass}です。`,
    readingLead:
      "ロットが証明されたら、下のファイルを使って各ホストでエージェントを起動します。ファイルは全ホスト共通です。計測値は毎正時の約1分後に届きます。",
    readingDemo: "模擬ホストにエージェントは不要です。毎正時に報告します。",
    skip: "次の報告まで進める",
    reported: (some: string, all: string) => `報告済みのホスト：${all}台中${some}台`,
    unseen: "このポータルでは、このロットを含むレポートの公開後にホストの計測値を確認できます",
    awaited: (hosts: string) => `計測値が未着：${hosts}`,
    bondLater: "リースには不要です。融資では申込時に預け入れます。",
    toFleet: "設備ページへ",
    toLeases: "ロットをリース",
    toFinancing: "ロットで資金を調達",
    another: "別のロットを登録",
  },
});
