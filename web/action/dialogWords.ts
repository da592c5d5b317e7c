import { counted, plural } from "../../server/protocol/plural.ts";
import { inBoth } from "../language.tsx";

const times = (count: number) => plural(count, "once", counted(count, "time"));
const steps = (from: number, to: number) => `${from} ${to === from + 1 ? "and" : "to"} ${to}`;

/** Texts of the dialog of an action. */
export const dialogWords = inBoth({
  en: {
    connectFirst: "Connect a wallet to do this",
    testMoney: "Test money",
    previewing: "Asking the contract for the result …",
    effects: "What this does",
    details: "Details",
    now: "Now",
    after: "After",
    acceptLoss: "I have checked this, and accept it",
    // Before the first prompt
    asks: (count: number) => (count === 0 ? "Your wallet will not be asked." : `Your wallet will ask ${times(count)}.`),
    wouldAsk: (count: number) => `Your own wallet would ask ${times(count)}.`,
    demoSigns: "The demo wallet signs as soon as you confirm here.",
    eachHasFee: "Each step is a transaction with its own network fee.",
    hasFee: "Each transaction has a network fee.",
    together: (from: number, to: number) =>
      `Steps ${steps(from, to)} are one transaction, which happens in full or not at all.`,
    mayUpgrade: "The wallet may first ask to make yours a smart account.",
    oneByOne: "Send the steps one by one",
    notTogether: "Your wallet does not send these steps as one transaction.",
    nothingYet: "Nothing is sent yet.",
    keepOpen: "Keep this page open until all steps are done.",
    allow: (amount: string) => `Allow the use of ${amount}`,
    reset: "Reset the earlier permission",
    kinds: { signature: "A signature. It has no network fee.", nothing: "The page does this without your wallet." },
    start: "Start with step 1",
    confirm: "Confirm in the wallet",
    confirmHere: "Confirm",
    cancel: "Not now",
    // After the confirmation
    checking: "Checking that nothing has changed …",
    heldBack: "Your confirmation sent nothing",
    restHeldBack: "The earlier steps are done, and the others were not sent",
    newRefusal: "A new preview of this action is refused",
    continueAnyway: (place: number) => `Send step ${place} anyway`,
    hasActed:
      "Since the preview, your account has sent a transaction or confirmed another action. Check that this one does not repeat it.",
    hasChanged: "The preview has changed:",
    acceptFigures: "Send it as shown below, even if its figures move again",
    // While it runs
    waits: {
      wallet: "Confirm in your wallet",
      block: "Waiting for the chain",
      owners: "Waiting for the owners",
      page: "In progress",
    },
    sent: "Sent",
    finished: "Done",
    notSent: "Not sent",
    failed: "Failed",
    unknown: "Not known",
    isConfirmed: "Confirmed.",
    seeTransaction: "See the transaction",
    // After it has stopped
    youStopped: (place: number) => `You stopped at step ${place}`,
    stopped: (place: number) => `Stopped at step ${place}`,
    searching: (place: number) => `Step ${place} may have happened`,
    keepsLooking: "This window keeps asking the chain, and goes on when it knows. Do not repeat the step.",
    nothingSent: "Nothing was sent.",
    onlyPermission: "Only the permission was sent.",
    nothingMoved: "Nothing has left your wallet but its network fee.",
    doneSoFar: (count: number) =>
      plural(count, "Step 1 is done, and stays in effect.", `Steps ${steps(1, count)} are done, and stay in effect.`),
    rejected: "You rejected it in your wallet.",
    notAsked: "Your wallet was not asked.",
    permissionStays: "The permission stays until it is used",
    covers: (amount: string) => `It covers only these ${amount}. If you stop here, you can leave it, or `,
    removeIt: "remove it",
    withOneMore: " with one more transaction.",
    mayUndo: "If you stop here, one more transaction reverses the last step.",
    removePermission: "Remove the permission",
    removedPermission: (amount: string) => `You removed the permission for ${amount}.`,
    stopHere: "Stop here",
    continueWith: (place: number) => `Continue with step ${place}`,
    again: "Preview again",
    checkAgain: "Check again",
    actionFailed: "This did not happen",
    stepFailed: "This step did not happen",
    outcomeUnknown: "The outcome is not known yet",
    failures: {
      Account_Changed:
        "Your wallet has switched to another account. Nothing more was sent. Switch back, or close this and begin again.",
      Action_PartlyDone:
        "A part of this is done, and beginning again would repeat that part. Close this, and do only what the page shows to be left.",
      Batch_Failed:
        "The transaction with these steps failed, and none of them had any effect. Preview again to send them one by one.",
      Batch_Refused: "Your wallet does not send these steps as one transaction. Send them one by one.",
      Batch_Unknown:
        "Your wallet does not say what became of these steps, and they may still take effect. Check its activity before you repeat them.",
      Transaction_Cancelled:
        "You cancelled it in the wallet. It had no effect; the wallet paid only for gas. Send it again if you still want it.",
      Transaction_Replaced:
        "Another transaction of this account took its place, so it had no effect. Preview again to repeat it.",
      Transaction_Pending:
        "It was sent and is not in a block yet, but may still take effect. Check it in your wallet, and speed it up or cancel it there.",
      Transaction_Unseen:
        "It was sent, but your wallet's node does not answer. Look it up in the wallet's activity before you repeat it.",
      Request_Unanswered:
        "The server did not answer, and may have taken the request. Check again: that sends the same one, which counts only once.",
      Server_Behind: "The server has not read your last transaction yet. Try again in a minute.",
      Wallet_Behind:
        "Your wallet's node does not have the block that this page shows. Wait a minute, or choose another node in the wallet's network settings.",
    },
    // The ending
    paidAndGot: (paid: string, got: string) => `You gave ${paid} and received ${got}.`,
    paid: (paid: string) => `You sent ${paid}.`,
    got: (got: string) => `You received ${got}.`,
    and: " and ",
    recorded: (title: string) => `“${title}” is confirmed on the chain.`,
    accepted: (title: string) => `“${title}” was accepted.`,
    doneHint: "The figures here follow within a block.",
    leftWallet: "Left your wallet",
    received: "Came into your wallet",
    today: "Today",
    movesUnknown: "The amounts could not be read. Your wallet's activity shows them.",
    watch: (symbol: string) => `Show ${symbol} in your wallet`,
    receipt: (count: number) => (count === 0 ? "Receipt" : `Receipt and ${counted(count, "transaction")}`),
    confirmed: "The preview that you confirmed",
  },
  ja: {
    connectFirst: "操作するにはウォレットを接続してください",
    testMoney: "テスト資金",
    previewing: "コントラクトに結果を問い合わせています…",
    effects: "この操作の結果",
    details: "詳細",
    now: "現在",
    after: "実行後",
    acceptLoss: "上記の内容を確認し、同意します",
    asks: (count) => (count === 0 ? "ウォレットでの承認は不要です。" : `ウォレットでの承認は${count}回です。`),
    wouldAsk: (count) => `ご自身のウォレットでは承認が${count}回必要です。`,
    demoSigns: "ここで確認すると、デモウォレットがすぐに署名します。",
    eachHasFee: "各ステップは個別のトランザクションで、それぞれにネットワーク手数料がかかります。",
    hasFee: "トランザクションごとにネットワーク手数料がかかります。",
    together: (from, to) =>
      `ステップ${from}〜${to}は1件のトランザクションで、すべて実行されるか、何も実行されないかのどちらかです。`,
    mayUpgrade: "先にスマートアカウントへの切り替えを求められる場合があります。",
    oneByOne: "1ステップずつ送信する",
    notTogether: "お使いのウォレットは、これらのステップをまとめて送信しません。",
    nothingYet: "まだ何も送信されていません。",
    keepOpen: "すべてのステップが終わるまで、このページを開いたままにしてください。",
    allow: (amount) => `${amount}の使用を許可`,
    reset: "以前の使用許可をリセット",
    kinds: { signature: "署名です。ネットワーク手数料はかかりません。", nothing: "ウォレットを使わずに実行されます。" },
    start: "ステップ1から開始",
    confirm: "ウォレットで承認",
    confirmHere: "実行",
    cancel: "今はしない",
    checking: "内容に変更がないか確認しています…",
    heldBack: "今回の確認では何も送信されていません",
    restHeldBack: "前のステップは完了していますが、残りは送信されていません",
    newRefusal: "この操作の新しいプレビューは拒否されました",
    continueAnyway: (place) => `それでもステップ${place}を送信`,
    hasActed:
      "プレビューの後に、このアカウントでトランザクションの送信または別の操作の確認が行われました。同じ操作の繰り返しでないか確認してください。",
    hasChanged: "プレビューの内容が変わりました：",
    acceptFigures: "数値が再び変動しても、以下の内容で送信する",
    waits: {
      wallet: "ウォレットで承認待ち",
      block: "チェーンの確定待ち",
      owners: "オーナーの署名待ち",
      page: "処理中",
    },
    sent: "送信済み",
    finished: "完了",
    notSent: "未送信",
    failed: "失敗",
    unknown: "未確認",
    isConfirmed: "確定しました。",
    seeTransaction: "トランザクションを見る",
    youStopped: (place) => `ステップ${place}で中止しました`,
    stopped: (place) => `ステップ${place}で止まりました`,
    searching: (place) => `ステップ${place}は実行された可能性があります`,
    keepsLooking:
      "この画面はチェーンへの確認を続け、結果がわかり次第続行します。このステップを繰り返さないでください。",
    nothingSent: "何も送信されていません。",
    onlyPermission: "送信されたのは使用許可だけです。",
    nothingMoved: "ネットワーク手数料のほかに、ウォレットから出たものはありません。",
    doneSoFar: (count) => `ステップ${count}までは完了しており、有効なままです。`,
    rejected: "ウォレットで拒否されました。",
    notAsked: "ウォレットにはまだ要求していません。",
    permissionStays: "使用許可は、使われるまで残ります",
    covers: (amount) =>
      `対象はこの${amount}だけです。ここでやめる場合は、そのまま残すことも、もう1件のトランザクションで`,
    removeIt: "許可を取り消す",
    withOneMore: "こともできます。",
    mayUndo: "ここでやめる場合は、もう1件のトランザクションで直前のステップを元に戻せます。",
    removePermission: "使用許可を取り消す",
    removedPermission: (amount) => `${amount}の使用許可を取り消しました。`,
    stopHere: "ここでやめる",
    continueWith: (place) => `ステップ${place}から続行`,
    again: "もう一度プレビュー",
    checkAgain: "もう一度確認",
    actionFailed: "実行されませんでした",
    stepFailed: "このステップは実行されませんでした",
    outcomeUnknown: "結果はまだ確認できていません",
    failures: {
      Account_Changed:
        "ウォレットのアカウントが切り替わりました。これ以上は何も送信されていません。元のアカウントに戻すか、この画面を閉じてやり直してください。",
      Action_PartlyDone:
        "一部は完了しており、最初からやり直すとその部分が繰り返されます。この画面を閉じ、ページに表示される残りの操作だけを行ってください。",
      Batch_Failed:
        "まとめて送信したトランザクションは失敗し、どのステップも反映されていません。もう一度プレビューして、1ステップずつ送信してください。",
      Batch_Refused: "お使いのウォレットは、これらのステップをまとめて送信しません。1ステップずつ送信してください。",
      Batch_Unknown:
        "ウォレットから結果を確認できません。これらのステップは今後実行される可能性があります。繰り返す前に、ウォレットの履歴を確認してください。",
      Transaction_Cancelled:
        "ウォレットでキャンセルされました。操作は行われず、ガス代だけが支払われました。必要であれば、もう一度送信してください。",
      Transaction_Replaced:
        "このアカウントの別のトランザクションに置き換えられたため、操作は行われませんでした。繰り返すには、もう一度プレビューしてください。",
      Transaction_Pending:
        "送信済みですが、まだブロックに取り込まれていません。今後実行される可能性があります。ウォレットで確認し、高速化またはキャンセルしてください。",
      Transaction_Unseen:
        "送信されましたが、ウォレットのノードが応答しません。繰り返す前に、ウォレットの履歴で結果を確認してください。",
      Request_Unanswered:
        "サーバーから応答がなく、リクエストが受け付けられた可能性があります。もう一度確認すると同じリクエストを送信しますが、二重には処理されません。",
      Server_Behind:
        "サーバーは直前のトランザクションをまだ読み込んでいません。1分ほど待ってから、もう一度お試しください。",
      Wallet_Behind:
        "ウォレットのノードに、このページが表示しているブロックがまだありません。少し待つか、ウォレットのネットワーク設定で別のノードを選んでください。",
    },
    paidAndGot: (paid, got) => `${paid}を送り、${got}を受け取りました。`,
    paid: (paid) => `${paid}を送りました。`,
    got: (got) => `${got}を受け取りました。`,
    and: "と",
    recorded: (title) => `「${title}」がチェーン上で確定しました。`,
    accepted: (title) => `「${title}」が受け付けられました。`,
    doneHint: "数値は次のブロックで更新されます。",
    leftWallet: "ウォレットから送付",
    received: "ウォレットで受取",
    today: "本日",
    movesUnknown: "金額を取得できませんでした。ウォレットの履歴で確認してください。",
    watch: (symbol) => `${symbol}をウォレットに表示`,
    receipt: (count) => (count === 0 ? "明細" : `明細とトランザクション${count}件`),
    confirmed: "承認時のプレビュー",
  },
});
