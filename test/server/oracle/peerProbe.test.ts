import { expect } from "chai";
import { Wallet, id } from "ethers";

import { openClosing } from "../../../server/base/closing.ts";
import { openPeerProbes, probePeer } from "../../../server/oracle/peerProbe.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { until } from "../../../world/until.ts";
import { CALLERS, DOMAIN, openPeerPort, tokenOf } from "../../worlds/peerPorts.ts";
import { serve } from "../agent/places.ts";

describe("probing a peer", () => {
  const closing = openClosing();
  afterEach(() => closing.close());

  const openPort = async () => {
    const port = await openPeerPort({ peer: { inventory: () => Promise.resolve([]) } } as never);
    closing.add(() => port.app.close());
    return port;
  };
  const serving = async (answer: Parameters<typeof serve>[0]) => {
    const server = await serve(answer);
    closing.add(() => server.close());
    return server.url;
  };
  const stateAt = async (url: string, options: Partial<Parameters<typeof probePeer>[1]> = {}) =>
    (
      await probePeer(url, {
        tokenFor: (challenge) => tokenOf(challenge),
        signal: AbortSignal.timeout(60_000),
        ...options,
      })
    ).state;

  it("counts only an answer to its token, at another oracle's port that it may ask", async () => {
    const { url, tokens } = await openPort();
    expect(await stateAt(`${url}/`)).to.equal("reached");
    expect(await stateAt(url, { tokenFor: (challenge) => tokenOf(challenge, new Wallet(id("x"))) })).to.equal(
      "refused",
    );
    expect(await stateAt(url, { tokenFor: () => Promise.reject(new Error("no device")) })).to.equal("unknown");
    expect(await stateAt(url, { ownChallenge: tokens.challenge() })).to.equal("itself");
    expect(await stateAt(url, { isPublicOnly: true })).to.equal("silent");
  });

  it("does not take another server for a peer, nor read an endless answer, nor wait for ever", async () => {
    for (const status of [200, 403, 404])
      expect(await stateAt(await serving((_request, response) => response.writeHead(status).end()))).to.equal(
        "wrongPort",
      );
    const endless = await serving((_request, response) => response.write("x".repeat(4_096)));
    expect(await stateAt(endless)).to.equal("wrongPort");
    expect(await stateAt(await serving(() => undefined), { signal: AbortSignal.timeout(50) })).to.equal("silent");
  });

  it("does not hurry for a peer whose challenge keeps changing, while it does for a closed port", async () => {
    let [signedCount, droppedCount] = [0, 0];
    const changing = await serving(({ url }, response) =>
      response
        .writeHead(url!.endsWith("challenge") ? 200 : 500)
        .end(JSON.stringify({ challenge: id(`${signedCount}`) })),
    );
    const dropping = await serving(({ socket }) => void (droppedCount++, socket.destroy()));
    const signers = CALLERS.slice(0, 3).map(({ address }) => address);
    const probes = openPeerProbes({
      address: signers[2]!,
      signers: () => signers,
      places: () => [{ url: changing }, { url: dropping }],
      signToken: () => Promise.resolve(`token ${++signedCount}`),
      ownChallenge: () => DOMAIN,
      log: () => undefined,
    });
    closing.add(() => probes.stop());
    await probes.probe();
    await probes.probe();
    probes.start();
    await until(() => droppedCount === 4, "two more tries");
    expect(signedCount).to.equal(2);
  });

  it("goes on by itself, logs each change once, and asks nobody unless it is a signer", async () => {
    const { url, app } = await openPort();
    const lines: string[] = [];
    const [own, other, unlisted] = CALLERS.map(({ address }) => address) as [string, string, string];
    let signers = [other, unlisted];
    const probes = openPeerProbes({
      address: own,
      signers: () => signers,
      places: () => [{ url }, { url: undefined }],
      signToken: ({ challenge }: { challenge: Hex }) => tokenOf(challenge),
      ownChallenge: () => DOMAIN,
      log: (line) => lines.push(line),
    });
    closing.add(() => probes.stop());
    const states = () => probes.peers().map(({ state }) => state);
    await probes.probe();
    expect([states(), lines]).to.deep.equal([[], []]);
    signers = [other, unlisted, own];
    expect(states()).to.deep.equal(["unknown", "unknown"]);
    probes.start();
    await until(() => states().join() === "reached,noAddress", "the first probes");
    await app.close();
    await until(() => states()[0] === "silent", "the next probes");
    await probes.probe();
    expect(lines).to.have.length(2);
  });
});
