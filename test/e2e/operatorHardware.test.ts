import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseEnv, promisify } from "node:util";
import { expect } from "chai";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { GPU_MODELS, gpuModel } from "../../world/catalogue.ts";
import { generateHost } from "../../world/exporter.ts";
import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import { startStage, type Newcomer, type Stage } from "./stage.ts";
import { confirmAll, confirmClosing, settled, unfold } from "./visiting.ts";

// A host that the demo knows nothing of, from a fresh browser to its first reading. The agent is a process of its own,
// and gets only what the portal shows.

const AGENT = join(import.meta.dirname, "../../packages/agent/program.ts");
const MODEL = gpuModel("L40S");
const SHOWN_MS = scaledMs(60_000);
/** The agent measures so much of the hour's end. */
const MEASURED_SEC = Math.ceil(scaledMs(3_000) / 1_000);

describe("an operator with hardware of its own", function () {
  this.timeout(600_000);
  this.bail(true);
  let at = Date.UTC(2026, 0, 1) / 1000;
  const host = generateHost({
    seed: "own",
    hostIndex: 1,
    gpuCount: 4,
    startAt: at,
    modelName: MODEL.name,
    tdpW: MODEL.tdpW,
  });
  const exporter = createServer((_request, response) => response.end(host.scrape(++at)));
  let stage: Stage;
  let visitor: Newcomer;
  let page: Page;
  let folder: string;
  /** The places that are not those of a real host. */
  let flags: string[];

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-host-"));
    await once(exporter.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${(exporter.address() as AddressInfo).port}/metrics`;
    flags = ["--exporter", url, "--key", `pem:${join(folder, "node.pem")}`, "--data", folder, "--hostname", "gpu-a-01"];
    stage = await startStage(false);
    await stage.passHours(1);
    visitor = await stage.tryAs("operator");
    page = visitor.page;
    page.setDefaultTimeout(SHOWN_MS);
  });
  after(async () => {
    exporter.close();
    rmSync(folder, { recursive: true, force: true });
    await visitor.context.close();
  });

  const state = (step: string, text: string) => page.getByTestId(`step-${step}`).getByText(text).waitFor();
  const drop = (name: string, text: string) =>
    page.locator("input[type=file]").setInputFiles({ name, mimeType: "text/csv", buffer: Buffer.from(text) });
  const send = async (name: string) => {
    await page.getByRole("button", { name, exact: true }).click();
    await confirmAll(page);
  };

  it("is led from an export of nvidia-smi to the enrolment, which completes it", async () => {
    await page.getByTestId("steps").locator("a[href='/operator/register']").first().click();
    const rows = host.gpus.map(({ uuid }, index) => `${index}, ${MODEL.name}, 132492300010${index}, ${uuid}\n`);
    await drop("gpus.csv", `index, name, serial, uuid\n${rows.join("")}`);
    await page.getByText("Enrol each host (step 1) and add its file here").waitFor();
    await state("enrol", "your turn");
    await drop("gpu-a-01.csv", (await promisify(execFile)(process.execPath, [AGENT, "enrol", ...flags])).stdout);
    await state("upload", "done");
    const model = page.getByRole("combobox", { name: "GPU model" });
    expect(await model.inputValue()).to.equal(MODEL.name);
    await model.click();
    for (const { name } of GPU_MODELS) await page.getByRole("option", { name, exact: true }).waitFor();
    await page.keyboard.press("Escape");
  });

  it("registers the lot, and finds its steps again after a reload", async () => {
    await page.getByRole("combobox", { name: "Country" }).fill("united sta");
    await page.getByRole("option", { name: "United States (US)" }).click();
    await page.getByLabel("Grid zone").fill("ERCOT");
    await page.getByLabel("Acquisition cost of the lot").fill("40000");
    await page.getByLabel("In service since").fill("2025-12-01");
    const choose = async (name: string) => {
      await page.getByRole("combobox", { name: "GPU model" }).click();
      await page.getByRole("option", { name, exact: true }).click();
    };
    await choose("NVIDIA L4");
    await page.getByRole("button", { name: "Register lot", exact: true }).click();
    await page.getByRole("dialog").getByText("A lot holds GPUs of one model").first().waitFor();
    await page.keyboard.press("Escape");
    await choose(MODEL.name);
    await page.getByRole("button", { name: "Register lot", exact: true }).click();
    await page.getByRole("dialog").getByText(`${host.gpus.length} × ${MODEL.name}`).waitFor();
    await confirmClosing(page);
    await state("register", "done");
    await page.reload();
    await state("attest", "the auditor's turn");
    await state("bond", "not needed yet");
    await state("reading", "later");
  });

  it("sees no alarm in the fleet while the lot waits, and finds its way back", async () => {
    await page.goto("/operator");
    await page.getByText("4 wait for an auditor").waitFor();
    await unfold(page, "Hosts, sites and deposits");
    for (const row of ["too small", "not reported yet"]) await page.getByText(row, { exact: true }).waitFor();
    expect(await page.locator("main").innerText())
      .to.contain("No lot has reported an hour yet")
      .and.not.match(/Needs attention|0 of 4|running GPUs report/);
    await page.getByRole("link", { name: "See the set-up" }).click();
  });

  it("posts the bond, and sees the first reading of its agent arrive", async () => {
    await stage.answer();
    await state("attest", "done");
    await send("Add what is missing");
    await state("bond", "done");
    await page.getByTestId("next-step").getByText("Lease out your GPUs").waitFor();
    await state("reading", "your turn");
    const downloading = page.waitForEvent("download");
    await page.locator("a[download='identities.ndjson']").click();
    const devices = join(folder, "identities.ndjson");
    await (await downloading).saveAs(devices);
    await page.getByLabel("Name of its metric").fill("pdu_watts");
    await page.getByText("Fill in both, or neither.").waitFor();
    await page.getByLabel("Name of its metric").fill("");
    const env = parseEnv(await page.getByLabel("Environment file").innerText());

    await stage.job.passHour(async (epoch) => {
      // The host's clock is the world's, shortly before the hour ends. It starts when the agent serves its metrics.
      const startMs = ((Number(epoch) + 1) * HOUR_SEC - MEASURED_SEC) * 1000;
      const clock = `let from; process.stdin.once("data", () => (from = performance.now())).unref();
        Date.now = () => ${startMs} + (from === undefined ? 0 : Math.floor(performance.now() - from));`;
      const own = [...flags, "--devices", devices, "--metrics-port", "0", "--interval-sec", "1"];
      const agent = spawn(
        process.execPath,
        ["--import", `data:text/javascript,${encodeURIComponent(clock)}`, AGENT, ...own],
        { env },
      );
      const ended = once(agent, "exit");
      let said = "";
      agent.stderr.on("data", (text: Buffer) => {
        said += String(text);
        if (text.includes("metrics are served")) agent.stdin.write("\n");
      });
      try {
        await state("reading", "done").catch(() => expect.fail(`no reading arrived; the agent said: ${said}`));
      } finally {
        agent.kill();
        await ended;
      }
    });
    await stage.job.program.follow();
    await page.goto("/operator");
    await settled(page);
    await page.getByText("All 4 running GPUs report").waitFor();
    await page.getByRole("link", { name: "Lease it out", exact: true }).waitFor();
    await page.locator("#gpus").getByText("4 of 4").first().waitFor();
    expect(visitor.complaints).to.deep.equal([]);
  });
});
