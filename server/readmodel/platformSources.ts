import type { JsonRpcProvider, TransactionRequest } from "ethers";
import { hexlify, id, Interface, toQuantity } from "ethers";
import { spend } from "../base/allowance.ts";
import type { Deployment, PublicDeployment } from "../protocol/deployment.ts";
import { AUTHORITY_ROLES, findOffice, OWN_ROLES, type Role } from "../protocol/roles.ts";
import type { Hex } from "../protocol/bytes.ts";
import { answerOr } from "../protocol/contracts.ts";
import { TRANSACTION_GAS, TRIAL_GAS } from "../protocol/gasLimit.ts";
import { nodeErrorOf } from "../protocol/nodeError.ts";
import { isContractCode } from "../protocol/safe.ts";
import { deployAndAsk, undeployedSignature } from "../protocol/undeployed.ts";
import type { ChainRead } from "../schemas/chainReads.ts";
import type { BlockMark } from "./asOf.ts";
import type { NodeProvider } from "./logs/nodeLogs.ts";
import { visitorLogs } from "./logs/visitorLogs.ts";
import { newestEpochs } from "./telemetry/epochs.ts";
import { happeningsAfter } from "./stream.ts";
import { sharedRead } from "../base/sharedRead.ts";
import { eventSql } from "../chain/eventFields.ts";
import { headBlock, type View } from "../chain/events.ts";
import type { Follower } from "../chain/follow.ts";
import { isEnded, keepEnded, useUp } from "../store/sessions.ts";
import type { Store } from "../store/store.ts";
import { archiveStatusOf, type ArchiveStatus } from "../store/archive/ledger.ts";
import type { InView } from "./views.ts";

/** A provider that counts what it asks. */
export interface RequestCounts {
  requestCounts?(): ReadonlyMap<string, number>;
}

interface Options {
  readonly store: Pick<Store, "db">;
  readonly follower: Pick<Follower, "version" | "isCurrent"> & Partial<Pick<Follower, "gap">>;
  readonly deployment: Deployment;
  readonly provider: Pick<JsonRpcProvider, "call"> & NodeProvider & RequestCounts;
  readonly view: InView;
}

/** The state of the program, for the metrics. */
export interface Standing {
  readonly headBlock: bigint;
  readonly headAt: bigint;
  readonly lastEpoch: bigint | null;
  readonly finalEpoch: bigint | null;
  readonly eventCount: bigint;
  /** Whether the follower reached the chain's head at its newest attempt. */
  readonly isCurrent: boolean;
  /** Whether events are known to be missing. */
  readonly hasGap?: boolean;
  readonly rollbackCount: number;
  /** Undefined if no oracle archives from this database. */
  readonly archive?: ArchiveStatus | undefined;
}

export type PlatformSources = ReturnType<typeof platformSources>;

/** How long the head is cached. Blocks that another process writes into the same database are seen after this time. */
const HEAD_KEPT_MS = 250;
const CONTRACT_ACCOUNT = new Interface([
  "function isValidSignature(bytes32 hash, bytes signature) view returns (bytes4)",
  "function getOwners() view returns (address[])",
  "function getThreshold() view returns (uint256)",
]);
const ACCEPTED = CONTRACT_ACCOUNT.getFunction("isValidSignature")!.selector.padEnd(66, "0");
const questionOf = (digest: Hex, signature: Hex) =>
  CONTRACT_ACCOUNT.encodeFunctionData("isValidSignature", [digest, signature]) as Hex;
const CONTRACT_GAS_UNITS = 1_000_000n;
/** Deploying an account and asking it. A node's limit for calls is usually higher. */
const DEPLOYING_GAS_UNITS = 10_000_000n;

