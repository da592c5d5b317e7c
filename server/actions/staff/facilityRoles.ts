import { getAddress } from "ethers";

import { max } from "../../protocol/bigints.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { readInPages } from "../../protocol/pages.ts";
import { demand } from "../../protocol/refusal.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { ADMIN_ROLE_ID } from "../../protocol/restricted.ts";
import { encodeAgentRoles, findMisassigned } from "../../protocol/securityAgent.ts";
import type { Operation, Role } from "../../schemas/access.ts";
import { chainTimeAt, defineAction, stepOf, type ActionContext } from "../action.ts";
import { figureText, time } from "../figures.ts";
import { FACILITY, facilityField, ONLY_ONE } from "../operator/financing.ts";
import { lenderNamed, lendersOf } from "../operator/lenders.ts";
import type { QueueItem } from "./queueItem.ts";

// Only an administrator can give a function its role, so a new facility has none, and nobody subscribes until it has.

const WORDS = {
  give: { en: "Give the agent its powers over a facility", ja: "担保エージェントに案件の権限を設定" },
  propose: { en: "Propose the agent's powers", ja: "担保エージェントの権限を提案" },
  from: { en: "Can be executed from", ja: "実行可能になる日時" },
  again: {
    en: "Nothing changes yet. Do the same again within a week from that time. Nobody can subscribe until then.",
    ja: "まだ何も変わりません。この日時から1週間以内に同じ操作をもう一度行ってください。それまでは誰も申し込めません。",
  },
  item: (name: string) => ({
    en: `Give the security agent its powers over "${name}".`,
    ja: `担保エージェントに「${name}」の権限を設定してください。`,
  }),
  until: {
    en: "Until then nobody can subscribe, and the agent can neither grant a standstill nor hold a price.",
    ja: "それまでは誰も申し込めず、担保エージェントはスタンドスティルの付与も価格の維持もできません。",
  },
  proposed: (at: bigint) => ({
    en: `This is proposed, and can be executed from ${figureText(time(at))} on.`,
    ja: `提案済みで、${figureText(time(at))}から実行できます。`,
  }),
};

export const giveRoles = defineAction({
  group: "staff",
  name: "give-roles",
  title: WORDS.give,
  about: "give the agent its powers over a facility, as the administrator; with a delay, run it again afterwards",
  fields: { facility: facilityField(ONLY_ONE) },
  async plan(context, { facility: named }) {
    const { account, contracts, deployment } = context;
    const { authority } = contracts;
    const { address, name } = await lenderNamed(context, named);
    demand((await findMisassigned(context, address)).length > 0, "Staff_HasRoles", {
      en: `${name} lacks none of the roles that this command gives. No action is needed.`,
      ja: `${name}には、この操作で設定すべき権限はありません。対応は不要です。`,
    });
    const { isMember, executionDelay } = await authority.hasRole(ADMIN_ROLE_ID, account);
    demand(isMember, "Staff_NoOffice", {
      en: `This needs the role ADMIN, which ${account} does not hold. "rackbond govern offices" lists the holders.`,
      ja: `この操作には役割ADMINが必要ですが、${account}にはありません。担当者は rackbond govern offices で確認できます。`,
    });
    const to = deployment.addresses.authority;
    const [nowAt, leastSec] = await Promise.all([chainTimeAt(context), authority.getTargetAdminDelay(address)]);
    const delaySec = max(executionDelay, leastSec);
    const calls = await readInPages(encodeAgentRoles(address), async (data) => ({
      data,
      readyAt: await authority.getSchedule(await authority.hashOperation(account, to, data)),
    }));
    const effects = [{ label: FACILITY, after: `${name} (${address})` }];
    const unproposed = delaySec === 0n ? [] : calls.filter(({ readyAt }) => readyAt === 0n);
    if (unproposed.length > 0) {
      const proposals = unproposed.map(({ data }) => authority.interface.encodeFunctionData("schedule", [to, data, 0]));
      return {
        steps: [await stepOf(WORDS.propose, authority.multicall.populateTransaction(proposals))],
        effects: [...effects, { label: WORDS.from, after: time(nowAt + delaySec) }],
        warnings: [WORDS.again],
        preview: { stage: "schedule", facility: address, readyAt: nowAt + delaySec },
      };
    }
    const readyAt = delaySec === 0n ? 0n : calls.map((call) => call.readyAt).reduce(max);
    demand(readyAt <= nowAt, "Staff_TooEarly", {
      en: `This proposal can be executed from ${figureText(time(readyAt))} on. Try again then.`,
      ja: `この提案は${figureText(time(readyAt))}から実行できます。その時刻以降にもう一度お試しください。`,
    });
    const step = await stepOf(WORDS.give, authority.multicall.populateTransaction(calls.map(({ data }) => data)));
    return { steps: [step], effects, preview: { stage: "execute", facility: address } };
  },
});

/** The queue's item for each facility over which the agent lacks its powers, unless it has ended. */
export async function listRoleItems(
  chain: Omit<ActionContext, "account">,
  proposals: readonly Operation[],
): Promise<QueueItem[]> {
  if (isOlderSystem(chain.deployment.addresses)) return [];
  const lacking = await readInPages(await lendersOf(chain), async (lender) => {
    const state = FACILITY_STATES[Number(await chain.contracts.facility(lender.address).state())]!;
    if (["Closed", "Refunding"].includes(state)) return [];
    return (await findMisassigned(chain, lender.address)).length > 0 ? [lender] : [];
  }).then((found) => found.flat());
  if (lacking.length === 0) return [];
  const roles = await chain.api!.list<Role>("v1/access/roles", "after");
  const admins = roles.find(({ roleId }) => BigInt(roleId) === ADMIN_ROLE_ID)?.members ?? [];
  return lacking.map(({ address, name }): QueueItem => {
    const own = proposals.filter(({ callData }) => encodeAgentRoles(address).includes(callData));
    const readyAt = own.map((one) => BigInt(one.readyAt)).reduce(max, 0n);
    const isWaiting = own.some(({ state }) => state === "Waiting");
    return {
      itemId: `roles/${address}`,
      kind: "deal",
      role: "admin",
      accounts: own.length > 0 ? [own[0]!.caller] : admins.map(({ account }) => getAddress(account)),
      state: own.length === 0 ? "open" : isWaiting ? "waiting" : "ready",
      actByAt: own[0]?.expiresAt ?? null,
      what: WORDS.item(name),
      details: [WORDS.until, ...(own.length > 0 ? [WORDS.proposed(readyAt)] : [])],
      commands: isWaiting ? [] : [["staff", "give-roles", "--facility", address]],
      blanks: [],
      proposalIds: own.map(({ operationId }) => operationId),
    };
  });
}
