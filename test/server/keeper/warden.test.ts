import { expect } from "chai";
import { ZeroHash } from "ethers";

import { keepFacility } from "../../../server/actions/due/duties.ts";
import type { Turn } from "../../../server/keeper/action.ts";
import { callerOf, type CallerParts } from "../../../server/keeper/caller.ts";
import { startKeeper, type Keeper } from "../../../server/keeper/keeper.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { waitText, type Wait } from "../../../server/protocol/waits.ts";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import { facilitySettings } from "../../../world/facility.ts";
import { createLoan } from "../../worlds/loans.ts";
import { FIRST_EPOCH, FIRST_PAYMENT_AT, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";

const LAST = FIRST_EPOCH + 743n;
const DAY_SEC = 86_400;

describe("the keeper and a facility", function () {
  let stage: Stage;
  let snapshot: string;
  let address: string;

  // Only the GPUs of lot 1 report, in the last hour of January. After that the oracles are silent, and no lessee pays.
  before(async () => {
    stage = await startStage(LAST);
    const oracles = await stage.startOracles();
    const hours = [0, 1].map((n) => wire(readingOf(stage, n, LAST)));
    await Promise.all(oracles.map((oracle) => oracle.ingest(hours, (LAST + 1n) * 3600n)));
    await stage.close(oracles);
    await stage.stopOracles();
    address = stage.world.deployment.facilities[0]!.address;
    snapshot = (await stage.provider.send("evm_snapshot", [])) as string;
  });
  after(() => stage.stop());
  afterEach(async () => {
    await stage.provider.send("evm_revert", [snapshot]);
    snapshot = (await stage.provider.send("evm_snapshot", [])) as string;
  });

  const warden = (deployment = stage.world.deployment) => startKeeper(stage.contracts, deployment, { isWarden: true });
  const verbs = async (keeper: Keeper, at: number) => {
    await stage.advanceTo(at);
    const { actions, waiting } = await keeper.run(BigInt(at));
    expect(waiting.map(waitText).join("\n"), "an unexpected refusal").not.to.include("Facility_");
    return actions.map(({ verb }) => verb);
  };
  const state = async (of = address) => FACILITY_STATES[Number(await stage.contracts.facility(of).state())];
  const coin = () =>
    TestStable__factory.connect(stage.world.deployment.addresses.asset, stage.world.cast.admin.connect(stage.provider));

  it("books what was sent to it directly, from a tenth of a token on", async () => {
    const keeper = startKeeper(stage.contracts, stage.world.deployment);
    await send(coin().mint(address, 99_999n));
    expect(await verbs(keeper, FIRST_PAYMENT_AT - 36 * 3600)).not.to.include("sync");
    await send(coin().mint(address, 1n));
    expect(await verbs(keeper, FIRST_PAYMENT_AT - 35 * 3600)).to.include("sync");
    expect(await stage.contracts.facility(address).principalAssets()).to.equal(100_000n);
  });

  it("shows a breach of coverage once, and only as a warden", async () => {
    const at = FIRST_PAYMENT_AT - 12 * 3600;
    expect(await verbs(startKeeper(stage.contracts, stage.world.deployment), at)).not.to.include("declareCoverage");
    expect(await verbs(warden(), at + 60)).to.include("declareCoverage");
    expect(await state()).to.equal("CashTrap");
    expect(await verbs(warden(), at + 120)).not.to.include("declareCoverage");
    // Without newer reports nobody can cure it, so the keeper does not make it permanent.
    expect(await verbs(warden(), at + 45 * DAY_SEC)).not.to.include("declareAmortisation");
  });

  it("shows that a lot is abroad, cures that, and declares early amortisation only if it lasts", async () => {
    const { cast, deployment } = stage.world;
    const { registry } = contractsAt(deployment.addresses, cast.operator.connect(stage.provider));
    const homeId = (await registry.lot(1)).siteId;
    await send(registry.registerSite("0x4652", ZeroHash));
    const abroadId = await registry.siteCount();
    const at = FIRST_PAYMENT_AT - 40 * 3600;
    await send(registry.moveLot(1, abroadId));
    expect(await verbs(warden(), at)).to.include("declareCountry");
    await send(registry.moveLot(1, homeId));
    expect(await verbs(warden(), at + 60)).to.include("cureCountry");
    await send(registry.moveLot(1, abroadId));
    await verbs(warden(), at + 120);
    expect(await verbs(warden(), at + 29 * DAY_SEC)).not.to.include("declareAmortisation");
    expect(await verbs(warden(), at + 31 * DAY_SEC)).to.include("declareAmortisation");
  });

  it("takes a facility that pays nothing through enforcement and auctions to its close, and still books after it", async () => {
    const keeper = warden();
    const facility = stage.contracts.facility(address);
    let at = FIRST_PAYMENT_AT;
    const done: string[] = [];
    for (let turn = 0; turn < 8 && (await state()) !== "Enforcement"; turn++)
      done.push(...(await verbs(keeper, (at += 90 * DAY_SEC))));
    expect(
      done
        .filter((verb) => /^declare.*Default|^startAuction/.test(verb))
        .slice(-3)
        .join(),
    ).to.match(/^declare(Interest|Maturity)Default,startAuction,startAuction$/);
    const first = await facility.auctionPriceAssets(1);
    expect(await verbs(keeper, (at += 60 * DAY_SEC))).to.include("startAuction");
    expect(await facility.auctionPriceAssets(1)).to.be.below(first);

    const buyer = stage.world.cast.investors[0]!;
    await send(coin().mint(buyer.address, 10n * first));
    await send(
      coin()
        .connect(buyer.connect(stage.provider))
        .approve(address, 10n * first),
    );
    const buying = contractsAt(stage.world.deployment.addresses, buyer.connect(stage.provider)).facility(address);
    for (const lotId of [1, 2]) await send(buying.buy(lotId, 5n * first));
    expect(await verbs(keeper, (at += 366 * DAY_SEC))).to.include("close");
    expect(await state()).to.equal("Closed");
    await send(coin().mint(address, 1_000_000n));
    expect(await verbs(keeper, at + 60)).to.include("sync");
  });

  it("reports a refusal that does not mean that the call is not due, and goes on with the next lot", async () => {
    const waits: Wait[] = [];
    const isolate: Turn["isolate"] = (_, keep) => keep();
    const turn = { isolate, defer: (wait: Wait) => void waits.push(wait) } as unknown as Turn;
    const watched = { address, isOlder: false, lotIds: () => Promise.resolve([98n, 1n, 99n]) };
    await keepFacility(callerOf(stage.contracts, {} as CallerParts, turn), watched, ({ name }) => name === "auctions");
    expect(waits.map(({ subject }) => subject)).to.deep.equal(
      [98, 99].map((id) => `startAuction lot ${id} of ${address}`),
    );
    expect(waitText(waits[0]!)).to.include("Facility_NotPledged");
  });

  it("ends a raise whose time is over", async () => {
    const { cast, deployment } = stage.world;
    const raiseUntilAt = FIRST_PAYMENT_AT + DAY_SEC;
    const settings = facilitySettings(deployment.addresses, cast, {
      name: "Rackbond Two",
      symbol: "RB2",
      seniorAssets: 10n ** 9n,
      costAssets: 2n * 10n ** 9n,
      raiseUntilAt,
      firstPaymentAt: raiseUntilAt + 30 * DAY_SEC,
    });
    const admin = contractsAt(deployment.addresses, cast.admin.connect(stage.provider));
    const { facility, classTokens } = await createLoan(admin, settings, cast.equity);
    const keeper = warden({ ...deployment, facilities: [{ address: facility, classTokens, prices: [], markets: [] }] });
    expect(await verbs(keeper, raiseUntilAt - 60)).not.to.include("declareFailed");
    expect(await verbs(keeper, raiseUntilAt + 60), "within the hour").not.to.include("declareFailed");
    expect(await verbs(keeper, raiseUntilAt + 3600)).to.include("declareFailed");
    expect(await state(facility)).to.equal("Refunding");
  });

  it("starts the funding of a partly filled raise once its time is over", async () => {
    const { cast, deployment } = stage.world;
    const raiseUntilAt = FIRST_PAYMENT_AT + DAY_SEC;
    const offering = { name: "Rackbond Two", symbol: "RB2", seniorAssets: 10n ** 9n, costAssets: 2n * 10n ** 9n };
    const dates = { raiseUntilAt, firstPaymentAt: raiseUntilAt + 90 * DAY_SEC };
    const settings = facilitySettings(deployment.addresses, cast, { ...offering, ...dates });
    const classes = settings.classes.map((one) => ({ ...one, terms: { ...one.terms, minimumAssets: 10n ** 8n } }));
    const investor = cast.investors[0]!;
    const as = (wallet: typeof cast.admin) => contractsAt(deployment.addresses, wallet.connect(stage.provider));
    const { facility, classTokens } = await createLoan(as(cast.admin), { ...settings, classes }, investor);
    await send(coin().mint(investor.address, 10n ** 9n));
    await send(
      coin()
        .connect(investor.connect(stage.provider))
        .approve(facility, 10n ** 9n),
    );
    for (const classIndex of [0, 1])
      await send(
        as(investor)
          .facility(facility)
          .subscribe(classIndex, 10n ** 8n),
      );
    const keeper = warden({ ...deployment, facilities: [{ address: facility, classTokens, prices: [], markets: [] }] });
    expect(await verbs(keeper, raiseUntilAt - 60)).not.to.include("startFunding");
    expect(await verbs(keeper, raiseUntilAt + 3600)).to.include("startFunding");
    expect(await state(facility)).to.equal("Funding");
  });
});
