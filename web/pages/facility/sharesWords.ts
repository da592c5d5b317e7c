import { withLabels } from "../../words/labels.ts";

/** Texts of the actions on shares that an account holds: claim, transfer and refund. */
export const sharesWords = withLabels({
  en: {
    toClaim: (money: string) => `${money} to claim`,
    held: (shares: string, name: string) => `${shares} ${name} shares in your wallet`,
    pledged: (shares: string) => `${shares} pledged`,
    waitsThere: (money: string) => `; ${money} of the payments waits there`,
    refund: "Take the refund",
    claimTitle: (symbol: string) => `Claim · ${symbol}`,

    transferTitle: (symbol: string) => `Transfer · ${symbol}`,
    transferLead: "The receiver must be allowed to hold these shares. Income earned so far stays yours.",
    to: "To",
    toHint: "Address of the receiver",
    continue: "Preview",
    frozenNote: (amount: string) => `${amount} of these shares are frozen and cannot be transferred.`,
  },
  ja: {
    toClaim: (money: string) => `未受取の分配金${money}`,
    held: (shares: string, name: string) => `ウォレットに${name}を${shares}口保有`,
    pledged: (shares: string) => `担保に${shares}口を差入中`,
    waitsThere: (money: string) => `（分配金のうち${money}はレンディング市場に保管中）`,
    refund: "返金を受け取る",
    claimTitle: (symbol: string) => `受取 · ${symbol}`,

    transferTitle: (symbol: string) => `譲渡 · ${symbol}`,
    transferLead: "譲渡先は、この持分の保有を認められたアカウントに限られます。これまでの収益は譲渡後も受け取れます。",
    to: "譲渡先",
    toHint: "受取人のアドレス",
    continue: "プレビュー",
    frozenNote: (amount: string) => `うち${amount}は凍結されており、譲渡できません。`,
  },
});
