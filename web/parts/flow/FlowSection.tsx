import { Button, Group } from "@mantine/core";
import { useState, type ReactNode } from "react";
import { Link } from "wouter";
import type { Facility } from "../../../server/schemas/api.ts";
import type { PaymentFlow } from "../../../server/schemas/paymentFlow.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { dateText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { payeeOf, roundingOf, sumOf } from "./bands.ts";
import "./flow.css";
import { FlowPicture } from "./FlowPicture.tsx";
import { flowWords } from "./flowWords.ts";

/** The picture of a facility's last payment date. A facility without lots and payments has none. */
export function FlowSection({ facility, footer }: { facility: Facility; footer?: ReactNode }) {
  const words = useWords(flowWords);
  const { address, paymentCount } = facility;
  const [backCount, setBackCount] = useState(0);
  const index = paymentCount - 1 - backCount;
  const flow = useApiQuery(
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
  const actions = index >= 0 && (
    <Group gap="xs">
      {step(words.earlier, 1, index === 0)}
      {step(words.later, -1, backCount === 0)}
      <Link href={`/audit/waterfall?facility=${address}&date=${index}`} className="link">
        {words.recompute} <Glyph name="arrow" />
      </Link>
    </Group>
  );
  const lead = flow.data && <Lead facility={facility} flow={flow.data} />;
  return (
    <InMoney of={{ decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol }}>
      <Section title={words.title} lead={lead} actions={actions} footer={footer} className="flow-card">
        {index < 0 ? (
          <Empty title={words.notYet}>{words.notYetHint}</Empty>
        ) : (
          <Answered of={flow}>{(shown) => <FlowPicture facility={facility} flow={shown} />}</Answered>
        )}
      </Section>
    </InMoney>
  );
}

/** What left the facility, and what it failed to pay. Money that it kept is not a payout. */
function Lead({ facility, flow }: { facility: Facility; flow: PaymentFlow }) {
  const words = useWords(flowWords);
  const { language } = useLanguage();
  const date = dateText(flow.dueAt, language);
  const paid = flow.uses.filter((use) => payeeOf(use) !== "facility");
  const unpaidAssets = sumOf(flow.uses, "unpaidAssets");
  return (
    <>
      {words.beforeSum(shownName(facility.name, language), date)}
      <b>
        <Money assets={sumOf(paid, "assets")} rounded={roundingOf(flow, facility.assetDecimalCount)(...paid)} />
      </b>
      {words.afterSum(date)}
      {unpaidAssets > 0n && (
        <p className="bad">
          {words.unpaid} <Money assets={unpaidAssets} />
        </p>
      )}
    </>
  );
}
