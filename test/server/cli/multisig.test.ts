import { existsSync, globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Command } from "commander";
import { concat, id, type BaseWallet, type TypedDataDomain, type TypedDataField } from "ethers";

import type { Call } from "../../../server/actions/action.ts";
import { readBatchFile } from "../../../server/cli/govern/safeFile.ts";
import { program as commands } from "../../../server/cli/program.ts";
import type { Program } from "../../../server/local.ts";
import { contractsAt, send, type Contracts } from "../../../server/protocol/contracts.ts";
import { AUTHORITY_ROLES } from "../../../server/protocol/roles.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import { headAt } from "../../../world/blockTime.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { actAs, deploySafes, type Safe } from "../../../world/safe.ts";
import { presentCredential } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import {
  advanceTo,
  getJson,
  runHour,
  START_AT,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

const USD = 10n ** 6n;
const LOT_ID = 3n;
const CLOSING_AT = START_AT + 31 * DAY_SEC;

interface Printed {
  calls: Call[];
  safeFile: string;
  messageFile: string;
  runAgain: boolean;
  state: string;
  events: { name: string; args: Record<string, string> }[];
}

interface Typed {
  domain: TypedDataDomain;
  types: Record<string, TypedDataField[]>;
  message: Record<string, string>;
}

describe("commands for accounts without a key", function () {
  this.timeout(600_000);
  this.bail(true);
  let world: RunningWorld;
  let program: Program;
  let contracts: Contracts;
  let investor: Safe, lessee: Safe, spv: Safe, staff: Safe;
  let api: string, application: string, facility: string, senior: string;
  let leaseId: bigint;
  let stopped: Promise<void> | undefined;

  const coin = () =>
    TestStable__factory.connect(world.deployment.addresses.asset, world.cast.admin.connect(world.provider));
  const wait = async (dayCount: number) =>
    advanceTo(world.provider, (await headAt(world.provider)) + dayCount * DAY_SEC);
  const write = (name: string, text: string) => writeFileSync(join(world.folder, name), text);
  const wordsOf = (line: string) =>
    line.split(" ").map((word) => (word === "MODEL" ? world.fleet[0]!.model.name : word));
  /** The administrator's key is in the environment, and `--as` must leave it alone. */
  async function run(args: string[]) {
    if (stopped === undefined) await program.follow();
    const variables = {
      HOME: world.folder,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${world.cast.admin.privateKey}`,
    };
    return await runHere(world.folder, variables, args);
  }
  async function said(line: string, code = 0): Promise<string> {
    const ran = await run(wordsOf(line));
    expect(ran.code, `${line}\n${ran.out}${ran.said}`).to.equal(code);
    return line.endsWith("--json") ? ran.out : ran.out + ran.said;
  }
  const printed = async (line: string, code = 0) => JSON.parse(await said(`${line} --json`, code)) as Printed;
  /** All rounds of a command, each of which takes the owners so many days. */
  const act = (safe: Safe, line: string, dayCount = 0) =>
    actAs(safe, world.folder, run, wordsOf(line), () => wait(dayCount));
  const requestIn = (file: string) =>
    JSON.parse(readFileSync(file, "utf8")) as {
      digest: string;
      message: string;
      typedData: Typed;
      safeTypedData: Typed;
    };
  const signed = (key: BaseWallet, { domain, types: { EIP712Domain: _, ...types }, message }: Typed) =>
    key.signTypedData(domain, types, message);

  before(async () => {
    world = await startWorld();
    program = await startRunning(world, world.folder);
    await runHour(world, program);
    api = `--api ${program.apiUrl}`;
    write("deployment.json", JSON.stringify(world.deployment));
    const admin = world.cast.admin.connect(world.provider);
    contracts = contractsAt(world.deployment.addresses, admin);
    const safes = await deploySafes(admin);
    [investor, lessee, spv, staff] = [
      await safes.create(),
      await safes.create(),
      await safes.create(),
      await safes.create(),
    ];
    for (const { address } of [investor, lessee, spv]) await send(coin().mint(address, 100_000n * USD));
    await send(contracts.gate.listProvider(staff.address, true));
    await send(contracts.authority.grantRole(AUTHORITY_ROLES.indexOf("auditor"), staff.address, 0));
    await presentCredential(world, contracts, spv.address, START_AT);
  });
  after(async () => {
    await (stopped ?? program.stop());
    await world.stop();
  });

  it("offers --as, or a reason against it, wherever a verb takes a key", async () => {
    const all = (command: Command): Command[] => [command, ...command.commands.flatMap(all)];
    const has = (flag: string) => (verb: Command) => verb.options.some(({ long }) => long === flag);
    const keyed = all(await commands())
      .filter(has("--gas-key"))
      .filter(has("--state"));
    expect(keyed.length).to.be.above(100);
    expect(keyed.filter((verb) => !has("--as")(verb)).map((verb) => verb.name())).to.deep.equal([]);
    expect(await said(`facility --as ${staff.address}`, 2)).to.contain("any key that pays the gas");
    expect(await said("profile --name Fund --safe-file a.json", 2)).to.contain("needs the Safe's address");
  });

  it("registers a lot in rounds, and names the command that must follow a replaced board", async () => {
    const { safeFile } = await printed(`operator site --country US --grid-zone ERCOT --as ${spv.address}`);
    const { events } = await printed(
      `multisig check ${(await spv.executeFile(safeFile)).hash} --safe-file ${safeFile}`,
    );
    const { x, y } = nodeKeyOf("multisig", "host");
    write("devices.csv", `serial,hostname,node_point\nSAFE-0001-A,host,${concat([x, y])}\nSAFE-0001-B,host,\n`);
    const terms = `--site ${events[0]!.args["siteId"]!} --model MODEL --cost 60000 --commissioned 2025-12-01`;
    const { json, receipts } = await act(spv, `operator register --devices devices.csv ${terms}`);
    expect([json["lotId"], receipts.length]).to.deep.equal([String(LOT_ID), 2]);
    const described = globSync("batch-*.json", { cwd: world.folder }).map(
      (file) => readBatchFile(join(world.folder, file), world.deployment.chainId).description,
    );
    expect(described).to.have.length(2);
    for (const text of described)
      expect(text)
        .to.contain("60,000.00")
        .and.match(/Checked at block \d+/);
    const oracles = `--oracles ${program.apiUrl} --allow-private`;
    const replaced = await act(
      spv,
      `operator replace --lot ${LOT_ID} --old SAFE-0001-B --serial SAFE-0001-C ${oracles}`,
    );
    expect(await printed(replaced.json.nextCommand!.replace("rackbond ", ""))).to.include({ handedTo: 1 });
    await act(spv, `operator bond --lot ${LOT_ID}`);
    write("seen.csv", "serial\nSAFE-0001-A\nSAFE-0001-C\n");
    await act(staff, `auditor inventory --lot ${LOT_ID} --list seen.csv ${api}`);
    await runHour(world, program);
  });

  it("records a statement whose signature came after the next report", async () => {
    write("findings.txt", "Nothing differs.");
    const line = `auditor statement --subject telemetry --opinion unqualified --findings findings.txt ${api} --as ${staff.address}`;
    const { digest } = requestIn((await printed(line, 1)).messageFile);
    await runHour(world, program);
    const resumed = `${line} --signature ${await staff.sign(digest)} --safe-file statement.json`;
    write("findings.txt", "Something differs.");
    expect(await said(resumed, 1)).to.contain("has changed since");
    write("findings.txt", "Nothing differs.");
    expect(await said(resumed)).to.contain("run: rackbond auditor publish");
    await staff.executeFile(join(world.folder, "statement.json"));
    await said(`auditor publish --findings findings.txt ${api}`);
  });

  it("lets one Safe admit another", async () => {
    await act(
      investor,
      `credential request --contact Fund --country US --category Institutional --provider ${staff.address} ${api}`,
    );
    await act(staff, `credential sign --holder ${investor.address} ${api}`, 1);
    await act(investor, `credential present ${api}`);
    expect(await contracts.gate.canReceive(investor.address)).to.equal(true);
  });

  it("opens a lease whose lessee signed in and signed on the chain", async () => {
    const lease = { rent: "3000", deposit: "100" };
    const lots = [
      { model: world.fleet[0]!.model.name, gpus: 2, country: "US", cost: "60000", evidenceClass: 1, lease },
    ];
    const classes = [{ principal: "20000", coupon: "9%" }];
    write(
      "deal.json",
      JSON.stringify({
        name: "safes",
        ownership: "loan",
        start: "2026-02-01",
        termMonths: 24,
        callableMonth: 1,
        lots,
        classes,
      }),
    );
    const { json } = await act(spv, `sponsor submit --deal deal.json --lessees ${lessee.address} ${api}`);
    application = `--application ${String(json["applicationId"])} ${api}`;
    await act(spv, `sponsor draft ${application} --lots ${LOT_ID}`);
    const [draftId] = /(?<="draftId":")\w+/.exec(
      JSON.stringify((await act(spv, `operator lease drafts ${api}`)).json),
    )!;
    const line = `operator lease sign --draft ${draftId} ${api} --as ${lessee.address}`;
    await lessee.signOnChain(requestIn((await printed(line, 1)).messageFile).digest);
    await lessee.executeFile((await printed(line, 1)).safeFile);
    expect(requestIn((await printed(line, 1)).messageFile).digest).to.equal(draftId);
    expect(await said(`${line} --signature 0x`, 1)).to.contain("does not accept this signature");
    await lessee.signOnChain(draftId);
    await said(`${line} --signature 0x`);
    await act(spv, `operator lease open --draft ${draftId} ${api}`);
    leaseId = await contracts.leases.leaseOf(LOT_ID);
    expect((await contracts.leases.lease(leaseId)).terms.lessee).to.equal(lessee.address);
  });

  it("keeps a session private, until the owners change or it is signed out", async () => {
    const file = join(world.folder, ".rackbond", "accounts", `${world.deployment.chainId}-${lessee.address}.json`);
    expect(statSync(file).mode & 0o777).to.equal(0o600);
    const line = `operator lease drafts ${api} --as ${lessee.address}`;
    await said(line);
    await lessee.swapOwners();
    await said(
      `${line} --signature ${await lessee.signMessage(requestIn((await printed(line, 1)).messageFile).message)}`,
    );
    write("copy.json", readFileSync(file, "utf8"));
    await said(`multisig sign-out --as ${lessee.address}`);
    expect(await said(`${line} --session copy.json`, 1)).to.contain("has to sign in");
    expect(await said(`${line} --session deal.json`, 2)).to.contain("cannot be read as a session file");
  });

  it("saves a subscription as one batch, and neither twice nor over another file", async () => {
    await said(`sponsor approve ${application}`);
    facility = /^facility: (\w+)/m.exec(await said(`sponsor show ${application}`))![1]!;
    await said(`staff give-roles --facility ${facility}`);
    const classTokens = await Promise.all([0, 1].map((index) => contracts.facility(facility).classToken(index)));
    senior = classTokens[0]!;
    write(
      "deployment.json",
      JSON.stringify({
        ...world.deployment,
        facilities: [{ address: facility, classTokens, prices: [], markets: [] }],
      }),
    );
    await act(spv, `sponsor prospectus ${application}`, 1);
    await advanceTo(world.provider, CLOSING_AT - 2 * DAY_SEC);

    const line = `invest subscribe --amount 20000 --as ${investor.address}`;
    expect(await said(`${line} --safe-file first.json --dry-run`)).to.contain("when the raise ends");
    expect(existsSync(join(world.folder, "first.json"))).to.equal(false);
    expect((await printed(`${line} --safe-file first.json`)).calls).to.have.length(2);
    await investor.swapOwners(1); // another transaction of the Safe
    for (const same of [line, `${line} --facility ${facility}`])
      expect(await said(same, 1)).to.contain("could pay twice");
    expect(await said(`${line} --again --safe-file first.json`, 2)).to.contain("is not replaced");
    await said(`${line} --again --safe-file second.json`);
  });

  it("tells an executed batch from one that waits, and from one that failed inside the Safe", async () => {
    const check = (hash: string) => `multisig check ${hash} --safe-file second.json`;
    expect((await printed(check(id("a safeTxHash")), 1)).state).to.equal("waiting");
    const first = await investor.executeFile(join(world.folder, "first.json"));
    expect((await printed(check(first.hash))).state).to.equal("executed");
    const second = await investor.executeFile(join(world.folder, "second.json"), { safeTxGas: 1_000_000 });
    expect([second.status, (await printed(check(second.hash), 1)).state]).to.deep.equal([1, "failed"]);
    expect(await said(check((await investor.swapOwners(1)).hash), 1)).to.contain("does not have the calls");
    expect(await contracts.classToken(senior).balanceOf(investor.address)).to.equal(20_000n * USD);
  });

  it("lets the sponsor draw", async () => {
    const { targetAssets } = (await contracts.facility(facility).classAt(1)).terms;
    await act(spv, `invest subscribe --class 1 --amount ${Number(targetAssets) / 1e6}`);
    await act(spv, `operator pledge --lot ${LOT_ID} --facility ${facility}`);
    await advanceTo(world.provider, CLOSING_AT);
    for (const verb of ["start-funding", `draw --lot ${LOT_ID}`, "start-performing"])
      await act(spv, `sponsor ${verb} --facility ${facility}`);
    expect(await contracts.registry.lienHolder(LOT_ID)).to.equal(facility);
  });

  it("publishes the very order that two owners signed days later, and only once", async () => {
    const line = `invest order --side sell --shares 100 --price-per-share 1 --days 20 --accept-price ${api} --as ${investor.address}`;
    await investor.executeFile((await printed(line, 1)).safeFile);
    const { typedData, safeTypedData } = requestIn((await printed(line, 1)).messageFile);
    await wait(3);
    const descending = investor.owners.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? 1 : -1));
    const signatures = await Promise.all(descending.slice(1).map((owner) => signed(owner, safeTypedData)));
    expect(await said(`${line} --signature ${signatures[0]!}`, 1)).to.contain("threshold");
    const resumed = `${line} --signature ${signatures.join()}`;
    expect(await said(`${resumed} --shares 99`, 1)).to.contain("for another command");
    await said(resumed);
    expect(await said(resumed, 1)).to.contain("it was used already");
    const { items } = await getJson<{ items: { order: { salt: string } }[] }>(
      program,
      `/v1/orders?shareToken=${senior}`,
    );
    expect(items.map(({ order }) => order.salt)).to.deep.equal([typedData.message["salt"]]);
  });

  it("gives a custodian plain calls, and waits until all are shown to be sent", async () => {
    const key = world.cast.saver.connect(world.provider);
    await send(coin().mint(key.address, 1_000n * USD));
    const line = `invest fill --order order.json --side buy --class 0 --shares 10 --limit-price 1 --accept-price --as ${key.address}`;
    const { calls, safeFile } = await printed(line);
    const hashes: string[] = [];
    for (const { to, data } of calls) hashes.push((await send(key.sendTransaction({ to, data }))).hash);
    expect(await said(`multisig check ${hashes[0]!} --safe-file ${safeFile}`, 1)).to.contain("call 2 of 2");
    expect(await said(line, 1)).to.contain("could pay twice");
    await said(`multisig check ${hashes.join(" ")} --safe-file ${safeFile}`);
    const next = await printed(line);
    expect(await said(`multisig check ${hashes.join(" ")} --safe-file ${next.safeFile}`, 1)).to.contain("is older");
  });

  it("adds a second order to the allowance once, however often its command is run", async () => {
    const line = `invest order --side sell --shares 50 --price-per-share 1 --days 20 --accept-price --as ${investor.address}`;
    await investor.executeFile((await printed(line, 1)).safeFile);
    for (let run = 0; run < 2; run++) expect((await printed(line, 1)).messageFile).to.be.a("string");
    const { exchange } = world.deployment.addresses;
    expect(await contracts.classToken(senior).allowance(investor.address, exchange)).to.equal(140n * USD);
  });

  for (const [period, verb] of ["operator lease pay", "exit settle"].entries())
    it(`leaves no rest of an overdue invoice two days after ${verb}`, async () => {
      // The oracles would go on reporting the skipped hours, and an invoice needs the newest report.
      await (stopped ??= program.stop());
      await advanceTo(world.provider, CLOSING_AT + (33 + 31 * period) * DAY_SEC);
      await said(`exit settle --lease ${leaseId} --yes`);
      const { assets, dueAt } = await contracts.leases.receivable(leaseId, period);
      expect(assets).to.be.above(0n);
      await advanceTo(world.provider, Number(dueAt) + DAY_SEC);
      const { safeFile } = await printed(`${verb} --lease ${leaseId} --as ${lessee.address}`, period);
      await wait(2);
      await lessee.executeFile(safeFile);
      expect((await contracts.leases.receivable(leaseId, period)).assets).to.equal(0n);
    });

  it("pays off at a price that has risen for five days, and no Safe has had ether", async () => {
    const line = `workout pay-off --facility ${facility}`;
    expect(await said(`${line} --as ${spv.address}`, 1)).to.contain("A payment date is due");
    await act(investor, `exit claim --facility ${facility}`);
    await act(spv, line, 5);
    await act(investor, "invest claim");
    expect(await coin().balanceOf(investor.address)).to.be.above(100_000n * USD);
    for (const { address } of [investor, lessee, spv, staff])
      expect(await world.provider.getBalance(address)).to.equal(0n);
  });
});
