import type { onRequestHookHandler } from "fastify";

import type { Config } from "../base/config.ts";
import { isForwarded } from "../base/forwarded.ts";
import { HttpProblem } from "./problems.ts";

/** The hook that keeps a server's own metrics from requests that come through a proxy. */
export function guardMetrics({ forwardedMetrics }: Pick<Config, "forwardedMetrics">): onRequestHookHandler {
  return ({ headers }, _reply, done) => {
    if (forwardedMetrics !== "on" && isForwarded(headers))
      throw new HttpProblem(
        403,
        "Metrics_Forwarded",
        "/metrics does not answer through a proxy; ask the service's own port, or set RACKBOND_FORWARDED_METRICS=on there",
      );
    done();
  };
}
