import { expect } from "chai";

import type { Facility } from "../../server/schemas/api.ts";
import { startStage } from "./stage.ts";
import { clipped } from "./visiting.ts";

// The breach is added to the API's real answers, because the demo has none.

const BREACH = { state: "CashTrap", breaches: [{ trigger: "Coverage", subjectId: "1", openedAt: "1790000000" }] };
const TITLES = { "en-US": "Covenant broken: Telemetry coverage", "ja-JP": "コベナンツ違反：テレメトリ網羅率" };

describe("a broken covenant", () => {
  it("has the same words for investors and on the operator's pages", async () => {
    const stage = await startStage(false);
    const changed = (one: Facility) => (one.address === stage.performing ? { ...one, ...BREACH } : one);
    const paths = [
      "/operator",
      "/operator/register?lot=1",
      "/operator/financing?lot=1",
      `/facilities/${stage.performing}`,
    ];
    for (const locale of ["en-US", "ja-JP"] as const) {
      const { page, context } = await stage.visit("/operator", { locale, width: locale === "en-US" ? 1280 : 390 });
      await page.route(/\/v1\/facilities(\/0x\w+)?(\?|$)/, async (route) => {
        const answer = (await (await fetch(route.request().url())).json()) as Facility | { items: Facility[] };
        await route.fulfill({
          json: "items" in answer ? { ...answer, items: answer.items.map(changed) } : changed(answer),
        });
      });
      for (const path of paths) {
        await page.goto(path);
        await page.getByText(TITLES[locale]).waitFor();
        expect(await clipped(page), path).to.deep.equal([]);
      }
      await page.unrouteAll({ behavior: "ignoreErrors" });
      await context.close();
    }
  });
});
