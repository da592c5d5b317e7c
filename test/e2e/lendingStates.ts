import { expect } from "chai";
import type { Page } from "playwright-core";

import type { Lease } from "../../server/schemas/leases.ts";
import type { Market } from "../../server/schemas/markets.ts";
import { axeFindings } from "./looking.ts";
import { clipped, settled } from "./visiting.ts";

// A lending market in states that the demo does not have. They are made by changing the API's answers.

/** @param page is that of an account with a deposit, an open loan, and spare shares */
export async function checkLendingStates(page: Page, id: string, look?: (state: string) => Promise<void>) {
  const real = (await (await page.request.get(`/v1/markets/${id}`)).json()) as Market;
  const field = (name: string) => page.getByRole("textbox", { name, exact: true });
  const isOffered = (name: string) => page.getByRole("button", { name, exact: true }).isEnabled();
  const show = async (state: string, path: string, text: string) => {
    await page.goto(path);
    await page.getByText(text).first().waitFor();
    await settled(page);
    await look?.(state);
    expect([...(await clipped(page)), ...(await axeFindings(page))], state).to.deep.equal([]);
    return await page.innerText("main");
  };
  const change = (other: Partial<Market>) =>
    page.route(`**/v1/markets/${id}`, (route) => route.fulfill({ json: { ...real, ...other } }));

  for (const [state, other, reason] of [
    ["paused", { isBorrowingPaused: true }, "New loans are paused in this market."],
    ["unpriced", { priceScaled: null, sharePriceScaled: null }, "A new loan needs a lending price"],
  ] as const) {
    await change(other);
    expect(await show(state, `/markets/${id}`, "Pledged so far")).to.contain(reason);
    await field("You pledge").fill("1");
    expect([await field("You borrow").isEnabled(), await isOffered("Review pledge")]).to.deep.equal([false, true]);
    await page.getByRole("radiogroup").getByText("Repay").click();
    await field("You repay").fill("1");
    expect(await isOffered("Review repayment"), state).to.equal(true);
  }
  expect(await page.innerText("main")).to.match(/Expected to be repaid in\s+not known/);

  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.route(/\/v1\/leases\?payee=/, async (route) => {
    const { items: leases } = (await (await route.fetch()).json()) as { items: Lease[] };
    await route.fulfill({ json: { items: leases.map((one) => ({ ...one, isInDefault: true })), next: null } });
  });
  expect(await show("default", `/markets/${id}?tab=lend`, "A lessee is in default")).to.contain("You withdraw");
  expect(await show("default-portfolio", "/portfolio", "A lessee is in default")).to.contain("See your deposit");

  await page.unrouteAll({ behavior: "ignoreErrors" });
  const items = [real, { ...real, id: id.replace(/.$/, (last) => (last === "0" ? "1" : "0")), priceScaled: null }];
  await page.route(/\/v1\/markets\?/, (route) => route.fulfill({ json: { items, next: null } }));
  expect(await show("list", "/markets", "A fire or frozen cash can take up to all")).to.match(
    /Lending rate\s+Loss if the largest lessee defaults[^]+\d%\s+−?\d+\.\d+%[^]+\d%\s+not known/,
  );
  await page.unrouteAll({ behavior: "ignoreErrors" });
}
