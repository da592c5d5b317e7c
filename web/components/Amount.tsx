import { amountText, splitAmount, splitShortAmount } from "../format.ts";
import { useLanguage } from "../language.tsx";
import { useSigns } from "../signs.tsx";

interface AmountProps {
  /** Base units of the token. */
  assets: bigint | string;
  decimalCount: number;
  /** The token's symbol. */
  unit: string;
  /** By default two, and none for yen from ¥100. */
  digitCount?: number;
  /** The amount as `roundedParts` gives it, if it is a part of a total. */
  rounded?: bigint | undefined;
  /** Shows a short form such as 1.2M; the exact figure is in the title. Tables do not use it. */
  isShort?: boolean;
  /** Leaves the token's symbol out, where a heading names it. */
  isBare?: boolean;
}

/** An amount of a token with its currency's sign, or else with its symbol. */
export function Amount({ assets, digitCount, rounded, isShort = false, isBare = false, ...token }: AmountProps) {
  const { language } = useLanguage();
  const signs = useSigns();
  const exact = amountText(assets, token.decimalCount, language, token.decimalCount);
  const [figure, symbol] = isShort
    ? splitShortAmount(assets, token, language, signs)
    : splitAmount(rounded ?? assets, token, signs, digitCount);
  return (
    <span className="figures" title={`${exact} ${token.unit}`} style={{ whiteSpace: "nowrap" }}>
      {figure}
      {symbol !== "" && !isBare && <span className="unit">{symbol}</span>}
    </span>
  );
}
