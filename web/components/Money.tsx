import { createContext, use, type ReactNode } from "react";
import { useApiQuery } from "../api/api.tsx";
import { Amount } from "./Amount.tsx";

/** The token of all amounts in one part of a page. */
export interface MoneyUnit {
  decimalCount: number;
  unit: string;
}

const MoneyContext = createContext<MoneyUnit | undefined>(undefined);

/** Sets the token for all amounts inside. */
export function InMoney({ of: { decimalCount, unit }, children }: { of: MoneyUnit; children: ReactNode }) {
  return <MoneyContext value={{ decimalCount, unit }}>{children}</MoneyContext>;
}

/** The token for amounts in this part of the page. */
export function useMoney(): MoneyUnit {
  const unit = use(MoneyContext);
  if (unit === undefined) throw new Error("Money outside of InMoney");
  return unit;
}

interface MoneyProps {
  /** Base units; null if the amount is not known. */
  assets: bigint | string | null;
  isShort?: boolean;
  digitCount?: number;
  rounded?: bigint | undefined;
}

/** An amount in the token of this part of the page. */
export function Money({ assets, ...appearance }: MoneyProps) {
  const { decimalCount, unit } = useMoney();
  return assets === null ? (
    <span>—</span>
  ) : (
    <Amount assets={assets} decimalCount={decimalCount} unit={unit} {...appearance} />
  );
}

/** An amount that is in dollars whatever the page's token is: a lot's cost, or a bond. */
export function Dollars(props: MoneyProps) {
  const dollar = useApiQuery("/v1/currencies").data?.items[0];
  if (dollar === undefined) return <span>…</span>;
  return (
    <InMoney of={{ decimalCount: dollar.assetDecimalCount, unit: dollar.assetSymbol }}>
      <Money {...props} />
    </InMoney>
  );
}
