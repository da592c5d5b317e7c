import { Option, type Command } from "commander";

import { outboundUrl } from "../base/outbound.ts";

// The option that names the portal's server.

/** `--api` without a default, for a verb that hands something to the portal only if it is asked to. */
export function typedApiOption(purpose?: string): Option {
  return new Option("--api <url>", `address of the portal${purpose === undefined ? "" : `, ${purpose}`}`);
}

/** `--api`, with its default from the environment. */
export function apiOption(purpose?: string): Option {
  return typedApiOption(purpose).env("RACKBOND_API");
}

/** The portal that a verb's options name, or else the environment's. */
export function portalIn(options: object): string | undefined {
  const { api, portal } = options as { api?: string; portal?: string };
  return (api ?? portal ?? process.env["RACKBOND_API"]) || undefined;
}

/** A `preAction` hook that drops the environment's portal unless it is needed, so that such a run works without one. */
export function usingDefaultApiIf(isNeeded: (command: Command) => boolean): (command: Command) => void {
  return (command) => {
    if (command.getOptionValueSource("api") === "env" && !isNeeded(command)) command.setOptionValue("api", undefined);
  };
}

/** Whether a command's `--api` is an address that may be asked. */
export function hasUsableApi(command: Command): boolean {
  try {
    outboundUrl(String(command.getOptionValue("api")), "--api");
    return true;
  } catch {
    return false;
  }
}
