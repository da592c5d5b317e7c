import { expect } from "chai";
import type { Command, OptionValues } from "commander";

import { loadConfig } from "../../../server/base/config.ts";
import { program } from "../../../server/cli/program.ts";
import { runHere } from "../../worlds/commands.ts";

const [PORTAL, OTHER] = ["http://127.0.0.1:1", "http://127.0.0.1:2"];
const VARIABLES = { RACKBOND_API: PORTAL, RACKBOND_DEPLOYMENT: "own.json", RACKBOND_RPC_URL: "http://127.0.0.1:3" };

const treeOf = (command: Command): Command[] => [command, ...command.commands.flatMap(treeOf)];

/** The options that a verb would act on. */
async function optionsOf(line: string, variables = VARIABLES): Promise<OptionValues> {
  let options: OptionValues = {};
  const { code, said } = await runHere(process.cwd(), variables, line.split(" "), async (name) => {
    const root = await program(name);
    for (const verb of treeOf(root)) verb.action(() => void (options = verb.opts()));
    return root;
  });
  expect(code, said).to.equal(0);
  return options;
}

describe("options from the environment", () => {
  for (const [line, api] of [
    ["invest facilities", PORTAL],
    [`invest facilities --api ${OTHER}`, OTHER],
    ["auditor hour --gpu GPU-1", PORTAL],
    ["auditor hour --proof proof.json", undefined],
    [`auditor hour --proof proof.json --api ${OTHER}`, OTHER],
    ["seal share --keys a --out b --months 2026-11", PORTAL],
    ["seal share --keys a --out b --hosts 1,2 --months 2026-11", PORTAL],
    ["seal share --keys a --out b --hosts 1,2 --months 2026-11 --accept-other-tenants", undefined],
    ["seal share --keys a --out b --hosts 1,2 --months all", undefined],
  ] as const)
    it(`${line} asks ${api ?? "no portal"}`, async () => {
      expect((await optionsOf(line))["api"]).to.equal(api);
    });

  it("invest supply goes on without a RACKBOND_API that cannot be used", async () => {
    const apiWith = async (RACKBOND_API: string) =>
      (await optionsOf("invest supply --amount 1 --gas-key unused", { ...VARIABLES, RACKBOND_API }))["api"] as unknown;
    expect(await apiWith(PORTAL)).to.equal(PORTAL);
    for (const unusable of ["", "http://portal.invalid"]) expect(await apiWith(unusable), unusable).to.equal(undefined);
  });

  it("RACKBOND_API serves every verb but those where --api hands something to the portal", async () => {
    const without = treeOf(await program()).filter(({ options }) =>
      options.some(({ long, envVar }) => long === "--api" && envVar !== "RACKBOND_API"),
    );
    expect(without.map((verb) => `${verb.parent!.name()} ${verb.name()}`)).to.have.members([
      "invest fill",
      "invest order",
      "operator register",
      "operator swap",
    ]);
  });

  it("RACKBOND_API is not refused as an unknown setting", () => {
    expect(() => loadConfig(VARIABLES)).not.to.throw();
  });

  it("audit and attest read RACKBOND_DEPLOYMENT, and attest takes both names of --rpc", async () => {
    expect(await optionsOf("audit --files published")).to.include({ deployment: "own.json" });
    for (const flag of ["--rpc", "--rpc-url"])
      expect(await optionsOf(`attest --lot 1 --identities a ${flag} ${OTHER}`)).to.include({
        deployment: "own.json",
        rpcUrl: OTHER,
      });
  });
});
