import { expect } from "chai";
import { AbiCoder, encodeBytes32String, id, toQuantity } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import { indexStatusOf } from "../../../server/actions/marketData/status.ts";
import { listLaunchStops } from "../../../server/actions/sponsor/launchStops.ts";
import { cancelProposal } from "../../../server/actions/staff/proposals.ts";
import { nodeKeyHashes, rootsOfLot } from "../../../server/audit/lotRecord.ts";
import { codeOf } from "../../../server/base/failure.ts";
import {
  governanceOf,
  holdersOf,
  proposalId,
  proposalsOf,
  proposalsWith,
} from "../../../server/cli/govern/authority.ts";
import { ROLES } from "../../../server/deploy/governance.ts";
import { contractsAt, INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { startDeployed } from "../../worlds/deployed.ts";
import { giveFalsePortal, LIES, YOUNG_COUNT, type Lie } from "../falsePortal.ts";

const DELAY_SEC = 3_600;
const MODEL = "a model";
const ROOTS = ["first", "second", "third", "fourth"].map((name) => id(name));

describe("a portal that gives hints", () => {
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let context: ActionContext;
  let ids: Record<"expired" | "cancelled" | "again" | "open", string>;

  before(async () => {
    world = await startDeployed();
    const { provider, deployment, cast } = world;
    const by = (name: "admin" | "operator" | "saver") =>
      contractsAt(deployment.addresses, cast[name].connect(provider));

    const { registry } = by("operator");
    await send(by("admin").registry.addModel(MODEL, 700));
    await send(registry.registerSite("0x5553", encodeBytes32String("ERCOT")));
    for (const host of ["a", "b", "c"]) await send(registry.registerNodes(1, [nodeKeyOf("hidden", host)]));
    await send(registry.registerLot(1, id(MODEL), 1, 1, 1, ROOTS[0]!));
    for (const root of ROOTS.slice(1)) await send(registry.swapDevices(1, root));
    for (const [who, isListed] of [
      [cast.saver, true],
      [cast.keeper, true],
      [cast.saver, false],
    ] as const)
      await send(by("admin").computeIndex.listPublisher(who.address, isListed));

    await send(by("admin").authority.grantRole(ROLES.ADMIN.roleId, cast.saver.address, DELAY_SEC));
    const { authority } = by("saver");
    const to = deployment.addresses.authority;
    const dataOf = (label: string) => INTERFACES.authority.encodeFunctionData("labelRole", [99, label]);
    const propose = async (label: string) => {
      await send(authority.schedule(to, dataOf(label), 0));
      return proposalId(cast.saver.address, { to, data: dataOf(label) });
    };
    const cancel = (label: string) => send(authority.cancel(cast.saver.address, to, dataOf(label)));
    const [expired, cancelled] = [await propose("expired"), await propose("cancelled")];
    await cancel("cancelled");
    const { timestamp } = (await provider.getBlock("latest"))!;
    await provider.send("evm_mine", [timestamp + DELAY_SEC + Number(await authority.expiration())]);
    await propose("again");
    await cancel("again");
    ids = { expired, cancelled, again: await propose("again"), open: await propose("open") };
    await provider.send("anvil_mine", [toQuantity(YOUNG_COUNT)]);
    const contracts = contractsAt(deployment.addresses, provider);
    context = { provider, deployment, contracts, account: cast.saver.address } as unknown as ActionContext;
  });
  after(() => world.stop());

  const governance = () => governanceOf(world.deployment, world.provider);
  const statusesOf = async (name: keyof typeof ids) =>
    (await proposalsWith(await governance(), [ids[name]])).at(-1)?.status;
  const staffFinds = async (text: string) => {
    const reading = Promise.resolve(cancelProposal.fields.proposal.read(text, context, {} as never));
    return await reading.then((found) => found.proposalId, codeOf);
  };
  const lies: Record<string, Lie> = { "is honest": (logs) => logs, ...LIES };

  for (const [name, lie] of Object.entries(lies))
    describe(`and ${name}`, () => {
      let seen: ReturnType<typeof giveFalsePortal>;
      beforeEach(() => void (seen = giveFalsePortal(world.provider, lie)));
      afterEach(() => {
        if (name === "is honest") expect(seen.unusedCount).to.equal(0);
      });

      it("changes no host's key", async () => {
        expect([...(await nodeKeyHashes(context)).keys()]).to.deep.equal([1n, 2n, 3n]);
        expect([...(await nodeKeyHashes(context, [1n, 3n, 4n])).keys()]).to.deep.equal([1n, 3n]);
        expect(seen.askedCount).to.equal(2);
      });

      it("changes no former root of a lot", async () => {
        expect(await rootsOfLot(context, 1n)).to.deep.equal(ROOTS);
      });

      it("changes no publisher", async () => {
        expect((await indexStatusOf(context)).publishers).to.deep.equal([world.cast.keeper.address]);
      });

      it("changes no proposal that is named by its id", async () => {
        const statuses = [];
        for (const one of ["expired", "cancelled", "again", "open"] as const) statuses.push(await statusesOf(one));
        expect(statuses).to.deep.equal(["expired", "cancelled", "waiting", "waiting"]);
        const found = [];
        for (const text of [ids.again, ids.cancelled, id("invented"), "7"]) found.push(await staffFinds(text));
        expect(found).to.deep.equal([ids.again, ...Array<string>(3).fill("Staff_NoProposal")]);
      });
    });

  it("hides no holder of a role before a facility takes real money", async () => {
    giveFalsePortal(world.provider, (logs) => logs.slice(0, 1));
    const { asset } = world.deployment.addresses;
    await world.provider.send("anvil_setCode", [asset, `${await world.provider.getCode(asset)}00`]);
    const creation = INTERFACES.facilities.getFunction("createWithOwnership");
    const coder = AbiCoder.defaultAbiCoder();
    const data = creation.selector + coder.encode(creation.inputs, coder.getDefaultValue(creation.inputs)).slice(2);
    const stops = await listLaunchStops({ ...context, deployment: { ...context.deployment, chainId: 8453 } }, data);
    expect(stops.map(({ en }) => en).join()).to.contain(world.cast.saver.address);
  });

  it("is not asked for the roles or for the list of proposals", async () => {
    const seen = giveFalsePortal(world.provider, LIES["hides all events"]);
    expect((await holdersOf(await governance())).map(({ account }) => account)).to.include(world.cast.saver.address);
    expect(await proposalsOf(await governance())).to.have.length(5);
    expect(seen.askedCount).to.equal(0);
  });
});
