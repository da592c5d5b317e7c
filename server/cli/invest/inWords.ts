import { printable } from "../../base/apiClient.ts";
import { Failure } from "../../base/failure.ts";
import { explainRevert } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { ENGLISH_REFUSALS } from "../../protocol/refusals/sentences.ts";
import { sentenceOf, type Sentences, type Unit } from "../../protocol/refusals/telling.ts";
import type { CommandContext } from "../commandContext.ts";

// A refusal for the person at the keyboard: a sentence first, and below it the code with its numbers.

/** The portal's sentences, and those about flags. */
const SENTENCES: Sentences = {
  ...ENGLISH_REFUSALS,
  Amount_Malformed: (f) =>
    `"${f.text("text")}" is no amount. Write digits, with at most ${f.text("decimalCount")} after a point, such as 1234.50.`,
  Invest_WhichFacility: (f) =>
    `There are ${f.text("facilityCount")} facilities. Name a class by its symbol with --class, or give --facility; invest facilities lists them.`,
  Invest_UnknownFacility: () => "The deployment file has no such facility. Check the address, or fetch the file again.",
  Invest_UnknownClass: (f) => `The facility has ${f.text("classCount")} classes, counted from 0.`,
  Invest_WhichClass: (f) =>
    f.text("classCount") === "0"
      ? `No class has the symbol ${f.text("symbol")}; invest facilities lists them.`
      : `Several classes have the symbol ${f.text("symbol")}. Give --facility too.`,
  Invest_WhichMarket: () =>
    "This does not name one lending market. Give its collateral with --class, or its id with --market.",
  Invest_MayNotTransfer: (f) =>
    BigInt(f.text("askedShares")) > BigInt(f.text("heldShares"))
      ? `You need ${f.amount("askedShares", "up")}; you have ${f.number("heldShares", "down")}.`
      : ENGLISH_REFUSALS["ERC7943CannotTransfer"]!(f),
  Invest_NotFillable: (f) =>
    f.text("status") === "0" && f.text("fillableShares") !== "0"
      ? `This order can be filled with up to ${f.number("fillableShares", "down", "asset")} shares.`
      : ENGLISH_REFUSALS["ShareExchange_NotFillable"]!(f),
  Invest_BookTooThin: (f) =>
    `The order book has ${f.amount("offeredShares", "down")} within your limit price. Trade fewer, change the limit, or place an order.`,
  Invest_NoGas: (f) => `${f.text("account")} has too little of the chain's own coin to pay for gas. Send it some.`,
  Invest_NoVaultShares: () => "There is nothing to redeem: you have no shares of the vault, or asked for none.",
  Invest_NoIncome: () => "Your collateral has no income to claim. It comes on the next payment date.",
};

/** Does the work. If it is refused, throws a failure with the same code that says so in words. */
export async function inWords<T>(context: CommandContext, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const refusal = error instanceof Refusal ? error : explainRevert(error);
    if (refusal === undefined) throw error;
    const named = refusal.facts["token"];
    const asset = await unitOf(context, context.deployment.addresses.asset);
    const token = typeof named === "string" ? await unitOf(context, named) : undefined;
    const sentence = asset && sentenceOf(SENTENCES, refusal, { asset, token });
    if (sentence === undefined) throw refusal;
    throw new Failure(refusal.code, `${printable(sentence)}\n  ${printable(refusal.message)}`, { cause: refusal });
  }
}

async function unitOf({ contracts }: CommandContext, address: string): Promise<Unit | undefined> {
  const token = contracts.classToken(address);
  return await Promise.all([token.symbol(), token.decimals()]).then(
    ([symbol, decimals]) => ({ symbol, decimalCount: Number(decimals) }),
    () => undefined,
  );
}
