import { useState } from "react";
import type { LotDetail } from "../../../../server/protocol/api/api.ts";
import { INTERCONNECTS } from "../../../../server/protocol/compute/names.ts";
import { AHEAD_HOUR_COUNT, bondFor } from "../../../../server/protocol/compute/sale.ts";
import { DAY_SEC, HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { textOfAmount } from "../../../amount.ts";
import { useAmountInput } from "../../../components/AmountField.tsx";
import { unitsOr, useCount } from "../../compute/fields.tsx";
import { useFormatter } from "../../compute/formatter.tsx";
import { usePowerPrices } from "./PowerPrices.tsx";

// The state of the form that offers a lot: its fields, their defaults, and the series that they describe.

const MAX_GPU_COUNT = 4096;
const MAX_DAY_COUNT = 31;
const AUCTION_LEAD_SEC = 12 * HOUR_SEC;
const POWER_CENTS = 8_000;
const PERCENT_DIGIT_COUNT = 2;

/** The terms that are parts of a whole: the default in per cent, and the range that the contract takes in basis points. */
export const PARTS = {
  availability: { first: "99", least: 0n, most: 10_000n },
  flexibility: { first: "0", least: 0n, most: 5_000n },
  refundCap: { first: "150", least: 10_000n, most: 20_000n },
  penalty: { first: "10", least: 0n, most: 10_000n },
  target: { first: "80", least: 1n, most: 9_999n },
  step: { first: "2", least: 0n, most: 500n },
} as const;

export type PartName = keyof typeof PARTS;

type Complete<T> = { [K in keyof T]: Exclude<T[K], undefined> };

/** The values, if none of them is missing. */
function complete<T extends object>(values: T): Complete<T> | undefined {
  return Object.values(values).includes(undefined) ? undefined : (values as Complete<T>);
}

/** `indexAssets` is the newest index of the lot's model, if there is one. */
export function useOfferInputs(lot: LotDetail, indexAssets: bigint | undefined) {
  const { money, nextAt } = useFormatter();
  const { decimalCount } = money;
  const todayAt = nextAt - (nextAt % DAY_SEC);
  const [firstDay, setFirstDay] = useState(new Date(todayAt * 1000).toISOString().slice(0, 10));
  const [interconnect, setInterconnect] = useState<string>(INTERCONNECTS[0]);
  const expiresAt = Math.min(
    ...lot.levels.filter(({ level }) => level <= lot.evidenceClass).map((one) => Number(one.expiresAt)),
  );
  const attestedDayCount = Math.max(1, Math.floor((expiresAt - todayAt) / DAY_SEC));
  const mostCount = Math.min(lot.gpuCount, MAX_GPU_COUNT);
  const inputs = {
    days: useCount(Math.min(30, attestedDayCount), MAX_DAY_COUNT),
    gpus: useCount(mostCount, mostCount),
    firstDevice: useCount(0, lot.gpuCount - 1, 0),
    auctioned: useCount(0, mostCount, 0),
    evidence: useCount(lot.evidenceClass, lot.evidenceClass),
    start: useAmountInput(decimalCount, indexAssets === undefined ? "" : textOfAmount(indexAssets, decimalCount)),
    least: useAmountInput(decimalCount),
    cap: useAmountInput(decimalCount),
    bond: useAmountInput(decimalCount),
    power: usePowerPrices(new Array<number>(24).fill(POWER_CENTS)),
    availability: useAmountInput(PERCENT_DIGIT_COUNT, PARTS.availability.first),
    flexibility: useAmountInput(PERCENT_DIGIT_COUNT, PARTS.flexibility.first),
    refundCap: useAmountInput(PERCENT_DIGIT_COUNT, PARTS.refundCap.first),
    penalty: useAmountInput(PERCENT_DIGIT_COUNT, PARTS.penalty.first),
    target: useAmountInput(PERCENT_DIGIT_COUNT, PARTS.target.first),
    step: useAmountInput(PERCENT_DIGIT_COUNT, PARTS.step.first),
    notice: useCount(24, 720),
    maintenanceCount: useCount(1, 72, 0),
    maintenanceHours: useCount(4, 72),
  };

  const bpsOf = (name: PartName) => {
    const bps = unitsOr(inputs[name]);
    return bps !== undefined && PARTS[name].least <= bps && bps <= PARTS[name].most ? Number(bps) : undefined;
  };
  const secOf = ({ count }: typeof inputs.notice) => (count === undefined ? undefined : count * HOUR_SEC);
  const service = complete({
    availabilityBps: bpsOf("availability"),
    flexibilityBps: bpsOf("flexibility"),
    refundCapBps: bpsOf("refundCap"),
    penaltyBps: bpsOf("penalty"),
    noticeSec: secOf(inputs.notice),
    maintenanceCount: inputs.maintenanceCount.count,
    maintenanceSec: secOf(inputs.maintenanceHours),
  });
  const startAssets = inputs.start.units;
  const defaults = { least: startAssets && (startAssets + 1n) / 2n, cap: startAssets && 2n * startAssets };
  const pricing = complete({
    startAssets,
    capAssets: unitsOr(inputs.cap, defaults.cap),
    targetBps: bpsOf("target"),
    stepBps: bpsOf("step"),
  });
  const firstAt = Date.parse(`${firstDay}T00:00:00Z`) / 1000;
  const values = complete({
    fromAt: firstAt > 0 ? firstAt : undefined,
    dayCount: inputs.days.count,
    gpuCount: inputs.gpus.count,
    firstDeviceIndex: inputs.firstDevice.count,
    auctionedCount: inputs.auctioned.count,
    minEvidenceClass: inputs.evidence.count,
    service,
    pricing,
    floor: complete({ minAssets: unitsOr(inputs.least, defaults.least), centsPerMWh: inputs.power.centsPerMWh }),
  });

  const series = values && {
    floor: values.floor,
    terms: {
      lotId: lot.lotId,
      seller: lot.operator,
      firstDeviceIndex: values.firstDeviceIndex,
      gpuCount: values.gpuCount,
      fromAt: values.fromAt,
      untilAt: values.fromAt + values.dayCount * DAY_SEC,
      country: new TextEncoder().encode(lot.country),
      minEvidenceClass: values.minEvidenceClass,
      interconnect: INTERCONNECTS.findIndex((name) => name === interconnect),
      modelId: lot.modelId,
      asset: money.asset,
      service: values.service,
      pricing: values.pricing,
      forward: {
        gpuCount: values.auctionedCount,
        closesAt: values.auctionedCount === 0 ? 0 : values.fromAt - AUCTION_LEAD_SEC,
      },
    },
  };
  // The default bond covers the auction at the cap, and at the start price all hours that the spot sale can have open.
  const coveredAssets =
    values &&
    BigInt(values.auctionedCount * values.dayCount * 24) * values.pricing.capAssets +
      BigInt(Math.max(0, values.gpuCount - values.auctionedCount) * Math.min(values.dayCount * 24, AHEAD_HOUR_COUNT)) *
        values.pricing.startAssets;
  const bond = values && bondFor(coveredAssets!, values.service);
  const bondAssets = unitsOr(inputs.bond, bond);
  return {
    inputs,
    bpsOf,
    firstDay,
    setFirstDay,
    interconnect,
    setInterconnect,
    defaults: { ...defaults, bond },
    offer: series === undefined || bondAssets === undefined ? undefined : { ...series, bondAssets },
  };
}
