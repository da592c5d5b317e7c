import { getAddress } from "ethers";

import { INTERFACES } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import type { PublicDeployment } from "../../protocol/deployment.ts";
import { readInPages } from "../../protocol/pages.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { AUTHORITY_ROLES } from "../../protocol/roles.ts";
import type { Operation, Role } from "../../schemas/access.ts";
import type { ActionContext } from "../action.ts";
import { figureText, percent, type Text } from "../figures.ts";
import { INSIDER_LIMIT_BPS, insiderBps } from "../lending/lendingRisks.ts";
import type { QueueItem } from "./queueItem.ts";

// The risk manager creates the market for a facility's tranche A after the raise, when its holders are known.

type Chain = Omit<ActionContext, "account">;
type Place = PublicDeployment["facilities"][number];

const WORDS = {
  item: (symbol: string) => ({
    en: `Create the market for loans against ${symbol}.`,
    ja: `${symbol}を担保とする借入の市場を作成してください。`,
  }),
  until: {
    en: "Until then nobody can borrow against these shares. First check that their holders are independent of the deal's sponsor, operators and lessees.",
    ja: "それまでは、この持分を担保に借り入れることはできません。先に、保有者が案件のスポンサー、GPU事業者、リース先から独立していることを確認してください。",
  },
  insiders: (part: string) => ({
    en: `The deal's sponsor, operators and lessees hold ${part} of this tranche, and could borrow against a cost that they have overstated. Wait until they have sold enough.`,
    ja: `案件のスポンサー、GPU事業者、リース先がこのトランシェの${part}を保有しており、過大に申告した取得原価をもとに借り入れるおそれがあります。十分に売却されるまで待ってください。`,
  }),
};

export async function isPerforming({ contracts }: Pick<Chain, "contracts">, { address }: Place): Promise<boolean> {
  return FACILITY_STATES[Number(await contracts.facility(address).state())] === "Performing";
}

/** Why the holders of a facility's tranche A rule a market out, if they do. */
export async function findInsiderFault(chain: Pick<Chain, "contracts">, place: Place): Promise<Text | undefined> {
  const bps = await insiderBps(chain.contracts, place, 0);
  return bps > INSIDER_LIMIT_BPS ? WORDS.insiders(figureText(percent(BigInt(bps), 1))) : undefined;
}

/** The queue's item for each market of a performing facility that is neither created nor proposed. */
export async function listMarketItems(chain: Chain, proposals: readonly Operation[]): Promise<QueueItem[]> {
  const { contracts, deployment } = chain;
  if (isOlderSystem(deployment.addresses)) return [];
  const all = deployment.facilities.flatMap((place) => place.markets.map((market) => ({ place, market })));
  const missing = await readInPages(all, async (one) => {
    const creation = INTERFACES.markets.encodeFunctionData("createMarket", [one.market]);
    if (proposals.some(({ callData }) => callData === creation)) return [];
    const isCreated = (await contracts.markets.market(one.market.id)).lastUpdateAt > 0n;
    return !isCreated && (await isPerforming(chain, one.place)) ? [one] : [];
  }).then((found) => found.flat());
  if (missing.length === 0) return [];
  const roles = await chain.api!.list<Role>("v1/access/roles", "after");
  const members = roles.find(({ roleId }) => AUTHORITY_ROLES[Number(roleId)] === "risk")?.members ?? [];
  const verb = members.every(({ delaySec }) => delaySec === 0) ? "call" : "propose";
  return await readInPages(missing, async ({ place, market }): Promise<QueueItem> => {
    const fault = await findInsiderFault(chain, place);
    return {
      itemId: `market/${market.id}`,
      kind: "deal",
      role: "risk",
      accounts: members.map(({ account }) => getAddress(account)),
      state: fault === undefined ? "open" : "later",
      actByAt: null,
      what: WORDS.item(await contracts.classToken(market.collateralToken).symbol()),
      details: [fault ?? WORDS.until],
      commands: fault === undefined ? [["govern", verb, "markets.createMarket", market.id]] : [],
      blanks: [],
    };
  });
}
