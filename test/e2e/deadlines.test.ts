import { readFileSync } from "node:fs";

import { expect } from "chai";

import { lookAt } from "./looking.ts";
import { theStage } from "./stage.ts";
import { connect, settled } from "./visiting.ts";

describe("the deadlines", function () {
  this.timeout(1_800_000);

  it("are shown by role, each with its command, and saved as a calendar", async () => {
    const { page, context, complaints } = await (await theStage()).visit("/deadlines");
    await page.getByText("Command", { exact: true }).first().click();
    await lookAt(page, "deadlines");

    const role = page.getByRole("combobox", { name: "Role" });
    expect(await role.locator("option").allInnerTexts()).to.include.members(["Investor", "Keeper, or anyone"]);
    await role.selectOption("rater");
    await page.getByText("value curve").first().waitFor({ state: "detached" });
    await settled(page);
    const commands = await page.locator("tbody code").allTextContents();
    expect(new Set(commands.map((line) => line.split(" --")[0]))).to.deep.equal(new Set(["rackbond staff rate"]));
    const [file] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("button", { name: "Calendar file" }).click(),
    ]);
    expect(readFileSync(await file.path(), "utf8").match(/^BEGIN:VEVENT/gm)).to.have.length(commands.length);
    expect(complaints).to.deep.equal([]);
    await context.close();
  });

  it("begin with an account's own tasks, and fold those of others that concern it", async () => {
    const stage = await theStage();
    const { operator } = stage.job.world.cast;
    const visitor = await stage.visit("/deadlines", { wallet: operator });
    const { page } = visitor;
    await connect(visitor);
    await page.getByText("Tasks of others that concern this account").waitFor();
    const rows = await page.locator("main table:not(details *) tbody tr").all();
    expect(rows).to.not.have.length(0);
    for (const row of rows) expect(await row.innerHTML()).to.include(operator.address);
    await visitor.context.close();
  });
});
