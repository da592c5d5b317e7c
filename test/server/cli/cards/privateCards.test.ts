import { execFileSync } from "node:child_process";
import dns from "node:dns";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import { syncBuiltinESMExports } from "node:module";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import tls from "node:tls";

import { expect } from "chai";

import { openClosing } from "../../../../server/base/closing.ts";
import type { OracleCard } from "../../../../server/protocol/oracleCards.ts";
import { runHere } from "../../../worlds/commands.ts";
import { startDeployed } from "../../../worlds/deployed.ts";
import { cardOf } from "./signed.ts";

// The portal has a public name. Every name and every card leads to its port on this machine, so no request leaves it.

const REFUSAL = "add --allow-private to use it";

describe("cards with a private address at a public portal", () => {
  const closing = openClosing();
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let port: number;
  let cards: OracleCard[];

  /** What `operator agents` says if these firms have a card, and those in capitals a private one. */
  async function saidWith(firms: string): Promise<string> {
    cards = await Promise.all(
      firms.split("").map((name, at) => {
        const host = /[A-Z]/.test(name) ? "127.0.0.1" : `${name}.example`;
        return cardOf(world.cast.oracles[at]!, name, {
          url: `https://${host}:${port}`,
          peerUrl: `https://${host}:${port}/peers`,
        });
      }),
    );
    rmSync(join(world.folder, ".rackbond"), { recursive: true, force: true });
    const args = ["operator", "agents", "--lot", "1", "--api", `https://portal.example:${port}`];
    return (await runHere(world.folder, { HOME: world.folder, RACKBOND_RPC_URL: world.chain.url }, args)).said;
  }

  before(async () => {
    world = await startDeployed();
    closing.add(() => world.stop());
    const making =
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=portal.example";
    execFileSync("openssl", making.split(" "), { cwd: world.folder, stdio: "pipe" });
    const [key, cert] = ["key", "cert"].map((name) => readFileSync(join(world.folder, name), "utf8"));
    const portal = createServer({ key, cert }, ({ url }, response) => {
      response.end(JSON.stringify(url === "/v1/oracles" ? { cards } : world.deployment));
    }).listen(0, "127.0.0.1");
    await once(portal, "listening");
    closing.add(() => portal.close());
    ({ port } = portal.address() as AddressInfo);
    const [lookup, authorities] = [dns.lookup, tls.getCACertificates()];
    Object.assign(dns, {
      lookup: (_: string, ...rest: unknown[]) => void Reflect.apply(lookup, dns, ["127.0.0.1", ...rest]),
    });
    syncBuiltinESMExports();
    tls.setDefaultCACertificates([cert!]);
    closing.add(() => {
      Object.assign(dns, { lookup });
      syncBuiltinESMExports();
      tls.setDefaultCACertificates(authorities);
    });
  });
  after(() => closing.close());

  it("count as missing, so that one firm does not stop an operator", async () => {
    const said = await saidWith("Abcd");
    expect(said).to.contain("Firm b at https://b.example").and.contain("Warning: Firm A is left out");
    expect(said).to.not.contain(REFUSAL);
  });

  it("stop the command if more than f oracles would be left out", async () => {
    for (const firms of ["ABcd", "Abc"]) expect(await saidWith(firms), firms).to.contain(REFUSAL);
  });
});
