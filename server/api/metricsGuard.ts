import type { IncomingMessage } from "node:http";

import type { Config } from "../base/config.ts";
import { isForwarded } from "../base/forwarded.ts";
import { HttpProblem } from "./problems.ts";

/** The hook that keeps a server's own metrics from requests that come through a proxy. */
export function guardMetrics({ forwardedMetrics }: Pick<Config, "forwardedMetrics">) {
  return ({ headers }: Pick<IncomingMessage, "headers">, _reply: unknown, done: () => void): void => {
    if (forwardedMetrics !== "on" && isForwarded(headers))
      throw new HttpProblem(
        403,
        "Metrics_Forwarded",
        "/metrics does not answer through a proxy; ask the service's own port, or set RACKBOND_FORWARDED_METRICS=on there",
      );
    done();
  };
}
