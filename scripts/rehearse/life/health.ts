import { unpaidOf } from "../../../server/actions/due/arrears.ts";
import { later } from "../../../server/model/dealTerms.ts";
import { ltvBpsOf } from "../../../server/protocol/cover.ts";
import { FACILITY_STATES, TRIGGERS } from "../../../server/protocol/deal.ts";
import { percentUpText } from "../../../server/wording/ratios.ts";
import { dollarText } from "./books.ts";
import { HOLDERS } from "./opening.ts";
import { DEAL } from "./plot.ts";
import type { Stage } from "./stage.ts";

/**
 * Returns a check of the deal after a keeper's turn. It notes changes in the timeline, and throws at the harm that a
 * missed duty does. The parties learn nothing from it.
 */
export function watchHealth(stage: Stage): () => Promise<void> {
  const { contracts, addressOf, nowAt, tell } = stage;
  const address = stage.facility();
  const { gate, leases, registry, valuation } = contracts;
  const facility = contracts.facility(address);
  let before = { state: "", yearCount: 0n, ltvText: "" };
  let overdueAt = 0;

  return async () => {
    const at = await nowAt();
    const state = FACILITY_STATES[Number(await facility.state())]!;
    if (state === "EarlyAmortisation" || state === "Enforcement") throw new Error(`the facility is in ${state}`);
    if ((await leases.lease(1)).status.isInDefault) throw new Error("the lease is in default");
    if (!(await facility.isPledged(1))) {
      if (state !== before.state) await tell("keeper", state);
      before.state = state;
      return;
    }

    const { exitAssets, computedAt, maxAgeSec } = await valuation.facilityValue(address);
    if (computedAt + maxAgeSec < at) throw new Error("the facility has no current value");
    if ((await registry.valuedEvidenceClass(1)) === 0n) throw new Error("the lot's attestation has lapsed");
    const rating = await valuation.ratingOf(addressOf("lessee"));
    if (rating.asOfAt + rating.maxAgeSec < at) throw new Error("the lessee's rating has lapsed");
    for (const holder of HOLDERS)
      if (!(await gate.isVerified(addressOf(holder)))) throw new Error(`the credential of the ${holder} has lapsed`);

    const [owedAssets, dateCount] = [await facility.owedAssets(0), await facility.paymentCount()];
    const ltvBps = ltvBpsOf(owedAssets, exitAssets);
    const now = {
      state,
      yearCount: dateCount / 12n,
      ltvText: ltvBps === null ? "unknown" : percentUpText(ltvBps, 0, " %"),
    };
    if (state !== before.state || now.yearCount !== before.yearCount)
      await tell("keeper", `${state}: debt $${dollarText(owedAssets)}, loan to value ${now.ltvText}`);
    const isBreached = (await facility.breachedAt(TRIGGERS.indexOf("Ltv"), 0)) > 0n;
    if ((await unpaidOf(contracts, 1n)).some(({ dueAt }) => dueAt < at)) overdueAt = at;
    // A late rent lowers the debt service cover of the next dates, even after it is paid.
    const mayCoverBeLow = at < later(overdueAt, DEAL.covenants.dscrPeriods);
    const isNewTrap = state === "CashTrap" && before.state !== state;
    if ((isBreached && overdueAt !== at) || (isNewTrap && !mayCoverBeLow))
      throw new Error(
        `cash is trapped although no rent is overdue: the loan to value went from ${before.ltvText} to ${now.ltvText}, and its limit is ${DEAL.covenants.maxLtvBps / 100} %`,
      );
    before = now;
  };
}

/** The same for a lessee that fails. Nothing can keep that deal healthy, so this only notes its course. */
export function watchFailure({ contracts, facility, tell }: Stage): () => Promise<void> {
  let before = "";
  return async () => {
    const state = FACILITY_STATES[Number(await contracts.facility(facility()).state())]!;
    const { isInDefault } = (await contracts.leases.lease(1)).status;
    const now = isInDefault ? `${state}, and the lease is in default` : state;
    if (now !== before) await tell("keeper", now);
    before = now;
  };
}
