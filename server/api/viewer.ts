import type { FastifyRequest } from "fastify";
import { Refusal } from "../protocol/refusal.ts";
import type { Role } from "../protocol/roles.ts";

/** An account that is signed in, with its present roles on the chain. */
export interface Viewer {
  /** With its checksum. */
  readonly address: string;
  readonly roles: readonly Role[];
  /** When the session ends. */
  readonly expiresAt: bigint;
}

declare module "fastify" {
  interface FastifyRequest {
    /** Undefined without a session, and on routes whose config is not `isPrivate`. */
    viewer: Viewer | undefined;
  }
  interface FastifyContextConfig {
    /** The answer depends on the viewer, so it is never given to another one. */
    isPrivate?: boolean;
    /** The answer depends on more than the chain's blocks, so it is made anew for each request. */
    isLive?: boolean;
  }
}

/** The accounts that may see something: these, and those with one of these roles. Auditors may see everything. */
export interface Audience {
  readonly accounts?: readonly string[];
  readonly roles?: readonly Role[];
}

/** Whether a viewer belongs to an audience; false without a viewer. */
export function maySee(viewer: Viewer | undefined, { accounts = [], roles = [] }: Audience): boolean {
  if (viewer === undefined) return false;
  return accounts.includes(viewer.address) || ["auditor", ...roles].some((role) => viewer.roles.includes(role as Role));
}

/** The viewer, who must belong to the audience if one is given: 401 without a session, 403 for another viewer. */
export function demandViewer({ viewer }: Pick<FastifyRequest, "viewer">, audience?: Audience): Viewer {
  if (viewer === undefined) throw new Refusal("Viewer_Unknown", { remedy: "sign in with POST /v1/session" });
  if (audience !== undefined && !maySee(viewer, audience))
    throw new Refusal("Viewer_NotAllowed", { address: viewer.address });
  return viewer;
}
