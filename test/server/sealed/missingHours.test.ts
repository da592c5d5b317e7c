import { expect } from "chai";

import type { HourProof } from "../../../server/schemas/compute/allocation.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { FLAG_SEALED } from "../../../server/protocol/telemetry/reading.ts";
import { FREE, LEASED, PLEDGED, hour } from "../../worlds/market.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";
import { startMetered, type Metered } from "../compute/metered.ts";

describe("a buyer of GPU-hours in a sealed lot", () => {
  let s: Metered;
  before(async () => {
    s = await startMetered(new Map([LEASED, PLEDGED, FREE].map((lotId) => [`lot ${lotId}`, keccakText("secret")])));
  });
  after(() => s.stop());

  it("proves its missing time from the published files, without a key", async () => {
    const seriesId = await s.issueHosted({ lotId: PLEDGED, firstDeviceIndex: 4, gpuCount: 4 });
    await s.reach(hour(-1));
    await send(s.marketOf(s.alice).allocate(await s.buy(s.alice, seriesId, 0, 2, 4), 4, SSH_KEY));
    await s.report(1, (_, deviceIndex) => (deviceIndex === 5 ? 1800 : deviceIndex === 7 ? undefined : 3600));
    const proof = await s.api.get<HourProof>(`/v1/compute/allocations/1/hours/${hour(0)}/proof`);
    const leaves = proof.leaves.map((leaf) => ({ ...leaf, words: leaf.words as [string, string, string, string] }));
    for (const { words } of leaves) expect(BigInt.asUintN(32, BigInt(words[3]) >> 128n)).to.equal(BigInt(FLAG_SEALED));
    await send(s.marketOf(s.alice).prove(1, proof.header, leaves));
    expect(await s.contracts.compute!.provenGpuSec(1, hour(0))).to.equal(5400n);
  });
});
