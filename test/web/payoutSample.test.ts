import { setImmediate as settled } from "node:timers/promises";

import { expect } from "chai";

import { drawSample, type DrawnHour, type LotSpan } from "../../server/audit/sample.ts";
import type { CheckedHour, HourSources } from "../../server/audit/sampleCheck.ts";
import { mounted, replaceModules } from "./hooks.ts";

interface Sample {
  totalCount: bigint;
  seed: string | undefined;
  drawnCount: number;
  hours: CheckedHour[];
  isRunning: boolean;
  provenCount: number;
  broken: CheckedHour[];
  draw: () => void;
}

class ApiProblem extends Error {
  status = 404;
}

const SPANS: LotSpan[] = [
  { lotId: 1n, gpuCount: 8n, fromEpoch: 10n, toEpoch: 19n },
  { lotId: 2n, gpuCount: 2n, fromEpoch: 10n, toEpoch: 10n },
];

describe("portal: the sample of a payout's hours", () => {
  let useSample: (spans: LotSpan[]) => Sample;
  let spansOf: (sources: object[]) => LotSpan[];
  let search: string;
  let resultOf: (hour: DrawnHour, sources: HourSources) => Promise<string> | string;
  let answerOf: (path: string, asked?: { params: object }) => unknown;

  before(async () => {
    const replaced = replaceModules({
      wouter: { useSearchParams: () => [new URLSearchParams(search)] },
      "/api.tsx": {
        ApiProblem,
        fetchAnswer: (...asked: Parameters<typeof answerOf>) => Promise.resolve().then(() => answerOf(...asked)),
        askFile: undefined,
      },
      "/sampleCheck.ts": {
        checkHour: async (hour: DrawnHour, sources: HourSources) => ({
          ...hour,
          result: await resultOf(hour, sources),
        }),
      },
    });
    const loading = import(import.meta.resolve("../../web/pages/audit/payout/useSample.ts"));
    ({ useSample, spansOf } = (await loading.finally(() => replaced.deregister())) as {
      useSample: typeof useSample;
      spansOf: typeof spansOf;
    });
  });
  beforeEach(() => {
    [search, resultOf] = ["", () => "proven"];
  });

  async function drawn(spans = SPANS) {
    const { now } = mounted(() => useSample(spans));
    now().draw();
    await settled();
    return now;
  }

  it("is drawn from all hours of each rent, by lot and time, without the hour that begins at its end", () => {
    const rentOf = (lotId: bigint, fromHour: bigint, gpuCount = 8n) => ({
      invoice: { terms: { lotId }, gpuCount, rent: { fromAt: fromHour * 3_600n, untilAt: (fromHour + 10n) * 3_600n } },
    });
    const others = [{}, { invoice: { gpuCount: 8n } }, rentOf(3n, 10n, 0n)];
    expect(spansOf([rentOf(2n, 10n), rentOf(1n, 20n), rentOf(1n, 10n), ...others])).to.deep.equal([
      SPANS[0],
      { ...SPANS[0], fromEpoch: 20n, toEpoch: 29n },
      { ...SPANS[0], lotId: 2n },
    ]);
  });

  it("counts only a proof of a reading or of its absence as proven, and names each broken hour", async () => {
    // A draw that repeats an hour is skipped, so only the order of the hours is the same for every seed.
    const results = ["open", "broken", "absent"];
    resultOf = () => results.shift() ?? "proven";
    const sample = (await drawn())();
    expect(sample).to.include({ totalCount: 82n, drawnCount: 30, provenCount: 28, isRunning: false });
    expect(sample.broken).to.deep.equal([sample.hours[1]]);
  });

  it("has all hours if there are fewer than thirty", async () => {
    expect((await drawn(SPANS.slice(1)))()).to.include({ drawnCount: 2, provenCount: 2, isRunning: false });
  });

  it("runs until its last hour is checked, takes no second draw meanwhile, and keeps the order of the draws", async () => {
    const slow = Promise.withResolvers<string>();
    resultOf = ({ drawIndex }) => (drawIndex === 1 ? slow.promise : "proven");
    const now = await drawn();
    const { seed } = now();
    now().draw();
    expect(now()).to.include({ seed, isRunning: true, provenCount: 29 });
    slow.resolve("proven");
    await settled();
    expect(now().hours).to.deep.equal(drawSample(SPANS, seed!, 30).map((hour) => ({ ...hour, result: "proven" })));
  });

  it("takes the address's seed only for the first draw, and forgets that draw's results at the next", async () => {
    search = "seed=audit-1";
    const now = await drawn();
    expect(now().seed).to.equal("audit-1");
    now().draw();
    expect(now()).to.include({ isRunning: true, provenCount: 0 });
    expect(now().seed).to.not.equal("audit-1");
  });

  it("has a new seed each time if the address has none, or a malformed one", async () => {
    for (search of ["", "seed=a b"]) expect((await drawn())().seed).to.not.equal((await drawn())().seed);
  });

  describe("asks the API", () => {
    const HOUR = { epoch: 7n, lotId: 2n, deviceIndex: 5 } as DrawnHour;
    let sources: HourSources;
    beforeEach(async () => {
      resultOf = (_, given) => {
        sources = given;
        return "open";
      };
      await drawn();
    });

    it("for the drawn GPU and hour", async () => {
      answerOf = (path, asked) => [path.split("/").at(-1), asked!.params];
      const params = { epoch: "7", lotId: "2", deviceIndex: "5" };
      expect([await sources.proof(HOUR), await sources.absence(HOUR)]).to.deep.equal([
        ["proof", params],
        ["absence", params],
      ]);
    });

    it("and takes only a 404 for a missing proof", async () => {
      const outcomeAt = (status: number) => {
        answerOf = () => Promise.reject(Object.assign(new ApiProblem(), { status }));
        return sources.proof(HOUR).catch(() => "failed");
      };
      expect([await outcomeAt(404), await outcomeAt(500)]).to.deep.equal([undefined, "failed"]);
    });

    it("whether the drawn hour's report is the one that a proof names", async () => {
      const standingOf = async (changes: object, epoch = "7") => {
        const detail = { state: "Final", reportHash: "a", report: { devicesReportingCount: "1" }, ...changes };
        answerOf = (_, asked) => ("epoch" in asked!.params && asked!.params.epoch === epoch ? detail : undefined);
        return (await sources.report(HOUR, { epoch: "8", reportHash: "a" } as never)).standing;
      };
      expect([await standingOf({}), await standingOf({ state: "Submitted" })]).to.deep.equal(["Final", "Submitted"]);
      expect([await standingOf({ reportHash: "b" }), await standingOf({ report: null })]).to.deep.equal([null, null]);
      expect(await standingOf({}, "8")).to.equal(undefined);
    });
  });
});
