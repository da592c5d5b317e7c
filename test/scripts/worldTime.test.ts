import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";

import { startClock } from "../../world/clock.ts";
import { readOptions } from "../../world/options.ts";
import { paymentAt, takeTimeline, timelineUntil } from "../../world/timeline.ts";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";

const at = (text: string) => Date.parse(`${text}Z`) / 1000;

describe("the time of the main job", () => {
  describe("the options", () => {
    for (const [args, followsWallClock, hasDemo] of [
      ["", true, true],
      ["--no-demo", true, false],
      ["--factor 0", false, true],
      ["--once", false, false],
      ["--once --demo", false, true],
    ] as const)
      it(`of "${args}" follow the wall clock: ${followsWallClock}, have the demo: ${hasDemo}`, () => {
        expect(readOptions(args.split(" ").filter(Boolean))).to.include({ followsWallClock, hasDemo });
      });
  });

  describe("the live hours", () => {
    for (const [args, liveHours] of [
      ["", 24],
      ["--live-hours 0", 0],
      ["--factor 0", undefined],
      ["--once", undefined],
      ["--once --live-hours 48", 48],
    ] as const)
      it(`of "${args}" are ${liveHours ?? "all"}`, () => {
        expect(readOptions(args.split(" ").filter(Boolean)).liveHours).to.equal(liveHours);
      });
  });

  describe("the timeline", () => {
    it("has as many payment dates behind it as --history says", () => {
      const { historyMonths } = readOptions(["--history", "3"]);
      expect(timelineUntil(at("2026-12-25T18:00"), historyMonths).firstPaymentAt).to.equal(at("2026-10-25T00:00"));
    });

    it("has exactly so many behind it on every day of four years, also just after midnight", () => {
      for (let nowAt = at("2027-01-01T00:10"); nowAt < at("2031-01-01T00:00"); nowAt += DAY_SEC) {
        for (const monthCount of [2, 8]) {
          const timeline = timelineUntil(nowAt, monthCount);
          expect(paymentAt(timeline, monthCount - 1)).to.be.at.most(nowAt - HOUR_SEC);
          expect(paymentAt(timeline, monthCount)).to.be.above(nowAt - HOUR_SEC);
        }
      }
    });

    it("has its first payment date behind it at any time of four years, and at most 41 days", () => {
      for (let nowAt = at("2026-03-01T00:10"); nowAt < at("2030-03-01T00:00"); nowAt += 19 * HOUR_SEC) {
        const { startAt, firstPaymentAt } = timelineUntil(nowAt);
        expect(nowAt - firstPaymentAt).to.be.at.least(HOUR_SEC);
        expect(nowAt - startAt).to.be.below(41 * DAY_SEC);
        expect(new Date(firstPaymentAt * 1000).getUTCDate()).to.be.at.most(28);
      }
    });

    it("stays that of the folder's first start, also for a folder of an older version", () => {
      const [folder, older] = [0, 1].map(() => mkdtempSync(join(tmpdir(), "rackbond-timeline-"))) as [string, string];
      try {
        expect(takeTimeline(folder, at("2026-12-25T18:00")).startAt).to.equal(at("2026-11-23T00:00"));
        for (const nowAt of [at("2027-06-01T00:00"), undefined])
          expect(takeTimeline(folder, nowAt).startAt).to.equal(at("2026-11-23T00:00"));
        writeFileSync(join(older, "world.json"), "{}");
        expect(takeTimeline(older, at("2026-12-25T18:00")).firstPaymentAt).to.equal(at("2026-02-03T00:00"));
      } finally {
        for (const one of [folder, older]) rmSync(one, { recursive: true });
      }
    });
  });

  describe("the clock", () => {
    const isDue = (end: string, wall: string) => startClock(0, () => at(wall)).isDue(at(end));

    it("waits three minutes for agents, and at midnight until the day can be closed", () => {
      expect(["10:02:59", "10:03"].map((time) => isDue("2026-05-01T10:00", `2026-05-01T${time}`))).to.eql([
        false,
        true,
      ]);
      expect(["00:29:59", "00:30"].map((time) => isDue("2026-05-01T00:00", `2026-05-01T${time}`))).to.eql([
        false,
        true,
      ]);
    });

    it("skips ahead and never back, and is still ahead at the next start", () => {
      const wallAt = () => at("2026-05-01T10:20");
      const clock = startClock(wallAt(), wallAt);
      clock.skipTo(at("2026-05-01T12:00"));
      clock.skipTo(at("2026-05-01T11:00"));
      expect(clock.nowAt()).to.equal(at("2026-05-01T12:03"));
      expect(clock.describe(0, at("2026-05-01T12:00")).pace).to.equal("Racing");
      expect(clock.describe(0, at("2026-05-01T13:00"))).to.include({ pace: "Steady", aheadSec: 103 * 60 });
      expect(startClock(clock.nowAt(), wallAt).nowAt()).to.equal(clock.nowAt());
    });
  });
});
