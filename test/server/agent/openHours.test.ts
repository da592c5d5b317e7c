import { expect } from "chai";

import { openHours, type OpenHours, type OpenHoursOptions } from "../../../server/agent/openHours.ts";

const HOUR = 490_000n;
const START_MS = Number(HOUR) * 3_600_000;
/** A time as minutes and seconds after the first hour began. */
const at = (minutes: number, seconds = 0) => START_MS + minutes * 60_000 + seconds * 1000;

describe("open hours of a gateway", () => {
  const open = (options: Partial<OpenHoursOptions> = {}) =>
    openHours({
      hostnames: ["a", "b"],
      before: new Map(),
      startMs: at(0),
      closeDelaySec: 60,
      maxDelaySec: 72 * 3600,
      ...options,
    });
  const send = (hours: OpenHours, hostname: string, atMs: number, nowMs = atMs) => {
    hours.heard(nowMs);
    hours.saw(hostname, BigInt(atMs), nowMs);
  };
  const due = (hours: OpenHours, nowMs: number) =>
    Object.fromEntries([...hours.due(nowMs)].map(([hostname, epoch]) => [hostname, Number(epoch - HOUR)]));

  it("are closed together 25 s after every host sent something newer", () => {
    const hours = open();
    for (const host of ["a", "b"]) send(hours, host, at(59, 50));
    send(hours, "a", at(60, 5));
    expect(due(hours, at(60, 31))).to.deep.equal({});
    send(hours, "b", at(60, 10));
    expect(due(hours, at(60, 34))).to.deep.equal({});
    expect(due(hours, at(60, 35))).to.deep.equal({ a: 0, b: 0 });
  });

  it("are closed in time for the report, though a host is silent, or Prometheus is", () => {
    const hours = open();
    send(hours, "b", at(20));
    expect(due(hours, at(68, 59))).to.deep.equal({});
    expect(due(hours, at(69))).to.deep.equal({ b: 0 });
    hours.closed(hours.due(at(69)), at(69));
    expect(due(hours, at(130))).to.deep.equal({});
  });

  it("wait for a host whose samples are minutes late, and the others do not", () => {
    const hours = open();
    for (const host of ["a", "b"]) send(hours, host, at(55));
    send(hours, "a", at(60, 5));
    expect(due(hours, at(61))).to.deep.equal({ a: 0 });
    hours.closed(hours.due(at(61)), at(61));
    send(hours, "b", at(59), at(66));
    expect(due(hours, at(67))).to.deep.equal({});
    send(hours, "b", at(60, 5), at(67));
    expect(due(hours, at(67, 25))).to.deep.equal({ b: 0 });
  });

  it("are closed in time although another late host has just been closed", () => {
    const hours = open();
    for (const host of ["a", "b"]) send(hours, host, at(50));
    send(hours, "a", at(60, 5), at(68, 20));
    hours.closed(hours.due(at(68, 45)), at(68, 45));
    expect(due(hours, at(69))).to.deep.equal({ b: 0 });
  });

  it("are closed one after the other while Prometheus sends what it has kept, and other hosts do not wait", () => {
    const hours = open();
    for (let minute = 0; minute < 184; minute++) {
      send(hours, "b", at(minute));
      hours.closed(hours.due(at(minute)), at(minute));
    }
    send(hours, "a", at(10), at(184));
    send(hours, "a", at(70), at(184, 20));
    expect(due(hours, at(184, 40)), "the first hour may not be complete").to.deep.equal({});
    send(hours, "a", at(130), at(184, 40));
    expect(due(hours, at(185, 4))).to.deep.equal({});
    expect(due(hours, at(185, 5))).to.deep.equal({ a: 1 });
    hours.closed(new Map([["a", HOUR + 1n]]), at(185, 5));
    send(hours, "a", at(185), at(185, 6));
    expect(due(hours, at(185, 31))).to.deep.equal({ a: 2 });
  });

  it("wait after a start until Prometheus is back, and 15 minutes more for a host that stays silent", () => {
    const before = new Map(["a", "b"].map((hostname) => [hostname, new Set([HOUR])]));
    const hours = open({ before, startMs: at(200) });
    expect(due(hours, at(240, 59))).to.deep.equal({});
    send(hours, "a", at(30), at(250));
    send(hours, "a", at(250), at(250, 1));
    expect(due(hours, at(250, 25))).to.deep.equal({});
    expect(due(hours, at(250, 26))).to.deep.equal({ a: 0 });
    hours.closed(hours.due(at(250, 26)), at(250, 26));
    for (let minute = 251; minute < 265; minute++) send(hours, "a", at(minute));
    expect(due(hours, at(264, 59))).to.deep.equal({});
    expect(due(hours, at(265))).to.deep.equal({ b: 0 });
  });

  it("are closed in time after a short stop across their end", () => {
    const hours = open({ before: new Map([["a", new Set([HOUR])]]), startMs: at(68, 50) });
    expect(due(hours, at(69, 14))).to.deep.equal({});
    expect(due(hours, at(69, 15))).to.deep.equal({ a: 0 });
  });

  it("are closed before the oracles stop accepting them", () => {
    const hours = open({ before: new Map([["a", new Set([HOUR])]]), startMs: at(200), maxDelaySec: 7200 * 3 });
    expect(due(hours, at(60 + 349, 59))).to.deep.equal({});
    expect(due(hours, at(60 + 350))).to.deep.equal({ a: 0 });
    expect([hours.isAccepted(BigInt(at(60)), at(420)), hours.isAccepted(BigInt(at(60)), at(420, 1))]).to.deep.equal([
      true,
      false,
    ]);
  });
});
