import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { openClosing } from "../../../server/base/closing.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { saveDeclarations, type Declarations, type DeclaredHost } from "../../../server/monitor/declarations.ts";
import { pathIn, writeJson } from "../../../server/monitor/folder.ts";
import { connectLedger, startChainIn, type Ledger } from "../../../server/monitor/ledger.ts";
import { followHosts, hostsOfOldLots, liveLots } from "../../../server/monitor/lots.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { H100, uuidOf } from "../../worlds/monitor.ts";

// A monitor's chain without its services. Each test goes on from the one before.

const gpuOf = (index: number) => uuidOf(index).toUpperCase();
const FLEET = [0, 1, 2].map((index) => ({
  id: `h${index}`,
  hostname: `host-${index}`,
  model: H100,
  uuids: [gpuOf(index), gpuOf(100 + index)],
  seenWatts: 0,
}));

describe("a monitor's lots", function () {
  this.timeout(120_000);
  const closing = openClosing();
  const declared: Declarations = { terms: [], hosts: [], exclusions: [] };
  let ledger: Ledger;

  const declare = async (index: number, changes: Partial<DeclaredHost> = {}, inSec = 0) => {
    const { id, hostname: name, model, uuids } = FLEET[index]!;
    const at = (await ledger.headAt()) + inSec;
    const usual = { gpuCostCents: "3000000", commissioned: "2025-01-01", country: "US", watts: 700, loanId: "loan-1" };
    declared.hosts.push({ madeAt: at, fromAt: at, id, name, model, uuids, ...usual, ...changes });
    saveDeclarations(ledger.folder, declared);
  };
  const intoNextHour = async (sec = 120) => {
    await ledger.provider.send("evm_mine", [(Math.floor((await ledger.headAt()) / HOUR_SEC) + 1) * HOUR_SEC + sec]);
  };
  const lots = async () => {
    await followHosts(ledger);
    return (await liveLots(ledger)).map(({ lotId, lot, holder }) => {
      const loanId = declared.terms.find((one) => one.holder === holder)?.loanId;
      return `${lotId}: ${lot.gpuCount} for ${Number(lot.costAssets) / 1e6} to ${loanId}`;
    });
  };

  before(async () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-lots-"));
    closing.add(() => rmSync(folder, { recursive: true }));
    mkdirSync(pathIn(folder, "record"));
    writeFileSync(pathIn(folder, "secret"), "7".repeat(64), { mode: 0o600 });
    writeJson(pathIn(folder, "fleet"), FLEET);
    const { url } = await startChainIn(pathIn(folder, "record"), closing, () => undefined);
    ledger = await connectLedger(folder, url, closing, () => undefined);
    for (const loanId of ["loan-1", "loan-2"])
      declared.terms.push({ madeAt: 0, fromAt: 0, loanId, holder: ledger.keys.holderOf(loanId).address });
    await intoNextHour();
  });
  after(() => closing.close());

  it("hold all hosts of a model at the sum of their costs, and stay for a correction or a replacement", async () => {
    await declare(0);
    await declare(1, { gpuCostCents: "2500000", commissioned: "2025-04-01" });
    expect(await lots()).to.deep.equal(["1: 4 for 110000 to loan-1"]);
    await declare(1, { gpuCostCents: "2600000", uuids: [gpuOf(1), gpuOf(200)] });
    expect(await lots()).to.deep.equal(["1: 4 for 110000 to loan-1"]);
  });

  it("give the hosts' history to a folder without declarations", async () => {
    const history = (await hostsOfOldLots(ledger)).filter(({ id }) => id === "h1");
    expect(history.map(({ loanId, gpuCostCents, uuids }) => [loanId, gpuCostCents, uuids[1]])).to.deep.equal([
      [undefined, "2750000", gpuOf(101)],
      ["loan-1", "2750000", gpuOf(101)],
      ["loan-1", "2750000", gpuOf(200)],
    ]);
  });

  it("take in a purchase once the chain has reached its hour, but never across an hour's end", async () => {
    await declare(2, {}, HOUR_SEC);
    expect(await lots()).to.deep.equal(["1: 4 for 110000 to loan-1"]);
    await intoNextHour(HOUR_SEC - 4);
    expect(await lots()).to.deep.equal(["1: 4 for 110000 to loan-1"]);
    await intoNextHour();
    expect(await lots()).to.deep.equal(["2: 6 for 172000 to loan-1"]);
  });

  it("move a host to another lender, although the work is broken off after every transaction", async () => {
    await declare(0, { loanId: "loan-2" });
    const broadcast = ledger.provider.broadcastTransaction.bind(ledger.provider);
    ledger.provider.broadcastTransaction = async (signed) => {
      await send(broadcast(signed));
      throw new Error("killed");
    };
    let killCount = 0;
    while (killCount < 20 && (await followHosts(ledger).catch(messageOf)) === "killed") killCount++;
    // Two end the old lot, one pays the new holder's gas, and four make each new lot.
    expect(killCount).to.equal(11);
    expect(await lots()).to.deep.equal(["3: 2 for 60000 to loan-2", "4: 4 for 112000 to loan-1"]);
  });
});
