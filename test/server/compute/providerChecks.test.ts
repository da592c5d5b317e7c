import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer, type AddressInfo, type Server } from "node:net";

import { expect } from "chai";

import type { PortalApi } from "../../../server/actions/action.ts";
import { checkProviders } from "../../../server/actions/compute/providers.ts";
import { openProviderChecks } from "../../../server/base/providerChecks.ts";
import { needs } from "../../needs.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";

describe("a service's question to a seller's bastion", () => {
  const [LOCAL, PUBLIC] = [31_337, 8_453];
  let server: Server;
  let connectionCount: number;
  const bastionAt = (host: string) => ({
    endpoint: `${host}:${(server.address() as AddressInfo).port}`,
    hostKey: SSH_KEY,
  });

  before(function () {
    needs(this, spawnSync("ssh", ["-V"]).error === undefined, "install Debian's openssh-client");
  });
  beforeEach(async () => {
    connectionCount = 0;
    server = createServer((socket) => {
      connectionCount++;
      socket.destroy();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
  });
  afterEach(() => void server.close());

  it("does not reach this machine from a public chain, by address or by name", async () => {
    for (const host of ["127.0.0.1", "localhost", "[::ffff:127.0.0.1]"])
      expect(await openProviderChecks(PUBLIC)(1n, bastionAt(host)), host).to.equal("Unchecked");
    expect(connectionCount).to.equal(0);
  });

  it("is asked once for many callers, and finds a server that is no bastion down", async () => {
    const check = openProviderChecks(LOCAL);
    const ask = () => check(1n, bastionAt("127.0.0.1"));
    expect([...(await Promise.all([ask(), ask()])), await ask()]).to.deep.equal(["Down", "Down", "Down"]);
    expect(connectionCount).to.equal(1);
  });

  it("lets nobody buy while too many checks run, and does not keep that answer", async () => {
    const check = openProviderChecks(PUBLIC);
    const ask = (seriesId: number) => check(BigInt(seriesId), bastionAt("127.0.0.1"));
    const state = (await Promise.all([...Array(17).keys()].map(ask))).at(-1);
    const api = { request: () => Promise.resolve({ state }) } as unknown as PortalApi;
    const refusal = await checkProviders({ api }, [{ series: { seriesId: "16" } }]).catch((error: unknown) => error);
    expect(refusal).to.have.property("code", "Compute_ProviderUnchecked");
    expect(await ask(16)).to.equal("Unchecked");
  });

  it("takes a malformed bastion to be down", async () => {
    expect(await openProviderChecks(LOCAL)(1n, bastionAt("-v 127.0.0.1"))).to.equal("Down");
  });

  it("does not blame the seller if this machine has no ssh", async () => {
    const path = process.env["PATH"];
    process.env["PATH"] = import.meta.dirname;
    try {
      expect(await openProviderChecks(LOCAL)(1n, bastionAt("127.0.0.1"))).to.equal("Unchecked");
    } finally {
      process.env["PATH"] = path;
    }
  });
});
