import { SINGLE_TRY, apiAt, printable } from "../base/apiClient.ts";
import { atMost } from "../chain/atMost.ts";
import { inTurn } from "../chain/events.ts";
import { connectFirst } from "../chain/provider.ts";
import { codeOf, messageOf } from "../base/failure.ts";
import { sendOutbound } from "../base/outbound.ts";
import type { Facility, LotDetail, LotMeterRecord, Summary } from "../schemas/api.ts";
import type { Deadline } from "../schemas/deadlines.ts";
import type { EnergyMonth } from "../schemas/energy.ts";
import type { NextPayment } from "../schemas/facilities.ts";
import type { Invoice, Lease } from "../schemas/leases.ts";
import type { Alert, NodeRecord } from "../schemas/registry.ts";
import { isUnknown } from "../schemas/unknownNode.ts";
import type { Currency } from "../schemas/money.ts";
import type { LotValue } from "../schemas/values.ts";
import type { LotAuction } from "../schemas/workout.ts";
import { contractsAt } from "../protocol/contracts.ts";
import { parseDeployment } from "../protocol/deployment.ts";
import { shownDebt } from "../wording/shownAmounts.ts";
import { claimNotices } from "./claims.ts";
import { deadlineNotices } from "./deadlines.ts";
import { gasWatch } from "./gas.ts";
import { lienNotices } from "./liens.ts";
import { loanWatch, unwatchedLoanNotices } from "./loans.ts";
import type { Notice } from "./notice.ts";
import { archiveNotices } from "./oracles.ts";
import type { Findings } from "./outbox.ts";
import { subscriberNotices } from "./raises.ts";
import { listHeldCallNotices } from "./scheduledCalls.ts";
import { SIGNED_OUT, signedInApi } from "./session.ts";
import type { Watched } from "./settings.ts";
import {
  alertNotice,
  assignmentNotice,
  costNotices,
  covenantNotices,
  holderNotices,
  leaseNotices,
  lostTimeNotices,
  createAmountFormatter,
  paymentNotices,
  prepaidNotices,
} from "./wording.ts";

// Asks the API, the chain and the agents what needs attention. It needs no key.

const AGENT_LIMITS = { timeoutMs: 5_000, limitBytes: 4096, isPrivateAllowed: true, isPrivateHttpAllowed: true };
const AGENTS_AT_ONCE = 32;
/** After an outage of the keeper, several months are invoiced at once. */
const NEW_INVOICE_COUNT = 6;

/** An oracle's API has no list of deadlines. */
function unlessUnknown(error: unknown): undefined {
  if (codeOf(error) !== "Route_Unknown") throw error;
  return undefined;
}

/**
 * `patienceCount`: for how many checks in a row a source may fail, or an agent be unhealthy, before that is reported.
 * `nowMs` shows that reports stall also if the chain stands still.
 */
