import { expect } from "chai";

import { openClosing } from "../../server/base/closing.ts";
import { sendOutbound } from "../../server/base/outbound.ts";
import { post } from "../../server/chain/rpcTransport.ts";
import { askPeer } from "../../server/oracle/peerRequest.ts";
import { serve } from "./agent/places.ts";

const LIMITS = { timeoutMs: 5_000, limitBytes: 100, isPrivateAllowed: true };
const CLIENTS: Record<string, (url: string) => Promise<unknown>> = {
  "a webhook or another service": (url) => sendOutbound(new URL(url), LIMITS),
  "a chain node": (url) => post(url, { ...LIMITS, body: "{}", isRepeatable: true }),
  "another oracle": (base) => askPeer({ base, path: "keys", signal: AbortSignal.timeout(LIMITS.timeoutMs) }),
};

describe("the program names itself in a request", () => {
  const closing = openClosing();
  afterEach(() => closing.close());

  for (const [receiver, ask] of Object.entries(CLIENTS))
    it(`to ${receiver}`, async () => {
      const agents: unknown[] = [];
      const served = await serve(({ headers }, response) => {
        agents.push(headers["user-agent"]);
        response.writeHead(404).end();
      });
      closing.add(() => served.close());
      await ask(served.url);
      expect(agents).to.deep.equal(["rackbond"]);
    });
});
