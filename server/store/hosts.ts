import { unescape } from "node:querystring";

import { Failure } from "../base/failure.ts";

// The hosts of a database's URL. PostgreSQL's own programs take several for a failover, and node-postgres takes one.
// No refusal repeats a part of the URL, because a password with a reserved character can end up in any part.

export interface DatabaseHost {
  /** The host and port, for messages. */
  readonly name: string;
  /** The URL with this host alone. */
  readonly url: string;
  /** Two hosts with the same key lead to the same tables. */
  readonly key: string;
}

const PARTS = /^(?<scheme>[a-z]+:\/\/)(?<login>[^/?#]*@)?(?<list>[^/?#]*)(?<path>[^?#]*)(?:\?(?<query>[^#]*))?/;
const HOST = /^(?:\[(?<ip>[\da-f:.]+)\]|(?<name>[^:[\]]*))(?::(?<port>\d*))?$/i;
const USUAL_PORT = "5432";
/** The values of `target_session_attrs` that allow the primary server. */
const TARGETS = ["any", "read-write", "primary", "prefer-standby"];

const refuseForm = () =>
  new Failure(
    "Store_BadUrl",
    "DATABASE_URL must have the form postgres://user:password@host:port/database, with commas between several hosts and brackets around an IPv6 address; in a password, write / as %2F, # as %23, ? as %3F and % as %25",
  );

/** The hosts in the order of the URL. They stand before the path, or in the parameters `host` and `port`. */
export function listHosts(databaseUrl: string): DatabaseHost[] {
  const { scheme, login = "", list = "", path = "", query = "" } = PARTS.exec(databaseUrl)?.groups ?? {};
  if (scheme === undefined) throw refuseForm();
  // An @ behind the hosts shows that a password was cut short, unless it is in the database's name or in a value.
  const rest = databaseUrl.slice((scheme + login + list).length);
  if (/^[^=]*@/.test(login === "" ? rest : rest.replace(/^\/[^/?#]*(?=\?|$)/, ""))) throw refuseForm();

  const parameters = new URLSearchParams(query);
  const listIn = (name: string) => parameters.getAll(name).flatMap((text) => (text === "" ? [] : text.split(",")));
  const written = list.split(",").map((text) => {
    const found = readHost(text);
    if (found === undefined) throw refuseForm();
    return { ...found, host: unescape(found.host) };
  });
  // As a parameter, an IPv6 address has no brackets.
  const named = listIn("host").map((text) => readHost(text) ?? { host: text, port: "" });
  const hosts = named.length > 0 ? named : written;
  const ports = listIn("port");
  if (ports.length > 1 && ports.length !== hosts.length)
    throw new Failure("Store_BadUrl", "DATABASE_URL must have one port for all hosts, or one for each host");
  if (hosts.length > 1 && !TARGETS.includes(parameters.get("target_session_attrs") ?? "any"))
    throw new Failure("Store_BadUrl", "DATABASE_URL must lead to the primary; set target_session_attrs=read-write");

  const user = parameters.get("user") ?? unescape(login.replace(/[:@].*/, ""));
  return hosts.map(({ host, port: own }, place) => {
    const port = (ports[place] ?? ports[0] ?? "") || own || (written.length === 1 ? written[0]!.port : "");
    if (!/^\d*$/.test(port) || Number(port) > 65_535 || (host === "" && hosts.length > 1)) throw refuseForm();
    const name = `${host.includes(":") ? `[${host}]` : host}:${port || USUAL_PORT}`;
    parameters.set("host", host);
    parameters.set("port", port);
    return {
      name,
      url: hosts.length === 1 ? databaseUrl : `${scheme}${login}${path || "/"}?${parameters.toString()}`,
      key: JSON.stringify([user, name.toLowerCase(), path, parameters.get("options")]),
    };
  });
}

function readHost(text: string) {
  const { ip, name, port = "" } = HOST.exec(text)?.groups ?? {};
  const host = ip ?? name;
  return host === undefined ? undefined : { host, port };
}
