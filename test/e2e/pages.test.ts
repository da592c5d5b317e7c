import { expect } from "chai";
import type { Wallet } from "ethers";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { axeFindings, faultsIn } from "./looking.ts";
import { theStage, type Stage, type Visitor } from "./stage.ts";
import { byMenu, connect } from "./visiting.ts";

// Every page and tab as people see it: at desktop and phone width, light and dark, in both languages. The deadlines,
// an application, a series and an allocation are looked at in their stories.

const USABLE_MS = 1_500;
/** The time limit assumes a machine that runs this loop in this time. A slower or busier one gets longer. */
const LOOP = { turnCount: 2_000_000, ms: 400 };
const SHOWN_MS = scaledMs(120_000);

interface Shown {
  readonly name: string;
  readonly path: (stage: Stage) => string;
  /** Whose wallet is connected. */
  readonly wallet?: (stage: Stage) => Wallet;
  /** What must be there, so that an empty page does not pass as one that fits. */
  readonly main?: string;
}

const investor = (stage: Stage) => stage.job.world.cast.investors[0] as Wallet;
const operator = (stage: Stage) => stage.job.world.cast.operator;
const auditor = (stage: Stage) => stage.job.world.cast.auditor;
const fixed = (path: string) => () => path;

const PAGES: readonly Shown[] = [
  { name: "home", path: fixed("/") },
  { name: "actions", path: fixed("/actions?action=invest+transfer"), wallet: investor },
  { name: "start", path: fixed("/start"), wallet: operator },
  { name: "facility", path: ({ performing }) => `/facilities/${performing}`, wallet: investor },
  { name: "facility-raising", path: ({ raising }) => `/facilities/${raising}`, wallet: investor },
  { name: "portfolio", path: fixed("/portfolio"), wallet: investor, main: "tr:has-text('RB1') .mantine-Button-root" },
  { name: "profile", path: fixed("/profile"), wallet: investor },
  { name: "multisig-none", path: fixed("/multisig") },
  { name: "not-found", path: fixed("/nowhere") },
  { name: "facility-visitor", path: ({ performing }) => `/facilities/${performing}` },
  { name: "trade", path: ({ performing }) => `/facilities/${performing}?tranche=0&form=order#buy`, wallet: investor },
  { name: "markets", path: fixed("/markets") },
  {
    name: "market",
    path: ({ job }) => `/markets/${job.world.deployment.facilities[0]!.markets[0]!.id}`,
    wallet: investor,
  },
  {
    name: "market-lend",
    path: ({ job }) => `/markets/${job.world.deployment.facilities[0]!.markets[0]!.id}?tab=lend`,
    wallet: ({ job }) => job.world.cast.lender,
  },
  { name: "compute", path: fixed("/compute"), wallet: investor, main: "td:has-text('tUSD')" },
  { name: "compute-hours", path: fixed("/compute/hours"), wallet: investor },
  { name: "operator-compute", path: fixed("/operator/compute"), wallet: operator },
  { name: "operator", path: fixed("/operator"), wallet: operator },
  { name: "operator-register", path: fixed("/operator/register"), wallet: operator },
  { name: "operator-agent", path: fixed("/operator/register?lot=1#agent"), wallet: operator },
  { name: "operator-financing", path: fixed("/operator/financing"), wallet: operator },
  { name: "staff", path: fixed("/staff") },
  { name: "lessee", path: fixed("/lessee") },
  { name: "lessee-lease", path: fixed("/lessee?lease=1") },
  { name: "operator-leases", path: fixed("/operator/leases"), wallet: operator },
  { name: "operator-power", path: fixed("/operator/power"), wallet: operator },
  { name: "sponsor", path: fixed("/sponsor"), wallet: operator },
  { name: "sponsor-servicing", path: ({ performing }) => `/sponsor/facilities/${performing}` },
  { name: "audit", path: fixed("/audit") },
  { name: "audit-attest", path: fixed("/audit/attest"), wallet: auditor },
  { name: "audit-duplicates", path: fixed("/audit/duplicates") },
  { name: "audit-papers", path: fixed("/audit/papers") },
  { name: "audit-sealed", path: fixed("/audit/sealed"), main: "[data-step=sum][data-state=passed]" },
  { name: "audit-search", path: fixed("/audit/search") },
  { name: "audit-record", path: fixed("/audit/search?lot=1"), main: "tr[data-row=gpu]" },
  { name: "audit-record-sealed", path: fixed("/audit/search?lot=2"), main: "tr[data-row=gpu]" },
  { name: "audit-reserves", path: fixed("/audit/reserves"), main: ".verdict[data-tone=good]" },
  { name: "audit-waterfall", path: fixed("/audit/waterfall"), main: "[data-step=shares][data-state=checked]" },
  { name: "audit-access", path: fixed("/audit/access") },
  { name: "audit-statements", path: fixed("/audit/statements"), wallet: auditor },
];

