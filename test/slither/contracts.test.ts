import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { runSlither } from "../../scripts/checks/slither.ts";
import { IMPACTS, differences, type Accepted } from "../../scripts/checks/slitherResults.ts";
import { isShipped } from "../../scripts/packages/artifacts.ts";
import { ROOT, fileText, pathsOf, put } from "../../scripts/packages/files.ts";

const ACCEPTED_FILE = "test/slither/accepted.json";

describe("Slither", function () {
  this.timeout(1_800_000);

  it("reports exactly the accepted high and medium results for the shipped contracts", async function () {
    const results = await runSlither(ROOT, pathsOf("contracts/**/*.sol").filter(isShipped));
    const counts = IMPACTS.map((name) => `${name} ${results.filter(({ impact }) => impact === name).length}`);
    this.test!.title += ` (${counts.join(", ")})`;
    const found = differences(results, JSON.parse(fileText(ACCEPTED_FILE)) as Accepted);
    if (found.length > 0) expect.fail([`The results differ from ${ACCEPTED_FILE}.`, ...found].join("\n\n"));
  });

  describe("on a contract with one accepted result", () => {
    const PAY = "token.transfer(to,1)";
    let folder: string;
    before(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-planted-"))));
    after(() => rmSync(folder, { recursive: true }));

    async function differencesWith(body: string, reason = "It is planted."): Promise<string> {
      const source = `library Cast { function same(uint256 x) internal pure returns (uint256) { return x; } }
        interface Token { function transfer(address to, uint256 amount) external returns (bool); }
        contract Payer { using Cast for uint256; function pay(Token token, address to) external {\n${body}\n} }`;
      put(folder, "Payer.sol", source);
      const accepted = { "unchecked-transfer": { "Payer.sol pay": { code: [PAY], reason } } };
      return differences(await runSlither(folder, ["Payer.sol"]), accepted).join("\n");
    }

    it("passes wherever the line is", async () => {
      for (const gap of ["", "\n\n\n"]) expect(await differencesWith(`${gap}${PAY};`)).to.equal("");
    });

    it("fails on a second one, even if it is equal and a comment disables it", async () => {
      const body = `${PAY};\n// slither-disable-next-line unchecked-transfer\n${PAY};`;
      expect(await differencesWith(body)).to.match(/^New \(High\).*unchecked-transfer/);
    });

    it("fails if another one takes its place", async () => {
      expect(await differencesWith("token.transfer(to, 2);")).to.match(/^New .*^Stale/ms);
    });

    it("fails if it is gone", async () => {
      expect(await differencesWith(`require(${PAY});`)).to.match(/^Stale/);
    });

    it("fails if Slither cannot read a function", async () => {
      const body = `uint8 narrow = 1; uint256 wide = 2; wide = (narrow + wide).same(); ${PAY};`;
      expect(await differencesWith(body).catch(String)).to.match(/cannot read.*Payer\.pay/s);
    });

    it("fails if it has no reason", async () => {
      expect(await differencesWith(`${PAY};`, "")).to.match(/^Incomplete/);
    });
  });
});
