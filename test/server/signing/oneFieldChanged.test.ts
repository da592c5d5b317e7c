import { spawnSync } from "node:child_process";

import { expect } from "chai";
import { Command } from "commander";

import { program } from "../../../server/cli/program.ts";
import { IS_DEEP } from "../../deep.ts";
import { needs } from "../../needs.ts";
import { startMetered } from "../compute/metered.ts";
import { AUDITING_CASES } from "./cases/auditing.ts";
import { COMPUTE_CASES } from "./cases/compute.ts";
import { CREDENTIAL_CASES } from "./cases/credentials.ts";
import { LEASE_CASES } from "./cases/leases.ts";
import { LENDING_CASES, startLending } from "./cases/lending.ts";
import { LOT_CASES } from "./cases/lots.ts";
import { PLATFORM_CASES } from "./cases/platform.ts";
import { PRINTED_LINE_CASES } from "./cases/printedLines.ts";
import { SPONSOR_CASES } from "./cases/sponsors.ts";
import { TRADING_CASES } from "./cases/trading.ts";
import { tryCase, type Case } from "./changing.ts";
import { EXEMPT_INPUTS, OWN_MACHINE_VERBS, listInputs } from "./inputs.ts";
import { startStage, type Place, type Stage } from "./stage.ts";

// Each command runs once with a true portal and true files, and then with one field of them changed. It must sign the
// same, or stop. So must the command line that it prints.

const MARKET_CASES = [
  ...TRADING_CASES,
  ...LEASE_CASES,
  ...SPONSOR_CASES,
  ...CREDENTIAL_CASES,
  ...LOT_CASES,
  ...AUDITING_CASES,
  ...COMPUTE_CASES,
  ...PLATFORM_CASES,
  ...PRINTED_LINE_CASES,
];

describe("each portal that a verb reads, and each file or server that a verb with a key can be given", () => {
  const exempt = Object.values(EXEMPT_INPUTS).flat();
  const covered = [...MARKET_CASES, ...LENDING_CASES].flatMap(({ verbs, inputs = ["--api"] }) =>
    verbs.flatMap((verb) => inputs.map((input) => `${verb} ${input}`)),
  );
  const listUndecided = (root: Command) =>
    listInputs(root)
      .filter((input) => !covered.includes(input) && !exempt.includes(input))
      .filter((input) => !OWN_MACHINE_VERBS.includes(input.replace(/ \S+$/, "")));

  it("has a case, or a reason for having none", async () => {
    expect(listUndecided(await program()), "add a case in cases/, or a reason in inputs.ts").to.deep.equal([]);
  });

  it("has a case or a reason only while it exists, and not both", async () => {
    const inputs = listInputs(await program());
    expect([...covered, ...exempt].filter((input) => !inputs.includes(input))).to.deep.equal([]);
    expect(exempt.filter((input) => covered.includes(input))).to.deep.equal([]);
  });

  it("is missed in a new verb, and in a new option of an old one", async () => {
    const root = await program("invest");
    const invest = root.commands[0]!;
    invest.addCommand(new Command("redeem-voucher").argument("<file>").option("--as <address>").option("--api <url>"));
    invest.addCommand(new Command("tips").option("--api <url>").option("--notes <file>"));
    invest.commands.find((verb) => verb.name() === "transfer")!.option("--payees <file>");
    expect(listUndecided(root)).to.deep.equal([
      "invest transfer --payees",
      "invest redeem-voucher <file>",
      "invest redeem-voucher --api",
      "invest tips --api",
    ]);
  });
});

function describeCases<World extends Place>(
  title: string,
  start: () => Promise<World>,
  cases: readonly Case<Stage<World>>[],
) {
  describe(title, function () {
    this.timeout(900_000);
    let stage: Stage<World>;
    before(async () => {
      stage = await startStage(await start());
    });
    after(() => stage.stop());

    for (const one of cases.filter(({ isSlow }) => IS_DEEP || isSlow !== true))
      for (const verb of one.verbs) {
        const claim = {
          reads: "signs only a sign-in",
          ignoresPortal: "reads nothing of the portal",
          other: "signs the same",
        };
        it(`${[verb, one.when].join(" ").trim()} ${claim[one.only ?? "other"]}`, async function () {
          if (one.needsSsh === true)
            needs(this, spawnSync("ssh", ["-V"]).status === 0, "install OpenSSH's client (openssh-client)");
          const [changeCount, triedCount] = await tryCase(stage, verb, one);
          if (changeCount > 0) this.test!.title += ` (${triedCount} of ${changeCount} changes)`;
        });
      }
  });
}

describe("if one field of an answer or a file is changed", () => {
  describeCases("in a world with a compute market", startMetered, MARKET_CASES);
  describeCases("in a world with lending", startLending, LENDING_CASES);
});
