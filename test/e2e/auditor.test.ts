import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { Page, Route } from "playwright-core";
import { expect } from "chai";
import { Wallet, id } from "ethers";
import { strFromU8, unzipSync } from "fflate";
import { scaledMs } from "../../server/base/timeLimit.ts";
import { ledgerOf, replay } from "../../server/model/replay.ts";
import type { HistoryEvent } from "../../server/schemas/history.ts";
import { PROOF_STEPS } from "../../server/audit/proofSteps.ts";
import { formatAssets } from "../../server/protocol/units.ts";
import { newOperator } from "../server/audit/lots.ts";
import { PRUNED } from "../server/forgetfulNode.ts";
import { checkLateMap, proveFromMap, weighPages } from "./gpuMap.ts";
import { RESULT_CASES } from "./proofResults.ts";
import { theStage, type Newcomer, type Stage } from "./stage.ts";
import { confirmAll, unfold } from "./visiting.ts";

// The auditor's story, from a fresh browser without a wallet: an inventory attested, a copy of it punished, one hour
// proven without trust in the server, payments recomputed, a statement recorded, and the working papers saved.

const SHOWN_MS = scaledMs(120_000);
/** The API, without the way by which the demo wallet reaches its node. */
const API = /\/v1\/(?!demo\/)/;
const FINDINGS = "All of the hours were recomputed; nothing differed.";

