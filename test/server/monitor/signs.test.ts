import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

import { expect } from "chai";

import { openPrometheus } from "../../../server/agent/prometheus.ts";
import { needs } from "../../needs.ts";
import { hasMetricsServer, startMetricsServer, type MetricsServer } from "../../worlds/prometheus.ts";
import { busy, degreesAt, idle, seriesOf, signedHours, type Course, type StoredHost } from "./storedFleet.ts";

// Each GPU changes in the middle of the second of three hours.

type Hours = NonNullable<ReturnType<Awaited<ReturnType<typeof signedHours>>["get"]>>;
type Expected = Partial<Hours[number]>;

const CHANGE = 90;
const later =
  (after: Course, before = busy): Course =>
  (minute) =>
    (minute < CHANGE ? before : after)(minute);
const gone = later(() => ({}));
const upUntil = (value?: number) => (minute: number) => (minute < CHANGE ? 1 : value);
const STANDING = busy(CHANGE - 1).energy;
const BLANK = 9_223_372_036_854_775_808;
const failed: Course = (minute) => ({ ...idle(minute), remap: 1 });
const powerless: Course = (minute) => (minute < 30 ? busy(minute) : { ...busy(30), power: 0, activity: 0 });
const withoutCounter: Course = () => ({ power: 500, activity: 0.8 });
const AMD = { serialAt: () => "" };
const serialOf = (number: number) => String(692_400_000_000 + number);

const WORKING = { workingSec: 3600 };
const FROZEN = { unknownSec: 3600, isFrozen: true };
const UNSCRAPED = { unknownSec: 3600, isFrozen: false };
const DOWN = { downSec: 3600 };
const BROKEN = { brokenSec: 3600 };

/** The last hour of a host's first GPU, and perhaps the hour before it. */
const CASES: [string, Course, Expected, (Partial<StoredHost> & { second?: Course; before?: Expected })?][] = [
  ["an idle GPU with steady watts as working", idle, { ...WORKING, activity: 0, energyWh: 70, isRemapRead: true }],
  [
    "one without a counter too, if its temperature changes",
    (at) => ({ power: 70, degrees: degreesAt(at) }),
    { ...WORKING, energyWh: 70, isEnergyPartial: false, isRemapRead: false },
  ],
  [
    "an idle AMD board whose counter stands too",
    (at) => ({ ...idle(0), degrees: degreesAt(at) }),
    { ...WORKING, energyWh: 70 },
    AMD,
  ],
  [
    "a GPU that keeps only an activity of 0 as unknown",
    later(() => ({ activity: 0 })),
    FROZEN,
    { before: { workingSec: 1807 } },
  ],
  ["one that keeps only a high activity as unknown", later(() => ({ activity: 0.96 })), FROZEN],
  ["one that keeps only a standing counter as unknown", later(() => ({ energy: STANDING })), FROZEN],
  ["one that keeps only a standing temperature as unknown", later(() => ({ degrees: 40 })), FROZEN],
  ["a frozen exporter without a counter as unknown", withoutCounter, FROZEN],
  ["AMD's frozen exporter as unknown", withoutCounter, FROZEN, AMD],
  ["an AMD board without a sensor or any change as unknown", () => ({ power: 0, activity: 0 }), FROZEN, AMD],
  ["impossible values as unknown", later(() => ({ power: 50_000, activity: -1 })), UNSCRAPED],
  ["blank values as down", later(() => ({ power: BLANK, energy: BLANK, degrees: BLANK })), DOWN],

  [
    "failed remapping as broken after its metric has gone",
    later((at) => ({ ...idle(at), remap: undefined }), failed),
    BROKEN,
  ],
  [
    "failed remapping as broken while its metric is blank",
    later((at) => ({ ...idle(at), remap: BLANK }), failed),
    BROKEN,
  ],
  ["a GPU as working once that metric shows 0", later(idle, failed), WORKING],
  ["a GPU without power as broken after that metric has gone", later((at) => ({ degrees: at }), powerless), BROKEN],
  ["it as working once its counter runs", later((at) => ({ energy: busy(at).energy }), powerless), WORKING],

  [
    "energy as partial if the power is unreadable",
    later((at) => ({ activity: 0.8, degrees: at })),
    { ...WORKING, energyWh: 0, isEnergyPartial: true },
    { before: { ...WORKING, isEnergyPartial: true } },
  ],
  [
    "a GPU as working if only nvidia_gpu_exporter shows it",
    later((at) => ({ smiWatts: 400 + at })),
    { ...WORKING, isEnergyPartial: true, activity: null },
  ],
  [
    "an activity of 0 at full power as absent",
    later((at) => ({ ...busy(at), activity: 0 })),
    { ...WORKING, activity: null },
    { before: { activity: null } },
  ],
  ["a high activity at idle power as absent", (at) => ({ ...idle(at), activity: 0.96 }), { activity: null }],
  [
    "half an hour of activity as absent",
    later((at) => ({ ...busy(at), activity: undefined })),
    WORKING,
    { before: { activity: null } },
  ],

  ["a host whose scrape fails as down", gone, DOWN, { upAt: upUntil(0), before: { downSec: 1853 } }],
  ["a GPU that its exporter no longer shows as down", gone, DOWN, { second: busy, upAt: () => undefined }],
  ["the only GPU of an exporter that goes on as down", gone, DOWN],
  [
    "a GPU as down if its exporter has a new address",
    gone,
    DOWN,
    { second: busy, labelsAt: (at) => ({ instance: `pod-${Number(at < CHANGE)}:9400` }) },
  ],
  ["a host whose target was dropped as unknown", gone, UNSCRAPED, { upAt: upUntil(), before: { downSec: 0 } }],
  ["a dropped scrape job as unknown", gone, UNSCRAPED, { upAt: upUntil(), job: "dropped" }],
  ["a job whose metrics are all dropped as unknown", gone, UNSCRAPED, { job: "filtered", before: { downSec: 0 } }],

  [
    "an AMD board whose serial number appears as working",
    busy,
    WORKING,
    {
      serialAt: (at, number) => (at < CHANGE ? "" : serialOf(number)),
      second: busy,
      before: { ...WORKING, energyWh: 500 },
    },
  ],
  ["AMD boards with N/A for their serial number as working", busy, WORKING, { serialAt: () => "N/A", second: busy }],
];
const HOSTS = CASES.map(([, course, , { second, ...host } = {}], place): StoredHost => ({
  ...host,
  gpus: { [2 * place]: course, ...(second && { [2 * place + 1]: second }) },
}));
const LOSES_SERIAL: StoredHost = { gpus: { 800: busy }, serialAt: (at) => (at < CHANGE ? serialOf(800) : "") };
/** Each replica misses another quarter of the last hour. */
const REPLICAS = [130, 155].map((from, replica): StoredHost => {
  const isOn = (minute: number) => minute < from || minute > from + 15;
  return {
    gpus: { 900: (at) => (isOn(at) ? busy(at) : {}) },
    upAt: (at) => (isOn(at) ? 1 : undefined),
    labelsAt: () => ({ replica: String(replica) }),
  };
});

