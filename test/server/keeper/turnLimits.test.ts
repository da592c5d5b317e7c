import { messageOf } from "../../../server/base/failure.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { DAY, DEPLOYMENT, HOUR, LACKING, NOW, at, casesOf, refused, since, stateOf } from "../../worlds/scripted.ts";

// A facility without lots or leases, for which one unit waits, and whose payment date has come.

const USUAL = {
  "asset.decimals": 6n,
  "asset.balanceOf": 0n,
  "leases.leaseCount": 0n,
  "leases.collectableAssets": since("collect", 1n, 0n),
  "telemetry.challengeSec": HOUR,
  "telemetry.startEpoch": NOW,
  "telemetry.lastEpoch": 0n,
  "telemetry.haltedFromEpoch": 0n,
  "valuation.workingShareBps": LACKING,
  "facility.asset": at("asset"),
  "facility.state": stateOf("EarlyAmortisation"),
  "facility.covenants": { maxLtvBps: 0n },
  "facility.lotCount": 0n,
  "facility.classCount": 1n,
  "facility.ledgerAssets": 0n,
  "facility.paymentCount": 0n,
  "facility.periodStartAt": 0n,
  "facility.nextPaymentAt": since("distribute", NOW, NOW + DAY),
  "facility.awaitedUntilAt": 0n,
  "facility.missedAt": 0n,
  "facility.ratchet": refused("Facility_NoMargin"),
  "facility.close": refused("Facility_SeniorsOwed"),
};

describe("the limits of a keeper's turn", () => {
  const check = casesOf(USUAL, async ({ contracts, context, answers, said }) => {
    // There is a block each hour, until an outage of a day that has just ended.
    const isAfterOutage = answers["isAfterOutage"] === true;
    if (isAfterOutage) {
      const blockOf = (number: number) => ({
        number,
        hash: "0x",
        timestamp: Number(number === 99 ? NOW : NOW - DAY + BigInt(number - 98) * HOUR),
      });
      const getBlock = (tag: number | string) => Promise.resolve(blockOf(tag === "latest" ? 99 : Number(tag)));
      Object.assign(contracts.leases.runner!, {
        provider: Object.assign(Object.create(context.provider) as object, { getBlock }),
      });
    }
    const core = { ...contracts, compute: undefined, power: undefined, lotFeed: undefined, currencies: undefined };
    const onFailure = (_: string, error: unknown) => said.push(`failed: ${messageOf(error).split(":")[0]}`);
    const keeper = startKeeper(
      core,
      { ...DEPLOYMENT, ...(isAfterOutage && { chainId: 1 }) },
      { onFailure, ...(answers["options"] as object) },
    );
    const { actions, waiting } = await keeper.run(NOW);
    return [
      ...said,
      ...actions.slice(said.length).map(({ verb }) => `would ${verb}`),
      ...waiting.map(({ cause }) => cause.kind),
    ];
  });
  const PAID = "collect(), distribute()";
  const [older, warden] = [{ "facility.principalAssets": LACKING }, { options: { isWarden: true } }];
  const failing = (code: string) => ({ "facility.collect": refused(code) });

  check("collects before the date, and declares no default unless it is a warden", {}, `${PAID}, DateToCome`);
  check("sends nothing in a dry run", { options: { isDryRun: true } }, "would collect, would distribute");
  check(
    "books from a tenth of a token on",
    { "asset.balanceOf": 100_000n },
    "collect(), sync(), distribute(), DateToCome",
  );
  check("leaves less", { "asset.balanceOf": 99_999n }, `${PAID}, DateToCome`);
  check("declares a default as a warden", warden, `${PAID}, declareMaturityDefault(0), DateToCome`);
  check("declares none on older contracts", { ...warden, ...older }, `${PAID}, DateToCome`);
  check(
    "declares none on the day after an outage",
    { ...warden, isAfterOutage: true },
    `${PAID}, DateToCome, AfterOutage`,
  );
  check(
    "tries a failed collection again before the date",
    failing("No"),
    "failed: No, failed: No, distribute(), DateToCome",
  );
  check("runs no date of an older facility without its rent", { ...failing("No"), ...older }, "failed: No");
  check("ends if a transaction is not mined", failing("Transaction_NotMined"), "Transaction_NotMined");
  check(
    "ends if the node fails",
    { "facility.collect": Object.assign(new Error("no answer"), { code: "TIMEOUT" }) },
    "TIMEOUT",
  );
  check("ends at a refusal that nobody would hear of", { ...failing("No"), options: { onFailure: undefined } }, "No");
});
