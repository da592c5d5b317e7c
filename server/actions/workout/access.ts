import { lacksWorkout } from "../../older/marks.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import type { ActionContext, Call } from "../action.ts";
import type { Text } from "../figures.ts";

// Whether a contract has a workout function, and whether this account may call it now.

/** Refuses a facility from before 0.4.0. `remedy` says what can be done there instead. */
export async function demandWorkout(facility: Parameters<typeof lacksWorkout>[1], remedy: Text): Promise<void> {
  demand(!(await lacksWorkout("facility", facility)), "Workout_OlderContracts", {
    en: `This facility runs on contracts from before version 0.4.0, which lack this function. ${remedy.en}`,
    ja: `バージョン0.4.0より前のコントラクトには、この機能がありません。${remedy.ja}`,
  });
}

export const BEFORE_ENFORCEMENT = ["Performing", "CashTrap", "EarlyAmortisation"];

export async function demandState(
  { contracts }: ActionContext,
  address: string,
  states: readonly string[],
): Promise<void> {
  const state = FACILITY_STATES[Number(await contracts.facility(address).state())]!;
  demand(states.includes(state), "Facility_WrongState", {
    en: `The facility is in the state ${state}. This is possible only in these states: ${states.join(", ")}. Check that you chose the right facility.`,
    ja: `案件の状態は${state}です。この操作ができるのは${states.join("、")}の場合だけです。案件の選択が正しいか確認してください。`,
  });
}

/** Refuses an account that may not make a restricted call at once. */
export async function demandRole({ provider, account }: ActionContext, { to, data }: Call, role: Text): Promise<void> {
  const answer = await answerOrRefusal(provider.call({ from: account, to, data }));
  demand(!(answer instanceof Refusal && answer.code.startsWith("AccessManage")), "Workout_NotAllowed", {
    en: `${account} cannot act as ${role.en} at once. Use that role's account; a Safe or a role with a delay uses "rackbond govern".`,
    ja: `${account}は${role.ja}として直ちに操作できません。その役割のアカウントを使ってください。Safeや遅延のある役割では rackbond govern を使います。`,
  });
}
