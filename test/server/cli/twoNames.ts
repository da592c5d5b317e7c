import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import type { AttestingStage, StatedLot } from "./attestingStage.ts";

/** Two new GPUs, listed by their serials and by their UUIDs, and an auditor who sees both names. */
export function makeTwoNames(stage: AttestingStage) {
  const serials = stage.newList(2);
  const uuids = stage.listOf(serials.boards.map(({ name }) => `GPU-AAAAAAAA-1111-2222-3333-${name.slice(1)}`));
  const inventory = ({ lotId }: StatedLot, ...flags: string[]) => {
    const rows = serials.boards.map(({ name }, index) => `${name},${uuids.boards[index]!.name}\n`);
    writeFileSync(join(stage.world.folder, "both.csv"), `serial,uuid\n${rows.join("")}`);
    return stage.run("auditor", "inventory", "--lot", String(lotId), "--list", "both.csv", ...flags);
  };
  /** Attests the lot for a day, and lets that evidence expire. `meanwhile` runs while it is valid. */
  const lapse = async (lot: StatedLot, meanwhile?: () => Promise<unknown>) => {
    expect((await inventory(lot, "--valid-days", "1")).code).to.equal(0);
    await meanwhile?.();
    const { timestamp } = (await stage.world.provider.getBlock("latest"))!;
    await stage.world.provider.send("evm_setNextBlockTimestamp", [timestamp + 90_000]);
    await stage.register();
    expect(await stage.registry.evidenceClass(lot.lotId)).to.equal(0n);
  };
  return { serials, uuids, inventory, lapse };
}
