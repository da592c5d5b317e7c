import { dayText } from "../model/risk/figureWords.ts";
import type { FacilityPool } from "../schemas/pool.ts";
import { earlyExitText, type ExitFormatter } from "../wording/earlyExit.ts";
import type { Unit } from "../wording/refusals/telling.ts";
import type { PortalApi } from "./action.ts";
import { amount, figureText, type Text } from "./figures.ts";

// Warns whoever is about to put money behind a facility whose lessee can leave before the debt is repaid.

const NOT_CHECKED = {
  en: "It could not be checked whether a lessee may leave early. Read the leases' terms on the facility's page.",
  ja: "リース先が中途解約できるかどうかを確認できませんでした。案件のページでリース条件を確認してください。",
};

export function exitFormatterOf(unit: Unit): ExitFormatter {
  return { money: (assets) => figureText(amount(BigInt(assets), unit)), day: (at) => dayText(BigInt(at)) };
}

/** One warning or none. A portal that does not answer gives a warning too, and does not prevent the action. */
export async function earlyExitWarnings(
  api: Pick<PortalApi, "request">,
  facility: string,
  unit: Unit,
): Promise<Text[]> {
  const pool = await api.request<FacilityPool>("GET", `v1/facilities/${facility}/pool`).catch(() => undefined);
  if (pool === undefined) return [NOT_CHECKED];
  return pool.earlyExit === undefined ? [] : [earlyExitText(pool.earlyExit, exitFormatterOf(unit))];
}
