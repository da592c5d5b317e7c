import { fork, type ChildProcess } from "node:child_process";
import { Agent, request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

import { Failure } from "../../base/failure.ts";
import { REQUEST_MS } from "../../protocol/timedFetch.ts";
import { linesIn, type Fleet } from "./madeFleet.ts";

const AT_ONCE = 256;
const ATTEMPTS = 20;

/**
 * Sends each reading in a request of its own to two intakes in turn, over kept connections as a balancer does. One intake
 * is killed half way. Like an agent, it sends a reading again until it is answered, and never after that.
 */
export async function sendToReplicas(fleet: Fleet, folder: string, databaseUrl: string, threads: number) {
  const children = [0, 1].map(() => fork(new URL("replica.ts", import.meta.url), { execArgv: [] }));
  const agent = new Agent({ keepAlive: true });
  try {
    for (const child of children) child.send({ folder, databaseUrl, threads: Math.ceil(threads / 2) });
    const urls = await Promise.all(children.map(addressOf));
    children[1]!.once("exit", () => urls.pop());
    const lines = (function* () {
      for (const batch of fleet.batches()) yield* linesIn(batch);
    })();
    let [sentCount, repeatedCount] = [0, 0];
    const lane = async () => {
      for (const line of lines) {
        const node = sentCount++;
        if (node === fleet.roster.nodeIds.length >> 1) children[1]!.kill("SIGKILL");
        for (let attempt = 0; ; attempt++) {
          const answer = await post(agent, urls[(node + attempt) % urls.length]!, node, line);
          if (answer === 200 || answer === 202) break;
          if (attempt === ATTEMPTS)
            throw new Failure(
              "Measure_NotTaken",
              `a reading was not accepted: ${answer}; try again on an idle machine, or with fewer --nodes`,
            );
          repeatedCount++;
          await sleep(100 * attempt);
        }
      }
    };
    const fromMs = performance.now();
    await Promise.all(Array.from({ length: AT_ONCE }, lane));
    return { seconds: Math.round(performance.now() - fromMs) / 1000, repeatedCount };
  } finally {
    agent.destroy();
    for (const child of children) child.kill("SIGKILL");
  }
}

function addressOf(child: ChildProcess): Promise<string> {
  return new Promise((resolve, reject) => {
    child.once("message", (url) => resolve(url as string));
    child.once("exit", () =>
      reject(
        new Failure("Measure_NotTaken", "an intake did not start; its error is above; correct that, and measure again"),
      ),
    );
  });
}

/** The status of the answer, or why there is none. */
function post(agent: Agent, url: string, node: number, line: string): Promise<number | string> {
  const headers = {
    "content-type": "application/json",
    "x-forwarded-for": `10.${node >> 16}.${(node >> 8) & 255}.${node & 255}`,
  };
  const options = { method: "POST", agent, headers, signal: AbortSignal.timeout(REQUEST_MS) };
  return new Promise((resolve) => {
    request(`${url}/v1/readings`, options, (answer) => resolve(answer.resume().statusCode!))
      .on("error", ({ message }) => resolve(message))
      .end(line);
  });
}
