import { getAddress, id } from "ethers";
import type { Page } from "playwright-core";
import type { Stage } from "./stage.ts";

// A false API, and the contract that it names.

/** Changes the JSON answers of the API whose address matches. */
export async function lie<Json>(page: Page, path: RegExp, change: (json: Json) => Json): Promise<void> {
  await page.route(path, async (route) => {
    try {
      if (route.request().method() !== "GET") {
        await route.fallback();
        return;
      }
      const response = await route.fetch({ headers: { ...route.request().headers(), "if-none-match": "" } });
      const json = (await response.json()) as Json;
      await route.fulfill({ status: response.status(), json: response.ok() ? change(json) : json });
    } catch {
      await route.abort().catch(() => undefined);
    }
  });
}

/**
 * A stranger's contract on the test's chain. It answers every question as the facility `real` does. Its `subscribe` passes
 * the money to `owner`, its `draw` and `withdraw` do nothing, and it passes the owner's calls on to the registry.
 */
export async function lookAlike({ job }: Stage, real: string, owner: string): Promise<string> {
  const { asset, registry } = job.world.deployment.addresses;
  const selector = (name: string) => id(name).slice(2, 10);
  const push = (address: string) => `73${address.slice(2)}`;
  const when = (name: string, label: string) => ["60003560e01c63" + selector(name) + "14", `@${label}`, "57"];
  const parts = [
    ...when("subscribe(uint256,uint256)", "take"),
    ...when("draw(uint256,uint256)", "zero"),
    ...when("draw(uint64,uint256)", "zero"),
    ...when("withdraw(address)", "zero"),
    `366000600037`,
    `33${push(owner)}14`,
    "@own",
    "57",
    `60006000366000${push(real)}5afa`,
    "@end",
    "56",
    ":own",
    `600060003660006000${push(registry)}5af1`,
    ":end",
    "3d600060003e",
    "@ok",
    "57",
    "3d6000fd",
    ":ok",
    "3d6000f3",
    ":take",
    `63${selector("transferFrom(address,address,uint256)")}60e01b600052`,
    "33600452",
    `${push(owner)}602452`,
    "602435604452",
    `60006000606460006000${push(asset)}5af1`,
    "@end",
    "56",
    ":zero",
    "60206000f3",
  ];
  const size = (part: string) => (part[0] === "@" ? 3 : part[0] === ":" ? 1 : part.length / 2);
  const at = (label: string) => parts.slice(0, parts.indexOf(`:${label}`)).reduce((sum, one) => sum + size(one), 0);
  const code = parts
    .map((one) =>
      one[0] === "@" ? `61${at(one.slice(1)).toString(16).padStart(4, "0")}` : one[0] === ":" ? "5b" : one,
    )
    .join("");
  const address = getAddress(id(`look-alike ${real}`).slice(0, 42));
  await job.provider.send("hardhat_setCode", [address, `0x${code}`]);
  return address;
}

/** The API names `fake` wherever it would name `real`. `/v1/deployment` stays true. */
export async function rename(page: Page, real: string, fake: string): Promise<void> {
  await page.route(/\/v1\/(facilities|lots)/, async (route) => {
    try {
      const response = await route.fetch({ url: route.request().url().replaceAll(fake, real) });
      await route.fulfill({ response, body: (await response.text()).replaceAll(real, fake) });
    } catch {
      await route.abort().catch(() => undefined);
    }
  });
}
