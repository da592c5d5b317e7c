import { once } from "node:events";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import { AbstractProvider, id, Transaction, Wallet, type JsonRpcProvider } from "ethers";

import { INVEST } from "../../../server/cli/invest/style.ts";
import { isApproval } from "../../../server/actions/stablecoin/wallet.ts";
import type { Program } from "../../../server/local.ts";
import { seriesName } from "../../../server/protocol/compute/book.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { fund } from "../../../world/seed.ts";
import { runHere, startProcess, type Outcome } from "../../worlds/commands.ts";
import { runHour, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { FREE, startMarket } from "../../worlds/market.ts";

// A command is stopped while it sends, and run again. It must never do the thing twice without having said so.

const USD = 10n ** 6n;
const STOPPED = "an interrupted command has taken effect, or may have";

interface Place {
  readonly folder: string;
  readonly rpcUrl: string;
  readonly provider: JsonRpcProvider;
}

const argsOf = (line: string) => [...line.split(" "), "--state", "state.json"];
const variablesOf = ({ rpcUrl }: Place, by: Wallet) => ({
  RACKBOND_DEPLOYMENT: "deployment.json",
  RACKBOND_RPC_URL: rpcUrl,
  RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
});
const runIn = (place: Place, by: Wallet, line: string) => runHere(place.folder, variablesOf(place, by), argsOf(line));

/**
 * Runs a command that dies when it hands the node its first transaction for which `isLast` holds, before or after the
 * node has it. Its state file is then as a kill leaves it. Returns that transaction.
 */
async function interrupted(
  place: Place,
  by: Wallet,
  line: string,
  when: "before" | "after" = "after",
  isLast = (sent: Transaction) => !isApproval(sent),
): Promise<Transaction> {
  const { prototype } = AbstractProvider;
  const broadcast = Reflect.get(prototype, "broadcastTransaction");
  let last: Transaction | undefined;
  prototype.broadcastTransaction = async function (raw) {
    const sent = Transaction.from(raw);
    if (sent.from !== by.address || !isLast(sent)) return await broadcast.call(this, raw);
    if (when === "after") await broadcast.call(this, raw);
    last = sent;
    throw new Error("killed");
  };
  try {
    const { said } = await runIn(place, by, line);
    expect(said).to.include("rackbond: killed");
    if (!isApproval(last!)) expect(said).to.include(`transaction ${last!.hash!} was signed, and may take effect`);
  } finally {
    prototype.broadcastTransaction = broadcast;
  }
  return last!;
}

/** Interrupts a command and repeats it. The repetition must name the transaction, and send no other. */
async function repeated(place: Place, by: Wallet, line: string, when?: "before" | "after"): Promise<Outcome> {
  const sent = await interrupted(place, by, line, when);
  const again = await runIn(place, by, line);
  expect(await place.provider.getTransactionCount(by.address), again.said).to.equal(sent.nonce + 1);
  expect(again.said).to.include(`transaction ${sent.hash!} took effect`);
  return again;
}

function expectStopped({ code, out, said }: Outcome): void {
  expect([code, out], said).to.deep.equal([1, ""]);
  expect(said).to.include(STOPPED);
}

describe("an interrupted command", function () {
  this.timeout(300_000);
  let world: RunningWorld;
  let program: Program;
  let investor: Wallet;
  let transfer: string;
  let receivedShares: () => Promise<bigint>;

  before(async () => {
    world = await startWorld();
    program = await startRunning(world, world.folder);
    await runHour(world, program);
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    writeFileSync(join(world.folder, "findings.txt"), "Nothing differed.\n");
    investor = world.cast.investors[0]!;
    const receiver = world.cast.investors[1]!.address;
    transfer = `invest transfer --class 0 --to ${receiver} --shares 10`;
    const senior = program.contracts.classToken(world.deployment.facilities[0]!.classTokens[0]!);
    let lastShares = await senior.balanceOf(receiver);
    receivedShares = async () => {
      const before = lastShares;
      lastShares = await senior.balanceOf(receiver);
      return (lastShares - before) / USD;
    };
  });
  beforeEach(async () => {
    for (const name of readdirSync(world.folder)) if (name.startsWith("state.json")) rmSync(join(world.folder, name));
    await Promise.all([receivedShares(), program.follow()]);
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  describe("is not carried out twice", () => {
    it("invest", async () => {
      expectStopped(await repeated(world, investor, transfer));
      expect(await receivedShares()).to.equal(10n);
    });

    it("compute", async () => {
      const market = await startMarket();
      try {
        writeFileSync(join(market.folder, "deployment.json"), JSON.stringify(market.deployment));
        const series = seriesName(await market.issue({ lotId: FREE }));
        const buy = `compute buy --series ${series} --from 2026-01-01T04:00Z --hours 2 --price 2`;
        expectStopped(await repeated(market, market.bob, buy));
      } finally {
        await market.stop();
      }
    });

    it("power", async () => {
      const open = "power open --site 1 --kind demand-response --cap 5000 --name Peak";
      expectStopped(await repeated(world, investor, open));
    });

    it("govern", async () => {
      const call = `govern call gate.listProvider ${investor.address} true`;
      expectStopped(await repeated(world, world.cast.admin, call));
    });

    it("operator", async () => {
      const site = "operator site --country Japan --grid-zone Tokyo --another";
      expectStopped(await repeated(world, world.cast.operator, site));
    });

    it("auditor", async () => {
      const statement = `auditor statement --api ${program.apiUrl} --subject telemetry --opinion unqualified --findings findings.txt`;
      expectStopped(await repeated(world, world.cast.auditor, statement));
    });

    it("credential, which goes on by itself", async () => {
      const holder = new Wallet(id("a new holder"));
      await world.provider.send("hardhat_setBalance", [holder.address, "0xde0b6b3a7640000"]);
      const api = `--api ${program.apiUrl}`;
      const sign = `credential sign ${api} --holder ${holder.address} --country Japan --category Professional`;
      const signed = await runIn(world, world.cast.kycProvider, sign);
      expect(signed.code, signed.said).to.equal(0);
      const again = await repeated(world, holder, `credential present ${api}`);
      expect(again.code, again.said).to.equal(0);
      await program.follow();
      const later = await runIn(world, holder, `credential present ${api}`);
      expect(later.code, later.said).to.equal(0);
      expect(await world.provider.getTransactionCount(holder.address)).to.equal(1);
    });

    it("exit, which goes on by itself", async () => {
      const again = await repeated(world, world.cast.lender, "exit close --yes");
      expect([again.code, again.out], again.said).to.deep.equal([0, "There is nothing to do.\n"]);
    });
  });

  it("stays refused for a script that retries, until its note is deleted; another command is carried out", async () => {
    const { said } = await repeated(world, investor, transfer, "before");
    expectStopped(await runIn(world, investor, `${transfer} --json`));
    expect((await runIn(world, investor, `${transfer} --dry-run`)).said).to.include("may have taken effect");
    expect((await runIn(world, investor, transfer.replace("--shares 10", "--shares 3"))).code).to.equal(0);
    expectStopped(await runIn(world, investor, transfer));
    expect(await receivedShares()).to.equal(13n);
    rmSync(/delete (\S+) first/.exec(said)![1]!);
    expect((await runIn(world, investor, transfer)).code).to.equal(0);
    expect(await receivedShares()).to.equal(10n);
    const state: unknown = JSON.parse(readFileSync(join(world.folder, "state.json"), "utf8"));
    expect(state).to.deep.include({ signed: [], effects: [] });
  });

  for (const signal of ["SIGINT", "SIGKILL"] as const)
    it(`is stopped by ${signal} while it waits for its blocks`, async () => {
      const nonce = await world.provider.getTransactionCount(investor.address);
      const running = startProcess(
        world.folder,
        variablesOf(world, investor),
        argsOf(`${transfer} --confirmations 50`),
      );
      while (running.child.exitCode === null && (await world.provider.getTransactionCount(investor.address)) === nonce)
        await sleep(50);
      running.child.kill(signal);
      const { code, said } = await running.ended;
      expect([code, said.includes("was signed, and may take effect")]).to.deep.equal([null, signal === "SIGINT"]);
      expect((await runIn(world, investor, `${transfer} --dry-run`)).said).to.include("may have taken effect");
      expectStopped(await runIn(world, investor, transfer));
      expect(await receivedShares()).to.equal(10n);
    });

  it("is stopped after its last transaction is settled, and before its result is printed", async () => {
    const whole = { ...INVEST };
    const json = () => {
      throw new Error("killed");
    };
    Object.assign(INVEST, { json });
    const first = await runIn(world, investor, `${transfer} --json`).finally(() => Object.assign(INVEST, whole));
    expect(first.said).to.match(/failed after this:\n {2}transaction 0x\w+ took effect/);
    expectStopped(await runIn(world, investor, transfer));
    expect(await receivedShares()).to.equal(10n);
  });

  it("is stopped if nobody could read its result", async () => {
    const running = startProcess(world.folder, variablesOf(world, investor), argsOf(`${transfer} --json`));
    running.child.stdout!.destroy();
    expect((await running.ended).code).to.equal(1);
    expectStopped(await runIn(world, investor, transfer));
    expect(await receivedShares()).to.equal(10n);
  });

  it("is stopped if the node counted its transaction, but had no receipt of it yet", async () => {
    const { prototype } = AbstractProvider;
    const receiptOf = Reflect.get(prototype, "getTransactionReceipt");
    prototype.getTransactionReceipt = () => Promise.resolve(null);
    const first = await runIn(world, investor, transfer).finally(() => (prototype.getTransactionReceipt = receiptOf));
    expect(first.code).to.equal(1);
    expectStopped(await runIn(world, investor, transfer));
    expect(await receivedShares()).to.equal(10n);
  });

  it("is stopped if the portal took its order without an answer, and not if the portal refused it", async () => {
    let postCount = 0;
    const portal = createServer((request, response) => {
      if (request.method === "GET") response.end(JSON.stringify({ id: world.deployment.id }));
      else if (++postCount > 1) request.socket.destroy();
      else response.writeHead(422).end(JSON.stringify({ code: "Order_TooMany", detail: "too many" }));
    }).listen(0, "127.0.0.1");
    try {
      await once(portal, "listening");
      const api = `http://127.0.0.1:${(portal.address() as AddressInfo).port}`;
      const order = `invest order --class 0 --side sell --shares 10 --total-price 9 --api ${api}`;
      expect((await runIn(world, investor, order)).said).to.include("too many");
      expect((await runIn(world, investor, order)).code).to.equal(1);
      expectStopped(await runIn(world, investor, order));
      expect(postCount).to.equal(2);
    } finally {
      portal.close();
    }
  });

  it("is stopped between two calls of one plan, and goes on if it can tell what is left", async () => {
    const { operator } = world.cast;
    const registry = program.contracts.registry.connect(operator.connect(world.provider));
    const { siteId, modelId, commissionedAt } = await registry.lot(1);
    await send(registry.registerLot(siteId, modelId, 1, 100n * USD, commissionedAt, id("a lot with a wrong cost")));
    const lotId = await registry.lotCount();
    const correct = `operator correct --lot ${lotId} --cost 200`;
    await interrupted(world, operator, correct);
    expect([await registry.isRetired(lotId), await registry.lotCount()]).to.deep.equal([true, lotId]);
    const again = await runIn(world, operator, correct);
    expect([again.code, again.said.includes("Going on")], again.said).to.deep.equal([0, true]);
    expect([await registry.lotCount(), (await registry.lot(lotId + 1n)).costAssets]).to.deep.equal([
      lotId + 1n,
      200n * USD,
    ]);
  });

  it("goes on after an approval", async () => {
    const { addresses } = world.deployment;
    await fund({ provider: world.provider, addresses }, investor, investor.address, 100n * USD);
    const cash = () => program.contracts.classToken(addresses.asset).balanceOf(investor.address);
    const before = await cash();
    await interrupted(world, investor, "invest supply --amount 7", "after", isApproval);
    expect((await runIn(world, investor, "invest supply --amount 7")).code).to.equal(0);
    expect(before - (await cash())).to.equal(7n * USD);
  });

  it("stops another command too, even one that goes on after its own interruptions", async () => {
    await interrupted(world, investor, transfer);
    const other = await runIn(world, investor, "exit repay --yes");
    expectStopped(other);
    expect(other.said).to.include('"rackbond invest transfer" did not come to its end');
    expectStopped(await runIn(world, investor, transfer));
    expect(await receivedShares()).to.equal(10n);
  });

  it("stops if its transaction was replaced, because a wallet may have sped it up", async () => {
    const { to, data, nonce } = await interrupted(world, investor, transfer, "before");
    await send(investor.connect(world.provider).sendTransaction({ to, data, nonce }));
    const again = await runIn(world, investor, transfer);
    expectStopped(again);
    expect(again.said).to.include("may have done the same");
    expect(await receivedShares()).to.equal(10n);
  });

  /** A state file as the last release wrote it. */
  const writeOldState = (signed: string) => {
    const state = { version: 1, chainId: world.deployment.chainId, sender: investor.address, signed: [signed] };
    writeFileSync(join(world.folder, "state.json"), JSON.stringify(state));
  };

  it("is found in the state file of an older version", async () => {
    writeOldState((await interrupted(world, investor, transfer)).serialized);
    expectStopped(await runIn(world, investor, transfer));
    expect(await receivedShares()).to.equal(10n);
  });

  it("is carried out if its transaction was reverted", async () => {
    const wallet = investor.connect(world.provider);
    const refused = { to: world.deployment.addresses.markets, data: "0x12345678", gasLimit: 100_000 };
    writeOldState(await wallet.signTransaction(await wallet.populateTransaction(refused)));
    const again = await runIn(world, investor, transfer);
    expect([again.code, again.said.includes("had no effect")], again.said).to.deep.equal([0, true]);
    expect(await receivedShares()).to.equal(10n);
  });
});
