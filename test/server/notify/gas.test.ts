import { expect } from "chai";
import { Wallet, formatEther } from "ethers";

import { readGasCosts } from "../../../server/chain/gasRunway.ts";
import { readNotifySettings } from "../../../server/notify/settings.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import { openCheckedNetwork, type CheckedNetwork } from "../../worlds/checkedNetwork.ts";
import { startDeployed } from "../../worlds/deployed.ts";
import { openDoubles } from "./doubles.ts";

describe("notices about gas keys", () => {
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let network: CheckedNetwork;
  let doubles: ReturnType<typeof openDoubles>;
  before(async () => {
    doubles = openDoubles();
    world = await startDeployed();
    network = await openCheckedNetwork(world);
  });
  after(async () => {
    doubles.close();
    await network.close();
    await world.stop();
  });

  const watching = (given: object, nowMs = Date.now) => {
    const recipients = [{ webhook: "https://pager.example.org", secretFile: "secret" }];
    const { watched } = readNotifySettings(
      doubles.write("notify.json", { rpc: world.chain.url, recipients, ...given }),
    );
    const check = startWatch(watched, 1, nowMs);
    return async () =>
      [...(await check()).bySource.values()]
        .flat()
        .map(({ severity, subject, text }) => `${severity} ${subject} ${text}`);
  };

  it("come days ahead for the cards' keys, the keeper's and named ones, and end with new money", async () => {
    const [{ gasAddress }, keeper, named] = [
      network.firms[1]!,
      world.cast.keeper.address,
      Wallet.createRandom().address,
    ];
    const { priceWei } = await readGasCosts(world.provider);
    await network.setBalance(gasAddress, formatEther(10_000_000n * priceWei));
    await network.setBalance(keeper, "0");
    let nowMs = 0;
    const check = watching({ api: await network.openPortal(), gasKeys: ["oracles", "Keeper", named] }, () => nowMs);
    const [low, ...empty] = await check();
    expect(low).to.match(
      /^warning GasLow The gas key of Firm B can pay for about [45]\d more hours\. .* reports stop when .*\. Send ETH to 0x/,
    );
    expect(empty).to.deep.equal([
      `critical GasLow The keeper's gas key is empty. A keeper without gas invoices no rent, and runs no payment date. Send ETH to ${keeper}.`,
      `critical GasLow A watched gas key is empty. Whatever uses it sends nothing once it is empty. Send ETH to ${named}.`,
    ]);
    for (const address of [gasAddress, keeper, named]) await network.setBalance(address, "10");
    expect(await check(), "the node is not asked again at once").to.have.length(3);
    nowMs += 600_000;
    expect(await check()).to.deep.equal([]);
  });

  it("say which keys cannot be watched", async () => {
    network.publish(network.firms.slice(1).map(({ card }) => card));
    const api = await network.openPortal({}, { keeperUrl: undefined });
    const [oracle, keeper] = await watching({ api, gasKeys: ["oracles", "keeper"] })();
    expect(oracle).to.contain(`Unwatched The oracle ${network.firms[0]!.reportAddress} has no card`);
    expect(keeper).to.match(/^critical Unwatched The gas of the keeper .*RACKBOND_KEEPER_URL/);
    expect(() => watching({ api, gasKeys: ["keeper"], rpc: undefined })).to.throw('"gasKeys" needs "rpc"');
    expect(() => watching({ api, gasKeys: ["keepers"] })).to.throw('"keepers"');
  });
});
