import { readFileSync } from "node:fs";

import { dealTemplate } from "../server/model/deal/template.ts";

// Deal files that do not say who pays the operating costs, for tests whose figures count on all of the rent.

const SLA = [
  { availabilityBps: 9_900, creditBps: 1_000 },
  { availabilityBps: 9_500, creditBps: 2_500 },
];

/** How the leases of version 0.3.0 differ from today's. */
const LEASES: Readonly<Record<string, object[]>> = {
  "crusoe-2023": [{ gpuHourRate: "2.10" }],
  ddtl: [{ rent: "275000000.00" }, { rent: "160000000.00" }, { rent: "215000000.00" }],
  "equipment-abs": Array<object>(4).fill({ tripleNet: false, sla: SLA }),
};

export function templateWithoutCosts(startOn: string) {
  const { operatingCosts: _, letting: __, ...file } = dealTemplate(startOn);
  return file;
}

/** A shipped deal with the leases, fees and covenants that it had in version 0.3.0. */
export function shippedWithoutCosts(name: string): Record<string, unknown> {
  const text = readFileSync(new URL(`../simulate/deals/${name}.json`, import.meta.url), "utf8");
  const { operatingCosts: _, ...file } = JSON.parse(text) as { operatingCosts?: object; leases?: object[] };
  if (name === "ddtl-floating") Reflect.deleteProperty(file, "minDscr");
  const leases = LEASES[name]?.map((change, index) => ({ ...file.leases![index], ...change }));
  return { ...file, ...(leases && { leases }) };
}
