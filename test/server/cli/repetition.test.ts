import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";

import { expect } from "chai";
import { Command } from "commander";
import { id, type Wallet } from "ethers";

import { invocationOf } from "../../../server/cli/interruption.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { runHere, startProcess, type Outcome, type Variables } from "../../worlds/commands.ts";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { startForgetful } from "../forgetfulNode.ts";

// A transfer is interrupted, and repeated in another place. The receiver must get the shares once.

const SHARE = 10n ** 6n;

describe("a command that is repeated elsewhere", function () {
  this.timeout(300_000);
  let world: RunningWorld;
  let investor: Wallet;
  let receiver: string;
  let transfer: string;
  /** Stands for a public node: it passes on only the standard methods. */
  let node: Server;
  /** Gets the next transaction in place of the chain. The command is then told that it was rejected. */
  let intercept: ((pass: () => Promise<unknown>) => unknown) | undefined;
  /** While this is set, the command cannot find out what became of its transaction. */
  let isDenying = false;
  let machine: Variables;
  let sharesBefore: bigint;

  const newFolder = () => mkdtempSync(join(world.folder, "folder-"));
  const newMachine = () => ({ HOME: newFolder(), TMPDIR: newFolder() });
  const senior = () =>
    contractsAt(world.deployment.addresses, world.provider).classToken(world.deployment.facilities[0]!.classTokens[0]!);
  const receivedShares = async () => ((await senior().balanceOf(receiver)) - sharesBefore) / SHARE;
  const nodeUrl = (path = "") => `http://127.0.0.1:${(node.address() as AddressInfo).port}/${path}`;
  const variables = () => ({
    ...machine,
    RACKBOND_DEPLOYMENT: "../deployment.json",
    RACKBOND_RPC_URL: nodeUrl(),
    RACKBOND_GAS_KEY: `plain:${investor.privateKey}`,
  });
  const run = (line: string, folder = newFolder()) => runHere(folder, variables(), line.split(" "));

  /** Runs a command whose transaction gets no proper answer. Returns its folder. */
  async function interrupt(line: string, isSent = true): Promise<string> {
    const folder = newFolder();
    intercept = (pass) => {
      isDenying = true;
      return isSent && pass();
    };
    const { said } = await run(line, folder).finally(() => (isDenying = false));
    expect(said).to.include("was signed, and may take effect");
    return folder;
  }

  /** Returns the note that the refusal names. */
  function expectRefused({ code, said }: Outcome): string {
    expect(code, said).to.equal(1);
    return /delete (\S+) first/.exec(said)?.[1] ?? expect.fail(said);
  }

  async function expectDone(line: string): Promise<void> {
    const { code, said } = await run(line);
    expect([code, said]).to.deep.equal([0, ""]);
  }

  before(async () => {
    world = await startWorld();
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    investor = world.cast.investors[0]!;
    receiver = world.cast.investors[1]!.address;
    transfer = `invest transfer --class 0 --to ${receiver} --shares 10`;
    const answer = async (body: string, path?: string) => {
      const { id, method = "eth_call" } = JSON.parse(body) as { id?: number; method?: string };
      const refusal = JSON.stringify({ jsonrpc: "2.0", id, error: { code: -32_601, message: "no such method" } });
      const headers = { "content-type": "application/json" };
      const pass = async () => await (await fetch(world.rpcUrl, { method: "POST", headers, body })).text();
      if (!method.startsWith("eth_") && path !== "/development") return refusal;
      if (isDenying) return refusal;
      const taking = intercept;
      if (method !== "eth_sendRawTransaction" || taking === undefined) return await pass();
      intercept = undefined;
      await taking(pass);
      return refusal;
    };
    node = createServer((request, response) => {
      text(request)
        .then(async (body) => response.end(await answer(body, request.url)))
        .catch(() => response.writeHead(504).end());
    }).listen(0, "127.0.0.1");
    await once(node, "listening");
  });
  beforeEach(async () => {
    machine = newMachine();
    sharesBefore = await senior().balanceOf(receiver);
  });
  after(async () => {
    node.close().closeAllConnections();
    await world.stop();
  });

  it("is refused while the first process runs, and after that is killed", async () => {
    const start = (line: string) => startProcess(newFolder(), variables(), line.split(" "));
    const first = start(transfer);
    let meanwhile: Outcome | undefined;
    intercept = async (pass) => {
      first.child.kill("SIGSTOP");
      await pass();
      meanwhile = await start(transfer).ended;
      first.child.kill("SIGKILL");
    };
    expect((await first.ended).code).to.equal(null);
    const later = await start(`${transfer} --state other.json --rpc ${nodeUrl("other")}`).ended;
    expect(await receivedShares()).to.equal(10n);
    expect(meanwhile?.said).to.include(`the key of ${investor.address} is in use by process ${first.child.pid!}`);
    expectRefused(later);
  });

  it("sends the transaction that was only signed, and pays again only when the note is deleted", async () => {
    await interrupt(`${transfer} --state first.json`, false);
    machine = { ...machine, TMPDIR: newFolder() };
    expect((await run(`${transfer} --dry-run`)).said).to.include("may have taken effect");
    expect(await receivedShares()).to.equal(0n);
    expectRefused(await run(transfer));
    const note = expectRefused(await run(transfer));
    expect(await receivedShares()).to.equal(10n);
    rmSync(note);
    await expectDone(transfer);
    await expectDone(transfer);
    expect(await receivedShares()).to.equal(30n);
    expect(readdirSync(join(machine["HOME"]!, ".rackbond/unfinished"))).to.deep.equal([]);
  });

  it("is refused if the first folder was removed or emptied", async () => {
    rmSync(await interrupt(transfer), { recursive: true });
    expectRefused(await run(transfer));
    rmSync(expectRefused(await run(transfer)));
    const folder = await interrupt(transfer);
    rmSync(join(folder, "rackbond-investor.json"));
    expectRefused(await run(transfer, folder));
    await expectDone(`${transfer}0`);
    expectRefused(await run(transfer, folder));
    expect(await receivedShares()).to.equal(120n);
  });

  it("is refused if another command has found the work, and the first folder is then removed", async () => {
    const folder = await interrupt(transfer);
    expect((await run(`${transfer}0`)).code).to.equal(1);
    rmSync(folder, { recursive: true });
    expectRefused(await run(transfer));
    expect(await receivedShares()).to.equal(10n);
  });

  it("is refused after a form of its verb has run that goes on by itself", async () => {
    const site = "operator site --country Japan --grid-zone Tokyo";
    await interrupt(`${site} --another`);
    expect((await run(site)).said).to.include("Going on");
    expectRefused(await run(`${site} --another`));
  });

  it("is refused in other words that lead to the same transaction", async () => {
    await interrupt(transfer);
    expectRefused(await run(`invest transfer --shares 10.00 --to ${receiver.toLowerCase()} --class 0`));
    expectRefused(await run(`${transfer} --facility ${world.deployment.facilities[0]!.address}`));
    expect(await receivedShares()).to.equal(10n);
  });

  for (const when of ["before", "after"])
    it(`is refused in other words if the node forgets its hash ${when} it is noted`, async () => {
      const forgetful = await startForgetful(nodeUrl());
      const rpc = `--rpc ${forgetful.url}`;
      try {
        await interrupt(transfer);
        expectRefused(await run(when === "before" ? `${transfer} ${rpc}` : transfer));
        const again = await run(`${transfer} --facility ${world.deployment.facilities[0]!.address} ${rpc}`);
        expect(await receivedShares()).to.equal(10n);
        expectRefused(again);
        await expectDone(`${transfer}0`);
      } finally {
        forgetful.close();
      }
    });

  it("is recognised by the names of its files, whatever path leads to them", () => {
    const digestOf = (file: string) => {
      const command = new Command("fill").option("--order <file>").parse(["--order", file], { from: "user" });
      return invocationOf(command, world.deployment.id, receiver).digest;
    };
    expect(digestOf("../orders/a.json")).to.equal(digestOf("a.json")).and.not.equal(digestOf("b.json"));
  });

  it("finishes the state file that 0.3.0 left in the working folder, and keeps to its note", async () => {
    const wallet = investor.connect(world.provider);
    const call = await senior().transfer.populateTransaction(receiver, 10n * SHARE);
    const signed = [await wallet.signTransaction(await wallet.populateTransaction(call))];
    const { id: deploymentId, chainId } = world.deployment;
    const verb = "invest transfer";
    const options = Object.entries({ class: "0", shares: "10", to: receiver });
    const digest = id(JSON.stringify([deploymentId, wallet.address, verb, [], options])).slice(2, 14);
    const state = { version: 1, chainId, sender: wallet.address, signed, command: { verb, digest }, effects: [] };
    const folder = newFolder();
    writeFileSync(join(folder, "rackbond-investor.json"), JSON.stringify(state));
    expectRefused(await run(`${transfer} --state other.json`, folder));
    expect(expectRefused(await run(transfer))).to.include(digest);
    expect(await receivedShares()).to.equal(10n);
  });

  it("is refused on another machine that has the state file", async () => {
    const folder = await interrupt(transfer);
    machine = newMachine();
    expectRefused(await run(transfer, folder));
    expectRefused(await run(transfer));
    expect(await receivedShares()).to.equal(10n);
  });

  it("stays refused on another machine that saw the transaction pending, while other commands only wait", async () => {
    await world.provider.send("evm_setAutomine", [false]);
    try {
      await interrupt(transfer);
      machine = newMachine();
      for (const line of [transfer, `${transfer}0`]) expect((await run(line)).said).to.include("another program sends");
    } finally {
      await world.provider.send("evm_mine", []);
      await world.provider.send("evm_setAutomine", [true]);
    }
    expectRefused(await run(transfer));
    await expectDone(`${transfer}0`);
    expect(await receivedShares()).to.equal(110n);
  });

  it("is refused without a home folder, and warns of what it cannot keep", async () => {
    const noFolder = join(world.folder, "deployment.json");
    machine = { ...machine, HOME: noFolder };
    await interrupt(transfer);
    const again = await run(transfer);
    expectRefused(again);
    expect(again.said).to.include("Set HOME");
    machine = { HOME: noFolder, TMPDIR: noFolder };
    const { code, said } = await run(`${transfer}0`);
    expect([code, said.includes("only in the state file")], said).to.deep.equal([0, true]);
    expect(await receivedShares()).to.equal(110n);
  });

  it("is carried out on another local chain with the same id, blocks and account", async () => {
    await interrupt(`${transfer} --rpc ${nodeUrl("development")}`, false);
    const copy = await startWorld();
    await expectDone(`${transfer} --rpc ${copy.rpcUrl}`).finally(() => copy.stop());
    expectRefused(await run(`${transfer} --rpc ${world.rpcUrl}`));
    expect(await receivedShares()).to.equal(10n);
    expect(readdirSync(machine["HOME"]!)).to.deep.equal([]);
  });
});
