import { openClosing } from "../base/closing.ts";
import { Failure } from "../base/failure.ts";
import { connectChain } from "../chain/provider.ts";
import type { SwitchingProvider } from "../chain/rpc.ts";
import { openRegistry, type Registry } from "../chain/registry.ts";
import { openArchive, type Archive, type ArchivePlace } from "../store/archive/archive.ts";
import { openFiles, type Files } from "../store/files.ts";
import { startFollower, type Follower } from "../chain/follow.ts";
import { watchSealing } from "./sealingWatch.ts";
import { telemetryHead, type TelemetryHead } from "../chain/telemetryHead.ts";
import type { Peer } from "./peers.ts";
import { markOf, setMark } from "../store/queries.ts";
import { openStore, type Store, type StoreOptions } from "../store/store.ts";
import type { Hex } from "../protocol/bytes.ts";
import { contractsAt, type Contracts } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { keccakText } from "../protocol/keccak.ts";
import { methodologyText, type Methodology } from "../protocol/telemetry/methodology.ts";
import { readingDomain } from "../protocol/telemetry/reading.ts";
import { domainOf, type Domain } from "../protocol/typed.ts";
import { startOracle, type Oracle, type OracleOptions } from "./oracle.ts";
import { openRetention, type Retention, type RetentionOptions } from "./retention.ts";
import type { Transmitter } from "../chain/transmit.ts";

export interface FollowedOptions {
  readonly deployment: Deployment;
  readonly rpcUrl: string;
  readonly store: StoreOptions;
  /** The folder of the published files. */
  readonly filesFolder: string;
  /** The archive's folder or bucket, if it is not among the published files. */
  readonly archive?: ArchivePlace["elsewhere"];
  /** Whether this program runs the chain. */
  readonly isOwnChain?: boolean;
}

/** The chain, the store of its events, and the published files: all that a program needs to serve them. */
export interface Followed {
  readonly store: Store;
  readonly provider: SwitchingProvider;
  readonly contracts: Contracts;
  readonly files: Files;
  readonly archive: Archive;
  readonly follower: Follower;
  close(): Promise<void>;
}

export interface OracleHostOptions extends FollowedOptions {
  readonly methodology: Methodology;
  /** All oracles, also those of this process, in the order of the signers. */
  readonly peers: () => readonly Peer[];
  /** Gets each new head before anybody else does, so that the peers can follow a change of signers. */
  readonly onHead?: ((head: TelemetryHead) => void) | undefined;
}

/** What the oracles of one process share: the store, the chain's events, the published files. */
export interface OracleHost extends Followed {
  readonly registry: Registry;
  /** How long after its epoch a reading or a report is accepted. */
  readonly maxDelaySec: bigint;
  readonly methodologyHash: Hex;
  readonly reportDomain: Domain;
  /** Why sealed readings are refused, as `head` last saw the chain; null if they are accepted. */
  readonly sealingObstacle: () => string | null;
  /** The state of the telemetry contract, up to the newest stored block. */
  head(): Promise<TelemetryHead>;
  /** The time of the newest block when `head` last read the store; 0 before that. */
  followedAt(): bigint;
  /** Starts an oracle in this process. After each of its transactions, the chain's new events are read at once. */
  startOracle(own: HostedOracleOptions): Oracle;
  /** Opens the archiving and pruning for the oracles of this process. */
  openRetention(
    own: Pick<RetentionOptions, "oracleIds" | "retentionDays" | "clock" | "log">,
    finalEpoch: () => Promise<bigint | null>,
  ): Retention;
}

type Shared = "store" | "files" | "registry" | "head" | "peers" | "chainId" | "telemetry" | "reportDomain";
export type HostedOracleOptions = Omit<OracleOptions, Shared | "methodologyHash" | "maxDelaySec" | "isSealingAllowed">;

