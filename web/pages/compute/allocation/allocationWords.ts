import { inBoth } from "../../../language.tsx";

/** Texts of the page of one allocation. */
export const allocationWords = inBoth({
  en: {
    endsEarly: (time: string) =>
      `The series was ended early: this rental has no hours from ${time} on. Fetch your files before then. If there was no notice, a hosted rental has a short grace, and "rackbond compute ssh" shows its end.`,
    deleted: (time: string) =>
      `Your processes are killed and your files are deleted at ${time}. Fetch the files before then, or extend the rental.`,
    lastHour: "Less than an hour is left",
    mayBeBroken:
      "The seller has waived your fee, which it does when it cannot open a host. If you stop before the start, you get everything back.",
    takenBack: "The later hours were taken back",
    refund: "Refund for missing time",
    refundNote: "of the days that are settled",
    stopped: (refund: string, fee: string) => `The stop returned ${refund}, and cost a fee of ${fee}.`,
    besideExtensions: "Its extensions have their own figures.",
    complained: "It was a complaint, so the fee was burned.",
    notYours: "To stop or extend it, connect the wallet of its user.",
    previous: "Extends",
    next: "Extended by",

    connect: "Connect",
    connectLead:
      "Use the private key that belongs to the public key of this allocation. The seller can read your data.",
    notYet: "Your host is named in the hour before the start. These lines work from then on.",
    noBastion: "This series has no bastion. Ask its seller how to reach the GPUs.",
    badBastion: "The seller's bastion is malformed, so there is no way to log in. You can stop with a complaint.",
    simulated:
      "The connection is simulated: this demo could not start an SSH server, so the lines below reach nothing. Payment, meters and stops are real on its chain.",
    demoHost:
      "The demo runs a real bastion on this machine. Its GPUs are simulated, so a login prints one line and gives no shell.",
    withCommand: "With the command line",
    withSsh: "With ssh alone",
    askBastion: "1. Ask the bastion for your tickets",
    paste: "2. Paste what it printed",
    badTickets: "This is not a list of tickets. Paste the whole line.",
    noTicket: "The bastion has no ticket for this allocation yet. Ask it again in a minute.",
    logIn: (device: string) => `3. Log in on the host of GPU ${device}`,

    measured: "Measured hours",
    measuredLead:
      "What your own GPUs did, by the hourly reports. Prove missing time before its day is settled, and it is refunded at its price. Otherwise you get only what the meter of the whole lot shows.",
    noHours: "No hour has begun",
    hour: "Hour",
    available: "Available",
    missing: "Missing GPU time",
    proven: "Proven",
    unmeasured: {
      Waiting: "Not reported yet",
      Skipped: "Skipped, and refunded",
      Unpublished: "Readings not published",
    },

    extend: "Extend",
    extendLead: "Buy the following hours at the present price, and keep your GPUs and your files.",
    extendLater: "You can extend once the GPUs are named.",
    moreHours: "More hours",

    stop: "Stop",
    stopLead: "Your access ends at once. Hours that have not begun are refunded, less the fee below.",
    stopRefund: "A stop now returns",
    stopFee: "Fee",
    waived: "The seller has waived it",
    withExtensions: "The extensions are stopped too, and are in these figures.",
    complain: "Complain: I was not let in, or the host did not work",
    complainHint: "You pay the same. The fee is burned instead of going to the seller, and other buyers see that.",
  },
  ja: {
    endsEarly: (time: string) =>
      `シリーズの早期終了により、${time}以降は利用できません。それまでにファイルを取り出してください。予告がなかった場合、ホストには短い猶予があり、期限は「rackbond compute ssh」で確認できます。`,
    deleted: (time: string) =>
      `${time}にプロセスが終了し、ファイルが削除されます。それまでにファイルを取り出すか、延長してください。`,
    lastHour: "残り1時間を切りました",
    mayBeBroken:
      "売り手が停止手数料を免除しました。ホストを用意できていない可能性があります。開始前に停止すると全額が返金されます。",
    takenBack: "以降の時間は回収されました",
    refund: "未提供分の返金",
    refundNote: "精算済みの日の分",
    stopped: (refund: string, fee: string) => `停止により${refund}が返金されました。手数料は${fee}です。`,
    besideExtensions: "延長分の金額は、それぞれのページに表示されます。",
    complained: "苦情付きの停止のため、手数料は焼却されました。",
    notYours: "停止や延長には、この割り当ての利用者のウォレットを接続してください。",
    previous: "延長元：",
    next: "延長先：",

    connect: "接続",
    connectLead: "この割り当ての公開鍵に対応する秘密鍵を使用してください。売り手はホスト上のデータを閲覧できます。",
    notYet: "ホストは開始の1時間前に指定されます。以下のコマンドはその後に使えます。",
    noBastion: "このシリーズには踏み台がありません。GPUへの接続方法は売り手に確認してください。",
    badBastion: "売り手の踏み台の設定が不正なため、ログインできません。苦情を付けて停止できます。",
    simulated:
      "接続はシミュレーションです。このデモではSSHサーバーを起動できなかったため、以下のコマンドでは接続できません。支払い、計測、停止はデモのチェーン上で実際に行われます。",
    demoHost:
      "このデモは、このマシン上で実際の踏み台を動かしています。GPUはシミュレーションのため、ログインすると1行が表示されるだけで、シェルは使えません。",
    withCommand: "コマンドラインで接続",
    withSsh: "sshだけで接続",
    askBastion: "1. 踏み台にチケットを問い合わせる",
    paste: "2. 表示された内容を貼り付ける",
    badTickets: "チケットの一覧ではありません。行全体を貼り付けてください。",
    noTicket: "この割り当てのチケットはまだありません。1分後にもう一度問い合わせてください。",
    logIn: (device: string) => `3. GPU ${device}のホストにログインする`,

    measured: "時間ごとの計測結果",
    measuredLead:
      "毎時の報告に基づく、割り当てられたGPUの稼働状況です。その日の精算までに未提供の時間を証明すると、支払価格で返金されます。証明しない場合は、ロット全体のメーターが示す分だけが返金されます。",
    noHours: "開始済みの時間はありません",
    hour: "時間帯",
    available: "稼働率",
    missing: "未提供のGPU時間",
    proven: "証明済み",
    unmeasured: { Waiting: "報告待ち", Skipped: "報告なし（返金対象）", Unpublished: "計測値が未公開" },

    extend: "延長",
    extendLead: "続く時間を現在の価格で購入します。GPUとファイルはそのまま使えます。",
    extendLater: "GPUが指定された後に延長できます。",
    moreHours: "延長する時間数",

    stop: "停止",
    stopLead: "アクセスは直ちに終了します。未開始の時間は下記の手数料を除いて返金されます。",
    stopRefund: "いま停止した場合の返金額",
    stopFee: "手数料",
    waived: "売り手が免除しました",
    withExtensions: "延長分も同時に停止されます。金額には延長分が含まれます。",
    complain: "苦情を付ける（ログインできなかった、またはホストが動かなかった）",
    complainHint: "支払額は変わりません。手数料は売り手に渡らず焼却され、他のGPU利用者にも表示されます。",
  },
});
