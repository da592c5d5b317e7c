import { withLabels } from "../words/labels.ts";

export const savedWords = withLabels({
  en: {
    lead: "Use the portal for an account whose keys are elsewhere. Each action is saved as a file for its signers, who can take days.",
    address: "Address of the Safe or custody account",
    addressHint: (chain: string) => `The account must exist on ${chain}. Naming it shows only public data.`,
    use: "Use this account",
    isContract: "This account is a contract, such as a Safe.",
    isKey:
      "This address has no contract on this chain, so it is treated as a custodian's key. If you meant a Safe, check the address and the chain before you send money to it.",
    signedIn: "Signed in until",
    notSignedIn: "Sign in to see the account's own menu and private pages, and to request a credential.",
    saved: "Saved actions",
    savedLead: "Only this browser stores them. Your colleagues' browsers and the command line have their own lists.",
    nothingSaved: "Nothing is saved yet",
    nothingSavedHint: "Start an action on any page. Its preview ends with “Save for signing”.",
    savedAt: "Saved",
    expiresAt: "Valid until",
    states: { open: "Open", done: "Done", failed: "Failed" },
    summary: "The preview when it was saved",
    execute: "Execute the calls",
    executeHint:
      "Load the batch into your Safe's Transaction Builder, or have your custodian send the calls in this order. Do this only once.",
    batchFile: "Batch for a Safe",
    callsFile: "Calls for a custodian",
    hashes: "Transaction hashes",
    hashesHint: "Leave this empty for a Safe: its execution is looked up.",
    check: "Check the outcome",
    markDone: "Mark as done",
    failed:
      "The Safe executed the transaction, but the calls inside it failed and had no effect. Start the action again: its preview shows any cause that remains.",
    signHint: "Give the file only to the signers. A Safe's owners sign its safeTypedData.",
    messageFile: "Message to sign",
    showMessage: "Show the message",
    safeHash: "Hash that a Safe's owners see",
    signature: "Signature",
    signatureHint: "The account's signature, or one line for each owner of a Safe.",
    useSignature: "Use this signature",
    signedOnChain: "It was signed on chain",
    request: "Send it to the server",
    send: "Send",
    remove: "Remove",
    removeAnyway: "Remove anyway",
    removeWarning:
      "This cancels nothing: the signers can still use a file that they have. Reject it in the Safe or at the custodian first.",
    obstacles: {
      notHash: "This is not a transaction hash. Copy all of it: 0x and 64 hexadecimal digits.",
      notFound: "No execution was found yet. If a custodian has sent the calls, paste their transaction hashes.",
      notMined:
        "The chain node finds this transaction in no block. Try again later, and check that you did not paste the Safe's own safeTxHash. Nodes forget old hashes: to find an old execution of a Safe, leave the field empty.",
      earlier: "This transaction is older than the saved action, or has already been counted for another one.",
      otherCalls: "This transaction does not contain the saved calls of this account.",
      partly: "These transactions contain only some of the calls. Paste the hashes of all of them together.",
      reverted:
        "The transaction reverted and had no effect. It may still be in the signers' queue, so reject it there before you save the action again.",
      unclear:
        "The transaction contains the calls, but does not show whether they succeeded. Check the account's balances before you mark this step as done.",
      notSignature: "This is not a signature. Copy all of it: 0x and an even number of hexadecimal digits.",
      badSignature:
        "The account does not accept this signature. Check that it is for this message, and that enough of the present owners have signed.",
      notSignedOnChain: "The account has not signed this message on chain yet.",
    },
  },
  ja: {
    lead: "鍵を別の場所で管理しているアカウントでポータルを利用できます。各操作は署名者向けのファイルとして保存され、署名に数日かかっても続行できます。",
    address: "Safeまたはカストディ口座のアドレス",
    addressHint: (chain) => `${chain}上のアカウントを指定してください。指定しただけでは公開データのみ表示されます。`,
    use: "このアカウントを使う",
    isContract: "このアカウントはSafeなどのコントラクトです。",
    isKey:
      "このチェーンではこのアドレスにコントラクトがないため、カストディアンの鍵として扱います。Safeのつもりであれば、送金する前にアドレスとチェーンを確認してください。",
    signedIn: "サインインの有効期限",
    notSignedIn: "アカウント専用のメニューと非公開ページの表示や、保有資格の申請にはサインインが必要です。",
    saved: "保存した操作",
    savedLead: "このブラウザにのみ保存されます。他の担当者のブラウザやコマンドラインとは共有されません。",
    nothingSaved: "保存した操作はありません",
    nothingSavedHint: "任意のページで操作を始め、プレビューで「署名用に保存」を選んでください。",
    savedAt: "保存日時",
    expiresAt: "有効期限",
    states: { open: "未完了", done: "完了", failed: "失敗" },
    summary: "保存時のプレビュー",
    execute: "呼び出しを実行",
    executeHint:
      "バッチをSafeのTransaction Builderに読み込むか、カストディアンにこの順で送信を依頼してください。実行は一度だけにしてください。",
    batchFile: "Safe用のバッチ",
    callsFile: "カストディアン用の呼び出し",
    hashes: "トランザクションハッシュ",
    hashesHint: "Safeの場合は空欄のままで実行を検索します。",
    check: "結果を確認",
    markDone: "完了にする",
    failed:
      "Safeはトランザクションを実行しましたが、内部の呼び出しは失敗し、反映されていません。操作をやり直してください。原因が残っていればプレビューに表示されます。",
    signHint: "ファイルは署名者だけに渡してください。SafeのオーナーはそのsafeTypedDataに署名します。",
    messageFile: "署名するメッセージ",
    showMessage: "メッセージを表示",
    safeHash: "Safeのオーナーに表示されるハッシュ",
    signature: "署名",
    signatureHint: "アカウントの署名、またはSafeの各オーナーの署名を1行ずつ入力します。",
    useSignature: "この署名を使う",
    signedOnChain: "オンチェーンで署名済み",
    request: "サーバーに送信",
    send: "送信",
    remove: "削除",
    removeAnyway: "それでも削除",
    removeWarning:
      "削除しても取り消しにはならず、署名者は受け取ったファイルを引き続き使えます。先にSafeまたはカストディアン側で却下してください。",
    obstacles: {
      notHash: "トランザクションハッシュではありません。0xと16進数64桁の全体をコピーしてください。",
      notFound:
        "実行はまだ見つかりません。カストディアンが送信済みの場合は、トランザクションハッシュを貼り付けてください。",
      notMined:
        "ノードはこのトランザクションをブロック内に見つけられません。SafeのsafeTxHashでないことを確認し、後でもう一度お試しください。古いハッシュは検索できないことがあります。Safeの古い実行を探すには、入力欄を空にしてください。",
      earlier: "このトランザクションは操作の保存より前のものか、別の操作の実行として記録済みです。",
      otherCalls: "このトランザクションには、このアカウントの保存した呼び出しが含まれていません。",
      partly: "呼び出しの一部しか含まれていません。すべてのハッシュをまとめて貼り付けてください。",
      reverted:
        "トランザクションはリバートされ、反映されていません。署名者のキューに残っている可能性があるため、却下してから操作を保存し直してください。",
      unclear:
        "トランザクションに呼び出しは含まれていますが、成否を判定できません。アカウントの残高を確認してから完了にしてください。",
      notSignature: "署名ではありません。0xと偶数桁の16進数の全体をコピーしてください。",
      badSignature:
        "アカウントはこの署名を受け付けません。このメッセージへの署名であることと、現在のオーナーの署名が必要数あることを確認してください。",
      notSignedOnChain: "アカウントはこのメッセージにまだオンチェーンで署名していません。",
    },
  },
});
