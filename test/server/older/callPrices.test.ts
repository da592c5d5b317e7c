import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { writeDeployment } from "../../../server/cli/deploy/system.ts";
import { governanceOf } from "../../../server/cli/govern/authority.ts";
import { writeSafeFile } from "../../../server/cli/govern/safeFile.ts";
import { buildSystem } from "../../../server/deploy/deploy.ts";
import { creationOf } from "../../../server/model/deal/creation.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { facilityTermsOf } from "../../../server/model/dealTerms.ts";
import * as deploying from "../../worlds/deploying.ts";
import { olderBuilder } from "../../worlds/older.ts";

const { AUDITOR, DEPLOYER, GENESIS_AT, ORACLES } = deploying;

describe("a table of call prices on the contracts of 0.9.0", () => {
  let stage: deploying.DeployStage;
  before(async () => {
    stage = await deploying.startDeployStage();
    await stage.fund(DEPLOYER.address, 100n);
  });
  after(() => stage.stop());

  it("is refused by `facility` and by `govern`, which send and write nothing", async () => {
    const { folder, provider } = stage;
    const addresses = await buildSystem(await olderBuilder(DEPLOYER.connect(provider)), {
      auditor: AUDITOR,
      oracles: ORACLES.map(({ address }) => address),
      startEpoch: BigInt(GENESIS_AT / 3600 + 1),
    });
    const deployment = {
      id: randomUUID(),
      chainId: 31337,
      startBlock: 1,
      addresses,
      facilities: [],
      indexFeeds: [],
      identities: [],
    };
    writeDeployment(join(folder, "deployment.json"), deployment);
    const [args, path] = [deploying.facilityArgs(folder, "2026-03-01"), join(folder, "deal.json")];
    const file = { ...(JSON.parse(readFileSync(path, "utf8")) as object), callPricesBps: [12_000] };
    writeFileSync(path, JSON.stringify(file));
    const deal = parseDeal("deal", file).content;
    const terms = facilityTermsOf(deal, [AUDITOR, AUDITOR]);
    const data = creationOf({ deal, terms, addresses, sponsor: AUDITOR, raiseUntilAt: GENESIS_AT + 86_400 });
    const [governance, call] = [await governanceOf(deployment, provider), { to: addresses.facilities, data }];
    await writeSafeFile(join(folder, "safe.json"), governance, DEPLOYER.address, call, { calls: [], warnings: [] });

    const [block, names] = [await provider.getBlockNumber(), readdirSync(folder)];
    for (const line of [args, ["govern", "send", "safe.json"]])
      expect((await stage.run([...line, "--json"])).said).to.contain("take no table of call prices");
    expect([await provider.getBlockNumber(), readdirSync(folder)]).to.deep.equal([block, names]);
  });
});
