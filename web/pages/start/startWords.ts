import { inBoth } from "../../language.tsx";

export const startWords = inBoth({
  en: {
    title: "Get started",
    lead: "Everybody can read all public figures without a wallet. This page says who lets you do more, and how.",
    operators: "For operators",
    operatorsHow:
      "You need no permission to register a site and its GPUs, only a wallet with gas and money for the lot's bond. Before a facility finances a lot, an auditor has to attest it.",
    auditors: "For auditors",
    auditorsHow:
      "Anyone can check proofs and payments. To attest lots and see private data you need the auditor's role, which the administrator grants after a delay. This page shows who that is:",
    demoLead: "Try a role with a demo wallet. You need no wallet of your own, and nothing here has any value.",
    choose: "Choose a role",
    chooseOther: "Try another role",
    chooseLead:
      "Each role gets a new key that stays in this browser, with gas, 1,000,000 tUSD of test money and permission to hold shares.",
    jobs: {
      investor: "Claim income from a facility that pays, and subscribe to one that raises money.",
      operator: "Register GPUs, lease them, and have a facility finance them.",
      auditor: "Attest a lot against its inventory, check the chain's figures, and save working papers.",
    },
    tryAs: { investor: "Try it as investor", operator: "Try it as operator", auditor: "Try it as auditor" },
    ownAs: { investor: "Invest with my wallet", operator: "Operate with my wallet", auditor: "Audit with my wallet" },
    ownHint:
      "To use your own wallet, connect it at the top of the page. It is then offered the local chain, and gets the same.",
    stepsOf: {
      investor: "Your steps as investor",
      operator: "Your steps as operator",
      auditor: "Your steps as auditor",
    },
    given: {
      investor: "You have test money and permission. The first twelve visitors also get senior shares of Rackbond One.",
      operator: "You have test money. A simulated auditor, lessee and sponsor answer you within seconds.",
      auditor: "You have the auditor's role, so you can attest lots and see everybody's private data.",
    },
    steps: {
      read: "Look at a facility that pays",
      claim: "Claim your income",
      subscribe: "Subscribe to a facility that raises",
      save: "Deposit in the vault",
      devices: "Download your device list",
      register: "Register a site and a lot",
      lease: "Lease the lot",
      finance: "Have the lot financed",
      inventory: "Download the inventory",
      attest: "Attest the lot",
      prove: "Prove a GPU-hour",
      papers: "Save your working papers",
    },
    hints: {
      read: "Rackbond One leases its GPUs and pays its holders each month.",
      claim: "Once the first payment date has been run, the income of your shares waits in your portfolio.",
      subscribe: "Rackbond Two says in its prospectus what it will buy, and what can go wrong.",
      save: "One share of the vault spreads your money over facilities. You can ask for it back.",
      devices: "It names eight simulated GPUs on one host. They report each hour once the lot is attested.",
      register:
        "Use the list, a site in the United States, and a cost such as 240,000. The auditor then attests the lot.",
      lease: "Draft a lease with a rent such as 8,400 a month, and open it when it is signed. The lessee is",
      finance: "Offer the lot to Rackbond Three. Its sponsor draws 70 % of the cost and pays it to you.",
      inventory: "It is the list of the boards that were counted at the site.",
      attest: "The portal compares the inventory with what the operator registered.",
      prove: "Your browser checks one GPU's hour against the root on the chain.",
      papers: "They have balances, sampled hours and recomputed payment dates.",
    },
    ofLot: (lotId: string) => `Lot ${lotId} waits for it.`,
    notes: "What the simulated parties did",
    noteAttested: (lotId: string, _: string) => `The auditor attested lot ${lotId}.`,
    noteSigned: (lotId: string, _: string) => `The lessee signed the draft for lot ${lotId}. You can open the lease.`,
    noteRentTooHigh: (lotId: string, amount: string) =>
      `The lessee does not sign for lot ${lotId}: it pays at most ${amount} tUSD a month. Draft a lower rent.`,
    noteOtherToken: (lotId: string, _: string) => `The lessee does not sign for lot ${lotId}: it pays only in tUSD.`,
    noteDrawn: (lotId: string, amount: string) =>
      `The sponsor drew ${amount} tUSD on lot ${lotId} and paid it to the operator.`,
    noteNotDrawn: (lotId: string, code: string) => `The facility refuses a draw on lot ${lotId}: ${code}.`,
    notAttested: (lotId: string) =>
      `The sponsor waits until lot ${lotId} is attested. The auditor needs its published identities for that.`,
    time: "Time",
    paces: {
      Steady: "Time passes as on your clock. Each hour is reported a few minutes after its end.",
      Racing:
        "Time runs fast, some four hours a second, until the world has caught up. Wait for that before you draft a lease or place an order.",
      Driven: "Time passes as the options of the main job say.",
    },
    now: (time: string) => `On the chain it is ${time}.`,
    ahead: (span: string) => `That is ${span} ahead of your clock.`,
    skips: { hour: "Skip to the next report", day: "Skip a day", payment: "Skip to the next payment date" },
    skipHint:
      "Every hour is still simulated, so a month takes some minutes. Skipping cannot be undone, and afterwards the readings of a real agent come too late.",
    commands: "The same account on the command line",
    commandsLead: "After these lines, the commands of the guides act as your demo wallet. Never send it real money.",
    shell: "Shell",
  },
  ja: {
    title: "はじめる",
    lead: "公開されている数値は、ウォレットなしで誰でも閲覧できます。それ以上の操作を誰がどのように許可するかを説明します。",
    operators: "運用者の方へ",
    operatorsHow:
      "拠点とGPUの登録に許可は不要で、ガス代とロットの保証金があるウォレットだけが必要です。ファシリティから資金を調達するには、監査人によるロットの証明が必要です。",
    auditors: "監査人の方へ",
    auditorsHow:
      "証明と支払いの検証は誰でもできます。ロットの証明と非公開データの閲覧には監査人の役割が必要で、管理者が待機期間の後に付与します。管理者は次のページで確認できます：",
    demoLead: "デモウォレットで役割を試せます。ご自身のウォレットは不要で、ここで扱うものに金銭的な価値はありません。",
    choose: "役割を選ぶ",
    chooseOther: "別の役割を試す",
    chooseLead:
      "役割ごとに新しい鍵がこのブラウザに保存され、ガス代、テスト用の資金 1,000,000 tUSD、持分の保有許可が与えられます。",
    jobs: {
      investor: "支払い中のファシリティから収益を受け取り、募集中のファシリティに申し込みます。",
      operator: "GPUを登録してリースし、ファシリティから資金を調達します。",
      auditor: "ロットを棚卸表と照合して証明し、チェーン上の数値を検証して、監査調書を保存します。",
    },
    tryAs: { investor: "投資家として試す", operator: "運用者として試す", auditor: "監査人として試す" },
    ownAs: {
      investor: "自分のウォレットで投資",
      operator: "自分のウォレットで運用",
      auditor: "自分のウォレットで監査",
    },
    ownHint:
      "ご自身のウォレットを使う場合は、ページ上部で接続してください。ローカルチェーンの追加を求められ、同じものが与えられます。",
    stepsOf: { investor: "投資家の手順", operator: "運用者の手順", auditor: "監査人の手順" },
    given: {
      investor: "テスト用の資金と保有許可があります。最初の12人には Rackbond One のシニア持分も与えられます。",
      operator: "テスト用の資金があります。シミュレーションの監査人、賃借人、スポンサーが数秒で応答します。",
      auditor: "監査人の役割があり、ロットの証明と、全員の非公開データの閲覧ができます。",
    },
    steps: {
      read: "支払い中のファシリティを見る",
      claim: "収益を受け取る",
      subscribe: "募集中のファシリティに申し込む",
      save: "ボールトに預け入れる",
      devices: "デバイス一覧をダウンロードする",
      register: "拠点とロットを登録する",
      lease: "ロットをリースする",
      finance: "ロットで資金を調達する",
      inventory: "棚卸表をダウンロードする",
      attest: "ロットを証明する",
      prove: "GPU時間を証明する",
      papers: "監査調書を保存する",
    },
    hints: {
      read: "Rackbond One はGPUをリースし、毎月保有者に支払います。",
      claim: "最初の支払日の後は、持分の収益をポートフォリオで受け取れます。",
      subscribe: "Rackbond Two の目論見書に、購入予定の設備とリスクが書かれています。",
      save: "ボールトの持分で複数のファシリティに分散投資できます。償還を請求することもできます。",
      devices: "1台のホストにある8基のシミュレーションGPUの一覧です。ロットが証明されると毎時報告します。",
      register: "この一覧、米国の拠点、取得原価（例：240,000）で登録します。その後、監査人がロットを証明します。",
      lease: "月額賃料（例：8,400）でリースの草案を作り、署名されたら開始します。賃借人：",
      finance: "ロットを Rackbond Three に申し出ます。スポンサーが取得原価の70%を引き出して、あなたに支払います。",
      inventory: "拠点で実査したボードの一覧です。",
      attest: "ポータルが棚卸表を運用者の登録内容と照合します。",
      prove: "1基のGPUの1時間を、ブラウザがチェーン上のルートと照合します。",
      papers: "残高、抽出した時間、再計算した支払日が含まれます。",
    },
    ofLot: (lotId) => `対象はロット ${lotId} です。`,
    notes: "シミュレーションの当事者の対応",
    noteAttested: (lotId) => `監査人がロット ${lotId} を証明しました。`,
    noteSigned: (lotId) => `賃借人がロット ${lotId} の草案に署名しました。リースを開始できます。`,
    noteRentTooHigh: (lotId, amount) =>
      `賃借人はロット ${lotId} の草案に署名しません。支払える賃料は月額 ${amount} tUSD までです。賃料を下げてください。`,
    noteOtherToken: (lotId) => `賃借人はロット ${lotId} の草案に署名しません。支払いは tUSD に限られます。`,
    noteDrawn: (lotId, amount) => `スポンサーがロット ${lotId} で ${amount} tUSD を引き出し、運用者に支払いました。`,
    noteNotDrawn: (lotId, code) => `ファシリティがロット ${lotId} での引き出しを拒否しました：${code}`,
    notAttested: (lotId) => `スポンサーはロット ${lotId} の証明を待っています。証明にはデバイス一覧の公開が必要です。`,
    time: "時間",
    paces: {
      Steady: "時間はお手元の時計と同じ速さで進みます。各時間は終了の数分後に報告されます。",
      Racing:
        "追いつくまで、1秒に約4時間の速さで早送りしています。リースの草案や注文は、早送りが終わってから作成してください。",
      Driven: "時間は起動時のオプションに従って進みます。",
    },
    now: (time) => `チェーン上の現在時刻は ${time} です。`,
    ahead: (span) => `お手元の時計より ${span} 進んでいます。`,
    skips: { hour: "次の報告まで進める", day: "1日進める", payment: "次の支払日まで進める" },
    skipHint:
      "すべての時間をシミュレーションするため、1か月には数分かかります。進めた時間は戻せず、その後は実際のエージェントの計測値が間に合わなくなります。",
    commands: "同じアカウントをコマンドラインで使う",
    commandsLead:
      "次の行を実行すると、ガイドのコマンドがデモウォレットとして動作します。本物の資金は送らないでください。",
    shell: "シェル",
  },
});
