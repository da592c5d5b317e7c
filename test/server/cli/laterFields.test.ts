import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id } from "ethers";

import { buildApp } from "../../../server/api/app.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { readJsonFile } from "../../../server/base/jsonFile.ts";
import { namedContracts } from "../../../server/cli/govern/names.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { parseDeployment, type Deployment } from "../../../server/protocol/deployment.ts";
import { FEED_FIGURES } from "../../../server/protocol/telemetry/feed.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";
import { sampleSources } from "../api/sample.ts";
import { testConfig } from "../testConfig.ts";

/** The same JSON with one more field in each of its objects. */
function withLaterFields<T>(json: T): T {
  const add = (_name: string, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value) ? { ...value, later: [{ at: 1 }] } : value;
  return JSON.parse(JSON.stringify(json), add) as T;
}

describe("a deployment file with the fields of a later version", function () {
  this.timeout(120_000);
  let site: Awaited<ReturnType<typeof startDeployed>>;
  let full: Deployment;

  before(async () => {
    site = await startDeployed();
    const address = site.deployment.addresses.asset;
    const tokens = { loanToken: address, collateralToken: address, oracle: address, irm: address };
    const markets = [{ id: `0x${"11".repeat(32)}`, ...tokens, lltv: "1" }];
    full = withLaterFields({
      ...site.deployment,
      facilities: [{ address, classTokens: [], prices: [], markets }],
      indexFeeds: [{ model: "H100", address }],
      figureFeeds: [{ lotId: "1", figure: FEED_FIGURES[0], minHourCount: 1, address }],
      replacedFaults: [{ address, untilBlock: 1 }],
      vaults: [{ code: "JPY", address, asset: address, assetDecimalCount: 6, startBlock: 1 }],
      identities: [{ lotId: "1", devices: [{ name: "GPU", nodeId: "1" }] }],
    });
  });
  after(() => site.stop());

  it("is read whole, and its unknown entries are not taken for contracts", () => {
    expect(parseDeployment(structuredClone(full))).to.deep.equal(full);
    expect(namedContracts(full).map(({ name }) => name)).to.not.include("later");
  });

  it("is served whole, without the identities", async () => {
    const { identities: _, ...shown } = full;
    const app = await buildApp({ config: testConfig(), sources: sampleSources({ deployment: () => shown }) });
    const answer = await app.inject("/v1/deployment").finally(() => app.close());
    expect(answer.json()).to.deep.equal(shown);
  });

  it("keeps them when a command adds to it, and serves the exit", async () => {
    const before = withLaterFields(site.deployment);
    const file = join(site.folder, "deployment.json");
    writeFileSync(file, JSON.stringify(before));
    const { admin } = site.cast;
    const { registry } = contractsAt(before.addresses, admin.connect(site.provider));
    await send(registry.addModel("H100", 700));
    await send(registry.registerSite("0x5553", id("Texas")));
    await send(registry.registerLot(1, id("H100"), 8, 1, 1, id("root")));
    const variables = {
      RACKBOND_DEPLOYMENT: file,
      RACKBOND_RPC_URL: site.chain.url,
      RACKBOND_GAS_KEY: `plain:${admin.privateKey}`,
    };
    for (const args of [
      ["deploy", "adapter", "--lot", "1", "--figure", "pue"],
      ["exit", "show", "--account", admin.address],
    ]) {
      const { code, said } = await runHere(site.folder, variables, args);
      expect(code, said).to.equal(0);
    }
    const after = readJsonFile(file) as Deployment;
    expect(after.figureFeeds).to.have.length(1);
    expect(after).to.deep.equal({ ...before, figureFeeds: after.figureFeeds });
  });

  it("is refused with the name of a required field that is misspelt", () => {
    const { registry, ...others } = full.addresses;
    const { startBlock, ...rest } = full;
    const faultOf = (json: object) => {
      try {
        return parseDeployment(json);
      } catch (error) {
        return messageOf(error);
      }
    };
    expect(faultOf({ ...rest, startblock: startBlock })).to.match(/Deployment_Malformed.*required.* startBlock/);
    expect(faultOf({ ...full, addresses: { ...others, regsitry: registry } })).to.match(
      /\/addresses.*required.* registry/,
    );
  });
});
