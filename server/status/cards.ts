import { cardsOfSigners, verifyCardList, type CardList } from "../protocol/oracleCards.ts";
import { quorumCount } from "../protocol/telemetry/quorum.ts";
import type { Finding } from "./findings.ts";
import { namesOf, type Firm, type Network } from "./network.ts";

const REBUILD = "run `rackbond deploy oracles`, and give the new oracles.json to the API and to every oracle";

/** Names the signers by their cards, and says where the list differs from the chain. */
export function firmsOf(
  { deployment, signers }: Pick<Network, "deployment" | "signers">,
  list: CardList | undefined,
): { firms: Firm[]; findings: Finding[] } {
  const { cards } = verifyCardList(list ?? { cards: [] }, deployment.chainId);
  const firms = cardsOfSigners(cards, signers).map((card, index): Firm => {
    const signer = signers[index]!;
    const isNameShared = cards.some((other) => other !== card && other.name === card?.name);
    return { signer, card, name: isNameShared ? `${card!.name} (${signer})` : (card?.name ?? `oracle ${signer}`) };
  });
  if (list === undefined) {
    const text = "not checked, because no list of their cards is published";
    const remedy = `Collect the cards of \`rackbond oracle init\`, ${REBUILD}`;
    const consequence = "A stopped oracle is noticed only when reports are late";
    return {
      firms,
      findings: [{ state: "warn", text, consequence, remedy, watch: { key: "cards", needs: ["chain"] } }],
    };
  }

  const unlisted = firms.filter(({ card }) => card === undefined);
  const others = cards.filter(({ reportAddress }) => !signers.includes(reportAddress));
  const findings: Finding[] = [];
  if (unlisted.length > 0) {
    // An older oracle may have no card. It is a fault if the list names another in its place, or lacks a quorum.
    const isWrong = others.length > 0 || signers.length - unlisted.length < quorumCount((signers.length - 1) / 3);
    findings.push({
      state: isWrong ? "fail" : "warn",
      text: `the list has no valid card of ${namesOf(unlisted)}, so that is not checked, and new agents send it nothing`,
      consequence: "An oracle without a card can stop unnoticed, and its peers may not find it",
      remedy: `Get each missing card from \`rackbond oracle init\`, ${REBUILD}`,
      watch: { key: "cards", needs: ["chain"] },
    });
  }
  for (const { name, reportAddress } of others)
    findings.push({
      state: "warn",
      text: `the list has a card of ${name} (${reportAddress}), which is no signer on the chain`,
      consequence: "That oracle's vote does not count",
      remedy: `Finish the change of signers, or take that card out; then ${REBUILD}`,
      watch: { key: `${reportAddress}/noSigner`, needs: ["chain"] },
    });
  return { firms, findings };
}
