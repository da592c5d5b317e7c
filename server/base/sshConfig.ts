import { existsSync, mkdirSync, readFileSync } from "node:fs";

import { STRICT_OPTIONS, type Login } from "../protocol/compute/ssh.ts";
import { replaceFileSync } from "./disk.ts";

// Configurations for OpenSSH's client that pin each server's host key.

interface Server extends Login {
  readonly name: string;
  readonly options: readonly string[];
}

/** Writes a configuration for these servers, and the file of their keys. Returns the name of the first. */
export function configure(stem: string, identityFile: string, servers: readonly Server[]): string {
  const blocks = servers.map(({ name, host, port, user, options }) =>
    [
      `Host ${name}`,
      `HostName ${host}`,
      `Port ${port}`,
      `User ${user}`,
      `HostKeyAlias ${name}`,
      `UserKnownHostsFile "${stem}.known"`,
      `IdentityFile "${identityFile}"`,
      ...STRICT_OPTIONS.map((option) => option.replace("=", " ")),
      "ForwardAgent no",
      "ForwardX11 no",
      "ServerAliveInterval 15",
      ...options,
    ].join("\n  "),
  );
  mkdirSync(stem.slice(0, stem.lastIndexOf("/")), { recursive: true, mode: 0o700 });
  put(`${stem}.known`, servers.map(({ name, hostKey }) => `${name} ${hostKey}\n`).join(""));
  put(`${stem}.conf`, `${blocks.join("\n\n")}\n`);
  return `${stem}.conf`;
}

function put(file: string, text: string): void {
  if (!existsSync(file) || readFileSync(file, "utf8") !== text) replaceFileSync(file, text);
}
