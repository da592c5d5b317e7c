import { cardsOfSigners, parseCardList, verifyCardList, type OracleCard } from "./oracleCards.ts";

/**
 * Checks the cards that a server has sent against the chain's signers. Returns the newest valid card of each signer, in
 * the signers' order, and the signers that have none. A server can thus withhold a card, but cannot invent one.
 */
export function signerCards(
  served: readonly unknown[],
  chainId: number,
  signers: readonly string[],
): { cards: OracleCard[]; missing: string[] } {
  const found = cardsOfSigners(verifyCardList(parseCardList({ cards: served }), chainId).cards, signers);
  return {
    cards: found.filter((card) => card !== undefined),
    missing: signers.filter((_, index) => found[index] === undefined),
  };
}
