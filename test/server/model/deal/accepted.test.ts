import { expect } from "chai";
import { encodeBytes32String, id, toUtf8Bytes, ZeroHash } from "ethers";

import { creationOf } from "../../../../server/model/deal/creation.ts";
import { leaseTermsOf } from "../../../../server/model/deal/leases.ts";
import { checkDeal, parseDeal } from "../../../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf } from "../../../../server/model/dealTerms.ts";
import { contractsAt, deployed, send } from "../../../../server/protocol/contracts.ts";
import { openingData, signTerms } from "../../../../server/protocol/leaseTerms.ts";
import { domainOf } from "../../../../server/protocol/typed.ts";
import { MockCoin__factory } from "../../../../types/factories/mocks/MockCoin__factory.ts";
import { MockFeed__factory } from "../../../../types/factories/mocks/MockFeed__factory.ts";
import { startDeployed } from "../../../worlds/deployed.ts";
import { randomFiles } from "./files.ts";

const FILE_COUNT = 200;

describe("a random deal file that passes the check", function () {
  this.timeout(240_000);
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let yen: string;

  before(async () => {
    world = await startDeployed();
    const { provider, deployment, cast } = world;
    const admin = cast.admin.connect(provider);
    const { registry, currencies, referenceRates } = contractsAt(deployment.addresses, admin);
    yen = await (await deployed(new MockCoin__factory(admin).deploy(18))).getAddress();
    const feed = await deployed(new MockFeed__factory(admin).deploy(8, 666_667));
    await send(currencies!.list(yen, toUtf8Bytes("JPY"), feed, 86_400, 100));
    await send(referenceRates!.publish(encodeBytes32String("SOFR"), 400_000));
    await provider.send("evm_increaseTime", [60]);
    await send(registry.addModel("NVIDIA H200", 700));
    await send(registry.registerSite(toUtf8Bytes("US"), ZeroHash));
    await send(registry.registerLot(1, id("NVIDIA H200"), 8, 10n ** 12n, 1, id("boards")));
  });
  after(() => world.stop());

  it("is accepted by the factory, and its lease by the leases", async () => {
    const { provider, deployment, cast } = world;
    const { addresses } = deployment;
    const [from, lessee] = [cast.admin.address, cast.lessees[0]!];
    const domain = domainOf(await contractsAt(addresses, provider).leases.eip712Domain());
    const passed = randomFiles(FILE_COUNT, 1).filter((file) => checkDeal(file).length === 0);
    expect(passed.length).to.be.within(FILE_COUNT / 5, FILE_COUNT * 0.8);
    for (const file of passed) {
      const deal = parseDeal("random", file).content;
      const asset = deal.currency ? yen : addresses.asset;
      const terms = facilityTermsOf(deal, [from]);
      const lease = leaseTermsOf(deal, deal.leases[0]!, { lotId: 1n, lessee: lessee.address, payee: from, asset });
      const call = (to: string, data: string) =>
        provider.call({ from, to, data }).catch((cause: unknown) => {
          throw new Error(`${to} refuses ${JSON.stringify(file)}`, { cause });
        });
      await call(
        addresses.facilities,
        creationOf({ deal, terms, addresses, asset, sponsor: from, raiseUntilAt: calendarOf(deal).fundedAt }),
      );
      await call(addresses.leases, openingData(lease, await signTerms(lessee, domain, lease)));
    }
  });
});
