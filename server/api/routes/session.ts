import { NoQuerySchema } from "../../schemas/api.ts";
import { ChallengeRequestSchema, ChallengeSchema, SessionSchema, SignInSchema } from "../../schemas/session.ts";
import type { Api } from "../http.ts";
import { OPTIONAL_SESSION, answers } from "../openapi.ts";
import type { Sessions } from "../session.ts";
import type { Viewer } from "../viewer.ts";
import { addressOf } from "./parameters.ts";

const LIMITS = { rateLimit: { max: 60, timeWindow: 60_000 } };

/** Signing in, signing out, and who is signed in. */
export function sessionRoutes(app: Api, sessions: Sessions): void {
  app.post(
    "/v1/session/challenge",
    {
      config: LIMITS,
      schema: {
        operationId: "makeChallenge",
        summary:
          "A message (ERC-4361) for an account to sign; it can be used once within ten minutes, or seven days for a multisig",
        tags: ["session"],
        querystring: NoQuerySchema,
        body: ChallengeRequestSchema,
        response: answers({ 200: ChallengeSchema }, 413, 415, 422),
      },
    },
    ({ body }, reply) =>
      sessions.challenge(reply.request, addressOf(body.address, "address"), body.isSlow, body.secret),
  );

  app.post(
    "/v1/session",
    {
      config: LIMITS,
      schema: {
        operationId: "openSession",
        summary: "Checks the signed message and signs in for twelve hours, or a Safe for 30 days, with a cookie",
        tags: ["session"],
        querystring: NoQuerySchema,
        body: SignInSchema,
        response: answers({ 200: SessionSchema }, 401, 413, 415, 422),
      },
    },
    async (request, reply) => {
      const { message, signature, secret } = request.body;
      return { viewer: shown(await sessions.open(request, reply, message, signature, secret)) };
    },
  );

  app.get(
    "/v1/session",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getSession",
        summary: "The account that is signed in, with its current roles on the chain",
        tags: ["session"],
        querystring: NoQuerySchema,
        response: answers({ 200: SessionSchema }),
      },
    },
    ({ viewer }) => ({ viewer: viewer === undefined ? null : shown(viewer) }),
  );

  app.delete(
    "/v1/session",
    {
      schema: {
        operationId: "closeSession",
        summary: "Signs out; the cookie is no longer accepted",
        tags: ["session"],
        security: OPTIONAL_SESSION,
        querystring: NoQuerySchema,
        response: answers({ 200: SessionSchema }),
      },
    },
    async (request, reply) => {
      await sessions.close(request, reply);
      return { viewer: null };
    },
  );
}

function shown({ address, roles, expiresAt }: Viewer) {
  return { address, roles: [...roles], expiresAt: String(expiresAt) };
}
