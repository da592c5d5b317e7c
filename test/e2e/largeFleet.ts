import { randomBytes, randomInt, randomUUID } from "node:crypto";
import { gzipSync } from "node:zlib";
import type { Page } from "playwright-core";
import { COUNTERS, emptyMeter, packMeter, type Meter } from "../../server/protocol/telemetry/meter.ts";
import { usesOf } from "../../server/readmodel/telemetry/lastHour.ts";

// Enlarges the demo's answers to those of 100,000 GPUs, and weighs them as the API sends them. Hashes and counters are
// random, so that they compress no better than real ones.

const GPU_COUNT = 100_000;
const MOST_PLEDGED_COUNT = 100;
const LISTS = /\/(lots|leases|nodes|bonds|alerts|deadlines|lot-values|invoices)$/;

type Fields = Record<string, unknown>;
const times = <T>(length: number, make: (id: number) => T) => Array.from({ length }, (_, at) => make(at + 1));

function copyOf(item: unknown, id: number): unknown {
  return JSON.parse(JSON.stringify(item), (key, value: unknown) => {
    if (typeof value !== "string") return value;
    if (["lotId", "leaseId", "nodeId"].includes(key)) return String(id);
    if (/^0x\w{64}$/.test(value)) return `0x${randomBytes(32).toString("hex")}`;
    return key.endsWith("Assets") && value.length > 8 ? value.slice(0, -8) + String(randomInt(1e7, 1e8)) : value;
  });
}

/** Serves a fleet of `lotCount` equal lots. The result fills with the bytes of each address that the page asks for. */
export async function enlarge(page: Page, lotCount: number): Promise<Map<string, number>> {
  const gpuCount = GPU_COUNT / lotCount;
  const meterOf = (hourCount: number): Meter => ({
    ...emptyMeter(BigInt(gpuCount)),
    ...Object.fromEntries(COUNTERS.map((name) => [name, BigInt(randomInt(gpuCount * hourCount * 3600))])),
    reportingCount: BigInt(gpuCount),
  });
  const grown = ({ pathname, searchParams, href }: URL, answer: Fields): string => {
    const count = href.includes("facilit") ? Math.min(lotCount, MOST_PLEDGED_COUNT) : lotCount;
    if (pathname === "/v1/last-hour") {
      const lots = times(count, (id) => ({
        lotId: String(id),
        modelName: "NVIDIA H100 80GB HBM3",
        gpuCount,
        isFrozen: false,
        evidenceClass: 1,
      }));
      const newest = new Map(lots.map(({ lotId }) => [lotId, meterOf(1)]));
      const uses = usesOf(lots, { newest, allocated: [] }, [], Number(searchParams.get("pageIndex")));
      return JSON.stringify({ ...answer, ...uses, trendBps: answer["trendBps"] });
    }
    const items = answer["items"] as unknown[];
    if (LISTS.test(pathname) && items.length > 0 && searchParams.get("limit") !== "1") {
      const all = (searchParams.has("lotId") ? 1 : count) * (pathname.endsWith("nodes") ? Math.ceil(gpuCount / 8) : 1);
      const after = Number(searchParams.get("after") ?? searchParams.get("before"));
      const last = Math.min(all, after + Number(searchParams.get("limit") ?? 50));
      answer["items"] = times(last - after, (id) => items[after + id - 1] ?? copyOf(items[0], after + id));
      answer["next"] = last < all ? String(last) : null;
    }
    return JSON.stringify(answer, (key, value: unknown) => {
      if (typeof value === "bigint") return String(value);
      if (key === "gpuCount") return typeof value === "number" ? gpuCount : String(GPU_COUNT);
      if (!Array.isArray(value) || value.length === 0) return value;
      if (key === "lotIds") return times(count, String);
      if (key === "meters") return times(count, (id) => packMeter(BigInt(id), 700n, meterOf(8760)));
      return ["lots", "sources"].includes(key) ? times(count, (id) => copyOf(value[0], id)) : (value as unknown[]);
    });
  };
  const weights = new Map<string, number>();
  await page.route(/\/v1\/(?!stream)/, async (route) => {
    const url = new URL(route.request().url());
    // Lot 1 stands for every lot, and the first page of a list for every page.
    const real = new URL(url.href.replace(/(?<=lots\/|lotId=)\d+/, "1"));
    if (LISTS.test(url.pathname) && url.searchParams.get("limit") !== "1")
      for (const name of ["after", "before"]) real.searchParams.delete(name);
    real.searchParams.delete("operator"); // The visitor owns the whole fleet.
    real.searchParams.delete("isCounted"); // All its lots count, so their ids have no gaps.
    const response = await route.fetch({ url: real.href });
    const text = await response.text();
    const contentType = response.headers()["content-type"] ?? "";
    const body = response.ok() && contentType.includes("/json") ? grown(url, JSON.parse(text) as Fields) : text;
    // Files must match their roots, so they are only weighed as if they had a line for each GPU.
    const weighed = contentType.includes("ndjson") ? body + times(gpuCount, () => randomUUID()).join() : body;
    weights.set(
      url.pathname + url.search + (route.request().postData() ?? ""),
      weighed.length < 1400 ? weighed.length : gzipSync(weighed, { level: 5 }).length,
    );
    await route.fulfill({ status: response.status(), contentType, body });
  });
  return weights;
}
