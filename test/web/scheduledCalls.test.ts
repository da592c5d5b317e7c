import { expect } from "chai";

import type { ScheduledCall } from "../../server/schemas/workout.ts";
import { FACILITY, SCHEDULED_CALL } from "../server/api/sampleDeadlines.ts";
import { buildPortal, readText, type Drawing } from "./rendering.ts";

const SOURCE = `
import { listQuery } from "/web/api/api.tsx";
import { ScheduledCalls } from "/web/parts/servicing/ScheduledCalls.tsx";
export const calls = (facility) => h(ScheduledCalls, { facility });
export const findKey = (href) => listQuery(href, "after").queryKey;`;

describe("portal: a facility's scheduled calls", () => {
  let portal: Drawing & { calls(facility: object): unknown; findKey(href: string): readonly unknown[] };
  before(async () => void (portal = await buildPortal(SOURCE)));

  const draw = (items: ScheduledCall[], language = "en", next: string | null = null) => {
    const facility = { address: FACILITY, hasAgentPowers: true, assetDecimalCount: 0, assetSymbol: "tUSD" };
    const answer = { pages: [{ data: { items, next } }], pageParams: [""] };
    const key = portal.findKey(`/v1/facilities/${FACILITY}/scheduled-calls`);
    return readText(portal.html(portal.calls(facility), language, [[key, answer]]));
  };

  it("are shown with their figures and times, in both languages", () => {
    expect(draw([])).not.to.contain("Scheduled calls");
    expect(draw([SCHEDULED_CALL]))
      .to.match(/Offer lot 1 .* no lower than \D*5\b.* can execute it from .*2026.* would accept it today/)
      .and.not.contain("govern cancel");
    expect(draw([SCHEDULED_CALL], "ja")).to.match(/ロット1を下限価格\D*5.*2026.*受け付けます/);
  });

  it("include one that is malformed and far off, with the command that cancels it, and lead to further pages", () => {
    const farAt = String(2 ** 48 - 1);
    const wrong = { ...SCHEDULED_CALL, lotId: null, assets: null, readyAt: farAt, expiresAt: farAt, mustCancel: true };
    const stock = ["1", "2", "3", "4"].map((eventId) => ({ ...wrong, eventId, verdict: "Malformed" as const }));
    const text = draw(stock, "en", "4");
    expect(text.match(/cannot be read/g)).to.have.length(4);
    expect(text).to.contain(`rackbond govern cancel ${wrong.operationId}`).and.contain("Show further calls");
  });
});
