import { expect } from "chai";

import { curvePointsIn } from "../../../../server/actions/staff/curve.ts";
import { readInventory } from "../../../../server/audit/inventory.ts";
import { readPrices } from "../../../../server/model/power/prices.ts";
import { Records } from "../../../../server/protocol/files/records.ts";
import { WATTS } from "../../../../server/protocol/files/units.ts";
import { parseExposition } from "../../../../server/protocol/telemetry/exposition.ts";

const LONG = `1${" ".repeat(60_000)}x1`;
const recordsOf = (text: string) => new Records(Buffer.from(text), { a: [] });

describe("a very long cell", () => {
  for (const [what, read, message] of [
    ["a date", () => recordsOf(`a\n${LONG}`).moments("a"), "too long for a number or a time"],
    ["a number", () => recordsOf(`a\n${LONG}`).numbers("a"), "too long for a number or a time"],
    ["a unit", () => recordsOf(`a (${LONG})\n1`).numbers("a", WATTS), "is unknown"],
    ["an hour of power", () => readPrices(Buffer.from(`hour,power\n${LONG},1`), 1), "too long"],
    ["a serial", () => readInventory(Buffer.from(`serial\n${LONG}`)), "nor a serial"],
    ["a curve", () => curvePointsIn(LONG), "Config_"],
    ["a sample", () => parseExposition(`a ${"1".repeat(16_000)}x\n`), "Exposition_"],
  ] as const)
    it(`is refused at once as ${what}`, () => {
      const before = process.cpuUsage();
      // A line of metrics is limited to 16 kB, so it takes many to show.
      for (let round = 0; round < (what === "a sample" ? 30 : 1); round++) expect(read).to.throw(message);
      expect(process.cpuUsage(before).user / 1e6, "seconds of processor time").to.be.below(2);
    });
});
