import { amountShort, amountText, signedText } from "../format.ts";
import { useLanguage } from "../language.tsx";
import { useSigns } from "../signs.tsx";

interface AmountProps {
  /** Base units of the token. */
  assets: bigint | string;
  decimalCount: number;
  /** The token's symbol. */
  unit: string;
  digitCount?: number;
  /** The amount as `roundedParts` gives it, if it is a part of a total. */
  rounded?: bigint | undefined;
  /** Shows a short form such as 1.2M; the exact figure is in the title. Tables do not use it. */
  isShort?: boolean;
}

/** An amount of a token with its currency's sign, or else with its symbol. */
export function Amount({ assets, decimalCount, unit, digitCount = 2, rounded, isShort = false }: AmountProps) {
  const { language } = useLanguage();
  const currency = useSigns().get(unit);
  const exact = amountText(assets, decimalCount, language, decimalCount);
  const shown = isShort
    ? amountShort(assets, decimalCount, language)
    : amountText(rounded ?? assets, decimalCount, language, digitCount);
  return (
    <span className="figures" title={`${exact} ${unit}`} style={{ whiteSpace: "nowrap" }}>
      {signedText(shown, currency?.sign ?? "")}
      {(currency === undefined || currency.isShared) && <span className="unit">{unit}</span>}
    </span>
  );
}
