import { expect } from "chai";

import { accessKeyIn } from "../../../../server/actions/compute/accessKey.ts";
import { percentIn, powerPricesIn, priceIn } from "../../../../server/actions/compute/fields.ts";
import { hourIn } from "../../../../server/actions/quantities.ts";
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
    for (const [text, expected] of Object.entries(times)) expect(hourIn(text, nowAt), text).to.equal(at(expected));
  });

  it("no time that is unclear, impossible or inside an hour", () => {
    expect(() => hourIn("04/01/2027", 0n)).to.throw("Either number could be the month");
    expect(() => hourIn("2027-01-04 14:30", 0n)).to.throw("start of a UTC hour");
    for (const text of ["2027-02-30", "", "soon", "1969-12-31"])
      expect(() => hourIn(text, 0n), text).to.throw("Write it like");
    expect(() => hourIn("+3 weeks", 0n)).to.throw("hours or days");
  });

  it("prices in whole tokens, and none that the market could not hold", () => {
    for (const text of ["2.5", "2,50", "$2.50"]) expect(priceIn(text, USDC), text).to.equal(2_500_000n);
    for (const text of ["-1", "1e3", "0.0000001"])
      expect(() => priceIn(text, USDC), text).to.throw("not an amount of USDC");
    expect(() => priceIn("0", USDC)).to.throw("above 0");
    expect(() => priceIn("9".repeat(20), USDC)).to.throw("too large");
  });

  it("parts in per cent, and one or 24 power prices", () => {
    expect(["99.5", "10 %"].map((text) => percentIn(text, 0n, 10_000n))).to.deep.equal([9_950n, 1_000n]);
    expect(() => percentIn("5.01", 0n, 500n)).to.throw("from 0 to 5");
    for (const text of ["45.5", "45,50", Array(24).fill("45,5").join(";")])
      expect(powerPricesIn(text)).to.deep.equal(Array(24).fill(4_550n));
    expect(powerPricesIn(Array.from({ length: 24 }, (_, hour) => hour).join(", "))[23]).to.equal(2_300n);
    expect(() => powerPricesIn("45,120")).to.throw("one price, or 24");
  });

  it("one plain SSH key, without options and without a second line", () => {
    expect(accessKeyIn(`${SSH_KEY} bob@laptop\r\n`).key).to.equal(SSH_KEY);
    const others = [`command="id" ${SSH_KEY}`, `${SSH_KEY}\n${SSH_KEY}`, SSH_KEY.replace("ssh-ed25519", "ssh-rsa"), ""];
    for (const text of others) expect(accessKeyIn(text).key, text).to.equal(undefined);
  });
});