/** The queries that all routes share: the read model's head and events, an account's roles, signatures and sessions. */
export function platformSources({ store, follower, deployment, provider, view }: Options) {
  let last: { version: number; untilMs: number; block: Promise<BlockMark | undefined> } | undefined;

  /** Whether a call of isValidSignature returns what ERC-1271 demands. */
  const isAccepted = async (call: TransactionRequest): Promise<boolean> => {
    spend(1);
    try {
      return hexlify(await provider.call(call)) === ACCEPTED;
    } catch {
      return false; // the contract refuses the signature, or has no such function
    }
  };

  /**
   * Whether a contract account accepts a signature of a digest as its own (ERC-1271); false if there is no such account.
   * The contracts of the system accept the same signatures.
   */
  const takesSignature = (address: string, digest: Hex, signature: Hex): Promise<boolean> =>
    isAccepted({ to: address, data: questionOf(digest, signature), gasLimit: CONTRACT_GAS_UNITS });

  return {
    /** The newest block of the read model; undefined before the first one. */
    head(): Promise<BlockMark | undefined> {
      const version = follower.version();
      const nowMs = performance.now();
      if (last === undefined || last.version !== version || nowMs > last.untilMs) {
        const block = headBlock(store.db);
        last = { version, block, untilMs: nowMs + HEAD_KEPT_MS };
        block.catch(() => (last = undefined));
      }
      return last.block;
    },

    happenings: (after: BlockMark, logIndex: number, limit: number) =>
      view((now) => happeningsAfter(now, after, logIndex, limit)),

    standing: () =>
      view(async (now): Promise<Standing> => ({
        headBlock: now.head.number,
        headAt: now.head.time,
        isCurrent: follower.isCurrent(),
        hasGap: follower.gap?.() !== undefined,
        ...(await newestEpochs(now)),
        ...(await countsOf(now)),
        archive: await archiveStatusOf(now.db),
      })),

    deployment(): PublicDeployment {
      const { identities: _, ...shown } = deployment;
      return shown;
    },

    /** How many requests were sent to nodes of the chain, by method. */
    chainRequests: (): ReadonlyMap<string, number> => provider.requestCounts?.() ?? new Map<string, number>(),

    /** Answers a visitor's read as the node would. A search counts its own requests against the visitor's allowance. */
    askNode({ method, params }: ChainRead): Promise<unknown> {
      if (method === "eth_getLogs") return visitorLogs({ db: store.db, view, provider, deployment }, params[0]);
      if (method !== "eth_call") return provider.send(method, params);
      const ask = (gas: bigint): Promise<unknown> =>
        provider.send(method, [{ ...params[0], gas: toQuantity(gas) }, ...params.slice(1)]);
      return ask(TRIAL_GAS).catch((error: unknown) => {
        // Geth lowers the gas to its cap, but other nodes refuse more than a transaction may have.
        const said = nodeErrorOf(error);
        if (said?.kind !== "rejected" || !/gas/i.test(said.reason)) throw error;
        return ask(TRANSACTION_GAS);
      });
    },

    /** The id of the chain that signatures are made for. */
    chainId: () => deployment.chainId,

    rolesOf: (address: string) => view((now) => rolesOf(now, address)),

    takesSignature,

    /** False while the node is away, so that keys can still sign in. */
    isContract: (address: string) =>
      provider.send("eth_getCode", [address, "latest"]).then(isContractCode, () => false),

    /** A hash of a Safe's owners and threshold; undefined for another account. */
    async ownersHashOf(to: string): Promise<string | undefined> {
      const ask = (name: string) =>
        answerOr(
          provider.call({ to, data: CONTRACT_ACCOUNT.encodeFunctionData(name), gasLimit: CONTRACT_GAS_UNITS }),
          "0x",
        );
      const answers = await Promise.all(["getOwners", "getThreshold"].map(ask));
      return answers.includes("0x") ? undefined : id(answers.join()).slice(2, 34);
    },

    /**
     * Like `takesSignature`, but also for accounts that are not deployed yet (ERC-6492). That is enough to sign in, but
     * not for what a contract checks later.
     */
    async takesSignIn(address: string, digest: Hex, signature: Hex): Promise<boolean> {
      const undeployed = undeployedSignature(signature);
      if (undeployed === undefined) return await takesSignature(address, digest, signature);
      const data = deployAndAsk(undeployed, address, questionOf(digest, undeployed.signature));
      return await isAccepted({ data, gasLimit: DEPLOYING_GAS_UNITS });
    },

    /** The place of the newest order, whichever program on this database took it. */
    async newestOrder(): Promise<bigint> {
      const { rows } = await store.db.query<{ place: bigint | null }>("select max(place) as place from orders");
      return rows[0]?.place ?? 0n;
    },

    /**
     * How many prospectuses and texts of statements there are, whichever program on this database took them. None is
     * ever changed or removed, so an equal count means equal documents.
     */
    documentCount: sharedRead(async () => {
      const { rows } = await store.db.query<{ count: bigint }>(
        "select (select count(*) from prospectuses) + (select count(*) from findings) as count",
      );
      return rows[0]!.count;
    }),

    /** Uses up the nonce of a challenge; false if a program on this database has done so before. */
    useNonce: (nonce: string, endsAt: bigint, nowAt: bigint) => useUp(store.db, nonce, endsAt, nowAt),

    /** Ends a session for every program on this database; `endsAt` is when it would expire anyway. */
    endSession: (sessionId: string, endsAt: bigint, nowAt: bigint) => keepEnded(store.db, sessionId, endsAt, nowAt),
    isSessionEnded: (sessionId: string) => isEnded(store.db, sessionId),
  };
}

