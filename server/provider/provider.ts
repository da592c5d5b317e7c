import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import type { Provider } from "ethers";

import { SINGLE_TRY, apiAt } from "../base/apiClient.ts";
import { replaceFileSync } from "../base/disk.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { takeLock } from "../base/lock.ts";
import { followBook, type BookAt } from "../chain/computeBook.ts";
import { isLocalChain } from "../chain/pace.ts";
import { utcText } from "../protocol/calendar.ts";
import { firstDevicesOf } from "../protocol/compute/allocations.ts";
import { SIGNALS } from "../protocol/compute/signals.ts";
import { answerOr, contractsAt } from "../protocol/contracts.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";
import { forEachYielding } from "../protocol/systemEvents.ts";
import { HOUR_SEC } from "../protocol/units.ts";
import { openBastion, type Pass } from "./bastion.ts";
import { openDuties, type Cause, type Daemon, type Duties } from "./duties.ts";
import type { Hook } from "./hook.ts";
import { demandUnmoved, openHosts, type Telling } from "./hosts.ts";
import { readinessOf } from "./readiness.ts";
import type { Host, ProviderSettings } from "./settings.ts";
import { bookingsOf, isHostOf, tenantOf, type Booking, type Tenant } from "./tenants.ts";
import { testLoginIn, type TestLogin } from "./testLogin.ts";
import { measuredSilences, mismatchesOf, provenSilences } from "./warnings.ts";

// The provider compares the market's confirmed blocks with a seller's hosts, and lets each buyer in and out. Hours begin
// and end by the time of those blocks. So a node that is down delays a wipe, and never hides an extension. Leases are
// renewed on a timer, which never waits for the node.

export interface Connection {
  readonly chain: Provider;
  /** Without an account, the provider sends nothing. */
  readonly daemon?: Daemon;
}

export interface ProviderOptions extends Pick<ProviderSettings, "data" | "hosts" | "opensEarly" | "api"> {
  /** Each turn calls it until it has succeeded. */
  readonly connect: () => Promise<Connection>;
  readonly deployment: PublicDeployment;
  readonly confirmationCount: number;
  readonly hook: Hook;
  /** By default, OpenSSH's client logs in. */
  readonly testLogin?: TestLogin;
  readonly telling: Telling;
}

export interface HostProvider {
  /** Reads the chain, and starts what is due. It does not wait for the hook or for a transaction. */
  turn(): Promise<void>;
  /** Starts nothing more, and waits for what runs. */
  stop(): Promise<void>;
}

/** A node whose newest confirmed block is older than this may not know a host's buyer. */
const STALE_SEC = 600;
/** Buyers are told that the provider runs for so long after it has last followed the chain. */
const RUNNING_MS = 120_000;
const TEND_EVERY_MS = 2_000;
const MEASURE_EVERY_MS = 300_000;
const MAX_SAID_COUNT = 10_000;

/** A provider that followed another market would find no buyer, and wipe every host. */
function claimFolder(data: string, { chainId, addresses }: PublicDeployment): void {
  const [file, market] = [join(data, "market"), `${addresses.compute!.toLowerCase()} on chain ${chainId}`];
  mkdirSync(data, { recursive: true });
  if (!existsSync(file)) replaceFileSync(file, market);
  const known = readFileSync(file, "utf8");
  if (known === market) return;
  const remedy = "check the deployment file, or delete the folder to have all hosts wiped for this one";
  throw new Failure("Config_Deployment", `${data} belongs to the market ${known}, not ${market}; ${remedy}`);
}

