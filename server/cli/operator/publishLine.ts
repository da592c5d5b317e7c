import type { Command } from "commander";

import { shownAddress } from "../../chain/accessKey.ts";
import { commandLine } from "../multisig/turn.ts";
import { portalOf, usesPortalDeployment } from "../portalDefault.ts";

/** Gives the line of `operator publish` for a lot and some oracles. */
export type PublishLine = (lotId: bigint, oracles: readonly URL[], ...more: string[]) => string;

/** The line repeats what a verb was given by flags, so that it works in the same shell. */
export function publishLineAfter(verb: Command): PublishLine {
  const given = verb.opts<{ deployment: string; rpc: string; publish: string; allowPrivate?: boolean }>();
  const isTyped = (name: string) => verb.getOptionValueSource(name) === "cli";
  const hasNoKey = given.rpc.split(",").every((url) => shownAddress(url) === url.replace(/\/$/, ""));
  const place = [
    ...(isTyped("deployment") ? ["--deployment", given.deployment] : []),
    ...(usesPortalDeployment(verb) ? ["--api", portalOf(verb)!] : []),
    ...(isTyped("rpc") ? ["--rpc", hasNoKey ? given.rpc : "URL"] : []),
  ];
  return (lotId, oracles, ...more) =>
    commandLine(
      ...`operator publish --lot ${lotId} --publish`.split(" "),
      given.publish,
      "--oracles",
      oracles.join() || "URLS",
      ...more,
      ...place,
    );
}
