import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { needsSshd } from "../server/provider/ground.ts";
import { startSeller, until, USD, type Seller } from "../server/provider/stage.ts";
import { PROGRAM, runShell, type Running } from "../worlds/commands.ts";

// The buyer's guide to renting and the seller's commands of the provider's page, followed to the letter.

const ROOT = join(import.meta.dirname, "../..");
const LIMIT_SEC = scaledMs(120_000) / 1_000;

/** The commands of a page, each with the word after `sh follow`. */
function commandsOf(page: string): { when: string; command: string }[] {
  const blocks = readFileSync(join(ROOT, "docs/guide", page), "utf8").matchAll(/^```sh follow ?(\w*)\n([^]*?)^```/gm);
  return [...blocks].flatMap(([, when, body]) =>
    body!
      .trim()
      .split("\n")
      .map((command) => ({ when: when!, command })),
  );
}

describe("the guide to renting GPU hosts", function () {
  this.timeout(600_000);
  let s: Seller;
  const names: Record<string, string> = {};

  before(async function () {
    needsSshd(this);
    s = await startSeller();
    Object.assign(names, {
      API: s.apiUrl,
      LOT: "1",
      BASTION: s.bastion.address,
      HOST_KEY: s.bastion.keyFile,
      PROVIDER: s.daemon.address,
    });
    writeFileSync(join(s.folder, "train.py"), "print(1)\n");
  });
  after(() => (s as Seller | undefined)?.stop());

  async function run(by: Wallet, command: string): Promise<string> {
    if (command.includes("$API")) await s.follow();
    // ssh writes to the terminal itself, so `compute ssh` needs a process of its own.
    const own = command.includes(" compute ssh ")
      ? `npm() { shift 3; "${process.execPath}" "${PROGRAM}" "$@"; }\n`
      : "";
    const { code, out, said } = await runShell(s.folder, { ...s.variablesOf(by), ...names }, own + command);
    expect(code, `${command}\n${said}`).to.equal(0);
    if (command.includes(" offer ")) names["SERIES"] = /^series: (\w+)$/m.exec(out)![1]!;
    const [, config, allocation] = /\nssh -F (\S+) rackbond-(\d+)\n$/.exec(out) ?? [];
    if (config !== undefined) Object.assign(names, { CONFIG: config, ALLOCATION: allocation });
    return out;
  }

  async function setBlockSec(sec: number): Promise<void> {
    await s.provider.send("evm_setIntervalMining", [sec]);
    if (sec === 0) await s.provider.send("evm_setAutomine", [true]);
  }

  it(`every command does what it says, and the first one on the host answers within ${LIMIT_SEC} s of 2 s blocks`, async function () {
    const provider = s.start(s.daemon, ["provider", "--config", "provider.json", "--confirmations", "3"]);
    await until(
      "the first wipe",
      () => s.phase() === "wiped",
      () => provider.printed.said,
    );
    const sellers = commandsOf("running/provider.md");
    for (const { command } of sellers.filter(({ when }) => when === "")) await run(s.operator, command);

    const before = await s.coin.balanceOf(s.alice);
    const outs: string[] = [];
    let [beganMs, tookSec] = [0, Infinity];
    let watch: Running | undefined;
    for (const { when, command } of commandsOf("renting.md")) {
      if (when === "background") {
        const words = command.replace("npm run rackbond -- ", "").split(" ");
        watch = s.start(
          s.alice,
          words.map((word) => names[word.slice(1)] ?? word),
        );
        await s.nextHour();
        continue;
      }
      if (when === "outage") {
        // `prove` is for a buyer without a watch, which would be quicker.
        await until(
          "the watch",
          () => watch!.printed.said.includes("logged in"),
          () => watch!.printed.said,
        );
        await watch!.stop();
        await s.nextHour({ isDown: true });
        await s.nextHour();
      }
      if (command.includes(" rent --series ")) {
        await setBlockSec(2);
        const trial = `rent --series ${names["SERIES"]!} --hours 1 --price 3 --dry-run`;
        await until("the provider sees the offer", async () => (await s.compute(s.alice, trial)).code === 0);
        beganMs = performance.now();
      }
      if (command.includes(" rent --api ")) await setBlockSec(1); // the provider waits for confirmations
      outs.push(await run(s.alice, command));
      if (command.startsWith("ssh ")) tookSec = (performance.now() - beganMs) / 1_000;
      if (command.startsWith("ssh ") || command.includes(" rent --api ")) await setBlockSec(0);
      if (command.includes(" rent --api "))
        for (const later of sellers.filter((one) => one.when === "later")) await run(s.operator, later.command);
    }
    this.test!.title += ` (${tookSec.toFixed(1)} s)`;
    expect(tookSec).to.be.below(LIMIT_SEC);
    expect(outs[2]).to.match(new RegExp(`^hello from ${s.ground.prefix}[0-9a-f]{${32 - s.ground.prefix.length}}\n$`));
    expect(outs[4]).to.equal("train.py\n");
    expect(outs[5]).to.contain(`proven GPU time: 8 h`);
    expect(readFileSync(join(s.folder, "fetched.py"), "utf8")).to.equal("print(1)\n");

    // Three hours had begun, and the fee of the rent with its extension is one hour. The last fee was waived.
    const market = s.marketOf(s.alice);
    const [rented] = (await market.queryFilter(market.filters.HoursBought())).map(({ args }) => args.priceAssets);
    expect(rented).to.equal(2n * USD);
    expect(before - (await s.coin.balanceOf(s.alice))).to.equal(8n * 4n * rented!);
  });
});