export function startWatch(watched: Watched, patienceCount: number, nowMs = Date.now): () => Promise<Findings> {
  const { account, rpc, agents, roles = [] } = watched;
  const api = apiAt(watched.link ?? watched.api.href, SINGLE_TRY, '"api"');
  const get = <T>(path: string) => api.request<T>("GET", path);
  const own = async <T>(path: string, field: string) =>
    account === undefined ? [] : await api.list<T>(path, "after", { [field]: account });
  /** Anyone can pass any number of lots to the account. Those that were never attested cause no notice, and are not read. */
  const ownLots = async (): Promise<LotDetail[]> =>
    account === undefined
      ? []
      : await api.list<LotDetail>("v1/lots", "after", { operator: account, isCounted: "true" });
  const failedCounts = new Map<string, number>();
  const watchLoans = loanWatch(api);
  const gasWatches = (watched.gasKeys ?? []).map((keys) => ({
    name: typeof keys === "string" ? keys : "named keys",
    find: gasWatch(api, rpc!, keys, nowMs),
  }));
  let measured: { epoch: string; notices: Notice[] } | undefined;

  /** Meters change once an hour, so they are read once for each report. */
  const lostTime = async (operator: string, lots: readonly LotDetail[], epoch: string): Promise<Notice[]> => {
    if (measured?.epoch === epoch) return measured.notices;
    const missing = await api.list<NodeRecord>("v1/nodes", "after", { operator, isMissing: "true" });
    const missingOf = Map.groupBy(missing, ({ lotId }) => lotId);
    const notices: Notice[] = [];
    let isSettled = true;
    for (const lot of lots.filter(({ evidenceClass }) => evidenceClass > 0)) {
      const range = `from=${BigInt(epoch) - 1n}&to=${epoch}`;
      const { items } = await get<{ items: LotMeterRecord[] }>(`v1/lots/${lot.lotId}/meters?${range}`);
      const missingCount = (missingOf.get(lot.lotId) ?? []).reduce((sum, node) => sum + node.deviceCount, 0);
      const lost = lostTimeNotices(lot, items, missingCount);
      // The lost time may be that of missing hosts, as long as the server cannot tell which ones report.
      const nodes = lost.length === 0 ? [] : await api.list<NodeRecord>("v1/nodes", "after", { lotId: lot.lotId });
      if (nodes.some(isUnknown)) isSettled = false;
      else notices.push(...lost);
    }
    if (isSettled) measured = { epoch, notices };
    return notices;
  };

  const forHolders = async (facility: Facility, nowAt: bigint): Promise<Notice[]> => {
    const ofLots = async <T>(list: string) =>
      facility.lotIds.length === 0 ? [] : await api.list<T>(`v1/facilities/${facility.address}/${list}`, "after");
    const auctions = await ofLots<LotAuction>("auctions");
    const lotValues = facility.hasWorkout ? await ofLots<LotValue>("lot-values") : [];
    const money = createAmountFormatter(facility.assetDecimalCount, facility.assetSymbol);
    const notices = holderNotices({ facility, auctions, lotValues }, nowAt, money);
    if (facility.lotIds.length === 0) return notices;
    const energy = await get<EnergyMonth>(`v1/facilities/${facility.address}/energy`);
    return [...notices, ...costNotices(facility, energy, money)];
  };

  const ofDeadlines = async (facilities: readonly string[]): Promise<Notice[]> => {
    const filters: Record<string, string>[] = [
      ...(account === undefined ? [] : [{ account }]),
      ...roles.map((role) => ({ role })),
      ...facilities.map((facility) => ({ facility })),
    ];
    const signedIn = await signedInApi(watched);
    const lists = await inTurn(filters, (filter) =>
      (signedIn ?? api).list<Deadline>("v1/deadlines", "after", { ...filter, isNear: "true" }),
    ).catch(unlessUnknown);
    if (lists === undefined) {
      const text =
        "This server has no list of deadlines, so invoices, ratings and curves are not watched. It is an oracle; give the address of the portal.";
      return [{ id: "failed/deadlines", subject: "Unwatched", severity: "notice", text, page: "" }];
    }
    const notices = lists.flat().flatMap((deadline) => deadlineNotices(deadline, watched));
    return watched.sessionFile !== undefined && signedIn === undefined ? [...notices, SIGNED_OUT] : notices;
  };

  const forLessee = async (lease: Lease, facilities: readonly Facility[], nowAt: bigint): Promise<Notice[]> => {
    const { leaseId, payee, asset, state, settledCount } = lease;
    const assignee = state === "Running" ? facilities.find(({ address }) => address === payee) : undefined;
    const notices = assignee === undefined ? [] : [assignmentNotice(lease, assignee)];
    if (settledCount === 0) return notices;
    const newest: Record<string, string> =
      settledCount > NEW_INVOICE_COUNT ? { after: String(settledCount - NEW_INVOICE_COUNT - 1) } : {};
    const invoices = await api.list<Invoice>(`v1/leases/${leaseId}/invoices`, "after", newest);
    const { items } = await get<{ items: Currency[] }>("v1/currencies");
    const unit = [...items, ...facilities].find((one) => one.asset === asset);
    const money = createAmountFormatter(unit?.assetDecimalCount ?? 0, unit?.assetSymbol ?? `base units of ${asset}`);
    const code = items.find((one) => one.asset === asset)?.code;
    const owed = (assets: bigint | string) => money(shownDebt(assets, unit?.assetDecimalCount ?? 0, code));
    return [...notices, ...invoices.flatMap((invoice) => prepaidNotices(invoice, nowAt, owed))];
  };

  const ofApi = async (): Promise<Notice[]> => {
    // A monitor whose hours are overdue still answers, and is reported as stalled.
    await get("ready").catch((error: unknown) => {
      if (codeOf(error) !== "Monitor_Overdue") throw error;
    });
    const summary = await get<Summary>("v1/summary");
    const all = await api.list<Facility>("v1/facilities", "after");
    const money = createAmountFormatter(
      summary.assetDecimalCount,
      all.find(({ asset }) => asset === summary.asset)?.assetSymbol,
    );
    const notices: Notice[] = [];
    const lots = (await ownLots()).filter(({ isRetired }) => !isRetired);
    for (const alert of await own<Alert>("v1/alerts", "operator")) notices.push(alertNotice(alert, money));
    if (account !== undefined && summary.lastEpoch !== null)
      notices.push(...(await lostTime(account, lots, summary.lastEpoch)));
    const nowAt = BigInt(Math.max(Number(summary.chainTimeAt), Math.floor(nowMs() / 1000)));
    notices.push(...(await lienNotices(api, await own<LotDetail>("v1/lots", "facility"), nowAt)));

    const unknown = watched.facilities.find((address) => !all.some((one) => one.address === address));
    if (unknown !== undefined) throw new Error(`it has no facility ${unknown}; check "facilities"`);
    const named = new Set([...watched.facilities, ...lots.map(({ lienHolder }) => lienHolder)]);
    const rented = await own<Lease>("v1/leases", "lessee");
    const leases = [...rented, ...(await own<Lease>("v1/leases", "payee"))];
    for (const lease of rented) notices.push(...(await forLessee(lease, all, BigInt(summary.chainTimeAt))));
    for (const facility of all) {
      const { address, sponsor, nextPaymentAt, covenants } = facility;
      if (!named.has(address) && sponsor !== account) continue;
      // A facility can close between its payoff and the next check.
      notices.push(...(await forHolders(facility, BigInt(summary.chainTimeAt))));
      if (nextPaymentAt === null) continue;
      const path = `v1/facilities/${address}`;
      const value = covenants.maxLtvBps === 0 ? undefined : await get<{ ltvBps: number | null }>(`${path}/value`);
      notices.push(...paymentNotices(facility, await get<NextPayment>(`${path}/next-payment`)));
      notices.push(...covenantNotices(facility, value?.ltvBps ?? null, watched.marginBps));
      leases.push(...(await api.list<Lease>("v1/leases", "after", { payee: address })));
    }
    for (const lease of new Map(leases.map((one) => [one.leaseId, one])).values())
      notices.push(...leaseNotices(lease, BigInt(summary.chainTimeAt)));
    if (account !== undefined)
      notices.push(...((await listHeldCallNotices(api, { ...watched, account }, all).catch(unlessUnknown)) ?? []));
    notices.push(...(await ofDeadlines(all.map(({ address }) => address).filter((address) => named.has(address)))));
    if (account !== undefined && rpc === undefined) notices.push(...(await unwatchedLoanNotices(api)));
    // A deadline replaces the notice with its id.
    return [...new Map(notices.map((notice) => [notice.id, notice])).values()];
  };

  /** The API shows an account's claims and loans only after a sign-in, so the contracts are asked. */
  const ofChain = async (urls: string, controller: string): Promise<Notice[]> => {
    const deployment = parseDeployment(await get("v1/deployment"));
    const provider = await connectFirst(urls, deployment);
    try {
      const contracts = contractsAt(deployment.addresses, provider);
      const [rented, paid] = [await own<Lease>("v1/leases", "lessee"), await own<Lease>("v1/leases", "payee")];
      const facilities = await api.list<Facility>("v1/facilities", "after");
      const notices = await claimNotices(contracts, {
        account: controller,
        isLessee: rented.length > 0,
        asset: deployment.addresses.asset,
        leaseAssets: [...rented, ...paid].map(({ asset }) => asset),
        facilities,
      });
      notices.push(...(await watchLoans({ contracts, deployment, provider }, controller, facilities)));
      notices.push(...(await subscriberNotices(api, contracts, { ...watched, account: controller }, facilities)));
      return notices;
    } finally {
      provider.destroy();
    }
  };

  return async () => {
    const bySource = new Map<string, Notice[]>();
    const unasked = new Set<string>();
    /** A failing source keeps its earlier notices. If it keeps failing, that becomes a notice of its own. */
    const check = async (
      source: string,
      find: () => Promise<Notice[]>,
      failed: (why: string) => Omit<Notice, "id">,
    ) => {
      const id = `failed/${source}`;
      try {
        bySource.set(source, await find());
        failedCounts.delete(source);
      } catch (error) {
        failedCounts.set(source, (failedCounts.get(source) ?? 0) + 1);
        unasked.add(source);
        if (failedCounts.get(source)! < patienceCount) unasked.add(id);
        else bySource.set(id, [{ id, ...failed(printable(messageOf(error))) }]);
      }
    };
    const unwatched = (what: string) => (why: string) =>
      ({
        subject: "Unwatched",
        severity: "critical",
        text: `${what} cannot be asked, so it is not watched: ${why}`,
        page: "",
      }) as const;

    if (account !== undefined || watched.facilities.length + roles.length > 0)
      await check("api", ofApi, unwatched("The API"));
    // State files know the chain's notices by this name.
    if (account !== undefined && rpc !== undefined)
      await check("vault", () => ofChain(rpc, account), unwatched("The chain"));
    for (const { name, find } of gasWatches) await check(`gas/${name}`, find, unwatched(`The gas of the ${name}`));
    await atMost(AGENTS_AT_ONCE, watched.oracles ?? [], (url) =>
      check(`oracle/${url.href}`, () => archiveNotices(url), unwatched(`The oracle at ${url.href}`)),
    );
    await atMost(AGENTS_AT_ONCE, agents, async (url) => {
      let subject: Notice["subject"] = "NodeMissing";
      const find = async () => {
        const { status, body } = await sendOutbound(new URL("/healthz", url), AGENT_LIMITS);
        if (status === 200) return [];
        if (status !== 503) throw new Error(`it answered with status ${status}; is this an agent's address?`);
        subject = "ExporterFrozen";
        throw new Error((JSON.parse(body.toString()) as { why: string }).why);
      };
      await check(`agent/${url.host}`, find, (why) => ({
        subject,
        severity: "critical",
        text: `The agent at ${url.host} ${subject === "NodeMissing" ? "does not answer" : "is unwell"}: ${why}`,
        page: "operator",
      }));
    });
    return { bySource, unasked };
  };
}
