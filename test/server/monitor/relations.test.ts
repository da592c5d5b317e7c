import { expect } from "chai";

import { openPrometheus } from "../../../server/agent/prometheus.ts";
import type { Schedule } from "../../../server/schemas/schedule.ts";
import { Random } from "../../differential/random.ts";
import { needs } from "../../needs.ts";
import { hasMetricsServer, startMetricsServer, type MetricsServer } from "../../worlds/prometheus.ts";
import { HOLDER, gpu, host, openToldRecord } from "../collateral/toldRecord.ts";
import {
  FIRST_HOUR,
  busy,
  degreesAt,
  idle,
  seriesOf,
  signedHours,
  type Course,
  type StoredHost,
} from "./storedFleet.ts";

// Dropping or freezing any one metric, for any part of a fleet, never raises the base. It lowers the base only if the
// report says that it lacks data. Each fleet has two hosts, each with a busy GPU, an idle one and a faulty one.

const SEED = Number(process.env["SUITE_SEED"] ?? 1);
const METRICS = ["energy", "power", "activity", "degrees", "remap", "up"] as const;
const PARTS = { "one GPU": 1, "one host": 3, "the fleet": 6 };
const FAULT_MINUTE = 30;
/** A GPU is worth 24,000, of which half is advanced. */
const GPU_BASE_CENTS = 1_200_000;

const FAULTS: Record<string, Course> = {
  powerless: (minute) => ({ ...busy(FAULT_MINUTE), power: 0, activity: 0, degrees: degreesAt(minute) }),
  absent: () => ({}),
  frozen: () => ({ ...busy(FAULT_MINUTE), degrees: 60 }),
  remapped: (minute) => ({ ...idle(minute), remap: 1, degrees: degreesAt(minute) }),
};

function fleetOf(random: Random, first: number, metric: (typeof METRICS)[number], isFrozen: boolean) {
  const isAmd = metric !== "remap" && random.chance(0.5);
  const lacking = random.pick([undefined, "energy", "degrees"] as const);
  const part = random.pick(Object.keys(PARTS) as (keyof typeof PARTS)[]);
  const firstHit = random.whole(0, 6 / PARTS[part] - 1) * PARTS[part];
  const fromMinute = random.whole(61, 85);
  const isHit = (place: number, minute: number) =>
    minute > fromMinute && place >= firstHit && place < firstHit + PARTS[part];
  const courseOf = (place: number): Course => {
    const fault = FAULTS[metric === "remap" ? "remapped" : random.pick(Object.keys(FAULTS).slice(0, isAmd ? 3 : 4))]!;
    const valuesAt: Course = (minute) => ({
      ...(place % 3 === 2 && minute >= FAULT_MINUTE
        ? fault(minute)
        : { ...(place % 3 === 1 ? idle : busy)(minute), degrees: degreesAt(minute) }),
      ...(lacking && { [lacking]: undefined }),
    });
    return (minute) =>
      metric !== "up" && isHit(place, minute)
        ? { ...valuesAt(minute), [metric]: isFrozen ? valuesAt(fromMinute)[metric] : undefined }
        : valuesAt(minute);
  };
  const hosts = [0, 3].map((start): StoredHost => ({
    gpus: Object.fromEntries([0, 1, 2].map((slot) => [first + start + slot, courseOf(start + slot)])),
    job: `fleet-${first}`,
    upAt: (minute) => (metric === "up" && !isFrozen && isHit(start, minute) ? undefined : 1),
    ...(isAmd && { serialAt: () => "" }),
  }));
  const exporter = `${isAmd ? "AMD" : "NVIDIA"}${lacking ? ` without ${lacking}` : ""}`;
  // Watts and activity are steady, so only these two show life.
  const keepsSign = ["energy", "degrees"].some((one) => one !== lacking && one !== metric);
  return {
    title: `${isFrozen ? "freezing" : "dropping"} ${metric} for ${part} (${exporter})`,
    first,
    hosts,
    keepsSign,
  };
}

describe(`a monitor's borrowing base, with seed ${SEED},`, function () {
  this.timeout(120_000);
  const random = new Random(SEED);
  const fleets = METRICS.flatMap((metric) => [false, true, false, true].map((isFrozen) => ({ metric, isFrozen }))).map(
    ({ metric, isFrozen }, place) => fleetOf(random, 6 * place, metric, isFrozen),
  );
  let server: MetricsServer | undefined;
  let record: Awaited<ReturnType<typeof openToldRecord>> | undefined;

  before(async function () {
    needs(this, hasMetricsServer("prometheus"), "install Debian's prometheus");
    server = await startMetricsServer("prometheus");
    const hosts = fleets.flatMap((fleet) => fleet.hosts);
    await server.writeSeries(seriesOf(hosts));
    const hours = await signedHours(openPrometheus({ url: server.url }), hosts);
    record = await openToldRecord(FIRST_HOUR);
    await record.regroup([...hours.keys()]);
    for (const hour of [0, 1, 2])
      await record.report(1, (number) => {
        const time = hours.get(number)![hour]!;
        return { ...time, energyMJ: time.energyWh * 3_600_000 };
      });
  });
  after(async () => {
    await server?.stop();
    await record?.stop();
  });

  for (const { title, first, hosts, keepsSign } of fleets)
    it(`stays after ${title}${keepsSign ? "" : ", or the report names the cause"}`, async () => {
      const schedule: Schedule = {
        loanId: "loan-1",
        holder: HOLDER,
        currency: "USD",
        advanceRateBps: 5000,
        lifeMonthCount: 60,
        windowHourCount: 1,
        hosts: hosts.map(({ gpus }, place) => host(`host-${place}`, Object.keys(gpus).map(Number))),
        exclusions: [],
      };
      const { figures, tables } = await record!.sources.collateral({ to: "2026-01-31", samples: "0" }, { schedule });
      const rowsOf = (name: string) => tables.find((table) => table.name === name)!.rows.map(({ cells }) => cells);
      const deducted = figures.hosts.flatMap(({ gpus }) => gpus).filter(({ isDeducted }) => isDeducted);
      const faulty = [gpu(first + 2), gpu(first + 5)];
      expect(deducted.map(({ uuid }) => uuid)).to.include.members(faulty);
      const lost = deducted.filter(({ uuid }) => !faulty.includes(uuid));
      if (keepsSign) expect(lost).to.deep.equal([]);
      for (const { uuid } of lost) {
        const isItsRow = ([name, , ids]: readonly unknown[]) =>
          ids === "all 3" ? name === `host-${Number(uuid > faulty[0]!)}` : (ids as string | null)?.includes(uuid);
        expect(rowsOf("ineligible").find(isItsRow)![3]).to.match(/^unverified: exporter frozen/);
      }
      if (figures.amounts === null)
        expect([lost.length > 0, rowsOf("summary")[0]![0]]).to.deep.equal([true, "Not certified"]);
      else expect(Number(figures.amounts.baseCents)).to.equal((4 - lost.length) * GPU_BASE_CENTS);
    });
});
