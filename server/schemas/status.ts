import { Type, type Static, type TSchema } from "typebox";
import { Value } from "typebox/value";

import { Address, Hash, U64, UnixTime, oneOf, orNull, strict } from "../protocol/schemaTypes.ts";

// What an oracle and the keeper say about themselves, for `rackbond deploy status`. None of it is secret.

export const ORACLE_STATUS_PATH = "/v1/status/oracle";
export const KEEPER_STATUS_PATH = "/v1/status/keeper";

const Version = Type.String({ pattern: "^[0-9A-Za-z.+-]{1,32}$" });
const Service = {
  version: Version,
  chainId: U64,
  telemetry: Type.String({ ...Address, description: "the telemetry contract of its deployment" }),
  gasAddress: Address,
};

const PEER_STATES = ["reached", "unknown", "noAddress", "silent", "refused", "wrongPort", "itself"] as const;
export type PeerState = (typeof PEER_STATES)[number];

const PeerStatusSchema = Type.Object(
  {
    signer: Address,
    state: Type.Unsafe<PeerState>({
      ...oneOf(PEER_STATES),
      description:
        "reached: it answered an authenticated request; unknown: not asked yet; noAddress: its peer port is not listed; " +
        "silent: no answer; refused: it rejects the token; wrongPort: something else answers; itself: the address is this oracle's",
    }),
  },
  strict,
);

export const OracleStatusSchema = Type.Object(
  {
    ...Service,
    reportAddress: Address,
    methodologyHash: Hash,
    nowAt: Type.String({ ...UnixTime, description: "the oracle's clock, in Unix seconds" }),
    blockCount: Type.Union([U64, Type.Null()], { description: "as in /ready; null while the oracle is not ready" }),
    isSigner: Type.Boolean({ description: "whether its report key is among the signers that it has read" }),
    peers: Type.Array(PeerStatusSchema, {
      maxItems: 256,
      description: "the other signers, each of which it asks about three times a minute; empty unless it is a signer",
    }),
  },
  strict,
);

/** Why a keeper cannot do its work. */
export const KEEPER_OBSTACLES = {
  starting: "it has not finished its first turn, or still searches the chain's events",
  failing: "its last turn or its search of the chain's events failed",
  stuck: "it has not finished a turn for half an hour",
  nodeBehind: "its node's newest block is over half an hour old",
  gas: "its gas key cannot pay for another hour",
} as const;
export type KeeperObstacle = keyof typeof KEEPER_OBSTACLES;

/** The answer of the keeper's own /ready. */
export const KeeperProbeSchema = Type.Object(
  {
    ...Service,
    obstacle: orNull(oneOf(Object.keys(KEEPER_OBSTACLES) as KeeperObstacle[])),
    facilities: Type.Array(Address, { description: "the facilities that it serves" }),
  },
  strict,
);

const KeeperAnswerSchema = Type.Object(
  {
    state: Type.Unsafe<"unset" | "silent" | "running">({
      ...oneOf(["unset", "silent", "running"]),
      description: "unset: the API has no RACKBOND_KEEPER_URL; silent: no keeper answers there",
    }),
    keeper: Type.Union([KeeperProbeSchema, Type.Null()], {
      description: "the keeper's last answer; null if the API has had none since its start",
    }),
  },
  strict,
);

export const KeeperStatusSchema = Type.Object(
  {
    ...KeeperAnswerSchema.properties,
    others: Type.Optional(
      Type.Array(KeeperAnswerSchema, {
        maxItems: 64,
        description: "the further keepers, if RACKBOND_KEEPER_URL names several",
      }),
    ),
  },
  strict,
);

export type PeerStatus = Static<typeof PeerStatusSchema>;
export type OracleStatus = Static<typeof OracleStatusSchema>;
export type KeeperProbe = Static<typeof KeeperProbeSchema>;
export type KeeperAnswer = Static<typeof KeeperAnswerSchema>;
export type KeeperStatus = Static<typeof KeeperStatusSchema>;

/** Another server's answer without the fields of later versions; undefined if it has another form. */
export function knownPartOf<Schema extends TSchema>(schema: Schema, json: unknown): Static<Schema> | undefined {
  const known = Value.Clean(schema, json);
  return Value.Check(schema, known) ? known : undefined;
}
