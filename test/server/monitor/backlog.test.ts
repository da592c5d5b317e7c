import { expect } from "chai";

import { storedHours } from "../../../server/monitor/history.ts";
import { batchEndOf } from "../../../server/monitor/hours.ts";
import { requireTimely } from "../../../server/monitor/overdue.ts";

const at = (time: string) => Date.parse(`2026-${time}Z`) / 1000;
const epoch = (time: string) => BigInt(at(time) / 3600);

describe("a monitor's backlog", () => {
  it("begins with what Prometheus has, up to 31 whole days, and by default not with less than a day", async () => {
    const startOf = async (oldest: string, dayCount?: number) => {
      const oldestAt = (fromSec: number) => Promise.resolve(Math.max(fromSec, at(oldest)));
      const { fromAt, untilAt } = await storedHours({ oldestAt }, at("04-01T10:20"), dayCount);
      expect(untilAt).to.equal(at("04-01T10:00"));
      return fromAt;
    };
    expect(await startOf("01-01T00:00")).to.equal(at("03-01T00:00"));
    expect(await startOf("03-31T10:00")).to.equal(at("03-31T10:00"));
    expect(await startOf("03-31T11:00")).to.equal(at("04-01T10:00"));
    expect(await startOf("03-31T11:00", 7)).to.equal(at("03-31T11:00"));
    expect(await startOf("01-01T00:00", 7)).to.equal(at("03-25T00:00"));
    expect(await startOf("01-01T00:00", 0)).to.equal(at("04-01T10:00"));
  });

  it("is filed in batches that end with the day, with the due hour, or before the hosts change", () => {
    const endOf = (first: string, ...changes: string[]) =>
      batchEndOf(epoch(first), epoch("02-03T08:00"), changes.map(at));
    expect(endOf("01-31T00:00")).to.equal(epoch("01-31T23:00"));
    expect(endOf("01-31T23:00")).to.equal(epoch("01-31T23:00"));
    expect(endOf("02-03T00:00")).to.equal(epoch("02-03T08:00"));
    expect(endOf("01-31T05:00", "01-31T05:59", "01-31T09:30")).to.equal(epoch("01-31T08:00"));
    expect(endOf("01-31T05:00", "01-31T06:00")).to.equal(epoch("01-31T05:00"));
  });

  it("fails /ready from its second hour on, with the reason", () => {
    const open = epoch("02-03T08:00");
    expect(() => requireTimely(open, open, "a site is late")).not.to.throw();
    expect(() => requireTimely(open, open + 1n, "no space left")).to.throw(/2026-02-03 08:00 UTC.*no space left/);
  });
});
