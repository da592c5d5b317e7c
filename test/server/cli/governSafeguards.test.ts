import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, Wallet } from "ethers";

import { ROLES } from "../../../server/deploy/governance.ts";
import { answerOrRefusal, contractsAt, INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { headAt } from "../../../world/blockTime.ts";
import { fund } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { issuedBy } from "../../worlds/issuers.ts";
import { advanceTo, runHour, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

interface Printed {
  readonly calls: { id: string; action: string; function: string; arguments: object; warning?: string }[];
  readonly bondChecks: Printed["calls"];
  readonly transaction: { to: string; data: string };
  readonly proposals: object[];
}

const COMING = new Wallet(id("the coming oracle")).address;

for (const isOlder of [false, true])
  describe(`govern: the calls that go with setConfig and resolve${isOlder ? ", on the contracts of 0.9.0" : ""}`, () => {
    let world: RunningWorld;
    let snapshot: unknown;
    const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
    const pass = async (sec: number) => await advanceTo(world.provider, (await headAt(world.provider)) + sec);
    const run = (key: Wallet, line: string) =>
      runHere(
        world.folder,
        {
          RACKBOND_DEPLOYMENT: "deployment.json",
          RACKBOND_RPC_URL: world.rpcUrl,
          RACKBOND_GAS_KEY: `plain:${key.privateKey}`,
        },
        ["govern", ...line.split(" "), "--json"],
      );
    const govern = async (line: string, key = world.cast.admin) => {
      const { code, said, out } = await run(key, line);
      expect(code, said).to.equal(0);
      const {
        calls = [],
        bondChecks = [],
        ...printed
      } = JSON.parse(out) as Partial<Printed> & Omit<Printed, "calls" | "bondChecks">;
      const done = [...calls, ...bondChecks].map((one) => `${one.action} ${one.function}`).join(", ");
      return { ...printed, calls, bondChecks, said, done };
    };
    const listOpen = async () =>
      ((await govern("list --all")).proposals as { status: string }[]).filter(({ status }) =>
        ["waiting", "ready"].includes(status),
      );
    const delay = (role: keyof typeof ROLES, key: Wallet, sec: number) =>
      send(as(world.cast.admin).authority.grantRole(ROLES[role].roleId, key, sec));

    before(async () => {
      world = await startWorld(isOlder ? { release: "0.9.0" } : {});
      writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
      const program = await startRunning(world, join(world.folder, "program"));
      for (let hour = 0; hour < 3; hour++) await runHour(world, program);
      await program.stop();
    });
    after(() => world.stop());
    beforeEach(async () => {
      snapshot = await world.provider.send("evm_snapshot", []);
    });
    afterEach(() => world.provider.send("evm_revert", [snapshot]));

    describe("an appointment", () => {
      const CHECKED = "call setConfig, call approve, call post, call startUnbonding";
      const appointment = () => {
        const signers = [COMING, ...world.cast.oracles.slice(1).map(({ address }) => address)];
        return `telemetry.setConfig ${signers.sort((a, b) => (BigInt(a) < BigInt(b) ? -1 : 1)).join()} 1 2026-12-01`;
      };
      const firm = () => as(world.cast.transmitter);
      const isAppointed = async () => (await firm().telemetry.signers()).includes(COMING);
      const postBond = async (givenAssets = 2n) => {
        const { addresses } = world.deployment;
        const { bonds, classToken } = firm();
        const assets = await bonds.requiredOracleAssets();
        await fund({ ...world, addresses }, world.cast.transmitter, addresses.bonds, assets + givenAssets);
        await send(bonds.post(await bonds.oracleBondId(COMING), assets));
        await send(classToken(addresses.asset).transfer(addresses.authority, givenAssets));
      };
      const giveNotice = async () =>
        await send(firm().bonds.startUnbonding(await firm().bonds.oracleBondId(COMING), 10n ** 6n));

      it("fails on the chain if the oracle gives notice after the transaction was signed", async () => {
        await postBond();
        const { transaction, done, said, calls, bondChecks } = await govern(
          `call ${appointment()} --as ${world.cast.admin.address}`,
        );
        expect([done, [...calls, ...bondChecks].flatMap(({ warning }) => warning ?? [])]).to.deep.equal([CHECKED, []]);
        expect(said).to.equal("");
        const ask = () =>
          answerOrRefusal(world.provider.call({ to: transaction.to, data: transaction.data, from: world.cast.admin }));
        expect(await ask()).to.be.a("string");
        await giveNotice();
        expect(await ask()).to.include({ code: "Bonds_UnderRequired" });
        expect((await run(world.cast.admin, `call ${appointment()}`)).said).to.contain("has asked for its bond back");
        expect(await isAppointed()).to.equal(false);
      });

      it("proposes the checks before the bond is there, and executes them with the proposal's one id", async () => {
        await delay("ADMIN", world.cast.admin, 5 * DAY_SEC);
        const { calls, bondChecks, said } = await govern(`propose ${appointment()}`);
        expect(calls.map((one) => one.function)).to.deep.equal(["setConfig"]);
        expect(said).to.contain("lacks its bond").and.contain("needs 0.000002 of the token");
        await postBond();
        await pass(5 * DAY_SEC);
        expect((await run(world.cast.admin, `execute ${bondChecks[0]!.id}`)).said).to.contain(
          "only checks an oracle's bond",
        );
        const listed = (await govern("list")).proposals as { id: string }[];
        expect([listed.map((one) => one.id), (await listOpen()).length]).to.deep.equal([[calls[0]!.id], 4]);
        await govern(`execute ${calls[0]!.id} --as ${world.cast.admin.address} --safe-file safe.json`);
        expect((await govern("send safe.json")).done).to.equal(CHECKED.replaceAll("call", "execute"));
        expect([await isAppointed(), await listOpen()]).to.deep.equal([true, []]);
      });

      if (isOlder) return;

      it("cancels the checks with their appointment, or when the oracle has no bond to check", async () => {
        await delay("ADMIN", world.cast.admin, 5 * DAY_SEC);
        await govern(`cancel ${(await govern(`propose ${appointment()}`)).calls[0]!.id}`);
        expect(await listOpen()).to.deep.equal([]);
        const { calls, bondChecks } = await govern(`propose ${appointment()}`);
        await pass(5 * DAY_SEC);
        const ids = [...calls, ...bondChecks].map((one) => one.id);
        expect((await govern(`execute ${ids.join(" ")}`)).said).to.contain("lacks its bond");
        expect([await isAppointed(), await listOpen()]).to.deep.equal([true, []]);
      });

      it("executes a proposal that another program made without checks, and says so", async () => {
        await postBond();
        const { calls } = await govern(`call ${appointment()} --dry-run`);
        await delay("ADMIN", world.cast.admin, 5 * DAY_SEC);
        const { authority, telemetry } = as(world.cast.admin);
        const { oracles } = calls[0]!.arguments as { oracles: string[] };
        const data = INTERFACES.telemetry.encodeFunctionData("setConfig", [oracles, 1, Date.UTC(2027, 0) / 1000]);
        await send(authority.schedule(telemetry, data, 0));
        await pass(5 * DAY_SEC);
        const { said, done } = await govern(
          `execute ${await authority.hashOperation(world.cast.admin, telemetry, data)}`,
        );
        expect([done, said.includes("were not proposed with it")]).to.deep.equal(["execute setConfig", true]);
      });

      it("is refused for more than ten years, however it is made, and such a proposal can be cancelled", async () => {
        const { admin } = world.cast;
        const { authority, telemetry } = as(admin);
        const signers = [...(await telemetry.signers())];
        const until = (day: string) => `telemetry.setConfig ${signers.join()} 1 ${day}`;
        const expectRefused = async (line: string) =>
          expect((await run(admin, line)).said, line).to.contain("within ten years");
        await govern(`call ${until("2035-12-01")} --dry-run`);
        for (const flags of ["", " --renewal", ` --as ${admin.address}`])
          await expectRefused(`call ${until("2036-06-01")}${flags}`);
        await delay("ADMIN", admin, 5 * DAY_SEC);
        await expectRefused(`propose ${until("2036-06-01")} --no-rehearsal`);
        const data = INTERFACES.telemetry.encodeFunctionData("setConfig", [signers, 1, 2 ** 40]);
        await send(authority.schedule(telemetry, data, 0));
        await pass(5 * DAY_SEC);
        const id = await authority.hashOperation(admin, telemetry, data);
        await expectRefused(`execute ${id}`);
        await govern(`cancel ${id}`);
      });

      it("appoints without the check, and warns, while the access manager has no money or the token is paused", async () => {
        await postBond(1n);
        const poor = await govern(`call ${appointment()} --dry-run`);
        expect([poor.done, poor.said.includes(world.deployment.addresses.authority)]).to.deep.equal([
          "call setConfig",
          true,
        ]);
        await postBond();
        const token = await issuedBy(
          "Circle",
          world.deployment.addresses.asset,
          world.cast.admin.connect(world.provider),
        );
        await send(token.setPaused(true));
        expect((await govern(`call ${appointment()}`)).said).to.contain("the token is paused");
        expect(await isAppointed()).to.equal(true);
      });
    });

    describe("the end of a halt", () => {
      const risk = () => world.cast.servicer;
      const recorded = () => as(risk()).telemetry.newestRecordedEpoch();
      let lastEpoch: bigint;
      beforeEach(async () => {
        const { telemetry } = as(world.cast.admin);
        await delay("HALTER", world.cast.admin, 0);
        lastEpoch = await telemetry.lastEpoch();
        await send(telemetry.halt(lastEpoch - 2n));
      });

      it(`${isOlder ? "records nothing" : "records the newest hour"} when a risk manager with a delay upholds the reports`, async () => {
        await delay("RISK", risk(), 2 * DAY_SEC);
        const { calls } = await govern("propose telemetry.resolve false", risk());
        await pass(2 * DAY_SEC);
        const { done, said } = await govern(`execute ${calls[0]!.id}`, risk());
        const expected = isOlder ? ["execute resolve", "", false] : ["execute resolve, call record", "", true];
        expect([done, said, (await recorded()) === lastEpoch]).to.deep.equal(expected);
      });

      if (isOlder) return;

      it("records the newest hour that is Final, and names the time for the rest", async () => {
        await pass(DAY_SEC - HOUR_SEC / 2);
        expect((await run(world.cast.admin, "call telemetry.resolve false")).said).to.match(
          /The newest hour can be recorded only from.* add --accept-open-hours/,
        );
        await govern("call telemetry.resolve false --accept-open-hours");
        expect(await recorded()).to.equal(lastEpoch - 1n);
      });

      it("records nothing with a rollback, and names the remedy where the risk manager may not record", async () => {
        await pass(2 * DAY_SEC);
        expect((await govern("call telemetry.resolve true --dry-run")).done).to.equal("call resolve");
        await delay("RISK", risk(), 0);
        const { authority, telemetry } = as(world.cast.admin);
        await send(authority.setTargetFunctionRole(telemetry, [telemetry.record.fragment.selector], 0));
        const { done, said } = await govern("call telemetry.resolve false --dry-run --accept-open-hours", risk());
        expect(done).to.equal("call resolve");
        await govern(`call ${/govern propose (.*)/.exec(said)![1]}`);
        expect((await govern("call telemetry.resolve false", risk())).done).to.equal("call resolve, call record");
      });
    });
  });
