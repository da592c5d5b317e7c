import { TRADE_REFUSAL_WORDS } from "../../server/protocol/financing/offering.ts";
import { statusIn, withSynonyms, type OrderStatus } from "../../server/wording/refusals/sentences.ts";
import type { FactFormatter } from "../../server/wording/refusals/telling.ts";

// The refusals that an investor can meet, in Japanese. The English ones are shared with the command line.

export const JAPANESE_STATUSES: Record<OrderStatus, string> = {
  Open: "有効",
  Expired: "期限切れ",
  OtherTaker: "取引相手の指定あり",
  FeeAboveLimit: "手数料が上限超過",
  NonceVoid: "無効",
  Cancelled: "取消済み",
  Filled: "約定済み",
  BadSignature: "署名が無効",
  NoClass: "経過利息の算出不可",
  MakerShort: "発注者の残高不足",
  MayNotTransfer: "譲渡制限により拒否",
  Repaid: "分配により失効",
};

const statusText = (f: FactFormatter) => statusIn(f, JAPANESE_STATUSES);

export const JAPANESE_REFUSALS = withSynonyms({
  Deployment_NoNewBusiness: () =>
    "この環境はバージョン0.10.0以前のもので、コントラクトに損失につながる既知の不具合があるため、新規の取引を受け付けていません。進行中の案件は終了まで継続し、資金は「rackbond exit」で引き出せます。新規の取引には、新しい環境をご利用ください。",
  // Wallets and permission
  Config_NoNumber: (f) => `「${f.text("text")}」は整数ではありません。数字だけを入力してください。`,
  Config_NoChoice: (f) => `「${f.text("text")}」は選べません。選択肢：${f.text("choices")}この中から選んでください。`,
  Config_NoValue: (f) => `「${f.text("name")}」を入力してください。`,
  Invest_WhichFacility: (f) => `案件は${f.text("facilityCount")}件あります。トランシェをシンボルで指定してください。`,
  Invest_UnknownFacility: () => "該当する案件がありません。アドレスを確認してください。",
  Invest_UnknownClass: (f) =>
    `この案件のトランシェは${f.text("classCount")}件です（番号は0から）。その中から選んでください。`,
  Invest_WhichClass: (f) =>
    f.text("classCount") === "0"
      ? `シンボルが${f.text("symbol")}のトランシェはありません。`
      : `シンボルが${f.text("symbol")}のトランシェは複数あります。案件も指定してください。`,
  Invest_WhichMarket: () => "レンディング市場を特定できません。担保のトランシェか市場のIDを指定してください。",
  Config_NoOrder: () => "注文のハッシュを入力するか、すべての注文を選択してください。",
  Invest_BookTooThin: (f) =>
    `指値の範囲内にある注文は${f.amount("offeredShares", "down")}です。口数または指値を変更するか、指値注文をご利用ください。`,
  Invest_NoIncome: () => "担保の持分に未受取の分配金はありません。次回の分配日以降にお試しください。",
  Wallet_NotEnough: (f) =>
    `${f.amount("askedUnits", "up")}が必要ですが、残高は${f.number("heldUnits", "down")}です。不足分を入金してください。`,
  ERC20InsufficientBalance: () => "トークンの残高が不足しています。不足分を入金してください。",
  ERC20InsufficientAllowance: () =>
    "支払う側のトークンの使用許可が足りません。ご自身が支払う場合は、最初からやり直して先に使用を許可してください。それ以外の場合は、支払う側に許可を依頼してください。",
  ERC20InvalidReceiver: () => "このアドレスはトークンを受け取れません。アドレスを確認してください。",
  SafeERC20FailedOperation: () =>
    "トークンが送金を拒否しました。残高と、発行者がアカウントを制限していないかを確認してください。",
  ERC7943CannotReceive: (f) =>
    `${f.text("account")}には持分を保有する許可がありません。KYCプロバイダーの有効な保有資格が必要です。先に申請してください。`,
  ERC7943CannotSend: (f) =>
    `${f.text("account")}は持分を移転できません。凍結されているか、保有資格が無効です。KYCプロバイダーにお問い合わせください。`,
  ERC7943CannotTransfer: () =>
    "トランシェの規則により、この譲渡はできません。双方に有効な保有資格が必要で、凍結中や譲渡制限中の持分は移転できません。保有者数の上限も確認してください。",
  ERC7943InsufficientUnfrozenBalance: (f) =>
    `凍結されていない持分が${f.number("amount", "up", "asset")}口必要ですが、${f.number("unfrozen", "down", "asset")}口しかありません。口数を減らすか、凍結についてプラットフォームにお問い合わせください。`,
  // Names
  Profile_BadName: () =>
    "この名前は表示されません。紛らわしい文字の混在や記号、アドレスに見える文字列は避けてください。",
  Profile_BadWebsite: () => "ウェブサイトは https:// で始まり、ユーザー名を含まないアドレスにしてください。",
  Profile_TooLong: (f) => `${f.text("byteCount")}バイトあります。${f.text("maxCount")}バイト以内に短くしてください。`,
  // Classes
  ClassToken_NothingToClaim: () =>
    "ウォレット内の持分に未受取の分配金はありません。次回の分配日以降にお試しください。担保に差し入れた持分の分配金は、レンディング市場で受け取れます。",
  ClassToken_LockedUp: (f) => `この持分は${f.time("unlockAt")}まで譲渡できません。その後にもう一度お試しください。`,
  ClassToken_TooManyHolders: (f) =>
    `このトランシェの保有者数は上限の${f.text("maxHolderCount")}に達しています。空きが出るまでお待ちいただくか、別のトランシェを選んでください。`,
  ClassToken_NoSeatKept: () => "このアカウントのために確保されている枠はありません。対応は不要です。",
  Facility_WrongState: () =>
    "案件の現在の状態では実行できません。申込は募集中のみ、返金は募集が不成立の場合のみ可能です。案件のページで状態を確認してください。",
  Facility_Paused: () => "案件は一時停止中です。再開後にお試しください。",
  Facility_NoAmount: () => "0より大きい数量を入力してください。",
  Facility_RaiseOver: (f) => `申込は${f.time("raiseUntilAt")}に締め切られました。保有者から購入することはできます。`,
  Facility_OverTarget: (f) =>
    `このトランシェの募集残額は${f.amount("openAssets", "down")}です。この金額以下でお申し込みください。`,
  Facility_Reserved: (f) =>
    `ローン型のため、劣後持分に申し込めるのは借り手${f.text("borrower")}だけです。シニアノートを選んでください。`,
  Facility_NothingToRefund: () =>
    "このアカウントには返金対象の申込がありません。持分を保有するアカウントをご利用ください。",
  // Values
  Valuation_Stale: () => "現在、有効な評価額がありません。次回の評価の後にお試しください。",
  Valuation_DrawsOpen: () =>
    "資金の引き出し期間中は、このトランシェの価格を算出できません。引き出しの終了後にお試しください。",
  Valuation_RentInDoubt: () =>
    "請求の延滞、ロットの停止、合意された検証レベルに満たない証拠、格付けの失効により賃料やロットに疑義がある間、このトランシェの価格を算出できません。解消後にお試しください。返済は可能です。",
  Valuation_NoCurve: () => "担保ロットの価格が不明です。リスク担当が価値曲線を設定した後にお試しください。",
  Valuation_IndexOutOfRange: () =>
    "指数が範囲を下回っているため、担保ロットの価格が不明です。後でもう一度お試しください。",
  Valuation_Held: (f) => `評価額が急変したため、${f.time("heldUntilAt")}まで保留されています。その後にお試しください。`,
  Valuation_BadPrice: () => "この持分には、借入の基準にできる価格がありません。返済は可能です。",
  ClassPrice_NotDrawn: () =>
    "案件の引き出しが終了するまで、この持分を担保にした借入はできません。その後にもう一度お試しください。",
  ClassPrice_Blocklisted: (f) =>
    `持分への支払いが経由する${f.text("account")}をトークンの発行者がブロックリストに登録している間、この持分には価格がありません。解除後にお試しください。返済は可能です。`,
  Facility_NotAsSeen: () => "確認後にロットまたはリースが変更されました。前払金を確認し、もう一度入札してください。",
  ClassPrice_NoLoans: () =>
    "借入の担保にできるのは、違反がなく正常に稼働し、ロットのある案件の最上位トランシェだけです。条件を満たしてからお試しください。返済は可能です。",
  ClassPrice_LotsDown: () => "この期間のGPUの稼働率が90%未満のため、稼働を確認できません。後の時間帯でお試しください。",
  ClassPrice_OldPeriod: (f) => `期間は1時間以上とし、前回稼働を確認した${f.time("aliveAt")}より後に開始してください。`,
  ClassPrice_WrongLots: () =>
    "案件のすべての担保ロットを、昇順で1回ずつ指定してください。ロットのない案件では実行できません。",
  ClassPrice_SequencerDown: () =>
    "チェーンが直前まで停止していたため、価格はまだ使用できません。しばらくしてからお試しください。",
  // The exchange
  ShareExchange_NotFillable: (f) => `この注文は約定できません（${statusText(f)}）。別の注文を選んでください。`,
  Order_NotFillable: (f) =>
    `この注文は注文板に掲載できません（${statusText(f)}）。原因を解消してから、新しい注文に署名してください。`,
  ShareExchange_WrongShares: (f) =>
    `この注文の残りは${f.number("openShares", "down", "asset")}口です。この口数以下を指定してください。`,
  ShareExchange_OtherAsset: (f) =>
    `経過利息付きの注文は、トランシェのトークン${f.text("classAsset")}建てに限られます。注文の出し直しを依頼してください。`,
  ShareExchange_OverLimit: (f) =>
    `現在の代金${f.amount("assets", "up")}は上限の${f.number("limitAssets", "down")}を超えています。最初からやり直してください。`,
  ShareExchange_UnderLimit: (f) =>
    `現在の受取額${f.amount("assets", "down")}は下限の${f.number("limitAssets", "up")}を下回っています。最初からやり直してください。`,
  ShareExchange_SameAccount: () => "ご自身の注文とは約定できません。注文を取り消してください。",
  ShareExchange_NotMaker: (f) =>
    `この注文を取り消せるのは、署名した${f.text("maker")}だけです。そのアカウントをご利用ください。`,
  ShareExchange_NonceNotAbove: () => "これらの注文はすでに取り消されています。対応は不要です。",
  Order_NoPrice: () => "この価格では注文の総額が0になります。単価を上げるか、口数を増やしてください。",
  Order_TooMany: (f) => `有効な注文は1アカウントあたり${f.text("maxCount")}件までです。先に一部を取り消してください。`,
  Order_TooShort: () => "注文の有効期間は5分以上にしてください。",
  Order_LoanEquity: () => TRADE_REFUSAL_WORDS.Order_LoanEquity.ja,
  Order_Unwound: () => TRADE_REFUSAL_WORDS.Order_Unwound.ja,
  Order_TooLong: () => "注文の有効期間は90日以内にしてください。有効期限を短くしてください。",
  // Lending markets
  Market_Unhealthy: (f) =>
    `借入残高が${f.amount("owedAssets", "up")}になりますが、担保による借入上限は${f.number("maxAssets", "down")}です。借入を減らすか、返済するか、担保を追加してください。`,
  Shares_PaidSince: () =>
    "価格の確認後にこのトランシェの分配があり、持分の価値が下がりました。価格をもう一度ご確認ください。",
  Lease_CurtailmentNotCapped: () =>
    "バージョン0.3.0より前のコントラクトでは需要抑制の時間に上限がないため、同意は不要です。対応は不要です。",
  Market_MayNotHold: (f) =>
    `${f.text("account")}はこの持分を保有できません。有効な保有資格と、保有者数に上限がある場合は名簿の枠が必要です。まず保有資格を確認してください。`,
  Market_NotEnoughLiquidity: (f) =>
    f.has("freeAssets")
      ? `市場で利用できる資金は${f.amount("freeAssets", "down")}です。これ以下の金額にするか、借り手の返済をお待ちください。`
      : "市場の資金が不足しています。金額を減らすか、借り手の返済をお待ちください。",
  Market_NotEnoughShares: () =>
    "この市場での担保、貸出金または債務を超えています。数量を減らすか、全額を選んでください。",
  Market_NotOneAmount: () => "金額、またはこの市場での債務や貸出金が0です。金額とポジションを確認してください。",
  Market_TooMuchCollateral: () => "担保が市場の上限を超えます。口数を減らしてください。",
  Market_NoIncome: () => "この市場の担保には分配金がありません。市場の選択が正しいか確認してください。",
  Market_BorrowingPaused: () =>
    "この市場では新規の借入と、留保中の借入金の払出が停止されています。返済と引き出しは可能です。",
  Market_IncomeNotLoanToken: () =>
    "分配金と貸出のトークンが異なるため、返済には使えません。分配金と同じトークンの市場を選ぶか、分配金を受け取ってください。",
  Market_Unknown: () =>
    "この市場はチェーン上に存在しません。案件が正常稼働に入った後に、リスク管理者が市場を作成します。その後にお試しください。",
  Market_InDebt: () =>
    "債務がある間、持分の分配金は返済に充てられ、持分は債務の相当分を返済した場合にのみ引き出せます。「分配金で返済」を利用するか、先に全額を返済してください。",
  Market_NothingHeld: () =>
    "この借入に留保中の借入金はありません。払出済みか、債務の返済に充てられています。対応は不要です。",
  Market_NotShownAlive: (f) =>
    `${f.time("borrowedAt")}の借入後にGPUが稼働したことを確定済みの計測値で確認できるまで、借入金は留保されます。最短でも26時間かかります。後でお試しください。`,
  Market_WindingUp: () =>
    "案件が終了に向かっているため、この市場は終了手続中です。預入、新規の借入、借入金の払出は行われません。返済は可能で、貸し手は現金の持分相当額を回収できます。",
  Market_NotWindingUp: () => "この市場は終了手続中ではないため、回収はできません。引き出しをご利用ください。",
  Market_NotAuthorized: (f) =>
    `${f.text("onBehalf")}に代わって操作する権限がありません。そのアカウントを使用してください。`,
});
