import type { Page } from "playwright-core";

import type { Facility } from "../../server/schemas/api.ts";
import type { Portfolio } from "../../server/schemas/money.ts";
import type { Answers } from "../../web/api/answers.ts";

// States of a portfolio that the demo does not have. They are made by changing the API's real answers.

interface Changed {
  portfolio: Portfolio;
  facilities: Answers["/v1/facilities"];
  currencies: Answers["/v1/currencies"];
  value: Answers["/v1/facilities/:address/value"];
}

export const YEN = "tJPY";
const YEN_PER_DOLLAR = 150n;
const [YEN_ASSET, YEN_FACILITY, YEN_TRANCHE] = ["1", "2", "3"].map((digit) => `0x${digit.repeat(40)}`);

/** Replaces fields of the answers whose path ends in these names. */
export async function changeAnswers(
  page: Page,
  changes: { [Name in keyof Changed]?: (real: Changed[Name]) => object },
) {
  for (const [name, change] of Object.entries(changes))
    await page.route(new RegExp(String.raw`/v1/(.*/)?${name}(\?|$)`), async (route) => {
      const real = (await (await route.fetch()).json()) as object;
      await route.fulfill({ json: { ...real, ...change(real as never) } });
    });
}

/** Gives the account the same senior shares again, unpledged and in yen, in a copy of a facility. */
export async function addYen(page: Page, address: string): Promise<void> {
  const inYen = <Part extends object>(part: Part) => {
    const amounts = Object.entries(part)
      .filter(([name, value]) => /(Assets|[sS]hares)$/.test(name) && typeof value === "string")
      .map(([name, value]) => [name, String(BigInt(value as string) * YEN_PER_DOLLAR)] as const);
    return { ...part, ...Object.fromEntries(amounts), asset: YEN_ASSET, assetSymbol: YEN };
  };
  const copy = (facility: Facility) => ({
    ...facility,
    address: YEN_FACILITY,
    name: "Rackbond Tokyo",
    asset: YEN_ASSET,
    assetSymbol: YEN,
    classes: facility.classes.map((one, place) => ({ ...one, token: place === 0 ? YEN_TRANCHE : YEN_FACILITY })),
  });
  await changeAnswers(page, {
    currencies: ({ items }) => ({
      items: [...items, { ...items[0], asset: YEN_ASSET, assetSymbol: YEN, code: "JPY" }],
    }),
    facilities: ({ items }) => ({ items: [...items, copy(items.find((one) => one.address === address)!)] }),
    portfolio: ({ positions, totals, wealth }) => {
      const position = inYen(positions[0]!);
      const shares = String(BigInt(position.shares) + BigInt(position.postedShares));
      const place = { facility: YEN_FACILITY, facilityName: "Rackbond Tokyo", token: YEN_TRANCHE, symbol: "RBTA" };
      const alone = { vaultAssets: "0", lentAssets: "0", debtAssets: "0", marketInterestAssets: "0" };
      return {
        positions: [...positions, { ...position, ...place, shares, postedShares: "0" }],
        totals: [...totals, inYen(totals[0]!)],
        wealth: [...wealth, { ...inYen(wealth[0]!), ...alone, claimableAssets: position.claimableAssets }],
      };
    },
  });
  await page.route(`**/v1/facilities/${YEN_FACILITY}{,/*}`, async (route) =>
    route.fulfill({ response: await route.fetch({ url: route.request().url().replace(YEN_FACILITY!, address) }) }),
  );
}
