import { loadConfig, type Config, type SettingName } from "../../server/base/config.ts";

/** A server's settings for tests: it logs nothing, and answers however busy the machine is. */
export function testConfig(settings: Partial<Record<SettingName, string>> = {}): Config {
  return loadConfig({}, { logLevel: "silent", maxEventLoopDelayMs: "60000", ...settings });
}