describe("every page", function () {
  this.timeout(1_800_000);
  let stage: Stage;
  before(async () => (stage = await theStage()));

  it("is usable in a second and a half when it is the first", async () => {
    const visits = [await firstVisit(stage), await firstVisit(stage), await firstVisit(stage)];
    const [best] = visits.sort((a, b) => a.ms / a.slowness - b.ms / b.slowness);
    process.stdout.write(`      ${Math.round(best!.ms)} ms, with a slowness of ${best!.slowness.toFixed(2)}\n`);
    expect(best!.ms).to.be.below(USABLE_MS * best!.slowness);
  });

  it("speaks Japanese to a Japanese browser", async () => {
    const { page, context } = await stage.visit("/profile", { locale: "ja-JP" });
    await page
      .locator("html[lang=ja]")
      .waitFor({ timeout: SHOWN_MS })
      .finally(() => context.close());
  });

  for (const [width, opener, clickCounts] of [
    [1440, "more", [1, 2, 2, 3, 2]],
    [360, "burger", [2, 3, 2, 3, 2]],
  ] as const)
    it(`is reached by a menu without a violation of WCAG, at ${width} px`, async () => {
      const { page, context } = await stage.visit("/");
      try {
        await page.setViewportSize({ width, height: 800 });
        await page.emulateMedia({ reducedMotion: "reduce" });
        for (const [place, href] of [
          "/portfolio",
          "/audit/statements",
          "/audit/access",
          "/compute/hours",
          "/deadlines",
        ].entries()) {
          expect(await byMenu(page, href), href).to.equal(clickCounts[place]);
          expect(new URL(page.url()).pathname).to.equal(href);
        }
        await page.getByTestId(opener).click();
        await page.getByRole(opener === "more" ? "menuitem" : "link", { name: "Sell hours" }).waitFor();
        expect(await axeFindings(page)).to.deep.equal([]);
      } finally {
        await context.close();
      }
    });

  // An account keeps its browser from page to page, and with it its session and the compiled code.
  const visitors = new Map<string | undefined, Visitor>();
  after(() => Promise.all([...visitors.values()].map(({ context }) => context.close())));

  async function open(shown: Shown): Promise<Visitor> {
    const [path, wallet] = [shown.path(stage), shown.wallet?.(stage)];
    const known = visitors.get(wallet?.address);
    const visitor = known ?? (await stage.visit(path, wallet && { wallet }));
    visitors.set(wallet?.address, visitor);
    if (known !== undefined) await known.page.goto(path);
    if (wallet !== undefined) await (known ? known.page.getByTestId("wallet").waitFor() : connect(visitor));
    return visitor;
  }

  for (const shown of PAGES) {
    describe(shown.name, () => {
      let visitor: Visitor;
      before(async () => (visitor = await open(shown)));
      after(() => visitor.page.goto("/health"));

      for (const language of ["en", "ja"] as const)
        it(`${shown.name}, ${language}: every tab fits, with no violation of WCAG and no complaint`, async () => {
          const { page, complaints } = visitor;
          if (shown.main !== undefined) await page.locator(shown.main).first().waitFor({ timeout: SHOWN_MS });
          const faults = await faultsIn(language, page, shown.name);
          expect([...faults, ...complaints.splice(0)]).to.deep.equal([]);
        });
    });
  }
});

/** How long a new browser waits for the facilities, and how many times slower the machine is than the limit assumes. */
async function firstVisit(stage: Stage): Promise<{ ms: number; slowness: number }> {
  const { context, page } = await stage.visit("/health");
  try {
    const loopMs = await page.evaluate((turnCount) => {
      const startedMs = performance.now();
      let text = "";
      for (let turn = 0; turn < turnCount; turn++) text = JSON.stringify({ turn, size: text.length });
      return performance.now() - startedMs;
    }, LOOP.turnCount);
    const startedMs = performance.now();
    await page.goto("/");
    await page.getByRole("main").getByText("Rackbond One").first().waitFor({ timeout: SHOWN_MS });
    return { ms: performance.now() - startedMs, slowness: Math.max(1, loopMs / LOOP.ms) };
  } finally {
    await context.close();
  }
}
