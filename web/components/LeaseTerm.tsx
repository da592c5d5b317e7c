import { committedText } from "../../server/model/committedWords.ts";
import type { Facility } from "../../server/schemas/api.ts";
import type { Lease } from "../../server/schemas/leases.ts";
import { earlyExitText, type ExitFormatter } from "../../server/wording/earlyExit.ts";
import { useApiQuery } from "../api/api.tsx";
import { useCoins } from "../api/coins.ts";
import { amountText, dateText, withSigns } from "../format.ts";
import { useLanguage } from "../language.tsx";
import { useSigns } from "../signs.tsx";

/** Writes the amounts and days of a sentence about a lease's exit. */
export function useExitFormatter(asset: string): ExitFormatter {
  const { language } = useLanguage();
  const signs = useSigns();
  const { unit, decimalCount } = useCoins().coinOf(asset);
  return {
    money: (assets) => withSigns(`${amountText(assets, decimalCount, language, 0)} ${unit}`, signs),
    day: (at) => dateText(at, language),
  };
}

/** Until when a lease's rent is committed, and how its lessee can end it earlier. */
export function LeaseTerm({ lease }: { lease: Lease }) {
  const { language } = useLanguage();
  const format = useExitFormatter(lease.asset);
  const nowAt = useApiQuery("/v1/summary").data?.chainTimeAt;
  return nowAt === undefined ? "—" : committedText(lease, BigInt(nowAt), format)[language];
}

/** The warning that a facility's lessee can leave cheaply before the debt is repaid; undefined if none can. */
export function useEarlyExit({ address, asset }: Facility): string | undefined {
  const { language } = useLanguage();
  const format = useExitFormatter(asset);
  const exit = useApiQuery("/v1/facilities/:address/pool", { params: { address } }).data?.earlyExit;
  return exit && earlyExitText(exit, format)[language];
}
