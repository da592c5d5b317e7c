import { dirname, resolve } from "node:path";

import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import { Failure } from "../base/failure.ts";
import { readSettingsFile } from "../base/jsonFile.ts";
import { strict } from "../protocol/schemaTypes.ts";

// The settings file of `rackbond provider` (docs/guide/running/provider.md).

const Program = Type.Array(Type.String({ minLength: 1 }), { minItems: 1 });

const HostSchema = Type.Object(
  {
    name: Type.String({ pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$" }),
    lot: Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
    firstDevice: Type.Integer({ minimum: 0, maximum: 2 ** 32 - 1 }),
    gpus: Type.Integer({ minimum: 1, maximum: 4_096 }),
    isClosed: Type.Optional(Type.Boolean()),
  },
  strict,
);

const SettingsSchema = Type.Object(
  {
    data: Type.String({ minLength: 1 }),
    hook: Program,
    alert: Type.Optional(Program),
    api: Type.Optional(Type.String()),
    opensEarly: Type.Optional(Type.Boolean()),
    hosts: Type.Array(HostSchema, { minItems: 1 }),
  },
  strict,
);

/** A machine with adjacent devices of a lot. */
export type Host = Readonly<Static<typeof HostSchema>>;
export type ProviderSettings = Readonly<Static<typeof SettingsSchema>>;

export function readProviderSettings(file: string): ProviderSettings {
  const settings = readSettingsFile(file, Compile(SettingsSchema));
  const refuse = (why: string) => new Failure("Config_Invalid", `${file}: ${why}`);
  const hosts = settings.hosts.toSorted((a, b) => a.lot - b.lot || a.firstDevice - b.firstDevice);
  const names = new Set<string>();
  for (const [at, { name, lot, firstDevice }] of hosts.entries()) {
    const before = hosts[at - 1];
    if (names.has(name.toLowerCase())) throw refuse(`two hosts have the name ${name}; list each machine once`);
    if (before?.lot === lot && before.firstDevice + before.gpus > firstDevice)
      throw refuse(`${before.name} and ${name} both have GPU ${firstDevice} of lot ${lot}; correct firstDevice`);
    names.add(name.toLowerCase());
  }
  return { ...settings, data: resolve(dirname(file), settings.data) };
}
