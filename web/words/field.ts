import { counted } from "../../server/protocol/plural.ts";
import { inBoth } from "../language.tsx";

/** Texts of amount fields and balances. */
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
    yourShares: (symbol: string) => `Your ${symbol}`,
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
    inWallet: (unit: string) => `${unit}の残高`,
    yourShares: (symbol: string) => `${symbol}の保有口数`,
  },
});
