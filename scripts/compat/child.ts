import { launch, type Running } from "../../world/launch.ts";

/** The API of a trial takes any port, and answers however busy the machine is. */
export const TRIAL_SETTINGS = {
  RACKBOND_PORT: "0",
  RACKBOND_LOG: "warn",
  RACKBOND_MAX_DELAY_MS: "60000",
  RACKBOND_REQUESTS_PER_MINUTE: "1000000",
};

/** Starts a program in a folder. It gets the given settings, and none of the caller's. */
export function startChild(cwd: string, command: readonly string[], settings: Record<string, string> = {}): Running {
  return launch(command, { folder: cwd, variables: { ...TRIAL_SETTINGS, ...settings } });
}
