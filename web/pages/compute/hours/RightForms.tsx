import { Group, Stack, Tabs, TextInput } from "@mantine/core";
import { ZeroAddress, isAddress } from "ethers";
import { useState, type ReactNode } from "react";
import type { HeldRight } from "../../../../server/protocol/api/compute/holdings.ts";
import { HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { BPS } from "../../../../server/protocol/units.ts";
import { ActionButton, type Action } from "../../../action/action.tsx";
import { useAnswer } from "../../../api/api.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { useWords } from "../../../language.tsx";
import { ChosenPanel } from "../Chosen.tsx";
import { CountField, Fields, HourField, KeyField, useCount, useHour, useKey } from "../fields.tsx";
import { marketAction, unitsOf } from "../marketAction.ts";
import { useFormatter } from "../formatter.tsx";
import { useRefundCall } from "./delivery.tsx";
import { hoursWords } from "./hoursWords.ts";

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
  const refundCall = useRefundCall();
  const refunding = marketAction(formatter, words.takeRefund, (market, { account }) => ({
    ...refundCall(right.refund),
    transaction: market.refundRight.populateTransaction(account, right.rightId),
  }));
  const names = Object.keys(FORMS) as (keyof typeof FORMS)[];
  return (
    <ChosenPanel title={`${right.series.modelName} · ${formatter.period(right)}`} isGone={isGone}>
      {right.state === "Settled" ? (
        <Form action={refunding} isReady={!isGone} />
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

function Form({ action, isReady, children }: { action: Action; isReady: boolean; children?: ReactNode }) {
  return (
    <Stack>
      {children}
      <Group>
        <ActionButton action={action} disabled={!isReady}>
          {action.title as string}
        </ActionButton>
      </Group>
    </Stack>
  );
}

function UseForm({ right, gpuCount }: FormProps) {
  const formatter = useFormatter();
  const words = useWords(hoursWords);
  const key = useKey();
  const hours = { fromAt: Math.max(formatter.nextAt, Number(right.fromAt)), untilAt: right.endAt };
  const action = marketAction(formatter, words.useHours, (market) => ({
    transaction: market.allocate.populateTransaction(right.rightId, gpuCount!, key.key!),
    effects: [
      { label: formatter.words.hours, after: formatter.period(hours) },
      { label: formatter.words.gpus, after: gpuCount },
      { label: formatter.words.accessKey, after: `…${key.key!.slice(-12)}` },
    ],
    warnings: [words.useWarning, ...(right.state === "Begun" ? [words.lateWarning] : [])],
  }));
  return (
    <Form action={action} isReady={gpuCount !== undefined && key.key !== undefined}>
      <KeyField input={key} />
    </Form>
  );
}

function ResellForm({ right, gpuCount }: FormProps) {
  const formatter = useFormatter();
  const { money, price, cash, period } = formatter;
  const words = useWords(hoursWords);
  const asked = useAmountInput(money.decimalCount);
  const series = useAnswer("/v1/compute/series/:seriesId", { params: { seriesId: right.series.seriesId } }).data;
  const firstAssets = BigInt(right.priceAssets);
  const action = marketAction(formatter, words.list, (market) => ({
    transaction: market.list.populateTransaction(right.rightId, gpuCount!, asked.units!),
    effects: [
      { label: period(right), after: formatter.words.gpusAt(String(gpuCount), price(asked.units!)) },
      { label: words.proceeds, after: cash(unitsOf(right, gpuCount!) * asked.units!) },
    ],
    warnings: 2n * asked.units! < firstAssets ? [words.cheapWarning(price(firstAssets))] : [],
  }));
  return (
    <Form action={action} isReady={gpuCount !== undefined && asked.units !== undefined}>
      <Fields>
        <AmountField
          label={formatter.words.price}
          input={asked}
          unit={money.unit}
          hint={series && words.atMost(price((firstAssets * BigInt(series.service.refundCapBps)) / BPS))}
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
  const parts = [
    { fromAt, untilAt: hour.at },
    { fromAt: hour.at, untilAt },
  ];
  const action = marketAction(formatter, words.splitHours, (market) => ({
    transaction: market.split.populateTransaction(right.rightId, gpuCount!, hour.at),
    effects: parts.map((part) => ({ label: formatter.period(part), after: `${formatter.words.gpus}: ${gpuCount}` })),
  }));
  return (
    <Form action={action} isReady={gpuCount !== undefined && hour.firstAt <= hour.lastAt}>
      <Fields>
        <HourField label={words.splitAt} input={hour} />
      </Fields>
    </Form>
  );
}

function TransferForm({ right, gpuCount }: FormProps) {
  const formatter = useFormatter();
  const words = useWords(hoursWords);
  const [text, setText] = useState("");
  const to = text.trim();
  const isValid = /^0x/.test(to) && isAddress(to) && to !== ZeroAddress;
  const action = marketAction(formatter, words.transferHours, (market, { account }) => ({
    transaction: market.safeTransferFrom.populateTransaction(
      account,
      to,
      right.rightId,
      unitsOf(right, gpuCount!),
      "0x",
    ),
    effects: [
      { label: formatter.words.hours, after: formatter.period(right) },
      { label: formatter.words.gpus, after: gpuCount },
      { label: words.receiver, after: <span className="mono">{to}</span> },
    ],
    warnings: [words.transferWarning],
  }));
  return (
    <Form action={action} isReady={gpuCount !== undefined && isValid}>
      <TextInput
        label={words.receiver}
        autoComplete="off"
        spellCheck={false}
        classNames={{ input: "mono" }}
        value={text}
        onChange={(event) => setText(event.currentTarget.value)}
        error={to !== "" && !isValid && words.badAddress}
      />
    </Form>
  );
}
