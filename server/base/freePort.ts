import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";

/** Kubernetes gives out ports from 30,000 on, and operating systems from 32,768 on. */
const [FIRST_PORT, PORT_COUNT] = [20_000, 10_000];

/** Each process counts on from a random place, so it does not repeat a port whose program is still starting. */
let place = randomInt(PORT_COUNT);

/**
 * A loopback port that is free at the moment. The system does not give it to another server or to an outgoing
 * connection while its program starts or restarts.
 */
export async function freePort(): Promise<number> {
  for (let tryCount = 1; ; tryCount++) {
    const port = FIRST_PORT + (place++ % PORT_COUNT);
    const probe = createServer().listen(port, "127.0.0.1");
    try {
      await once(probe, "listening");
      await once(probe.close(), "close");
      return port;
    } catch (error) {
      if (tryCount === PORT_COUNT) throw error;
    }
  }
}
