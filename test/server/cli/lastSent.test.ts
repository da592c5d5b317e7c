import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";

import { startProvider, type Provider } from "../../../scripts/rehearse/provider.ts";
import { BEHIND_MS, readLastSent, type LastSent } from "../../../server/cli/lastSent.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";
import { writeKeystore } from "../../worlds/keystores.ts";

const LATE_MS = 1_500;

describe("commands that follow each other behind a late node", function () {
  this.timeout(120_000);
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let node: Provider;
  let late = { number: 0, untilMs: 0 };

  before(async () => {
    world = await startDeployed(84_532);
    const lateNumber = () => (Date.now() < late.untilMs ? late.number : undefined);
    node = await startProvider({ url: world.chain.url, lateNumber });
  });
  after(async () => {
    node.close();
    await world.stop();
  });

  const run = (line: string, variables: object = {}) =>
    runHere(
      world.folder,
      {
        HOME: world.folder,
        TMPDIR: join(world.folder, "tmp"),
        RACKBOND_DEPLOYMENT: "deployment.json",
        RACKBOND_RPC_URL: node.url,
        RACKBOND_GAS_KEY: writeKeystore(world.folder, world.cast.saver),
        ...variables,
      },
      line.split(" "),
    );
  /** From now on, and for a while, the node lacks the newest block. */
  const fallBehind = async () => {
    late = { number: (await world.provider.getBlockNumber()) - 1, untilMs: Date.now() + LATE_MS };
  };
  const recordFile = () => {
    const files = readdirSync(join(world.folder, "tmp"), { recursive: true, encoding: "utf8" });
    return join(
      world.folder,
      "tmp",
      files.find((file) => file.endsWith(".last"))!,
    );
  };

  it("each send once, whatever their state files are", async () => {
    const countOf = () => world.provider.getTransactionCount(world.cast.saver.address);
    const before = await countOf();
    for (const amount of [1, 2]) {
      const { code, said } = await run(`invest mint --amount ${amount} --state state-${amount}.json`);
      expect(code, said).to.equal(0);
      await fallBehind();
    }
    expect(await countOf()).to.equal(before + 2);
  });

  it("see what the one before has done, also without a key", async () => {
    const positions = async () => (await run(`invest positions --account ${world.cast.saver.address} --json`)).out;
    await run("invest mint --amount 4");
    const right = await positions();
    await fallBehind();
    expect(await positions())
      .to.equal(right)
      .and.to.contain("{");
  });

  it("ignore a record that is damaged, old or from the future", async () => {
    await run("invest mint --amount 5");
    const file = recordFile();
    const sent = JSON.parse(readFileSync(file, "utf8")) as LastSent;
    const read = (text: string) => (writeFileSync(file, text), readLastSent([file]));
    const at = (atMs: number) => JSON.stringify({ ...sent, atMs });
    expect(read(at(Date.now()))).to.have.property("nonce", sent.nonce);
    for (const text of [at(Date.now() - BEHIND_MS), at(Date.now() + 60_000), "null", '{"nonce":-1}', "{"])
      expect(read(text), text).to.equal(undefined);
    expect((await run("invest mint --amount 6")).code).to.equal(0);
  });

  it("take the newest of several accounts' records", () => {
    const files = [2_000, 1_000, 3_000].map((ageMs, nonce) => {
      const file = join(world.folder, `account-${nonce}.last`);
      writeFileSync(file, JSON.stringify({ nonce, atMs: Date.now() - ageMs }));
      return file;
    });
    expect(readLastSent(files)).to.have.property("nonce", 1);
  });

  it("succeed if no folder can be written", async () => {
    mkdirSync(join(world.folder, "none"));
    writeFileSync(join(world.folder, "none", "file"), "");
    const below = join(world.folder, "none", "file");
    const { code, said } = await run("invest mint --amount 7", { HOME: below, TMPDIR: below });
    expect(code, said).to.equal(0);
  });
});
