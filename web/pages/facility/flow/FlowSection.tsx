import { Button } from "@mantine/core";
import { useState, type ReactNode } from "react";
import type { Facility } from "../../../../server/schemas/api.ts";
import { useAnswer } from "../../../api/api.tsx";
import { InMoney } from "../../../components/Money.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { timeText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import "./flow.css";
import { FlowPicture } from "./FlowPicture.tsx";
import { flowWords } from "./flowWords.ts";
import { Trends } from "./Trends.tsx";

/** The picture of a facility's last payment date, and its trends. A facility without lots and payments has neither. */
export function FlowSection({ facility, actions }: { facility: Facility; actions?: ReactNode }) {
  const words = useWords(flowWords);
  const { language } = useLanguage();
  const { address, paymentCount } = facility;
  const [backCount, setBackCount] = useState(0);
  const index = paymentCount - 1 - backCount;
  const flow = useAnswer(
    "/v1/facilities/:address/payments/:paymentIndex/flow",
    index < 0 ? null : { params: { address, paymentIndex: String(index) } },
  );
  if (paymentCount === 0 && facility.lotIds.length === 0) return null;
  const step = (name: string, by: number, isLast: boolean) =>
    paymentCount > 1 && (
      <Button variant="default" size="xs" disabled={isLast} onClick={() => setBackCount(backCount + by)}>
        {name}
      </Button>
    );
  return (
    <InMoney of={{ decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol }}>
      <Section
        title={words.title}
        lead={flow.data && words.lead(timeText(flow.data.dueAt, language, true))}
        actions={
          <>
            {step(words.earlier, 1, index === 0)}
            {step(words.later, -1, backCount === 0)}
            {actions}
          </>
        }
        isBare
      >
        <div className="flow-row">
          <div className="surface">
            {index < 0 ? (
              <Empty title={words.notYet}>{words.notYetHint}</Empty>
            ) : (
              <Answered of={flow}>{(shown) => <FlowPicture facility={facility} flow={shown} />}</Answered>
            )}
          </div>
          <Trends facility={facility} />
        </div>
      </Section>
    </InMoney>
  );
}
