import { stat } from "node:fs/promises";

import { cardListBeside, readCardList } from "../../base/cardFiles.ts";
import type { Config } from "../../base/config.ts";
import { CARD_LIST_FILE, verifyCardList } from "../../protocol/oracleCards.ts";
import { NoQuerySchema } from "../../schemas/api.ts";
import { OracleListSchema, type OracleList } from "../../schemas/oracles.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";

const ABSENT: OracleList = { cards: null, reason: `this server has no ${CARD_LIST_FILE} beside its deployment file` };
const UNREADABLE: OracleList = { cards: null, reason: `this server cannot read its ${CARD_LIST_FILE}` };

/** Serves the oracles' cards from the list beside the deployment file, which is read again when it has changed. */
export function oracleListRoutes(
  app: Api,
  sources: { chainId(): number },
  { deploymentFile }: Pick<Config, "deploymentFile">,
): void {
  const read = (file: string): OracleList => {
    try {
      const list = readCardList(file);
      if (list === undefined) return ABSENT;
      const { cards, refused } = verifyCardList(list, sources.chainId());
      for (const { position, refusal } of refused)
        app.log.warn(`card ${position + 1} of ${file} is not served: ${refusal.message}`);
      // The answer's schema admits only the signed fields.
      const signed = cards.map(({ name, chainId, reportAddress, gasAddress, url, peerUrl, issuedAt, signature }) => {
        return { name, chainId, reportAddress, gasAddress, url, peerUrl, issuedAt, signature };
      });
      return { cards: signed, reason: null };
    } catch (error) {
      app.log.warn({ err: error }, "cannot read the list of oracles");
      return UNREADABLE;
    }
  };
  let kept: { stamp: string; list: OracleList } | undefined;

  app.get(
    "/v1/oracles",
    {
      config: { isLive: true },
      schema: {
        operationId: "getOracles",
        summary: "The oracles' signed cards: who runs each oracle, and where it answers",
        description:
          "Check each signature, and take only the cards of the chain's signers. The list can also have the card of a former or a future signer.",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: OracleListSchema }),
      },
    },
    async () => {
      if (deploymentFile === undefined) return ABSENT;
      const file = cardListBeside(deploymentFile);
      const stamp = await stat(file).then(({ ino, size, ctimeMs }) => `${ino} ${size} ${ctimeMs}`, String);
      if (kept?.stamp !== stamp) kept = { stamp, list: read(file) };
      return kept.list;
    },
  );
}
