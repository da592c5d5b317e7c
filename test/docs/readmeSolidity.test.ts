import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";

import { compileJson } from "../../scripts/compiler/solc.ts";
import { feedExample } from "../../server/wording/feedExample.ts";
import { ROOT } from "../architecture/project.ts";
import { blocks } from "./markdown.ts";

const fileText = (path: string) => readFileSync(join(ROOT, path), "utf8");
const exampleIn = (page: string) => blocks(fileText(page)).find(({ info }) => info === "solidity")!.code;

/** The compiler's errors for some statements, in a function that has the real contracts as its arguments. */
function errorsIn(statements: string): string[] {
  const content = `
    import {IMarkets} from "contracts/credit/IMarkets.sol";
    import {MarketParams} from "contracts/credit/Market.sol";
    import {ClassToken} from "contracts/facility/ClassToken.sol";
    import {ILotFeed} from "contracts/telemetry/ILotFeed.sol";
    contract Example {
      function run(
        ClassToken share, IMarkets markets, MarketParams memory market, ILotFeed feed,
        uint256 shares, uint256 amount, uint64 lotId
      ) external {
        ${statements}
      }
    }`;
  const output = compileJson(
    { language: "Solidity", sources: { "Example.sol": { content } }, settings: { outputSelection: {} } },
    (path) => ({ contents: fileText(path.startsWith("@") ? `node_modules/${path}` : path) }),
  );
  const { errors = [] } = JSON.parse(output) as { errors?: { severity: string; message: string }[] };
  return errors.filter(({ severity }) => severity === "error").map(({ message }) => message);
}

describe("the README's Solidity", () => {
  const example = exampleIn("README.md");

  it("passes the compiler's checks against the real contracts", () => expect(errorsIn(example)).to.deep.equal([]));

  it("fails on a function that does not exist", () =>
    expect(errorsIn(example.replace("markets.borrow", "markets.lend")).join()).to.contain('"lend" not found'));

  it("has the checks of the feed that the portal shows", () => {
    const checksIn = (text: string) => text.split("\n").filter((line) => line.startsWith("bool "));
    expect(checksIn(feedExample("feed", "lotId")))
      .to.deep.equal(checksIn(example))
      .and.have.length(3);
  });

  it("is the same in Japanese, apart from its comments", () => {
    const codeOf = (text: string) => text.replaceAll(/\/\/.*/g, "");
    expect(codeOf(exampleIn("README.ja.md"))).to.equal(codeOf(example));
  });
});
