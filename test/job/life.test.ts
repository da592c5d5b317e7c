import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { checkBooks } from "../../scripts/rehearse/life/books.ts";
import { launch } from "../../world/launch.ts";
import { IS_DEEP } from "../deep.ts";

describe("npm run rehearse -- --life", function () {
  this.timeout(1_800_000);

  /** A run that fails keeps its logs, so it gets a temporary folder of its own. */
  async function rehearse(story: string, ...args: string[]) {
    const TMPDIR = mkdtempSync(join(tmpdir(), "life-"));
    const command = [process.execPath, "scripts/rehearse.ts", "--life", story, ...args];
    const outcome = await launch(command, { variables: { TMPDIR } }).ended;
    rmSync(TMPDIR, { recursive: true, force: true });
    return outcome;
  }

  it("takes its Safes through every event to the close, and pays each what the model says", async () => {
    const { code, out, said } = await rehearse("short");
    expect(code, out + said).to.equal(0);
    for (const line of [
      /SPV +revokes a stolen host key/,
      /SPV +replaces the operating company/,
      /SPV +replaces a broken board/,
      /auditor +warning EvidenceExpiring: runs auditor inventory/,
      /auditor +notice EvidenceExpiring: runs auditor inventory/,
      /staff +\w+ RatingExpiring: runs staff rate/,
      /staff +\w+ CurveExpiring: runs staff curve/,
      /investor +\w+ CredentialExpiring: runs credential present/,
      /lessee +warning InvoiceDue: runs lessee pay/,
      /agent +warning LeaseDefault: runs workout standstill/,
      /lessee +critical InvoiceDue: runs lessee pay/,
      /staff +propose the market/,
      /saver +supplies/,
      /investor +borrows[^]*staff +warning PauseBorrowing: runs govern call[^]*investor +borrows/,
      /keeper +shows that the GPUs worked, and pays out [^]*keeper +ends the debt[^]*investor +borrows/,
      /SPV +pays the loan off[^]*keeper +ends the debt/,
      /investor +has no debt, and takes back 2,000,000.00 shares/,
      /lender +withdraws[^]*saver +withdraws/,
      /keeper +Closed/,
      /After 3 payment dates, every account agrees with the model/,
    ])
      expect(out).to.match(line);
  });

  it("winds the market up after a lessee has failed, and goes on through the agent's offers to the lot's sale", async () => {
    const { code, out, said } = await rehearse("default");
    expect(code, out + said).to.equal(0);
    const executed = (call: string) => [
      ...["investor", "staff"].map((reader) => new RegExp(`${reader} +warning CallScheduled: .*${call}`)),
      /agent +warning ProposalReady: runs staff execute/,
    ];
    const course = [
      /keeper +shows that the GPUs worked/,
      /staff +warning PauseBorrowing: runs govern call/,
      /keeper +starts the market's wind-up/,
      /lender +collects/,
      /agent +warning Acceleration: runs workout accelerate/,
      ...executed("Accelerate the loan"),
      /keeper +Enforcement/,
      /agent +warning AuctionEnding: runs workout offer/,
      ...executed("Hold the price"),
      /agent +warning AuctionEnding: runs workout offer/,
      ...executed("no lower than 5,000,000"),
      /buyer +buys the lot for \$5,/,
      /keeper +ends the debt/,
      /lender +collects/,
      /saver +collects/,
      /keeper +pays the price out/,
      /every account agrees with the model/,
    ];
    expect(out).to.match(new RegExp(course.map(({ source }) => source).join("[^]*")));
  });

  if (IS_DEEP)
    it("lets the rating lapse if nobody is told that it expires", async () => {
      const { code, said } = await rehearse("short", "--mute", "RatingExpiring");
      expect(code).to.equal(1);
      expect(said).to.include("the lessee's rating has lapsed");
    });

  it("fails for one unit that a party lacks, or that is in no account", () => {
    const account = { name: "investor", paidAssets: 10n, gotAssets: 12n, modelAssets: 2n };
    const books = { accounts: [account], dateCount: 1, suppliedAssets: 50n, heldAssets: 50n };
    expect(() => checkBooks(books)).not.to.throw();
    expect(() => checkBooks({ ...books, accounts: [{ ...account, gotAssets: 11n }] })).to.throw("investor differs");
    expect(() => checkBooks({ ...books, heldAssets: 49n })).to.throw("was supplied");
  });
});
