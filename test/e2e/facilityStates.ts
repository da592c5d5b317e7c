import { expect } from "chai";
import type { Page } from "playwright-core";

import type { Stage } from "./stage.ts";
import { clipped, settled, unfold } from "./visiting.ts";

// The states of a facility's page that the demo does not reach. Each changes some fields of the API's real answers.

interface State {
  /** By the last part of a route's path; "facility" is the facility itself. */
  readonly changes: Record<string, object>;
  readonly shows: RegExp;
  readonly hides: RegExp;
}

const AT = "1790000000";
const ASSETS = "5000000000";
const arrears = {
  totalAssets: ASSETS,
  sinceAt: AT,
  parts: [{ kind: "Interest", subjectIndex: 0, assets: ASSETS, sinceAt: AT }],
};
const defaulter = {
  lessee: `0x${"1".repeat(40)}`,
  rentBps: 8000,
  leaseBucket: 0,
  ratedBucket: null,
  isRated: false,
  isOverdue: false,
};
const auction = {
  lotId: "1",
  startedAt: AT,
  priceAssets: ASSETS,
  startAssets: ASSETS,
  floorAssets: "0",
  endsAt: AT,
  stoppedUntilAt: null,
};

const STATES: Record<string, State> = {
  unrated: {
    changes: { outcomes: { defaulter } },
    shows: /Assumed chance: 3\.00% a year[^]+0x1111…1111[^]+no valid rating/,
    hides: /rater set/,
  },
  arrears: {
    changes: { facility: { arrears }, outcomes: { defaulter: { ...defaulter, isOverdue: true } } },
    shows: /In arrears: 5,000[^]+Who is paid first[^]+already overdue[^]+late or not at all/,
    hides: /Assumed chance|Performing/,
  },
  enforcement: {
    changes: { facility: { state: "Enforcement" }, auctions: { items: [auction] } },
    shows: /—\s+In enforcement[^]+Auctions of the GPUs[^]+Buy lot 1/,
    hides: /Coming payments/,
  },
  closed: {
    changes: { facility: { state: "Closed" } },
    shows: /ended without repaying/,
    hides: /a year|Repaid in full/,
  },
  cancelled: { changes: { facility: { state: "Refunding" } }, shows: /take their money back/, hides: /a year/ },
  unoffered: {
    changes: { orders: { items: [] } },
    shows: /At the value before discounts; none on offer/,
    hides: /You invest/,
  },
  expired: {
    changes: { value: { computedAt: null, isUsable: false } },
    shows: /Collateral\s+—\s+value out of date/,
    hides: /valued on/,
  },
  unknown: {
    changes: { outcomes: { outcomes: [], defaultLossAssets: [], stops: undefined, defaulter: undefined } },
    shows: /Chance: not known[^]+defaults today\s+not known/,
    hides: /defaults today\s+0\.0%|Assumed chance/,
  },
};

/** Fails if a state is shown wrongly on a phone, or if the tranche in the address is not the chosen one. */
export async function checkFacilityStates(stage: Stage): Promise<void> {
  const { page, context } = await stage.visit(`/facilities/${stage.raising}?tranche=1`, { width: 390, height: 844 });
  try {
    await page.getByText(/In the base case, .+ of Equity brings/).waitFor();
    await page.getByRole("radio", { name: /^Senior/ }).click();
    await page.getByText(/of Senior is scheduled to bring/).waitFor();
    await page.getByRole("link", { name: "Assumptions" }).click();
    await page.getByText("Scenarios and assumptions: Senior").waitFor();
    for (const [name, { changes, shows, hides }] of Object.entries(STATES)) {
      await openChanged(page, stage.performing, changes);
      if (name === "unrated") await unfold(page, "The largest lessee and its grade");
      expect(await page.innerText("main"), name)
        .to.match(shows)
        .and.not.match(hides);
      expect(await clipped(page), name).to.deep.equal([]);
    }
    const stop = { payments: [], stopAt: AT, classOwedAssets: [], feeAssets: "0", sale: null };
    const losing = (scenario: string, assets: string) => ({
      ...stop,
      scenario,
      seniorLossAssets: assets,
      classLossAssets: [assets],
    });
    const all = `${ASSETS}000`;
    const stops = [{ ...losing("Leaving", all), classOwedAssets: [ASSETS] }, losing("Default", ASSETS)];
    await openChanged(page, stage.performing, { outcomes: { stops, lateStops: [losing("Default", all)] } });
    await page.getByRole("tab", { name: "Collateral" }).click();
    const rows = await page.locator(".stops tbody").innerText();
    expect(rows).to.match(/−100% if the raise ends at its deadline/);
    // Unpaid future interest can exceed the debt at the exit, but a holder loses no more than that debt.
    expect(rows).to.match(/of what is then owed\s+−(\S+)\s+of \1 then owed/);
  } finally {
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await context.close();
  }
}

async function openChanged(page: Page, address: string, changes: State["changes"]): Promise<void> {
  await page.unrouteAll({ behavior: "ignoreErrors" });
  for (const [part, fields] of Object.entries(changes))
    await page.route(
      new RegExp(String.raw`/v1/.*\b${part === "facility" ? `facilities/${address}` : part}(\?|$)`),
      async (route) => {
        const answer = (await (await fetch(route.request().url())).json()) as object;
        await route.fulfill({ json: { ...answer, ...fields } });
      },
    );
  await page.goto(`/facilities/${address}`);
  await page.getByTestId("stack").waitFor();
  await settled(page);
}
