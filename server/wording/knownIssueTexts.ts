// What the facility's page and docs/rules/known-issues.md say of each issue of server/protocol/financing/knownIssues.ts.

interface IssueText {
  /** Who causes the loss, and how. */
  readonly move: string;
  /** The most that it can cost, as a rule. */
  readonly bound: string;
}

export const ISSUE_TEXTS: Readonly<Record<number, Record<"en" | "ja", IssueText>>> = {
  1: {
    en: {
      move: "An operator stops its meters, and a security agent that colludes or does not inspect the lot settles it as lost.",
      bound: "the lot's worth with its rent, less the agent's payment",
    },
    ja: {
      move: "GPU事業者がメーターを止め、共謀した、またはロットを点検しない担保エージェントが滅失として処理します。",
      bound: "ロットと賃料の価値から、担保エージェントの支払額を引いた額",
    },
  },
  2: {
    en: {
      move: "Once a lot's listed lease is over, nothing protects a later one. The operator can fake downtime to lower its rent, or provoke early amortisation, buy the lot once the senior debt is repaid, and end the lease.",
      bound: "the later lease's rent",
    },
    ja: {
      move: "対象リースの終了後は、その後のリースは保護されません。GPU事業者は、停止を装って賃料を減らしたり、早期償還を引き起こして優先債務の完済後にロットを買い取り、リースを終了させたりできます。",
      bound: "その後のリースの賃料",
    },
  },
  3: {
    en: {
      move: "Unless the security agent holds the price and finds bidders, an operator without a rival waits while it falls. Without listed rent, it falls by a fifth a month if the agent is absent, and by half if the agent colludes. A held price still follows book value down.",
      bound: "the lot's worth",
    },
    ja: {
      move: "担保エージェントが価格を据え置いて入札者を探さない限り、競争相手のいないGPU事業者は値下がりを待てます。対象リースの賃料がない場合、価格は担保エージェントが不在なら毎月2割、共謀すれば毎月5割下がります。据え置いた価格も簿価とともに下がります。",
      bound: "ロットの価値",
    },
  },
  4: {
    en: {
      move: "A lessee stops paying, while gifts or a pool's other rents pay the debt service. Only the security agent can then offer a purchase's lot, or accelerate a loan. Sequential pools and balloons lose most if it is absent.",
      bound: "the hardware's fall in value until the sale",
    },
    ja: {
      move: "リース先が支払いを止めても、贈与やプール内の他の賃料で元利金が支払われ続けます。この場合、買取案件のロットの売出しやローンの期限の利益の喪失は、担保エージェントにしかできません。不在時の損失は、順次償還のプールと期限一括返済で最も大きくなります。",
      bound: "売却までのハードウェアの値下がり分",
    },
  },
  5: {
    en: {
      move: "A borrower pays itself just enough rent to avoid a default and a lasting breach, and stops when the collateral covers least.",
      bound: "the gap, and what a sale brings less than book value",
    },
    ja: {
      move: "借り手は、不履行と継続的な違反を避けられるだけの賃料を自ら支払い、担保による保全が最も薄いときに支払いを止めます。",
      bound: "保全不足額と、売却額が簿価を下回る分",
    },
  },
  6: {
    en: {
      move: "An operator withholds or falsifies readings, so that its lessee pays less on-chain, and keeps the revenue.",
      bound: "the gap, and what a sale brings less than book value",
    },
    ja: {
      move: "GPU事業者が計測値を送らない、または偽ることでリース先のチェーン上の支払額を減らし、その収入を自分のものにします。",
      bound: "保全不足額と、売却額が簿価を下回る分",
    },
  },
  8: {
    en: {
      move: "If neither the risk manager nor the administrator ever acts, a halt never ends.",
      bound: "the escrows, deposits and payments that wait for meters",
    },
    ja: {
      move: "リスク担当も管理者も対応しなければ、報告の停止は終わりません。",
      bound: "メーターの確定を待つ前払金、保証金、支払金",
    },
  },
  15: {
    en: {
      move: "The factory accepts any table of call prices. Under a low one, the sponsor lowers the price by a staged breach, or waits until a rating expires.",
      bound: "the equity's profit beyond the deal's table of call prices, and the fees due",
    },
    ja: {
      move: "コントラクトは、どのような償還価格表も受け付けます。価格が低い表では、スポンサーは意図的な違反で価格を下げたり、格付けの失効を待ったりできます。",
      bound: "償還価格表を超える劣後持分の利益と、未払いの報酬",
    },
  },
  16: {
    en: {
      move: "Such a loan draws on any operator's lot. That operator stages a breach, so that rent repays the borrower's equity and frees the lot. The tools create no such loan, and a guarded deployment admits none.",
      bound: "the lots' worth",
    },
    ja: {
      move: "このローンは、どのGPU事業者のロットに対しても引き出せます。そのGPU事業者が意図的に違反すると、賃料で借り手の劣後持分が償還され、ロットが解放されます。ツールはこのようなローンを作成せず、制限付きのデプロイも受け付けません。",
      bound: "ロットの価値",
    },
  },
  17: {
    en: {
      move: "The issuer of a token that refuses a transfer of zero blocklists the lease contract while a facility has money there. No date runs, so no payment is ever missed.",
      bound: "the facility's cash and its enforcement, while the blocklisting lasts",
    },
    ja: {
      move: "金額ゼロの送金を拒否するトークンの発行者が、案件の資金が残っている間にリースのコントラクトをブロックリストに載せます。分配が実行されないため、不払いも生じません。",
      bound: "ブロックリストに載っている間の、案件の現金と担保権の実行",
    },
  },
  18: {
    en: {
      move: "In enforcement, any bidder buys one of a pool's lots just before the borrower's payoff. Any loan's payoff also waits while a payment date is due.",
      bound: "that lot's worth, less its price",
    },
    ja: {
      move: "担保権の実行中は、借り手の一括返済の直前に、誰でもプール内のロットを落札できます。また、分配日の処理が済むまで、一括返済はできません。",
      bound: "そのロットの価値から落札価格を引いた額",
    },
  },
  19: {
    en: {
      move: "The sponsor draws after an outage, without the selling operator's new consent.",
      bound: "the agreed price times the share of downtime",
    },
    ja: {
      move: "スポンサーが、売り手であるGPU事業者の同意を改めて得ることなく、障害の後に資金を引き出します。",
      bound: "合意した価格に停止時間の割合を掛けた額",
    },
  },
  20: {
    en: {
      move: "If a seller passes an unpledged lot directly, its lessee passes it on and reclaims the price. A late hand-over strands the lot.",
      bound: "the lot",
    },
    ja: {
      move: "売り手が担保でないロットを直接引き渡すと、リース先はそれを他者に渡したうえで代金を取り戻せます。引渡しが遅れると、ロットは動かせなくなります。",
      bound: "そのロット",
    },
  },
  21: {
    en: {
      move: "An operator registers a GPU that its seller still lists, and anyone proves that.",
      bound: "the bond, and the lot's value while frozen",
    },
    ja: {
      move: "売り手の登録が残っているGPUをGPU事業者が登録し、誰かがそれを証明します。",
      bound: "履行保証金と、凍結中のロットの価値",
    },
  },
  22: {
    en: { move: "The operator breaches and cures a covenant in turn.", bound: "the delay of the equity's income" },
    ja: { move: "GPU事業者がコベナンツの違反と是正を繰り返します。", bound: "劣後持分への分配の遅れ" },
  },
  23: {
    en: {
      move: "An operator provokes an auction, which cancels all options and can end an unlisted lease.",
      bound: "that lease and those options",
    },
    ja: {
      move: "GPU事業者が競売を引き起こします。競売はすべてのオプションを消滅させ、対象外のリースを終了させることがあります。",
      bound: "そのリースとオプション",
    },
  },
  24: {
    en: { move: "An operator swaps or moves GPUs without changing the evidence class.", bound: "the bid" },
    ja: { move: "GPU事業者が、検証レベルを変えずにGPUを入れ替えたり移設したりします。", bound: "入札額" },
  },
  25: {
    en: {
      move: "Anyone declares a default that the payee would waive. Nobody can correct an invoice, or replace a sponsor, operator, lessee or payee.",
      bound: "the remaining rent and fees",
    },
    ja: {
      move: "受取人が猶予したい不履行でも、誰でも宣言できます。請求書の訂正や、スポンサー、GPU事業者、リース先、受取人の交代は誰にもできません。",
      bound: "残りの賃料と報酬",
    },
  },
  26: {
    en: {
      move: "An oracle serves without a standing bond, or a quorum files false meters that no proof can refute.",
      bound: "the bonds that are not forfeited",
    },
    ja: {
      move: "オラクルが有効な保証金なしで業務を行うか、定足数のオラクルが、証明では覆せない虚偽のメーターを提出します。",
      bound: "没収されない保証金",
    },
  },
  27: {
    en: {
      move: "An auditor attests an accomplice's copy of a lot at a higher level, or after shortening the original's evidence. The original is then at fault.",
      bound: "the lot's bond, and its value while frozen",
    },
    ja: {
      move: "監査人が、共謀者の複製したロットをより高いレベルで認証するか、元のロットの認証期間を縮めてから認証します。その結果、元のロットが違反とされます。",
      bound: "ロットの履行保証金と、凍結中の価値",
    },
  },
  28: {
    en: {
      move: "An auditor or a quorum fills the reports' 350 places for good, and a sponsor draws on a lot that waits.",
      bound: "that lot's hourly rent, credits and appraised value",
    },
    ja: {
      move: "監査人または定足数のオラクルが報告の350の枠を恒久的に埋め、スポンサーが順番待ちのロットに対して資金を引き出します。",
      bound: "そのロットの従量賃料、賃料の減額、評価額",
    },
  },
  29: {
    en: { move: "An operator registers GPUs by serial, and again by UUID or attestation id.", bound: "one advance" },
    ja: { move: "GPU事業者がGPUをシリアル番号で登録し、UUIDまたは認証IDで再び登録します。", bound: "1回分の融資額" },
  },
  33: {
    en: {
      move: "A seller locks its buyer out, and signs the hours as available.",
      bound: "the hours' price and their rise in value",
    },
    ja: {
      move: "売り手が買い手を締め出したうえで、その時間を提供済みとして署名します。",
      bound: "GPU時間の代金と値上がり分",
    },
  },
  35: {
    en: {
      move: "A dishonest agent offers a lot whose listed lease is over, and a friend's purchase ends the later lease. The administrator fails to cancel the call, which the agent may have scheduled long before its cause.",
      bound: "the later lease's rent, and the lot's worth less its price",
    },
    ja: {
      move: "不正な担保エージェントが対象リースの終了したロットを売り出し、仲間が購入して、その後のリースを終了させます。管理者がこの操作を取り消さなかった場合に起こります。操作は、原因が生じるはるか前から予約されていることもあります。",
      bound: "その後のリースの賃料と、ロットの価値から売却価格を引いた額",
    },
  },
  36: {
    en: {
      move: "The agent can neither raise a price nor withdraw an offer, and a price goes on falling during the agent's seven days.",
      bound: "the fall until its next call",
    },
    ja: {
      move: "担保エージェントは価格の引上げも売出しの撤回もできず、7日間の待機中も価格は下がり続けます。",
      bound: "次の操作までの値下がり分",
    },
  },
  37: {
    en: {
      move: "The token's issuer blocklists the lease contract, so no lessee can pay. The dates run without rent, and the deal is enforced unless the agent grants a standstill.",
      bound: "the remaining rent, and the lot's worth less its price",
    },
    ja: {
      move: "トークンの発行者がリースのコントラクトをブロックリストに載せると、リース先は支払えません。賃料のないまま分配日が過ぎ、担保エージェントが猶予しない限り担保権が実行されます。",
      bound: "残りの賃料と、ロットの価値から売却価格を引いた額",
    },
  },
  38: {
    en: {
      move: "A depositor withdraws at par after a lessee's default, and leaves its part of the loss to the others. The wind-up can begin four months later, and never while the facility is blocklisted. A holder can prepare for a fire by depositing its own loan, and neither the wait nor the pause stops that withdrawal.",
      bound: "the idle cash and the repayments until the wind-up",
    },
    ja: {
      move: "リース先の不履行の後に貸し手が額面で引き出し、自分の損失を他の貸し手に負わせます。終了手続の開始は4か月後になることがあり、案件がブロックリストに載っている間は始まりません。保有者は自分の借入金を預け入れて火災に備えることができ、その引出は待機期間でも一時停止でも防げません。",
      bound: "未貸付の資金と、終了手続までの返済額",
    },
  },
  39: {
    en: {
      move: "A deposit buys a part of the loans at par while the shares have any price: for a week after a fire, and after a default until the facility stops performing. An earlier depositor can leave with it. The tools refuse a deposit in trouble that they can see, but not one from a saved batch.",
      bound: "that deposit",
    },
    ja: {
      move: "持分に価格がある限り、預入は貸付の一部を額面で引き受けます。火災の後は1週間、不履行の後は案件が正常でなくなるまで続きます。先に預けた貸し手は、その資金を引き出せます。ツールは問題を検知すれば預入を拒否しますが、保存済みの一括操作による預入は防げません。",
      bound: "その預入額",
    },
  },
  40: {
    en: {
      move: "An operator warns a borrower two hours before it removes the GPUs, or forges readings after a fire. The held money is then paid out. Lots count by cost, so a tenth of that can burn unseen, even if it is a new lot with most of the value.",
      bound: "the market's idle cash",
    },
    ja: {
      move: "GPU事業者がGPUを撤去する2時間前に借り手へ知らせるか、火災の後に計測値を偽ります。その結果、留保中の借入金が払い出されます。ロットは取得原価で数えるため、その1割は、価値の大半を占める新しいロットであっても、焼失が検知されません。",
      bound: "市場の未貸付の資金",
    },
  },
  41: {
    en: {
      move: "A borrower borrows each repayment again, so that its depositors get no cash until the guardian pauses new loans.",
      bound: "a wait for the rest of the tranche's life, at up to 15% a year",
    },
    ja: {
      move: "借り手が返済のたびに再び借り入れるため、ガーディアンが新規の借入を停止するまで、貸し手は現金を引き出せません。",
      bound: "トランシェの残存期間にわたる待機（年利は最大15%）",
    },
  },
  42: {
    en: {
      move: "The income of posted shares repays their loan only when somebody applies it, and depositors gain by waiting. The keeper does so after each payment date, and so can the borrower.",
      bound: "15% a year on the income that waits",
    },
    ja: {
      move: "担保の持分の分配金は、誰かが充当を実行するまで返済に充てられず、貸し手は待つほど得をします。キーパーは分配日ごとに充当を実行し、借り手も実行できます。",
      bound: "充当を待つ分配金に対する年15%",
    },
  },
  43: {
    en: {
      move: "A sponsor registers its lots above their cost, buys its own tranche A, and borrows against it. Only the auditor and the risk manager check that. The tools create no market for a tranche that its sponsor, operator or lessees mostly hold, but cannot see a friend's wallet.",
      bound: "the market's deposits",
    },
    ja: {
      move: "スポンサーがロットを取得原価より高く登録し、自らトランシェAを購入して、それを担保に借り入れます。これを確認するのは監査人とリスク担当だけです。ツールは、スポンサー、GPU事業者、リース先が大半を保有するトランシェの市場を作成しませんが、仲間のウォレットは検知できません。",
      bound: "市場の預入金",
    },
  },
};
