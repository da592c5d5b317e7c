import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { readSheet } from "read-excel-file/node";

import { theStage } from "./stage.ts";
import { unfold } from "./visiting.ts";
import { runShell } from "../worlds/commands.ts";

// The guide for investors, followed to the letter: it begins in a browser, and goes on in one shell.

const ROOT = join(import.meta.dirname, "../..");
const GUIDE = readFileSync(join(ROOT, "docs/guide/investor.md"), "utf8");
const UNIT = 1_000_000n;
const FOLLOW_MS = 500;

describe("the guide for investors", function () {
  this.timeout(1_800_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-guide-"));
  after(() => rmSync(folder, { recursive: true, force: true }));

  /** Runs lines in a shell that has the variables of the lines before, and returns what they print. */
  const shell = async (lines: string): Promise<string> => {
    const script = ["set -a; [ ! -f variables ] || . ./variables", lines, "export -p > variables"].join("\n");
    const { code, out, said } = await runShell(folder, {}, script);
    expect(code, `${lines}\n${said}`).to.equal(0);
    return out;
  };

  it("takes a newcomer from the first page to a tax file", async () => {
    const stage = await theStage();
    const { contracts } = stage.job.program;
    const { page, context, account } = await stage.tryAs("investor");
    await unfold(page, "The same account on the command line");
    const lines = await page.getByText(/^curl --fail --output deployment\.json/).innerText();
    await context.close();
    await shell(lines);

    const senior = contracts.classToken(await contracts.facility(stage.performing).classToken(0));
    const givenShares = await senior.balanceOf(account);
    const year = new Date((await stage.job.provider.getBlock("latest"))!.timestamp * 1000).getUTCFullYear();
    const following = setInterval(() => void stage.job.program.follow(), FOLLOW_MS);
    let printed = "";
    try {
      for (const [, block] of GUIDE.matchAll(/^```sh follow\n([^]*?)^```/gm)) {
        printed += await shell(
          block!.replace("http://127.0.0.1:3000", stage.url).replaceAll("--year 2026", `--year ${year}`),
        );
        await stage.job.program.follow();
      }
    } finally {
      clearInterval(following);
    }

    const raised = contracts.classToken(await contracts.facility(stage.raising).classToken(0));
    expect(await raised.balanceOf(account)).to.equal(10_000n * UNIT);
    expect(givenShares - (await senior.balanceOf(account)), "50 bought, 110 sold, 10 sent").to.equal(70n * UNIT);
    expect(await senior.claimableAssets(account)).to.equal(0n);
    expect(printed, "the book").to.match(/price +with interest +yield +shares\n.*\n +1\.0200 +1\.02\d\d +\d+\.\d\d % /);
    const [titles, ...rows] = await readSheet(readFileSync(join(folder, `rackbond-tax-${year}.xlsx`)));
    const done = rows.map((row) =>
      ["Product", "Activity"].map((title) => row[titles!.indexOf(title)] as string).join(" "),
    );
    const inMarket = ["Market Held", "Market PaidOut", "Market Repaid", "Market Lent", "Market Withdrawn"];
    expect(done).to.include.members(["Class Subscribed", "Class Sold", ...inMarket]);
    expect(readFileSync(join(folder, `rackbond-tax-${year}-koinly.csv`), "utf8")).to.match(
      /,10000,tUSD,10000,NULL\d+,/,
    );
  });
});
