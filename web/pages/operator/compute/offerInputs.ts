import { powerPricesIn } from "../../../../server/actions/compute/fields.ts";
import { HOST_GPU_COUNT } from "../../../../server/actions/compute/hosting.ts";
import { bondOf, limitsFor, OFFER, PARTS, type Offer } from "../../../../server/actions/compute/offer.ts";
import { firstText } from "../../../../server/actions/fields.ts";
import { lengthIn } from "../../../../server/actions/quantities.ts";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import { INTERCONNECTS } from "../../../../server/protocol/compute/names.ts";
import { DAY_SEC, HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { textOfAmount } from "../../../amount.ts";
import { useAmountInput } from "../../../components/AmountField.tsx";
import { dateValue } from "../../../format.ts";
import { unitsOr, useCount } from "../../../parts/compute/fields.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { useAccounts, useBastion } from "./hostingFields.tsx";
import { usePowerPrices } from "./PowerPrices.tsx";
import { useKept } from "../../../kept.ts";

// The state of the form that offers a lot: its fields, their defaults, and the series that they describe.

const MAX_GPU_COUNT = 4096;
const MAX_HOST_GPU_COUNT = 255;
const MAX_DAY_COUNT = 31;
const AUCTION_LEAD_SEC = 12 * HOUR_SEC;
const PERCENT_DIGIT_COUNT = 2;

const first = (name: keyof typeof OFFER.fields) => firstText(OFFER.fields[name]);
const firstHourCount = (name: "notice" | "maintenanceLength") => Number(lengthIn(first(name))) / HOUR_SEC;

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
  const keptAs = (name: string) => `offer/${lot.lotId}/${name}`;
  const [firstDay, setFirstDay] = useKept(keptAs("firstDay"), dateValue(todayAt));
  const [interconnect, setInterconnect] = useKept(keptAs("interconnect"), first("interconnect"));
  const [isHosted, setHosted] = useKept(keptAs("isHosted"), false);
  const expiresAt = Math.min(
    ...lot.levels.filter(({ level }) => level <= lot.evidenceClass).map((one) => Number(one.expiresAt)),
  );
  const attestedDayCount = Math.max(1, Math.floor((expiresAt - todayAt) / DAY_SEC));
  const mostCount = Math.min(lot.gpuCount, MAX_GPU_COUNT);
  const inputs = {
    days: useCount(Math.min(Number(first("days")), attestedDayCount), MAX_DAY_COUNT, 1, keptAs("days")),
    gpus: useCount(mostCount, mostCount, 1, keptAs("gpus")),
    firstDevice: useCount(first("firstDevice"), lot.gpuCount - 1, 0, keptAs("firstDevice")),
    auctioned: useCount(0, mostCount, 0, keptAs("auctioned")),
    evidence: useCount(lot.evidenceClass, lot.evidenceClass, 1, keptAs("evidence")),
    start: useAmountInput(
      decimalCount,
      indexAssets === undefined ? "" : textOfAmount(indexAssets, decimalCount),
      keptAs("start"),
    ),
    least: useAmountInput(decimalCount, "", keptAs("least")),
    cap: useAmountInput(decimalCount, "", keptAs("cap")),
    bond: useAmountInput(decimalCount, "", keptAs("bond")),
    power: usePowerPrices(powerPricesIn(first("powerPrice")).map(Number), keptAs("power")),
    availability: useAmountInput(PERCENT_DIGIT_COUNT, first("availability"), keptAs("availability")),
    flexibility: useAmountInput(PERCENT_DIGIT_COUNT, first("flexibility"), keptAs("flexibility")),
    refundCap: useAmountInput(PERCENT_DIGIT_COUNT, first("refundCap"), keptAs("refundCap")),
    penalty: useAmountInput(PERCENT_DIGIT_COUNT, first("penalty"), keptAs("penalty")),
    target: useAmountInput(PERCENT_DIGIT_COUNT, first("target"), keptAs("target")),
    step: useAmountInput(PERCENT_DIGIT_COUNT, first("step"), keptAs("step")),
    notice: useCount(firstHourCount("notice"), 720, 1, keptAs("notice")),
    maintenanceCount: useCount(first("maintenanceWindows"), 72, 0, keptAs("maintenanceCount")),
    maintenanceHours: useCount(firstHourCount("maintenanceLength"), 72, 1, keptAs("maintenanceHours")),
    bastion: useBastion(keptAs("bastion")),
    hostGpus: useCount(Math.min(Number(HOST_GPU_COUNT), mostCount), MAX_HOST_GPU_COUNT, 1, keptAs("hostGpus")),
    buyers: useAccounts("", keptAs("buyers")),
  };

  const bpsOf = (name: PartName) => {
    const bps = unitsOr(inputs[name]);
    return bps !== undefined && PARTS[name].leastBps <= bps && bps <= PARTS[name].mostBps ? bps : undefined;
  };
  const whole = ({ count }: typeof inputs.days, times = 1) => (count === undefined ? undefined : BigInt(count * times));
  const price = inputs.start.units;
  const limits = price === undefined ? undefined : limitsFor(price);
  const firstAt = Date.parse(`${firstDay}T00:00:00Z`) / 1000;
  const terms = complete({
    lot: BigInt(lot.lotId),
    from: firstAt > 0 ? BigInt(firstAt) : undefined,
    days: whole(inputs.days),
    price,
    floor: unitsOr(inputs.least, limits?.floor),
    cap: unitsOr(inputs.cap, limits?.cap),
    powerPrice: inputs.power.centsPerMWh?.map(BigInt),
    gpus: whole(inputs.gpus),
    firstDevice: whole(inputs.firstDevice),
    evidence: whole(inputs.evidence),
    interconnect: BigInt(INTERCONNECTS.findIndex((name) => name === interconnect)),
    availability: bpsOf("availability"),
    flexibility: bpsOf("flexibility"),
    refundCap: bpsOf("refundCap"),
    penalty: bpsOf("penalty"),
    target: bpsOf("target"),
    step: bpsOf("step"),
    notice: whole(inputs.notice, HOUR_SEC),
    maintenanceWindows: whole(inputs.maintenanceCount),
    maintenanceLength: whole(inputs.maintenanceHours, HOUR_SEC),
    auctionGpus: whole(inputs.auctioned),
  });
  const firstBond = terms && bondOf(terms);
  const bond = unitsOr(inputs.bond, firstBond);
  const hosts = complete({
    at: inputs.bastion.value,
    gpusPerHost: whole(inputs.hostGpus),
    buyers: inputs.buyers.accounts,
  });
  const hosting = isHosted
    ? hosts && {
        ...hosts.at,
        gpusPerHost: hosts.gpusPerHost,
        buyers: hosts.buyers.length === 0 ? undefined : hosts.buyers,
      }
    : {};
  const offer: Offer | undefined =
    terms === undefined || bond === undefined || hosting === undefined
      ? undefined
      : {
          ...terms,
          ...hosting,
          bond,
          auctionCloses: terms.auctionGpus === 0n ? undefined : terms.from - BigInt(AUCTION_LEAD_SEC),
        };
  return {
    inputs,
    bpsOf,
    firstDay,
    setFirstDay,
    interconnect,
    setInterconnect,
    isHosted,
    setHosted,
    defaults: { ...limits, bond: firstBond },
    offer,
  };
}
