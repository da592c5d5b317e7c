import { counted } from "../../server/protocol/plural.ts";
import { inBoth } from "../language.tsx";

/** Texts of amount fields, and of what every transaction does to a wallet. */
export const fieldWords = inBoth({
  en: {
    malformed: (decimals: number) => `Enter a number with at most ${counted(decimals, "decimal")}`,
    twoMeanings: (one: string, other: string) =>
      `This can mean ${one} or ${other}. Leave out the marks between thousands, or add a zero after the decimals.`,
    over: (most: string) => `The amount is too high. Available: ${most}`,
    most: "Available",
    max: "All",
    largest: "Max",
    takeMost: (label: string, most: string) => `${label}: use all, ${most}`,
    inWallet: (unit: string) => `${unit} in your wallet`,
    allow: (spender: string, unit: string) => `Allow ${spender} to use your ${unit}`,
    yourShares: (symbol: string) => `Your ${symbol}`,
    connect: "Connect a wallet to see your balance.",
    theFacility: "the facility",
    theMarkets: "the lending markets",
    theVault: "the vault",
    theExchange: "the exchange",
  },
  ja: {
    malformed: (decimals: number) => `小数点以下${String(decimals)}桁までの数値を入力してください`,
    twoMeanings: (one: string, other: string) =>
      `${one}とも${other}とも読めます。桁区切りを省くか、小数の末尾に0を付けてください。`,
    over: (most: string) => `上限を超えています：${most}`,
    most: "利用可能額",
    max: "全額",
    largest: "上限額",
    takeMost: (label: string, most: string) => `${label}：全額${most}`,
    inWallet: (unit: string) => `ウォレット内の${unit}`,
    allow: (spender: string, unit: string) => `${spender}が${unit}を使用することを許可`,
    yourShares: (symbol: string) => `保有${symbol}`,
    connect: "残高を表示するにはウォレットを接続してください。",
    theFacility: "案件",
    theMarkets: "レンディング市場",
    theVault: "ボールト",
    theExchange: "取引所",
  },
});
