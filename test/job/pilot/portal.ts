import { join } from "node:path";

import { expect } from "chai";
import { Wallet } from "ethers";
import { chromium, type Page } from "playwright-core";

import { scaledMs } from "../../../server/base/timeLimit.ts";
import { confirmAll, confirmClosing, settled, unfold } from "../../e2e/visiting.ts";
import { injectWallet } from "../../e2e/wallet.ts";
import { ETHER, GPU_COUNT, type Pilot } from "./network.ts";
import type { Party } from "./party.ts";

// What the pilot's users do in a browser.

/** Opens a page of the portal with a party's key in a wallet, and signs in. */
async function visit(pilot: Pilot, party: Party, path: string, act: (page: Page) => Promise<void>): Promise<void> {
  const browser = await chromium.launch({
    executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium",
    args: ["--no-sandbox", "--disable-dev-shm-usage", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
  });
  try {
    const viewport = { width: 1440, height: 900 };
    const context = await browser.newContext({ baseURL: pilot.portalUrl, viewport, reducedMotion: "reduce" });
    context.setDefaultTimeout(scaledMs(200_000));
    await context.clock.setSystemTime(pilot.chain.nowAt() * 1000);
    const { privateKey } = await Wallet.fromEncryptedJson(party.read("key.json"), party.read("key.password").trim());
    // Real wallets count their own nonces, which the tests' wallet leaves to its node.
    const node = await pilot.chain.openAccount(party.name, ({ method }) => method === "eth_getTransactionCount");
    await injectWallet(context, new Wallet(privateKey), node.url);
    const page = await context.newPage();
    try {
      await page.goto(path);
      await page.getByTestId("connect").click();
      await page.getByTestId("wallet").waitFor();
      await settled(page);
      await act(page);
    } finally {
      await page.screenshot({ path: join(pilot.ground.folder, `${party.name}.png`), fullPage: true });
    }
  } finally {
    await browser.close();
  }
}

/** A second operator registers in the portal, and its agent runs with the settings that the portal shows. */
export async function registerInPortal(pilot: Pilot): Promise<void> {
  const { secondOperator, secondHost, auditor, ground } = pilot;
  await pilot.makeKey(secondOperator, ETHER.other);
  await pilot.giveFile(secondOperator);
  await secondHost.follow("enrol");
  let shown = "";
  await visit(pilot, secondOperator, "/operator/register", async (page) => {
    await page.getByRole("combobox", { name: "Country" }).fill("united sta");
    await page.getByRole("option", { name: "United States (US)" }).click();
    await page.getByLabel("Grid zone").fill("ERCOT");
    await page.getByRole("combobox", { name: "GPU model", exact: true }).click();
    await page.getByRole("option", { name: /H100/ }).click();
    await page.getByLabel("Acquisition cost of the lot").fill("240000");
    await page.getByLabel("In service since").fill(ground.known["IN_SERVICE"]!);
    await page.locator("input[type=file]").first().setInputFiles(join(secondHost.folder, "fleet.csv"));
    await page.getByTestId("sound").waitFor();
    await page.getByRole("button", { name: "Register lot", exact: true }).click();
    await confirmClosing(page);
    expect(await page.getByTestId("enrolled").getAttribute("data-lot")).to.equal("2");
    await page.goto("/operator/register?lot=2#agent");
    const file = page.getByLabel("Environment file");
    await file.getByText(pilot.firmA.url).waitFor();
    shown = await file.innerText();
  });
  expect(shown).to.not.contain(`ORACLE=${pilot.portalUrl}`);

  const { identityRoot } = await pilot.contracts().registry.lot(2);
  const lines = [
    `cat > agent.env <<'END'\n${shown}\nEND`,
    `curl --fail --silent --output identities.ndjson "$PORTAL/v1/files/identities/${identityRoot}"`,
  ];
  expect((await secondHost.run(lines.join("\n"))).code).to.equal(0);
  const line = "rackbond agent --settings agent.env --devices identities.ndjson --key pem:node.pem --data agent";
  await secondHost.serve("agent", line);
  secondHost.send("fleet.csv", auditor, "second.csv");
  const attested = await auditor.run('rackbond auditor inventory --api "$PORTAL" --lot 2 --list second.csv');
  expect(attested.code, attested.out).to.equal(0);
}

async function expectHost(pilot: Pilot, party: Party, state: string): Promise<void> {
  await visit(pilot, party, "/operator", async (page) => {
    await unfold(page, "Hosts, sites and deposits");
    const rows = page.locator("table", { hasText: "Last reading" }).locator("tbody tr");
    await rows.first().waitFor();
    expect(await rows.locator("td:last-child").allInnerTexts()).to.deep.equal([state]);
  });
}

export async function showHealthyHosts(pilot: Pilot): Promise<void> {
  expect(await pilot.passHour([pilot.host, pilot.secondHost])).to.equal(2 * GPU_COUNT);
  await expectHost(pilot, pilot.secondOperator, "Reporting");
}

/** The second host has been stopped for a whole hour that is reported. */
export async function showMissingHost(pilot: Pilot): Promise<void> {
  await expectHost(pilot, pilot.secondOperator, "Missing");
  await expectHost(pilot, pilot.operator, "Reporting");
}

/** The investor's first buy order needs an approval that the portal's server has not read yet. */
export async function orderInPortal(pilot: Pilot): Promise<void> {
  const { address } = pilot.deployment().facilities[0]!;
  await visit(pilot, pilot.investor, `/facilities/${address}?tranche=0&side=buy#buy`, async (page) => {
    await page.getByRole("button", { name: "Name your own price" }).click();
    await page.getByRole("textbox", { name: "Shares", exact: true }).fill("40");
    await page.getByRole("textbox", { name: "Price per share", exact: true }).fill("0.98");
    await page.getByRole("main").getByRole("button", { name: "Place an order", exact: true }).click();
    await confirmAll(page);
  });
  const { items } = await pilot.fromPortal<{ items: unknown[] }>("/v1/orders?side=buy");
  expect(items).to.have.length(1);
}
