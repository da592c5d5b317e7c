import { expect } from "chai";

import { sshKeyOf } from "../../../../server/cli/compute/accessKeys.ts";
import { hourIn, percentFrom, powerPricesIn, priceIn } from "../../../../server/cli/compute/input.ts";
import { SSH_KEY } from "./keys.ts";

const at = (text: string) => BigInt(Date.parse(text) / 1000);
const USDC = { symbol: "USDC", decimalCount: 6 };

describe("what `rackbond compute` reads", () => {
  it("a time as people write it", () => {
    const nowAt = at("2027-01-03T22:30Z");
    const times = {
      "2027-01-04": "2027-01-04T00:00Z",
      "4 Jan 2027 2:00 pm": "2027-01-04T14:00Z",
      "2027/1/4 09:00 +09:00": "2027-01-04T00:00Z",
      "13/01/2027": "2027-01-13T00:00Z",
      today: "2027-01-03T00:00Z",
      "Tomorrow 09:00": "2027-01-04T09:00Z",
      "tomorrow 03:00 +09:00": "2027-01-03T18:00Z",
      now: "2027-01-03T23:00Z",
      "+3h": "2027-01-04T02:00Z",
      "in 2 days": "2027-01-05T23:00Z",
    };
    for (const [text, expected] of Object.entries(times)) expect(hourIn(text)(nowAt), text).to.equal(at(expected));
  });

  it("no time that is unclear, impossible or inside an hour", () => {
    expect(() => hourIn("04/01/2027")).to.throw("Either number could be the month");
    expect(() => hourIn("2027-01-04 14:30")).to.throw("only full hours");
    for (const text of ["2027-02-30", "", "soon", "1969-12-31"])
      expect(() => hourIn(text), text).to.throw("Write it like");
    expect(() => hourIn("+3 weeks")).to.throw("hours or days");
  });

  it("prices in whole tokens, and none that the market could not hold", () => {
    expect(priceIn("--price", "2.5", USDC)).to.equal(2_500_000n);
    for (const text of ["2,50", "-1", "1e3", "0.0000001", "$2"])
      expect(() => priceIn("--price", text, USDC), text).to.throw("write USDC like 2.50");
    expect(() => priceIn("--price", "0", USDC)).to.throw("above 0");
    expect(() => priceIn("--price", "9".repeat(20), USDC)).to.throw("too large");
  });

  it("parts in per cent, and one or 24 power prices", () => {
    expect(["99.5", "10 %"].map(percentFrom(0, 100))).to.deep.equal([9_950n, 1_000n]);
    expect(() => percentFrom(0, 5)("5.01")).to.throw("from 0 to 5");
    expect(powerPricesIn("45.5")).to.deep.equal(Array(24).fill(4_550n));
    expect(powerPricesIn(Array.from({ length: 24 }, (_, hour) => hour).join(", "))[23]).to.equal(2_300n);
    expect(() => powerPricesIn("45,50")).to.throw("one price, or 24");
  });

  it("one plain SSH key, without options and without a second line", () => {
    expect(sshKeyOf(`${SSH_KEY} bob@laptop\r\n`)).to.equal(SSH_KEY);
    const others = [`command="id" ${SSH_KEY}`, `${SSH_KEY}\n${SSH_KEY}`, SSH_KEY.replace("ssh-ed25519", "ssh-rsa"), ""];
    for (const text of others) expect(sshKeyOf(text), text).to.equal(undefined);
  });
});