describe("a monitor with a real Prometheus", function () {
  this.timeout(120_000);
  let server: MetricsServer | undefined;
  let hours: Map<number, Hours>;
  before(async function () {
    needs(this, hasMetricsServer("prometheus"), "install Debian's prometheus");
    server = await startMetricsServer("prometheus");
    await server.writeSeries(seriesOf([...HOSTS, LOSES_SERIAL, ...REPLICAS]));
    const store = openPrometheus({ url: server.url });
    hours = await signedHours(store, [...HOSTS, LOSES_SERIAL], new Map([[800, serialOf(800)]]));
  });
  after(() => server?.stop());

  for (const [place, [title, , expected, { before = {} } = {}]] of CASES.entries())
    it(`counts ${title}`, () => {
      expect(hours.get(2 * place)![2]).to.include(expected);
      expect(hours.get(2 * place)![1]).to.include(before);
    });

  it("counts an AMD board whose serial number vanishes as working", () => {
    for (const hour of hours.get(800)!.slice(1)) expect(hour).to.include({ ...WORKING, energyWh: 500 });
  });

  it("finds no downtime if two replicas with different gaps answer at one address", async () => {
    let replicaOf: (query: string) => number;
    const proxy = createServer((request, response) => {
      void text(request).then(async (form) => {
        const body = new URLSearchParams(form);
        const query = body.get("query")!;
        body.set("query", query.replace("{__name__", `{replica="${replicaOf(query)}",__name__`));
        const answer = await fetch(server!.url + request.url!, { method: "POST", body });
        response.end((await answer.text()).replace(/,"replica":"\d"/g, ""));
      });
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    try {
      const store = openPrometheus({ url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` });
      for (const first of [0, 1]) {
        replicaOf = (query) => (query.includes("up|") ? 1 - first : first);
        expect((await signedHours(store, REPLICAS.slice(1))).get(900)![2]).to.include({ downSec: 0, unknownSec: 1020 });
      }
    } finally {
      proxy.close().closeAllConnections();
    }
  });
});
