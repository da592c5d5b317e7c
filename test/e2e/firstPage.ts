import { expect } from "chai";
import { toBeHex } from "ethers";
import type { Page } from "playwright-core";

import type { Facility } from "../../server/schemas/api.ts";
import { clipped, settled, unfold } from "./visiting.ts";

// The first page in states that the demo does not have. They are made by changing the API's answers.

/** @param look is called while each state is shown */
export async function checkFirstPageStates(page: Page, address: string, look: (state: string) => Promise<void>) {
  const real = (await (await page.request.get(`/v1/facilities/${address}`)).json()) as Facility;
  const offers = page.getByTestId("offer");
  const show = async (state: string, items: Facility[], text: string) => {
    await page.route("**/v1/facilities", (route) => route.fulfill({ json: { items, next: null } }));
    await page.goto("/");
    await page.getByText(text).first().waitFor();
    await settled(page);
    await look(state);
    expect(await clipped(page), state).to.deep.equal([]);
  };

  const copies = Array.from({ length: 50 }, (_, i): Facility => ({
    ...real,
    address: toBeHex(i + 1, 20),
    name: `Northern Hemisphere Accelerated Infrastructure ${i + 1}`,
    classes: real.classes.map((one) => ({ ...one, token: toBeHex(100 + 2 * i + one.classIndex, 20) })),
    cautions: [{ code: "NoReserve", text: "" }],
    arrears: i === 49 ? { totalAssets: "1234000000", sinceAt: real.firstPaymentAt, parts: [] } : null,
  }));
  const copy = /0x0{38}\w\w/;
  const asked = new Set<string>();
  await page.route(/facilit(y=|ies\/)0x0{38}/, (route) => {
    asked.add(copy.exec(route.request().url())![0]);
    return route.continue({ url: route.request().url().replace(copy, address) });
  });
  await show("many", copies, "Nothing is on offer now");
  expect([await offers.count(), asked.size]).to.deep.equal([5, 5]);
  expect(await offers.first().innerText()).to.match(/No funded reserve[^]*Value before discounts[^]*Place an order/);
  expect(await page.locator("#trouble").innerText()).to.match(/Infrastructure 50[^]*1,234\.00/);
  await page.getByRole("button", { name: "Show more" }).click();
  await offers.nth(9).waitFor();
  await unfold(page, "All facilities");
  await page.getByRole("link", { name: copies[48]!.name, exact: true }).waitFor();

  await page.route(/\/v1\/orders|\/outcomes|\/pool/, (route) => route.fulfill({ status: 429, json: {} }));
  await show("unknown", [real], "GPUs and lessees could not be loaded");
  await offers.first().locator(".figure.loss").getByText("not known").waitFor();
  await offers.first().getByRole("button", { name: /^Buy/, disabled: true }).waitFor();
  expect(await page.getByText("Nothing is on offer now").count()).to.equal(0);

  await show("empty", [], "There are no facilities yet");
  await page.getByRole("heading", { name: "Borrow against your GPUs" }).waitFor();
  await page.unrouteAll({ behavior: "ignoreErrors" });
}