/** Opens chain, store and files. Refuses a store that belongs to another deployment. */
export async function openFollowed(options: FollowedOptions): Promise<Followed> {
  const { deployment } = options;
  const closing = openClosing();
  const close = () => closing.close();
  try {
    const provider = await connectChain(options.rpcUrl, deployment.chainId, {
      startBlock: deployment.startBlock,
      ...(options.store.log === undefined ? {} : { log: options.store.log }),
    });
    closing.add(() => provider.destroy());
    const store = await openStore(options.store);
    closing.add(() => store.close());
    await claimStore(store, deployment);
    const files = await openFiles(options.filesFolder);
    const archive = openArchive({ filesFolder: options.filesFolder, elsewhere: options.archive });
    const follower = startFollower({
      store,
      provider,
      deployment,
      isOwnChain: options.isOwnChain,
      log: options.store.log,
    });
    closing.add(() => follower.stop());
    return { store, provider, files, archive, follower, contracts: contractsAt(deployment.addresses, provider), close };
  } catch (error) {
    await close();
    throw error;
  }
}

export async function openOracleHost(options: OracleHostOptions): Promise<OracleHost> {
  const { deployment, methodology } = options;
  const { addresses, chainId } = deployment;
  const followed = await openFollowed(options);
  const { store, files, contracts, follower } = followed;
  try {
    const text = methodologyText(methodology);
    const methodologyHash = keccakText(text);
    if (!(await files.has("methodologies", methodologyHash))) await files.put("methodologies", methodologyHash, [text]);
    const [domain, maxDelaySec, sealing] = await Promise.all([
      contracts.telemetry.eip712Domain(),
      contracts.telemetry.maxDelaySec(),
      watchSealing(store.db, followed.provider, deployment),
    ]);
    const reportDomain = domainOf(domain);
    const registry = openRegistry({
      db: store.db,
      files,
      methodology,
      chainId,
      identities: deployment.identities,
      version: () => follower.version(),
      fetchIdentities: (root, index) => options.peers()[index]!.file("identities", root),
      peerCount: () => options.peers().length,
    });

    let kept: { version: number; head: TelemetryHead } | undefined;
    const head = async (): Promise<TelemetryHead> => {
      const version = follower.version();
      if (kept?.version !== version) {
        const read = await telemetryHead(store.db);
        await sealing.look(read.block.time);
        options.onHead?.(read);
        kept = { version, head: read };
      }
      return kept.head;
    };
    const following = (transmitter: Transmitter): Transmitter => ({
      ...transmitter,
      async transmit(outgoing) {
        const receipt = await transmitter.transmit(outgoing);
        await follower.catchUp();
        return receipt;
      },
    });
    return {
      ...followed,
      registry,
      maxDelaySec,
      methodologyHash,
      reportDomain,
      head,
      sealingObstacle: sealing.obstacle,
      followedAt: () => kept?.head.block.time ?? 0n,
      openRetention: (own, finalEpoch) =>
        openRetention({
          ...own,
          db: store.db,
          place: followed.archive.place,
          domain: readingDomain(BigInt(chainId), addresses.telemetry),
          maxDelaySec,
          peers: options.peers,
          epochs: async () => ({ ...(await head()), finalEpoch: await finalEpoch() }),
        }),
      startOracle: (own) =>
        startOracle({
          ...own,
          store,
          files,
          registry,
          head,
          methodologyHash,
          maxDelaySec,
          isCompleteAt: (timeAt) => follower.isCompleteAt(timeAt),
          isSealingAllowed: () => sealing.obstacle() === null,
          peers: options.peers,
          transmitter: following(own.transmitter),
          chainId: BigInt(chainId),
          telemetry: addresses.telemetry,
          reportDomain,
        }),
    };
  } catch (error) {
    await followed.close();
    throw error;
  }
}

/** Marks a database as this deployment's. Rows do not name their deployment, so a database can hold only one. */
export async function claimStore({ db }: Store, { id }: Deployment): Promise<void> {
  const owner = await markOf(db, "deployment");
  if (owner === undefined) await setMark(db, "deployment", id);
  else if (owner !== id) {
    const remedy = "use another database or another data folder";
    throw new Failure(
      "Store_OtherDeployment",
      `the database belongs to deployment ${owner}, but this oracle serves ${id}; ${remedy}`,
    );
  }
}
