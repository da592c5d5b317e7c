import { id } from "ethers";

import type { Action, ActionContext, Plan } from "../../../server/actions/action.ts";
import { CATALOGUE } from "../../../server/actions/catalogue.ts";
import { demandFreeGpus, intakeOf } from "../../../server/actions/duplicates/check.ts";
import { planFromTexts } from "../../../server/actions/fields.ts";
import { planEnrolment } from "../../../server/actions/operator/enrolment.ts";
import { registerSite } from "../../../server/actions/operator/sites.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { tryPlan } from "../../../server/actions/trial.ts";
import { servedBoards } from "../../../server/audit/servedLots.ts";
import { apiAt } from "../../../server/base/apiClient.ts";
import { readDeviceTable } from "../../../server/protocol/telemetry/deviceTable.ts";
import { HOSTS_PER_TRANSACTION } from "../../../server/protocol/telemetry/enrolment.ts";
import { openChain } from "../../../web/wallet/chain.ts";
import type { Eip1193Provider } from "../../../web/wallet/eip1193.ts";
import { MODEL } from "../pilot/network.ts";
import { CAST, type Name, type Stage } from "./stage.ts";

// A form of the portal, up to its preview: the plan of its action, made through the portal's own stack of wallets.

export type Form = (context: ActionContext) => Promise<Plan>;

/** Previews a form for an account, as in a tab that has just been opened. */
export async function preview(stage: Stage, name: Name, form: Form): Promise<void> {
  const account = CAST[name].address;
  const wallet: Eip1193Provider = {
    request: ({ method, params = [] }) =>
      method === "eth_accounts"
        ? Promise.resolve([account])
        : post(stage.nodeUrl, { jsonrpc: "2.0", id: 1, method, params }),
  };
  const portal: Eip1193Provider = { request: (call) => post(`${stage.portalUrl}/v1/chain/reads`, call) };
  const chain = await openChain(wallet, account, stage.deployment(), { portal });
  const read = async (path: string) => await (await fetch(stage.portalUrl + path)).text();
  try {
    await chain.reading(async () => {
      const { deployment, provider, contracts } = chain;
      const asset = await unitOf(chain, deployment.addresses.asset);
      const boardsOf = (root: string) => servedBoards(read, root);
      const context = { deployment, provider, contracts, account, asset, boardsOf, api: apiAt(stage.portalUrl) };
      await tryPlan(context, await form(context));
    });
  } finally {
    chain.provider.destroy();
  }
}

/** Throws a node's error with its code and data, as a wallet does, and the portal's refusal with its code and facts. */
async function post(url: string, call: object): Promise<unknown> {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(call) };
  const answer = (await (await fetch(url, request)).json()) as { result?: unknown; error?: object };
  if (!("result" in answer)) throw Object.assign(new Error("refused"), answer.error ?? answer);
  return answer.result;
}

export const formOf =
  (action: Action, texts: Record<string, string>): Form =>
  (context) =>
    planFromTexts(action, context, texts);

/** The form that does the same as a command with these arguments, if there is one. */
export function formLike([command, verb = "", ...flags]: readonly string[]): Form | undefined {
  const wanted = command === "sponsor" ? "operator" : command;
  const action = CATALOGUE.find(
    ({ group, name, aliases = [] }) => group === wanted && [name, ...aliases].includes(verb),
  );
  const nameOf = (flag: string) => flag.slice(2).replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  const pairs = flags.flatMap((flag, place) =>
    flag.startsWith("--") ? [[nameOf(flag), flags[place + 1]!] as const] : [],
  );
  return action && formOf(action, Object.fromEntries(pairs));
}

/** The page that registers a lot, for an operator without a site. */
export function registering(csv: string, commissionedAt: number): Form {
  return async (context) => {
    const pointOfFile = () => {
      throw new Error("the list names no file");
    };
    const list = readDeviceTable(Buffer.from(csv), { pointOfFile });
    const site = await planFromTexts(registerSite, context, { country: "US", gridZone: "ERCOT" });
    const siteId = (await context.contracts.registry.siteCount()) + 1n;
    const modelId = id(MODEL) as `0x${string}`;
    const terms = { siteId, modelId, costAssets: 240_000n * 10n ** 6n, commissionedAt: BigInt(commissionedAt) };
    await planEnrolment(context, {
      goal: { kind: "register", terms },
      list,
      nodes: new Map(),
      lotId: undefined,
      isSiteNew: true,
      hostsPerTransaction: HOSTS_PER_TRANSACTION,
    });
    return { ...site, warnings: await demandFreeGpus(context, intakeOf(list)) };
  };
}
