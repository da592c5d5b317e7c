import type { SettingsStructOutput } from "../../../types/facility/Facilities.ts";
import type { Deal } from "../../model/dealFile.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { isLocalChain } from "../../protocol/localChain.ts";
import { shortOracleBondsOf } from "../../protocol/oracleBonds.ts";
import { holdersOf, judgeHolders } from "../../protocol/roleHolders.ts";
import { isTestMoney } from "../../protocol/testMoney.ts";
import type { ActionContext } from "../action.ts";
import { stopping } from "../risks.ts";
import { listCreationStops } from "./creationChecks.ts";

// A facility takes real money only where the roles are handed over and every oracle has its bond.

type Chain = Pick<ActionContext, "contracts" | "deployment" | "provider">;

export const LAUNCH_LOSSES = ["noHandover", "unbondedOracles", "inDefault", "keptRent", "unallocated"] as const;

const TEST_BONDS = {
  en: "The facility's token is real, but the oracles' bonds are in test money, so a false report would cost them nothing. Use a deployment with real money.",
  ja: "案件のトークンは実際の資金ですが、オラクルの保証金はテスト用トークンのため、虚偽の報告をしても何も失いません。実際の資金を使うデプロイを利用してください。",
};

/** What stops a call that creates a facility. */
export async function listLaunchStops(chain: Chain, creation: string, deal?: Deal) {
  return [...(await listPlatformStops(chain, creation)), ...(await listCreationStops(chain, creation, deal))];
}

/** The facility's own token counts too, because a pilot can list a real one. */
async function listPlatformStops(chain: Chain, creation: string) {
  const { contracts, deployment, provider } = chain;
  if (isLocalChain(deployment.chainId)) return [];
  const { asset } = INTERFACES.facilities.parseTransaction({ data: creation })!.args[0] as SettingsStructOutput;
  const hasTestBonds = await isTestMoney(provider, deployment.addresses.asset);
  if (hasTestBonds && (await isTestMoney(provider, asset))) return [];
  const faults = judgeHolders(await holdersOf(chain), deployment.addresses);
  const signers = (await shortOracleBondsOf(contracts)).map(({ signer }) => signer).join(", ");
  const unbonded = {
    en: `A false report would cost these oracles less than the required bond: ${signers}. Have each run "rackbond oracle bond".`,
    ja: `次のオラクルは保証金が不足しており、虚偽の報告をしても所定の額を失いません：${signers}。各オラクルが rackbond oracle bond を実行してください。`,
  };
  return [
    ...faults.map((fault) => stopping("noHandover", fault)),
    ...(hasTestBonds || signers !== "" ? [stopping("unbondedOracles", hasTestBonds ? TEST_BONDS : unbonded)] : []),
  ];
}
