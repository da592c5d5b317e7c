import { execFileSync } from "node:child_process";

import { expect } from "chai";

import { ROOT, fileText } from "../../../scripts/packages/files.ts";
import { program } from "../../../server/cli/program.ts";

describe("rackbond --help", () => {
  let grouped: string[];
  let others: string[];

  before(() => {
    const args = ["packages/rackbond/program.ts", "--help"];
    const sections = execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" }).split("\n\n");
    const namesIn = (section: string) => section.match(/(?<=^ {2})[a-z]+/gm) ?? [];
    grouped = sections.filter((section) => section.startsWith("For ")).flatMap(namesIn);
    others = sections.filter((section) => !section.startsWith("For ")).flatMap(namesIn);
  });

  it("lists every command once, under a role", async () => {
    const { commands } = await program();
    expect(grouped).to.have.members([...commands.map((one) => one.name()), "start", "trial", "simulate"]);
    expect(others).to.deep.equal(["help"]);
  });

  it("lists the same commands as the manual", () => {
    const [overview = ""] = fileText("docs/reference/commands.md").split("\n## ");
    expect(overview.match(/(?<=`)[a-z]+(?=`)/g)).to.have.members(grouped);
  });
});