describe("an auditor", function () {
  this.timeout(600_000);
  let stage: Stage;
  let visitor: Newcomer;
  let page: Page;
  let proof: string;
  let lotId: string;
  let rows: string[];

  before(async () => {
    stage = await theStage();
    visitor = await stage.tryAs("auditor");
    page = visitor.page;
  });

  after(async () => {
    await visitor.context.close();
  });

  const verdict = (tone: "good" | "warn" | "bad") =>
    page.locator(`[data-tone="${tone}"]`).first().waitFor({ timeout: SHOWN_MS });
  const stepsIn = async (state: string) => {
    const found: string[] = [];
    for (const name of PROOF_STEPS)
      if ((await page.locator(`[data-step="${name}"][data-state="${state}"]`).count()) > 0) found.push(name);
    return found;
  };
  const open = async (text: string) => {
    await page.getByRole("tab").nth(1).click();
    const buffer = Buffer.from(text);
    await page.locator("input[type=file]").setInputFiles({ name: "proof.json", mimeType: "application/json", buffer });
  };

  const saved = async (button: string) => {
    const download = page.waitForEvent("download", { timeout: 2 * SHOWN_MS });
    await page.getByRole("button", { name: button }).click();
    return readFileSync(await (await download).path());
  };
  const handIn = (lines: string[]) =>
    page
      .locator("input[type=file]")
      .setInputFiles({ name: "inventory.csv", mimeType: "text/csv", buffer: Buffer.from(lines.join("\r\n")) });

  it("sees board by board where its list differs from the lot that waits", async () => {
    lotId = await stage.waitingLot();
    rows = readFileSync(await stage.download(visitor, /inventory/i), "utf8")
      .trim()
      .split("\n");
    await page.getByTestId("steps").locator(`a[href^="/audit/attest"]`).click();
    await handIn([...rows.slice(0, -1), "1654923000999,elsewhere"]);
    await verdict("bad");
    const shown = await page.getByRole("region", { name: "Differences" }).locator("tbody tr").allInnerTexts();
    expect(shown).to.have.length(2);
    expect(shown[0]).to.contain(rows.at(-1)!.split(",")[0]!.toUpperCase()).and.to.contain("but not in your list");
    expect(shown[1]).to.contain("1654923000999").and.to.contain("but not registered in this lot");
    expect(await page.getByRole("button", { name: "Preview and attest" }).count()).to.equal(0);
  });

  it("attests the lot with the corrected list and its invoices, and saves the evidence whose hash is on the chain", async () => {
    await page.getByRole("button", { name: "Use the demo's inventory" }).click();
    await verdict("good");
    const { registry } = stage.job.program.contracts;
    const { costAssets } = await registry.lot(lotId);
    const list = join(stage.folder, "invoices.csv");
    const chooseList = async (title: string, currency: string) => {
      writeFileSync(list, `lot,invoice,amount,${title}\n${lotId},A-1,${formatAssets(costAssets, 6)},${currency}\n`);
      await page.locator("input[type=file][multiple]").setInputFiles(list);
    };
    // The same file is corrected and chosen again each time.
    for (const title of ["Currency Key", "Invoice Ccy", "Curr Code", "unit"]) {
      await chooseList(title, "HUF");
      await page.getByRole("button", { name: "Preview and attest" }).click();
      expect(await page.getByRole("dialog").getByRole("alert").innerText()).to.contain(`${title} has "HUF"`);
      await page.keyboard.press("Escape");
      await page.getByRole("dialog").waitFor({ state: "detached" });
    }
    await chooseList("unit", "");
    await page.getByRole("button", { name: "Preview and attest" }).click();
    await confirmAll(page);
    await page.getByText(`You attested lot ${lotId}`).waitFor();
    expect(await page.getByRole("button", { name: "Preview and attest" }).count()).to.equal(0);
    const { auditor, evidenceHash } = await registry.attestations(lotId, 1);
    const evidence = (await saved("Save the evidence file")).toString();
    expect([auditor, evidenceHash]).to.deep.equal([visitor.account, id(evidence)]);
    expect(evidence).to.contain(`"invoicedAssets":"${costAssets}"`);
    await page.reload();
    expect((await saved(`Save the file of lot ${lotId}`)).toString()).to.equal(evidence);
  });

  it("is not asked to connect while the wallet of the last visit reconnects", async () => {
    const slowly = (route: Route) => setTimeout(1500).then(() => route.fallback());
    await page.route(/\/v1\/chain$/, slowly, { times: 1 });
    await page.goto("/profile");
    const shown = page
      .getByText(/Connect (a )?wallet/)
      .or(page.getByTestId("wallet"))
      .first();
    expect(await shown.innerText()).not.to.contain("Connect");
  });

  it("reads a sentence about an id that is not valid", async () => {
    for (const path of ["/operator/register?lot=abc", "/facilities/xyz", "/compute/series/abc"]) {
      await page.goto(path);
      expect(await page.locator("main").getByRole("alert").innerText())
        .to.contain("Check the link")
        .and.not.match(/pattern|params/);
    }
  });

  it("finds a copy of one of its boards, sees whom the proof punishes, and sends it without taking the bounty", async () => {
    const { program, provider, world } = stage.job;
    const copier = await newOperator(program, provider, world.deployment.addresses, new Wallet(id("copier")));
    const copyId = await copier.register([rows[1]!.split(",")[0]!], 4_000_000_000n);
    await page.goto("/audit/duplicates");
    await page.getByRole("button", { name: "Preview the proof" }).click({ timeout: SHOWN_MS });
    const effect = (name: string) =>
      page.getByRole("dialog").getByRole("row", { name }).innerText({ timeout: SHOWN_MS });
    expect(await effect(`Lot ${copyId}, the copy`)).to.contain("frozen");
    expect(await effect("Slashed from its performance deposit")).to.contain("4,000.00");
    expect(await effect("Bounty")).to.contain("to the treasury");
    await confirmAll(page);
    const { registry, bonds } = program.contracts;
    expect([await registry.isFrozen(copyId), await registry.isFrozen(lotId)]).to.deep.equal([true, false]);
    const left = [
      await bonds.slashableAssets(await bonds.lotBondId(copyId)),
      await bonds.claimableAssets(visitor.account),
    ];
    expect(left).to.deep.equal([0n, 0n]);
  });

  it("goes from the map to the proof of a GPU, and of an absence", () => proveFromMap(page, stage.performing));

  it("is told that the map is old and lacks its readings", () => checkLateMap(page, stage.performing));

  for (const lotCount of [5, 2000])
    it(`loads at most 300 kB of data a page, with 100,000 GPUs in ${lotCount} lots`, async () => {
      for (const [path, bytes] of await weighPages(page, stage.performing, lotCount))
        expect(bytes, path).to.be.at.most(300_000);
    });

  for (const [name, check] of Object.entries(RESULT_CASES)) it(`sees that a result ${name}`, () => check(page));

  it("proves a GPU's hour, each step from the node's signature to the chain", async () => {
    await page.goto("/audit");
    await page.getByRole("button", { name: "Prove it" }).click();
    await verdict("good");
    expect(await stepsIn("passed")).to.deep.equal([...PROOF_STEPS]);
    proof = (await saved("Save proof file")).toString();
    expect(proof).to.include('"kind": "rackbond-device-hour"');
  });

  it("proves it from the file and the wallet's own node, while the server is not there", async () => {
    await page.route(API, (route) => route.abort());
    await page.getByRole("radio", { name: "The chain, through my wallet" }).check();
    await open(proof);
    await verdict("good");
    // Only the server publishes a lot's devices. So that step may stay open, and the hour is proven without it.
    const passed = await stepsIn("passed");
    expect(passed.filter((name) => name !== "identity")).to.deep.equal(PROOF_STEPS.filter((n) => n !== "identity"));
  });

  it("is told that a node with pruned history cannot check it", async () => {
    const pruned = (route: Route) =>
      route.request().postData()?.includes("eth_getLogs") === true
        ? route.fulfill({ json: { error: PRUNED } })
        : route.fallback();
    await page.getByRole("radio", { name: "Values I enter" }).check();
    await page.route(/\/v1\/demo\//, pruned);
    await page.getByRole("radio", { name: "The chain, through my wallet" }).check();
    await page.getByText("Cannot be checked with this node").waitFor({ timeout: SHOWN_MS });
    expect(await stepsIn("failed")).to.deep.equal([]);
    await page.getByRole("radio", { name: "Values I enter" }).check();
    await page.unroute(/\/v1\/demo\//, pruned);
    await page.getByRole("radio", { name: "The chain, through my wallet" }).check();
    await verdict("good");
  });

  it("sees a proof that was tampered with fail, at the steps that fail", async () => {
    const more = proof.replace(/"allocatedSec": "(\d+)"/, '"allocatedSec": "1"');
    expect(more).not.to.equal(proof);
    await open(more);
    await verdict("bad");
    expect(await stepsIn("failed")).to.deep.equal(["hour", "leaf", "path"]);
    expect(await page.getByText("Not proven").isVisible()).to.equal(true);
    await open(
      proof.replace(/"signature": "0x(..)/, (_all, byte: string) => `"signature": "0x${byte === "11" ? "22" : "11"}`),
    );
    await page.locator('[data-step="signature"][data-state="failed"]').waitFor({ timeout: SHOWN_MS });
    expect(await stepsIn("failed")).to.deep.equal(["signature", "publication"]);
  });

  it("computes the payment dates again, and finds what the chain paid", async () => {
    await page.unroute(API);
    await page.goto("/audit/waterfall");
    await verdict("good");
    const events: HistoryEvent[] = [];
    for (let after: string | null = "0"; after !== null;) {
      const answer = await fetch(`${stage.url}/v1/facilities/${stage.performing}/events?limit=200&after=${after}`);
      const { items, next } = (await answer.json()) as { items: HistoryEvent[]; next: string | null };
      events.push(...items);
      after = next;
    }
    const { facility, differenceCount, dates } = replay(events);
    expect([differenceCount, dates.length >= 1]).to.deep.equal([0, true]);
    const held = Object.values(ledgerOf(facility)).reduce((sum, assets) => sum + assets, 0n);
    expect(held).to.equal(await stage.job.program.contracts.facility(stage.performing).ledgerAssets());
    await page.goto("/audit/reserves");
    await verdict("good");
  });

  it("finds where a GPU stands, and who may do what", async () => {
    const { leaf } = (JSON.parse(proof) as { proof: { leaf: { lotId: string; device: { deviceId: string } } } }).proof;
    await page.goto("/audit/search");
    await page.getByRole("textbox").first().fill(leaf.device.deviceId);
    await page.getByRole("button", { name: "Search", exact: true }).click();
    await page.getByText("Registered once").waitFor({ timeout: SHOWN_MS });
    await page.goto("/audit/access");
    await page
      .getByRole("row", { name: /^Auditor Attest lots/ })
      .getByTitle(visitor.account)
      .waitFor({ timeout: SHOWN_MS });
    await unfold(page, "Every restricted function");
    await page.getByRole("textbox").first().fill(visitor.account);
    await page.getByText("attest(uint64,uint8,uint64,bytes32)").waitFor({ timeout: SHOWN_MS });
  });

  it("signs a statement and records it on the chain, and its text is shown", async () => {
    await page.goto("/audit/statements");
    await page.getByRole("textbox", { name: "Findings" }).fill(FINDINGS);
    await page.getByRole("button", { name: "Preview, sign and record" }).click();
    await confirmAll(page);
    const { statements } = stage.job.program.contracts;
    const [recorded] = await statements.queryFilter(statements.filters.Recorded());
    expect(recorded?.args.auditor).to.equal(visitor.account);
    await page.getByText("matches the report on the chain").first().waitFor({ timeout: SHOWN_MS });
    await page.getByRole("region", { name: "Recorded statements" }).getByText(FINDINGS).waitFor({ timeout: SHOWN_MS });
  });

  it("sees on a facility's page that each lot has its bond", async () => {
    await page.goto(`/facilities/${stage.performing}#/collateral`);
    for (const lotId of [1, 2]) {
      await page.getByRole("button", { name: `Details of lot ${lotId}` }).click({ timeout: SHOWN_MS });
      const lot = page.getByTestId("lot").filter({ hasText: `Lot ${lotId} ·` });
      await lot.getByText("Enough").waitFor({ timeout: SHOWN_MS });
    }
  });

  it("saves the working papers", async () => {
    await page.goto("/audit/papers");
    const files = unzipSync(await saved("Save working papers"));
    const zippedText = (name: string) => strFromU8(files[name]!);
    expect(zippedText("working-papers.pdf").slice(0, 5)).to.equal("%PDF-");
    expect(zippedText("summary.csv")).to.contain(stage.performing).and.to.contain("25 sampled; no exceptions");
    expect(zippedText("summary.csv")).not.to.contain("EXCEPTIONS");
    expect(zippedText("invoices.csv")).to.match(/RB-1-001,#\d/);
    expect(zippedText("payments.csv")).to.contain("balance × rate × days");
    expect(zippedText(`statements/${id(FINDINGS)}.txt`)).to.equal(FINDINGS);
    expect(Object.keys(files).filter((name) => name.startsWith("proofs/"))).to.have.length(25);
  });
});
