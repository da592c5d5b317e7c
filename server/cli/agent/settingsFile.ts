import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { parseEnv } from "node:util";

import { readAtMost } from "../../base/boundedFile.ts";
import { Failure } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import { AGENT_PLACES, AGENT_SETTINGS, type AgentSettingName } from "../../protocol/agentSettings.ts";
import { decodeText } from "../../protocol/files/text.ts";

// Reads the file for `--settings`. It is the same file that systemd reads as an EnvironmentFile.

export type FileSettings = Partial<Record<AgentSettingName, string>>;

const MAX_FILE_BYTES = 1 << 20;
const NAMES = new Map<string, AgentSettingName>(
  Object.entries(AGENT_SETTINGS).map(([name, { env }]) => [env, name as AgentSettingName]),
);

/** The settings in a file. The lot's GPUs are looked for beside it, so the two files can be moved together. */
export function readAgentSettings(file: string): FileSettings {
  let text: string;
  try {
    text = decodeText(readAtMost(file, MAX_FILE_BYTES));
  } catch (error) {
    throw new Failure("Config_Unreadable", unreadableText(file, error));
  }
  const settings: FileSettings = {};
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (/^\s*([#;]|$)/.test(line)) continue;
    const [[env, value] = ["", ""]] = Object.entries(parseEnv(line));
    const name = NAMES.get(env);
    if (name === undefined)
      throw new Failure(
        "Config_Invalid",
        `${file}:${index + 1}: this is no setting of the agent; write NAME=VALUE with a name from \`rackbond agent --help\`, and give other variables in the environment`,
      );
    settings[name] = value ?? "";
  }
  const { devices } = settings;
  if (devices === undefined) return settings;
  const beside = resolve(dirname(file), basename(devices));
  const isMoved = devices === AGENT_PLACES.devices && existsSync(beside);
  return { ...settings, devices: isMoved ? beside : resolve(dirname(file), devices) };
}
