import { Type } from "typebox";

import type { ApiClient } from "../base/apiClient.ts";
import { GAS_CONSEQUENCES, gasFinding, payableHourCount, readGasCosts, type GasDuty } from "../chain/gasRunway.ts";
import { connectFirst } from "../chain/provider.ts";
import { contractsAt, type Contracts } from "../protocol/contracts.ts";
import { parseDeployment } from "../protocol/deployment.ts";
import { signerCards } from "../protocol/signerCards.ts";
import { KEEPER_STATUS_PATH, KeeperStatusSchema, knownPartOf } from "../schemas/status.ts";
import type { Notice } from "./notice.ts";

// Warns before a gas key runs dry. The portal names the keys, and the user's own node tells their balances.

/** The gas keys of the signers' cards, the keeper's key, or keys that the settings name. */
export type GasKeys = "oracles" | "keeper" | readonly string[];

interface Key {
  readonly address: string;
  readonly whose: string;
  /** A key whose work is not known counts with the dearer duty. */
  readonly duties: readonly GasDuty[];
}

/** A warning comes days ahead, so the node is not asked in every check. */
const KEPT_MS = 600_000;
const ListSchema = Type.Object({ cards: Type.Array(Type.Unknown()) });

/** Returns the function that finds the notices about some gas keys. It throws if it cannot tell which they are. */
export function gasWatch(api: ApiClient, rpc: string, wanted: GasKeys, nowMs: () => number): () => Promise<Notice[]> {
  const get = (path: string) => api.request<unknown>("GET", path);

  const keysOf = async ({ telemetry }: Contracts, chainId: number): Promise<{ keys: Key[]; unknown?: string[] }> => {
    if (wanted === "keeper") {
      const address = knownPartOf(KeeperStatusSchema, await get(KEEPER_STATUS_PATH))?.keeper?.gasAddress;
      if (address === undefined)
        throw new Error(
          'the API has not heard from a keeper; check RACKBOND_KEEPER_URL, or put its address into "gasKeys"',
        );
      return { keys: [{ address, whose: "The keeper's gas key", duties: ["keeper"] }] };
    }
    if (wanted !== "oracles")
      return { keys: wanted.map((address) => ({ address, whose: "A watched gas key", duties: ["oracle", "keeper"] })) };
    const list = knownPartOf(ListSchema, await get("v1/oracles"));
    if (list === undefined) throw new Error('the portal serves no cards; put the addresses into "gasKeys" instead');
    const { cards, missing } = signerCards(list.cards, chainId, await telemetry.signers());
    const keys = cards.map(({ gasAddress, name }): Key => {
      return { address: gasAddress, whose: `The gas key of ${name}`, duties: ["oracle"] };
    });
    return { keys, unknown: missing };
  };

  const read = async (): Promise<Notice[]> => {
    const deployment = parseDeployment(await api.request("GET", "v1/deployment"));
    const provider = await connectFirst(rpc, deployment);
    try {
      const contracts = contractsAt(deployment.addresses, provider);
      const { keys, unknown = [] } = await keysOf(contracts, deployment.chainId);
      const costs = await readGasCosts(provider, contracts.registry, contracts.telemetry);
      const notices = unknown.map(unknownKeyNotice);
      for (const { address, whose, duties } of keys) {
        const balanceWei = await provider.getBalance(address);
        const hourCount = Math.min(...duties.map((duty) => payableHourCount(balanceWei, duty, costs)));
        const { state, text, remedy } = gasFinding(whose, { address, balanceWei, hourCount });
        if (state === "ok") continue;
        const severity = state === "fail" ? "critical" : "warning";
        const endText = `${whose} (${address}) has enough again.`;
        notices.push({
          id: `gas/${address}`,
          subject: "GasLow",
          severity,
          text: `${text}. ${duties.length === 1 ? GAS_CONSEQUENCES[duties[0]!] : "Whatever uses it sends nothing once it is empty"}. ${remedy!}.`,
          endText,
          page: "",
        });
      }
      return notices;
    } finally {
      provider.destroy();
    }
  };

  let kept: { atMs: number; notices: Notice[] } | undefined;
  return async () => {
    if (kept === undefined || Math.abs(nowMs() - kept.atMs) >= KEPT_MS) kept = { notices: await read(), atMs: nowMs() };
    return kept.notices;
  };
}

function unknownKeyNotice(signer: string): Notice {
  const text = `The oracle ${signer} has no card, so its gas key is not watched unless "gasKeys" names its address.`;
  return { id: `gas/unknown/${signer}`, subject: "Unwatched", severity: "notice", text, page: "" };
}
