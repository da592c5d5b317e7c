import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Page, Request } from "playwright-core";
import { expect } from "chai";
import { scaledMs } from "../../server/base/timeLimit.ts";
import type { EpochDetail } from "../../server/schemas/api.ts";
import { LOT_HOUR_STEPS } from "../../server/audit/lotHour.ts";
import { readKeyFile } from "../../server/protocol/sealed/keyFile.ts";
import { monthOf } from "../../server/protocol/sealed/keys.ts";
import { theStage, type Stage, type Visitor } from "./stage.ts";
import { connect } from "./visiting.ts";

// The demo's sealed lot: anyone verifies its meter, its operator makes viewing keys, and these open what they name.

const LOT = "2";
const SHOWN_MS = scaledMs(60_000);

describe("a sealed lot", function () {
  this.timeout(600_000);
  let stage: Stage;
  let visitor: Visitor;
  let page: Page;
  // An hour of the first month, which is the same whichever stories have run before.
  const epoch = String(Date.UTC(2026, 0, 20, 12) / 3_600_000);
  const files = { secret: "", otherSecret: "", month: "", otherMonth: "", tenant: "", agent: "" };
  const requests: Request[] = [];

  const served = async (path: string) => await (await fetch(`${stage.url}${path}`)).text();
  const shown = (text: string) => page.getByText(text).first().waitFor({ timeout: SHOWN_MS });
  const figure = (label: string) => page.locator(`section:not(#gpus) dt:text-is("${label}") + dd`).innerText();
  const step = (name: string, state: string) => page.locator(`[data-step=${name}][data-state=${state}]`);
  const stepsIn = async (state: string) => {
    const counts = await Promise.all(LOT_HOUR_STEPS.map((name) => step(name, state).count()));
    return LOT_HOUR_STEPS.filter((_, place) => counts[place] === 1);
  };
  const saved = async (name: string) => {
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name }).click();
    return readFileSync(await (await download).path(), "utf8");
  };
  const paste = (keys: string) => page.getByRole("textbox", { name: "Viewing key" }).fill(keys);
  const openedRows = () => page.getByRole("region", { name: "Hidden figures" }).locator("tbody tr");

  before(async () => {
    stage = await theStage();
    visitor = await stage.visit(`/operator/register?lot=${LOT}#agent`, { wallet: stage.job.world.cast.operator });
    page = visitor.page;
    visitor.context.on("request", (request) => requests.push(request));
    await connect(visitor);
  });

  after(() => visitor.context.close());

  it("gets a secret and viewing keys in its operator's browser", async () => {
    await shown("With fewer than 8 sealed hosts");
    expect(await page.getByLabel("Environment file").innerText()).to.contain("RACKBOND_AGENT_SEAL=/etc/");
    files.otherSecret = await saved("Make and download a new secret");
    await page.getByRole("button", { name: "Forget" }).click();
    const secret = join(stage.folder, `lot-${LOT}.secret`);
    files.secret = readFileSync(secret, "utf8");
    await page.locator("input[type=file]").setInputFiles(secret);
    const download = page.getByRole("button", { name: "Download the viewing keys" });
    const tick = page.getByRole("checkbox", { name: "other tenants" });
    const share = async () => {
      if (await tick.isVisible()) await tick.check();
      return await saved("Download the viewing keys");
    };
    expect(await download.isDisabled(), "no month is chosen").to.equal(true);
    await page.getByLabel("First month").fill(monthOf(BigInt(epoch) + 62n * 24n));
    await tick.waitFor();
    expect(await download.isDisabled(), "a coming month can have another tenant").to.equal(true);
    await page.getByLabel("First month").fill(monthOf(BigInt(epoch) - 31n * 24n));
    files.otherMonth = await share();
    await page.getByLabel("First month").fill(monthOf(BigInt(epoch)));
    files.month = await share();
    await page.getByRole("radio", { name: "A tenant" }).check();
    await page.getByRole("combobox", { name: "Hosts" }).click();
    await page.getByRole("option").first().click();
    await page.keyboard.press("Escape");
    files.tenant = await share();
    await page.getByRole("radio", { name: "An agent" }).check();
    files.agent = await share();
    expect([...readKeyFile(Buffer.from(files.agent)).keys()].join()).to.match(/^lot 2 node \d+$/);
  });

  it("shows a GPU's hidden figures as sealed, and proves the meter without a key", async () => {
    await page.goto(`/audit?lot=${LOT}&epoch=${epoch}`);
    await page.locator("[data-tone=good]").waitFor({ timeout: SHOWN_MS });
    for (const label of ["In use", "Compute activity", "Energy", "Work reported by the host"])
      expect(await figure(label)).to.equal("sealed");
    await page.getByRole("link", { name: "Verify the lot's meter" }).click();
    await shown("The meter is proven");
    expect(await stepsIn("open")).to.deep.equal(["hidden", "totals"]);
  });

  it("opens with its month's key, to figures that add up to the meter", async () => {
    await paste(files.month);
    await shown("Your keys open 2 of 2 sealed hosts");
    expect(await stepsIn("passed")).to.deep.equal([...LOT_HOUR_STEPS]);
    const numberIn = (text: string) => Number(text.replace(/\D/g, ""));
    const energies = (await openedRows().locator("td:nth-child(6)").allInnerTexts()).map(numberIn);
    expect(Math.min(...energies)).to.be.above(0);
    expect(energies.reduce((sum, wh) => sum + wh)).to.be.closeTo(numberIn(await figure("GPU energy")), energies.length);
    expect((await saved("Save as CSV")).trim().split("\n")).to.have.length(1 + energies.length);
  });

  it("opens only a tenant's host, and nothing with another month's key or another secret", async () => {
    await paste(files.tenant);
    await shown("Your keys open 1 of 2 sealed hosts");
    expect([await openedRows().count(), await stepsIn("open")]).to.deep.equal([8, ["totals"]]);
    await paste(files.otherMonth);
    await shown("Your keys do not open this hour");
    expect(await openedRows().count()).to.equal(0);
    await paste(files.otherSecret);
    await shown("The host did not seal with your key");
    await paste(files.month.slice(0, -5));
    await shown("The keys cannot be read");
  });

  it("leaves no key in a request, the address or the browser's storage", async () => {
    const traces = JSON.stringify([
      requests.map((request) => [request.url(), request.headers(), request.postData()]),
      await visitor.context.storageState({ indexedDB: true }),
      await page.evaluate("[location.href, history.state, { ...sessionStorage }]"),
    ]);
    expect(traces, "the worker's requests").to.contain("/v1/files/readings/");
    const keys = Object.values(files).flatMap((text) => [...readKeyFile(Buffer.from(text)).values()]);
    expect(keys.filter((key) => traces.includes(key.slice(2)))).to.deep.equal([]);
    expect(visitor.complaints).to.deep.equal([]);
  });

  it("fails with a total that is one unit higher, even if the report has the changed file's hash", async () => {
    const detail = await served(`/v1/epochs/${epoch}`);
    const { dataHash } = (JSON.parse(detail) as EpochDetail).report!;
    const body = (await served(`/v1/files/readings/${dataHash}`)).replace(
      /(?<="sealed":\{[^}]*"smActiveMilliSec":")\d+/,
      (total) => String(BigInt(total) + 1n),
    );
    await page.route(`**/readings/${dataHash}`, (route) => route.fulfill({ body }));
    await page.reload();
    const forgedHash = /found (0x\w+)/.exec(await step("publication", "failed").innerText({ timeout: SHOWN_MS }))![1]!;
    await page.unrouteAll();
    await page.route(`**/readings/${forgedHash}`, (route) => route.fulfill({ body }));
    await page.route(`**/v1/epochs/${epoch}`, (route) =>
      route.fulfill({ body: detail.replaceAll(dataHash, forgedHash) }),
    );
    await page.reload();
    await shown("Seal_WrongSum");
    await shown("Not proven");
    // The wallet reads the true report.
    await page.getByRole("radio", { name: "The chain, through my wallet" }).check();
    await shown("The meter is proven");
  });
});
