import type { SettingsJson } from "./settings.ts";
import type { Step } from "./types.ts";

/** A step of a payment date as an auditor reads it, such as "Interest of RB1A". `nameOf` names a fee's payee. */
export function stepName(
  { kind, subjectIndex }: Step,
  { settings, nameOf }: { readonly settings: SettingsJson; readonly nameOf: (account: string) => string },
): string {
  const symbol = settings.classes[subjectIndex]?.symbol ?? "";
  const payee = nameOf(settings.fees[subjectIndex]?.payee ?? "");
  return {
    Fee: `Fee to ${payee}`,
    FeeExcess: `Fee above its cap to ${payee}`,
    Interest: `Interest of ${symbol}`,
    Principal: `Principal of ${symbol}`,
    Turbo: `Early repayment of ${symbol}`,
    Residual: `Remainder to ${symbol}`,
    Reserve: "Liquidity reserve",
    Trap: "Cash held back",
  }[kind];
}

/** An account by the name that it gives itself, beside its short address, because nobody has verified the name. */
export function partyName(account: string, name = ""): string {
  const short = `${account.slice(0, 6)}...${account.slice(-4)}`;
  return name === "" ? short : `${name} (${short})`;
}
