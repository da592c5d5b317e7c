import { expect } from "chai";

import { freePort } from "../../../server/base/freePort.ts";
import { buildKeeperListener } from "../../../server/api/keeperListener.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { checkNetwork } from "../../../server/status/checks.ts";
import { openCheckedNetwork, type CheckedNetwork } from "../../worlds/checkedNetwork.ts";
import { startMarket } from "../../worlds/market.ts";
import { testConfig } from "../testConfig.ts";

describe("the check that a keeper serves each facility", () => {
  let world: Awaited<ReturnType<typeof startMarket>>;
  let network: CheckedNetwork;
  before(async () => (world = await startMarket()));
  after(() => world.stop());
  beforeEach(async () => (network = await openCheckedNetwork(world)));
  afterEach(() => network.close());

  const withoutIt = { deployment: () => ({ ...world.deployment, facilities: [] }) };
  const check = async (...portal: Parameters<CheckedNetwork["openPortal"]>) => {
    const { lines } = await checkNetwork({ api: await network.openPortal(...portal), rpc: world.rpcUrl });
    return lines.flatMap(({ subject, state, text }) => (subject === "Keeper" ? `${state} ${text}` : [])).join("\n");
  };
  const unserved = () => `fail no keeper serves the facility ${world.facility}, so its payment dates do not run`;

  it("names a paying facility that the keeper lacks, also if the portal's file lacks it too", async () => {
    network.keeperProbe.facilities = [];
    expect(await check(withoutIt)).to.equal(unserved());
  });

  it("passes a keeper that has it among many", async () => {
    network.keeperProbe.facilities = [...Array<string>(200).fill(world.alice.address), world.facility];
    expect(await check()).to.equal("ok runs 9.9.9, and finishes its turns");
  });

  it("asks several keepers, and does not blame the one that runs for the one that is silent", async () => {
    network.keeperProbe.facilities = [];
    const probe = () => ({ ...network.keeperProbe, facilities: [world.facility] });
    const second = buildKeeperListener({ config: testConfig(), probe } as never);
    const keeperUrl = `${network.keeperUrl},${await second.listen({ host: "127.0.0.1", port: 0 })}`;
    expect(await check({}, { keeperUrl }).finally(() => second.close())).to.match(/^ok keeper 1 .*\nok keeper 2 .*$/);
    expect(await check({}, { keeperUrl: `${network.keeperUrl},http://127.0.0.1:${await freePort()}` })).to.match(
      /^fail keeper 2 does not answer.*\nwarn not checked whether.*$/,
    );
  });

  it("counts only the facilities of a file where anybody may create one", async () => {
    const { authority, facilities } = world.as(world.cast.admin);
    const { selector } = facilities.interface.getFunction("createWithOwnership");
    await send(authority.setTargetFunctionRole(facilities, [selector], await authority.PUBLIC_ROLE()));
    network.keeperProbe.facilities = [];
    expect(await check(withoutIt)).to.match(/^ok /);
    expect(await check()).to.equal(unserved());
  });
});