export function startProvider(options: ProviderOptions): HostProvider {
  const { deployment, data, telling } = options;
  const api = options.api === undefined ? undefined : apiAt(options.api, SINGLE_TRY, "api");
  claimFolder(data, deployment);
  demandUnmoved(data, options.hosts);
  const unlock = takeLock(join(data, "provider.lock"), {
    code: "Provider_Running",
    what: data,
    remedy: "stop it first",
  });
  const writeBastion = openBastion(data);
  const lots = new Set(options.hosts.map(({ lot }) => lot));
  const hostsAt = Map.groupBy(options.hosts, ({ firstDevice }) => firstDevice);
  const said = new Set<string>();
  /** The account for which each host was last opened. */
  const lastUsers = new Map<Host, string>();
  let bookings: readonly Booking[] = [];
  let tenants = new Map<Host, Tenant | undefined>();
  let [lagSec, measuredMs, isStopped] = [0, -Infinity, false];
  let readAt = Date.now();
  // A node that is behind the last run's would miss its newest buyers, and have them wiped.
  const seenFile = join(data, "seen-at");
  const seenAt = existsSync(seenFile) ? Number(readFileSync(seenFile, "utf8")) : 0;
  let read: ReturnType<typeof followBook> | undefined;
  let followed: { readonly market: BookAt; readonly atMs: number } | undefined;
  let connection: Connection | undefined;
  let duties: Duties | undefined;
  let measuring: Promise<void> | undefined;

  const alertOnce = (text: string) => {
    if (said.has(text)) return;
    if (said.size >= MAX_SAID_COUNT) said.clear();
    said.add(text);
    telling.alert(text);
  };

  /** A block's time that is far ahead must not keep the next run waiting. */
  const noteSeen = (nowAt: bigint) => {
    try {
      replaceFileSync(seenFile, String(Math.min(Number(nowAt), Math.floor(Date.now() / 1000))));
    } catch (error) {
      alertOnce(`${seenFile} was not written: ${messageOf(error)}`);
    }
  };

  const passesOf = (): Pass[] => {
    const passes = bookings.flatMap(({ accessKey, untilAt }) =>
      accessKey === undefined ? [] : [{ accessKey, untilAt: Number(untilAt) + lagSec, tickets: [] }],
    );
    const admitted = [...tenants].flatMap(([host, tenant]) => {
      const login = tenant && hosts.loginOf(host, tenant.tenancy);
      if (tenant === undefined || login === undefined) return [];
      const tickets = tenant.bookings.map(({ allocation }) => ({
        allocationId: String(allocation.allocationId),
        firstDevice: host.firstDevice,
        login,
      }));
      return [{ accessKey: tenant.accessKey, untilAt: Number(tenant.untilAt) + lagSec, tickets }];
    });
    return [...passes, ...admitted];
  };

  const offersIn = (market: BookAt) => readinessOf(market, options.hosts, (host) => hosts.healthOf(host));

  const signalsOf = (): string[] => {
    if (isStopped || followed === undefined || performance.now() - followed.atMs > RUNNING_MS) return [];
    return [
      // A buyer's clock may be a minute off.
      ...[-60, 0, 60].map((sec) => SIGNALS.running(Date.now() / 1000 + sec)),
      ...offersIn(followed.market).flatMap(({ series, isReady }) => (isReady ? SIGNALS.ready(series.seriesId) : [])),
    ];
  };

  const publish = () => {
    try {
      writeBastion(passesOf(), signalsOf());
    } catch (error) {
      alertOnce(`the bastion's files were not written: ${messageOf(error)}`);
    }
  };

  const reconcile = () => {
    if (isStopped) return;
    if (tenants.size === 0) {
      // The chain is not read yet, so the bastion's files stay as they are.
      for (const host of hosts.inTurn(options.hosts)) hosts.renew(host);
      return;
    }
    publish();
    for (const host of hosts.inTurn(options.hosts)) {
      const tenant = tenants.get(host);
      const opening = tenant && {
        tenancy: tenant.tenancy,
        accessKey: tenant.accessKey,
        untilAt: Number(tenant.untilAt) + lagSec,
      };
      if (tenant !== undefined && hosts.wasOpened(host, tenant.tenancy))
        lastUsers.set(host, tenant.bookings[0]!.allocation.user);
      hosts.tend(host, opening);
    }
  };
  const hosts = openHosts(data, options.hook, options.testLogin ?? testLoginIn(data), telling, reconcile);
  reconcile();
  const timer = setInterval(() => {
    reconcile();
    if (Date.now() - readAt > STALE_SEC * 1000)
      alertOnce(
        `no host changes, because the chain was not read since ${new Date(readAt).toISOString()}; check the node`,
      );
  }, TEND_EVERY_MS);

  /** Not while the lot lacks its evidence, which makes a stop free, or has promised to save power in this hour. */
  const mayOpenEarly = async (chain: Provider, lot: number, nowAt: bigint) => {
    const awaited = bookings.filter((one) => one.lot === lot && one.fromAt > nowAt && one.fromAt <= nowAt + HOUR_SEC);
    if (options.opensEarly === false || awaited.length === 0) return false;
    const { power, registry } = contractsAt(deployment.addresses, chain);
    const evidenceClass = await answerOr(registry.valuedEvidenceClass(lot), 0n);
    if (awaited.some(({ series }) => evidenceClass < series.terms.minEvidenceClass)) return false;
    const bits = power && (await answerOr(power.committedHours(lot, nowAt - (nowAt % HOUR_SEC), false), 0n));
    return ((bits ?? 0n) & 1n) === 0n;
  };

  /** Why a buyer with a valid key is not on a host that was never opened for it. Its own wipe does not count. */
  const causeOf = (booking: Booking, nowAt: bigint): Cause | undefined => {
    if (booking.accessKey === undefined || booking.isInGrace) return undefined;
    const causes = firstDevicesOf(booking).flatMap((firstDevice): Cause[] => {
      const host = hostsAt.get(firstDevice)?.find((one) => isHostOf(one, booking));
      if (host === undefined) return booking.fromAt <= nowAt ? ["seller"] : [];
      const [tenant, lastUser] = [tenants.get(host), lastUsers.get(host)];
      if (tenant?.bookings[0] !== booking || hosts.wasOpened(host, tenant.tenancy)) return [];
      if (hosts.refuses(host, tenant.tenancy)) return ["refused"];
      if (host.isClosed === true || lastUser === undefined) return ["seller"];
      return lastUser === booking.allocation.user ? [] : ["earlierBuyer"];
    });
    return causes.find((cause) => cause !== "earlierBuyer") ?? causes[0];
  };

  const warn = (market: BookAt, daemon?: Daemon) => {
    if (daemon !== undefined) mismatchesOf(market, options.hosts, daemon.address).forEach(alertOnce);
    const running = new Set([...tenants.values()].flatMap((tenant) => tenant?.bookings[0] ?? []));
    [...running].flatMap(provenSilences).forEach(alertOnce);
    if (api === undefined || performance.now() - measuredMs < MEASURE_EVERY_MS) return;
    measuredMs = performance.now();
    const measure = async () => {
      for (const booking of running) if (!isStopped) (await measuredSilences(api, booking)).forEach(alertOnce);
    };
    measuring = measure().catch((error: unknown) => telling.note(`no measured hours: ${messageOf(error)}`));
  };

  return {
    async turn() {
      const { chain, daemon } = (connection ??= await options.connect());
      read ??= followBook(chain, deployment, options.confirmationCount, lots);
      duties ??= daemon && openDuties(daemon, { note: telling.note, alert: alertOnce });
      const market = await read();
      if (market === undefined || market.nowAt < seenAt) return;
      readAt = Date.now();
      const { nowAt } = market;
      const ageSec = Math.floor(Date.now() / 1000) - Number(nowAt);
      const isLocal = isLocalChain(deployment.chainId);
      if (!isLocal && ageSec > STALE_SEC) {
        alertOnce(`no host changes, because the node has no block after ${utcText(nowAt)}; check it and the clock`);
        return;
      }
      // A local chain has a clock of its own, and sshd goes by the machine's.
      if (isLocal && Math.abs(ageSec - lagSec) > 60) lagSec = ageSec;
      bookings = bookingsOf(market, lots);
      const early = new Set<number>();
      for (const lot of lots) if (await mayOpenEarly(chain, lot, nowAt)) early.add(lot);
      const next: typeof tenants = new Map();
      await forEachYielding(options.hosts, (host) =>
        next.set(host, tenantOf(host, bookings, nowAt, early.has(host.lot))),
      );
      if ([...next].some(([host, tenant]) => tenant?.untilAt !== tenants.get(host)?.untilAt)) noteSeen(nowAt);
      tenants = next;
      followed = { market, atMs: performance.now() };
      reconcile();
      const shutOut = new Map<Booking, Cause>();
      for (const booking of bookings) {
        const cause = causeOf(booking, nowAt);
        if (cause !== undefined) shutOut.set(booking, cause);
      }
      duties?.tend(bookings, shutOut, nowAt, offersIn(market));
      warn(market, daemon);
    },
    async stop() {
      isStopped = true;
      clearInterval(timer);
      if (followed !== undefined) publish();
      await Promise.all([hosts.settled(), duties?.settled(), measuring]);
      unlock();
    },
  };
}
