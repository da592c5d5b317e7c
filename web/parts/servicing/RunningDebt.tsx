import { Alert } from "@mantine/core";
import type { ReactNode } from "react";
import { debtFiguresOf } from "../../../server/actions/sponsor/debtFigures.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import { useApiQuery } from "../../api/api.tsx";
import { ArrearsAlert } from "../../components/Arrears.tsx";
import { InMoney } from "../../components/Money.tsx";
import { Answered } from "../../components/States.tsx";
import { useLanguage } from "../../language.tsx";
import { usePaymentWait } from "./paymentWait.ts";
import { LoanFigures } from "./LoanFigures.tsx";
import { usePriceFormatter } from "./usePriceFormatter.ts";

/** A facility's senior debt, with its arrears and what its next payment waits for. `children` are further figures. */
export function RunningDebt({ facility, children }: { facility: Facility; children: ReactNode }) {
  const { language } = useLanguage();
  const { address, arrears, classes, assetSymbol: unit, assetDecimalCount: decimalCount } = facility;
  const format = usePriceFormatter({ unit, decimalCount });
  const servicing = useApiQuery("/v1/facilities/:address/servicing", { params: { address } });
  const wait = usePaymentWait(facility);
  return (
    <InMoney of={{ unit, decimalCount }}>
      {arrears !== null && <ArrearsAlert arrears={arrears} classes={classes} />}
      {wait !== undefined && <Alert mb="sm">{wait}</Alert>}
      <Answered of={servicing}>
        {(outlook) => (
          <LoanFigures figures={debtFiguresOf(facility, outlook, language, format)}>{children}</LoanFigures>
        )}
      </Answered>
    </InMoney>
  );
}
