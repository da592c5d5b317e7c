import { existsSync } from "node:fs";
import { join, resolve } from "node:path";

import { Type } from "typebox";
import { Compile } from "typebox/compile";

import { settingNames } from "../base/config.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { readSettingsFile } from "../base/jsonFile.ts";
import { SETTINGS, type Setting } from "../base/settings.ts";
import { keyUriFrom } from "../keys/uri.ts";

// An oracle firm's folder has its keys, its card, its data, and the settings of its services. The settings are named
// like the environment's variables, and their paths are relative to the folder, so that it can be moved.

export const SETTINGS_FILE = "settings.json";
export const CARD_FILE = "card.json";
export const SERVICES = ["oracle", "api", "keeper"] as const;

export type Service = (typeof SERVICES)[number];
export type Variables = Readonly<Record<string, string>>;

const Section = Type.Record(Type.String(), Type.Union([Type.String(), Type.Integer()]));
/** A service's own section wins over `all`. */
const SettingsSchema = Type.Object({
  all: Section,
  oracle: Section,
  api: Type.Optional(Section),
  keeper: Type.Optional(Section),
});
const validator = Compile(SettingsSchema);

export type FolderSettings = Type.Static<typeof SettingsSchema>;

const SETTING_OF = new Map<string, Setting>(settingNames.map((name) => [SETTINGS[name].env, SETTINGS[name]]));

/** The settings of a folder as they are stored; undefined if it has none. */
export function readFolderSettings(folder: string): FolderSettings | undefined {
  const file = join(folder, SETTINGS_FILE);
  if (!existsSync(file)) return undefined;
  try {
    return readSettingsFile(file, validator);
  } catch (error) {
    // The parser's message quotes the file, which has the node's key.
    const cause = messageOf(error).replace(/(this is not JSON): Unexpected [^]*/, "$1");
    throw new Failure("Config_Invalid", `${cause}; correct the file, or restore it from a backup`);
  }
}

/** The settings of one service with absolute paths, or without a service those that all share. */
export function variablesOf(folder: string, settings: FolderSettings, service?: Service): Variables {
  const given = Object.entries({ ...settings.all, ...(service && settings[service]) });
  return Object.fromEntries(
    given.map(([name, value]) => {
      const setting = SETTING_OF.get(name);
      if (setting !== undefined) return [name, placed(folder, setting, String(value))];
      throw new Failure(
        "Config_Invalid",
        `${join(folder, SETTINGS_FILE)}: ${JSON.stringify(name.slice(0, 80))} is not a setting; remove it or correct its name (docs/reference/settings.md lists them all)`,
      );
    }),
  );
}

function placed(folder: string, setting: Setting, value: string): string {
  if (setting === SETTINGS.reportKey || setting === SETTINGS.gasKey) return keyUriFrom(folder, value);
  const isPath = setting.type.kind === "text" && setting.type.form.startsWith("path") && !/^\w+:\/\//.test(value);
  return isPath ? resolve(folder, value) : value;
}
