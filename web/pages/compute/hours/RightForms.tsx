import { Tabs, TextInput } from "@mantine/core";
import { useState } from "react";
import { REFUND, refundPlan, RESELL, SPLIT, TRANSFER, USE } from "../../../../server/actions/compute/holding.ts";
import type { HeldRight } from "../../../../server/schemas/compute/holdings.ts";
import { rightOf } from "../../../../server/protocol/compute/rights.ts";
import { HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { BPS } from "../../../../server/protocol/units.ts";
import { typedAccount } from "../../../../server/wording/typedAddress.ts";
import { planned } from "../../../action/planned.tsx";
import { useApiQuery } from "../../../api/api.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { ChosenPanel } from "../../../parts/compute/Chosen.tsx";
import { rightFacts } from "../../../parts/compute/facts.ts";
import { CountField, Fields, HourField, KeyField, useCount, useHour, useKey } from "../../../parts/compute/fields.tsx";
import { Form } from "../../../parts/compute/Form.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { hoursWords } from "../../../parts/compute/hoursWords.ts";

interface FormProps {
  right: HeldRight;
  /** The GPUs to act on; undefined if nothing can be sent. */
  gpuCount: number | undefined;
}

const FORMS = { use: UseForm, resell: ResellForm, split: SplitForm, transfer: TransferForm };

/** What a holder can do with a right. */
export function RightForms({ right, isGone }: { right: HeldRight; isGone: boolean }) {
  const formatter = useFormatter();
  const words = useWords(hoursWords);
  const gpus = useCount(right.gpuCount, right.gpuCount);
  const refunding = planned(REFUND.title, (context) =>
    refundPlan(context, [{ ...rightFacts(right), holder: context.account }]),
  );
  const names = Object.keys(FORMS) as (keyof typeof FORMS)[];
  return (
    <ChosenPanel title={`${right.series.modelName} · ${formatter.period(right)}`} isGone={isGone}>
      {right.state === "Settled" ? (
        <Form action={refunding} disabled={isGone} />
      ) : (
        <>
          <Fields>
            <CountField label={formatter.words.gpus} input={gpus} />
          </Fields>
          <Tabs defaultValue="use" keepMounted={false}>
            <Tabs.List mb="md">
              {names.map((name) => (
                <Tabs.Tab key={name} value={name}>
                  {words[name]}
                </Tabs.Tab>
              ))}
            </Tabs.List>
            {Object.entries(FORMS).map(([name, OneForm]) => (
              <Tabs.Panel key={name} value={name}>
                <OneForm right={right} gpuCount={isGone ? undefined : gpus.count} />
              </Tabs.Panel>
            ))}
          </Tabs>
        </>
      )}
    </ChosenPanel>
  );
}

function heldOf({ right, gpuCount }: FormProps) {
  return { right: rightFacts(right), gpus: BigInt(gpuCount!) };
}

function UseForm({ right, gpuCount }: FormProps) {
  const key = useKey();
  const action = planned(USE.title, (context) => USE.plan(context, { ...heldOf({ right, gpuCount }), key: key.key! }));
  return (
    <Form action={action} disabled={gpuCount === undefined || key.key === undefined}>
      <KeyField input={key} />
    </Form>
  );
}

function ResellForm({ right, gpuCount }: FormProps) {
  const formatter = useFormatter();
  const { money, price } = formatter;
  const words = useWords(hoursWords);
  const asked = useAmountInput(money.decimalCount);
  const series = useApiQuery("/v1/compute/series/:seriesId", { params: { seriesId: right.series.seriesId } }).data;
  const firstAssets = BigInt(right.priceAssets);
  // A listing costs at most the largest refund. That is above the first price only where a bond covers the right.
  const isBonded = rightOf(BigInt(right.rightId)).priceAssets === 0n || series?.funds.sellableAssets !== null;
  const action = planned(RESELL.title, (context) =>
    RESELL.plan(context, { ...heldOf({ right, gpuCount }), price: asked.units! }),
  );
  return (
    <Form action={action} disabled={gpuCount === undefined || asked.units === undefined}>
      <Fields>
        <AmountField
          label={formatter.words.price}
          input={asked}
          unit={money.unit}
          hint={
            series &&
            words.atMost(price(isBonded ? (firstAssets * BigInt(series.service.refundCapBps)) / BPS : firstAssets))
          }
        />
      </Fields>
    </Form>
  );
}

function SplitForm({ right, gpuCount }: FormProps) {
  const formatter = useFormatter();
  const words = useWords(hoursWords);
  const { fromAt, untilAt } = right;
  const hour = useHour(Math.max(formatter.nextAt, Number(fromAt) + HOUR_SEC), Number(untilAt) - HOUR_SEC);
  const action = planned(SPLIT.title, (context) =>
    SPLIT.plan(context, { ...heldOf({ right, gpuCount }), at: BigInt(hour.at) }),
  );
  return (
    <Form action={action} disabled={gpuCount === undefined || hour.firstAt > hour.lastAt}>
      <Fields>
        <HourField label={words.splitAt} input={hour} />
      </Fields>
    </Form>
  );
}

function TransferForm({ right, gpuCount }: FormProps) {
  const words = useWords(hoursWords);
  const [text, setText] = useState("");
  const { language } = useLanguage();
  const { value: to = "", fault } = typedAccount(text);
  const action = planned(TRANSFER.title, (context) => TRANSFER.plan(context, { ...heldOf({ right, gpuCount }), to }));
  return (
    <Form action={action} disabled={gpuCount === undefined || fault !== undefined}>
      <TextInput
        label={words.receiver}
        autoComplete="off"
        spellCheck={false}
        classNames={{ input: "mono" }}
        value={text}
        onChange={(event) => setText(event.currentTarget.value)}
        error={text !== "" && fault?.[language]}
      />
    </Form>
  );
}
