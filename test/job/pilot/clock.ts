import { ServerResponse } from "node:http";

import "../../worlds/shiftedClock.ts";

// The pilot's processes start with `--import` of this file. Agents compare their clock with the date of an oracle's
// answers, which Node takes from the true clock.

const { prototype } = ServerResponse;
const writeHead = Reflect.get(prototype, "writeHead") as (this: ServerResponse, ...given: unknown[]) => unknown;
Reflect.set(prototype, "writeHead", function (this: ServerResponse, ...given: unknown[]) {
  if (!this.headersSent) this.setHeader("date", new Date(Date.now()).toUTCString());
  return writeHead.apply(this, given);
});