const roleGranted = eventSql("authority", "RoleGranted", "e");
const roleRevoked = eventSql("authority", "RoleRevoked", "e");
const siteRegistered = eventSql("registry", "SiteRegistered", "e");
const lotPassed = eventSql("registry", "LotPassed", "e");
const facilityCreated = eventSql("facilities", "FacilityCreated", "e");
const leaseOpened = eventSql("leases", "Opened", "e");

/** The role of a grant; a revocation has it in the same field. */
const roleId = roleGranted.text("roleId");
const isEffective = `(${roleGranted.text("since")}::int8 <= $2 or not ${roleGranted.text("newMember")}::boolean)`;

/**
 * Whether an account holds a role, by the newest event on each role. A grant that is not yet effective does not count.
 */
const GRANTED = `select distinct on (${roleId}) ${roleId}::int8 "roleId", ${roleGranted.is} and ${isEffective} "isHeld"
  from events e where (${roleGranted.is} and ${roleGranted.text("account")} = $1)
    or (${roleRevoked.is} and ${roleRevoked.text("account")} = $1)
  order by ${roleId}, e.block desc, e.log_index desc`;

const OWNED = `select
    exists (select 1 from events e where (${siteRegistered.is} and ${siteRegistered.text("operator")} = $1)
      or (${lotPassed.is} and ${lotPassed.text("operator")} = $1)) operator,
    exists (select 1 from events e where ${facilityCreated.is}
      and ${facilityCreated.text("settings.sponsor")} = $1) sponsor,
    exists (select 1 from events e where ${leaseOpened.is} and ${leaseOpened.text("lessee")} = $1) lessee`;

/** An account's roles: those that the access manager granted, and operator, sponsor or lessee if it is one. */
async function rolesOf({ db, head }: View, address: string): Promise<Role[]> {
  const granted = await db.query<{ roleId: bigint; isHeld: boolean }>(GRANTED, [address, head.time]);
  const { rows } = await db.query<Record<(typeof OWN_ROLES)[number], boolean>>(OWNED, [address]);
  return [
    ...AUTHORITY_ROLES.filter((role) =>
      granted.rows.some(({ roleId, isHeld }) => isHeld && findOffice(roleId) === role),
    ),
    ...OWN_ROLES.filter((role) => rows[0]?.[role]),
  ];
}

async function countsOf({ db }: View): Promise<{ eventCount: bigint; rollbackCount: number }> {
  const resolved = eventSql("telemetry", "Resolved", "e");
  const { rows } = await db.query<{ eventCount: bigint; rollbackCount: bigint }>(
    `select count(*) "eventCount", count(*) filter (where ${resolved.is}
       and ${resolved.text("rolledBack")}::boolean) "rollbackCount" from events e`,
  );
  const { eventCount, rollbackCount } = rows[0]!;
  return { eventCount, rollbackCount: Number(rollbackCount) };
}
