import type { MarketVerb } from "../../model/market.ts";
import { counted } from "../../protocol/plural.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import type { Plan, StepNotes } from "../action.ts";
import { change, figureText, type Text } from "../figures.ts";

// What a plan in a lending market says of its steps, and the sentence with which it ends.

/** A verb with the amount that it moves. Interest makes the amount of `isAll` uncertain, so no sentence names it. */
export interface Told {
  readonly verb: MarketVerb;
  readonly units: bigint;
  readonly unit: Unit;
  readonly isAll: boolean;
  /** Shares that are taken back repay their part of the debt. */
  readonly isWithDebt?: boolean;
}

type Sentences = Pick<StepNotes, "about" | "leaves"> & { readonly label: Text; readonly done: Text };

const HELD = {
  en: "The money is held until the GPUs are shown to work, and is then paid out to your wallet.",
  ja: "借入金はGPUの稼働が確認されるまで留保され、その後ウォレットに払い出されます。",
};

export const TAKE_BACK = { en: "Take your shares back", ja: "担保の引出" };

/** Its label must not begin as that of a repayment does, or `isMined` would take it for one. */
export const SWEEP = {
  label: { en: "Use the shares' payments for the loan", ja: "分配金を返済に充てる" },
  about: {
    en: "They wait in the market, so your wallet pays less.",
    ja: "市場にある分配金を使うため、支払額が減ります。",
  },
};

export const PAY_OUT = {
  label: { en: "Get the held money", ja: "留保中の借入金を受け取る" },
  about: { en: "Without debt, it is yours at once.", ja: "債務がなくなると、すぐに受け取れます。" },
};

const LABEL_STARTS: Partial<Record<MarketVerb, string>> = {
  supplyCollateral: "Pledge ",
  repay: "Repay ",
  withdrawCollateral: "Take ",
};

/** Whether an earlier attempt of the dialog has sent this move. No step follows a loan. */
export function isMined(verb: MarketVerb, mined: ReadonlySet<string>): boolean {
  const start = LABEL_STARTS[verb];
  return start !== undefined && [...mined].some((label) => label.startsWith(start));
}

const moneyText = ({ units, unit }: Told) => figureText(change(0n, units, unit).after);

function sharesText(told: Told): Text {
  const figure = moneyText({ ...told, unit: { ...told.unit, symbol: "" } }).replace(/\.00$/, "");
  return { en: counted(figure, "share"), ja: `${figure}口` };
}

export function sentencesOf(told: Told): Sentences {
  const [money, shares] = [moneyText(told), sharesText(told)];
  const orAll = (en: string, ja: string) => (told.isAll ? { en, ja } : { en: money, ja: money });
  const [loan, deposit] = [orAll("the whole loan", "借入の全額"), orAll("all that you lent", "貸出金の全額")];
  switch (told.verb) {
    case "supplyCollateral":
      return {
        label: { en: `Pledge ${shares.en}`, ja: `${shares.ja}を担保に差し入れる` },
        about: { en: "They move from your wallet to the market.", ja: "ウォレットから市場に移ります。" },
        leaves: {
          en: "Your shares are pledged, and nothing was borrowed. Their payments are yours as far as you owe nothing.",
          ja: "持分は担保に差し入れられ、借入は行われていません。分配金は、債務がない限り受け取れます。",
        },
        done: { en: `You pledged ${shares.en}.`, ja: `${shares.ja}を担保に差し入れました。` },
      };
    case "borrow":
      return {
        label: { en: `Borrow ${money}`, ja: `${money}を借り入れる` },
        about: { en: "Interest starts, and the money is held.", ja: "利息が発生し、借入金は留保されます。" },
        done: { en: `You borrowed ${money}. ${HELD.en}`, ja: `${money}を借り入れました。${HELD.ja}` },
      };
    case "repay":
      return {
        label: { en: `Repay ${loan.en}`, ja: `${loan.ja}を返済する` },
        about: { en: "The money leaves your wallet.", ja: "ウォレットから支払われます。" },
        leaves: {
          en: "The repayment was made. Your shares are still pledged.",
          ja: "返済は完了しました。持分は担保に差し入れられたままです。",
        },
        done: { en: `You repaid ${loan.en}.`, ja: `${loan.ja}を返済しました。` },
      };
    case "withdrawCollateral":
      if (told.isWithDebt === true)
        return {
          label: {
            en: `Take ${shares.en} back, and repay their part of the debt`,
            ja: `債務の相当分を返済し、担保の${shares.ja}を引き出す`,
          },
          about: {
            en: "The money leaves your wallet, and the shares return to it.",
            ja: "ウォレットから支払われ、持分が戻ります。",
          },
          done: {
            en: `You took ${shares.en} back, and repaid their part of the debt.`,
            ja: `債務の相当分を返済し、担保の${shares.ja}を引き出しました。`,
          },
        };
      return {
        label: { en: `Take ${shares.en} back`, ja: `担保の${shares.ja}を引き出す` },
        about: { en: "They return to your wallet.", ja: "ウォレットに戻ります。" },
        done: { en: `You took ${shares.en} back.`, ja: `担保の${shares.ja}を引き出しました。` },
      };
    case "supply":
      return {
        label: { en: `Lend ${money}`, ja: `${money}を貸し出す` },
        about: { en: "The money moves from your wallet to the market.", ja: "ウォレットから市場に移ります。" },
        done: {
          en: `You lent ${money}. What is borrowed comes back as the loans are repaid.`,
          ja: `${money}を貸し出しました。借り入れられた分は、返済に応じて戻ります。`,
        },
      };
    case "withdraw":
      return {
        label: { en: `Withdraw ${deposit.en}`, ja: `${deposit.ja}を引き出す` },
        about: { en: "The money returns to your wallet.", ja: "ウォレットに戻ります。" },
        done: { en: `You withdrew ${deposit.en}.`, ja: `${deposit.ja}を引き出しました。` },
      };
  }
}

/** The heading and the last sentence of one move, or of two. The move of money gives the heading. */
export function framingOf([first, second]: readonly Told[]): Pick<Plan, "heading" | "done"> {
  const { label, done } = sentencesOf(first!);
  if (second === undefined) return { heading: label, done };
  const last = sentencesOf(second);
  if (second.verb !== "borrow")
    return {
      heading: label,
      done: { en: `${done.en.slice(0, -1)} and ${last.done.en.replace(/^You /, "")}`, ja: done.ja + last.done.ja },
    };
  const [money, shares] = [moneyText(second), sharesText(first!)];
  return {
    heading: last.label,
    done: {
      en: `You borrowed ${money} against ${shares.en}. ${HELD.en}`,
      ja: `${shares.ja}を担保に${money}を借り入れました。${HELD.ja}`,
    },
  };
}
