import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";

import { expect } from "chai";

import { openSource } from "../../../server/agent/source.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { FLAG_ENERGY_INTEGRATED, FLAG_SM_UNKNOWN } from "../../../server/protocol/telemetry/reading.ts";
import { readScrape } from "../../../server/protocol/telemetry/scrape.ts";
import { needs } from "../../needs.ts";
import { AT, EPOCH, UUIDS, bench, newFolder } from "./bench.ts";
import { serve } from "./places.ts";

const TIMEOUT_MS = scaledMs(20_000);
const closing: (() => Promise<unknown>)[] = [];
const faultOf = (work: Promise<unknown>) =>
  work.then(
    () => "none",
    (error: unknown) => (error as Error).message,
  );

/** A program that answers as nvidia-smi does, and keeps what it was asked. */
function nvidiaSmi(answer: string, exitCode = 0) {
  const folder = newFolder();
  const program = join(folder, "nvidia-smi");
  writeFileSync(join(folder, "answer"), answer);
  writeFileSync(program, `#!/bin/sh\necho "$@" > ${folder}/asked\ncat ${folder}/answer\nexit ${exitCode}\n`);
  chmodSync(program, 0o700);
  return { program, asked: () => readFileSync(join(folder, "asked"), "utf8").trim() };
}

describe("agent's sources", () => {
  afterEach(async () => {
    for (const close of closing.splice(0)) await close();
  });

  describe("nvidia-smi", () => {
    it("gives each board's power, from which an hour's energy is computed", async () => {
      const { program, asked } = nvidiaSmi(
        `${UUIDS[0]}, 412.50, NVIDIA H100 80GB HBM3\n${UUIDS[1]}, [N/A], NVIDIA RTX 6000, "Ada"\n`,
      );
      const text = await openSource(program, TIMEOUT_MS).read();
      expect(asked()).to.equal("--query-gpu=uuid,power.draw,name --format=csv,noheader,nounits");
      const boards = readScrape(text).samples.map(({ uuid, powerMilliW, model }) => [uuid, powerMilliW, model]);
      expect(boards).to.have.deep.members([
        [UUIDS[0], 412_500n, "NVIDIA H100 80GB HBM3"],
        [UUIDS[1], null, "NVIDIA RTX 6000, Ada"],
      ]);
      const { agent, read } = bench({ allocation: "dedicated" });
      for (let sec = 0; sec <= 3600; sec += 60) agent.observe(text, AT + sec);
      const { devices } = read(EPOCH).reading;
      expect(devices).to.have.length(1); // the other board has no values
      expect(devices[0]).to.deep.include({
        energyEndMJ: 412_500n * 3600n,
        availableSec: 3600n,
        allocatedSec: 3600n,
        flagsBitmap: FLAG_ENERGY_INTEGRATED | FLAG_SM_UNKNOWN,
      });
    });

    it("is refused with its own words if it fails, and if it is missing", async () => {
      const words = "NVIDIA-SMI has failed because it couldn't communicate with the NVIDIA driver.";
      expect(await faultOf(openSource(nvidiaSmi(`${words}\n`, 9).program, TIMEOUT_MS).read())).to.contain(words);
      expect(await faultOf(openSource(nvidiaSmi("No devices were found\n").program, TIMEOUT_MS).read())).to.contain(
        "No devices were found",
      );
      const missing = openSource(join(newFolder(), "nvidia-smi"), TIMEOUT_MS);
      expect(await faultOf(missing.read())).to.contain("is not installed");
    });
  });

  describe("an exporter", () => {
    it("gets the current login or token, and a refusal says what to check", async () => {
      let expected = "Basic YWdlbnQ6cGFzcw==";
      const { url, close } = await serve(({ headers }, response) =>
        response.writeHead(headers.authorization === expected ? 200 : 401).end("a 1\n"),
      );
      closing.push(close);
      let given = expected;
      const source = openSource(url, TIMEOUT_MS, { authorization: () => given });
      expect(await source.read()).to.equal("a 1\n");
      expected = "Bearer second";
      expect(await faultOf(source.read())).to.contain("check the exporter's user and password, or its token");
      given = expected;
      expect(await source.read()).to.equal("a 1\n");
      expect(await faultOf(openSource(url, TIMEOUT_MS).read())).to.contain("status 401");
    });

    it("with a certificate of the operator's own authority is trusted if the authority is given", async function () {
      needs(this, spawnSync("openssl", ["version"]).status === 0, "install openssl");
      const folder = newFolder();
      const [key, cert] = [join(folder, "key.pem"), join(folder, "cert.pem")];
      const subject = ["-subj", "/CN=exporter", "-addext", "subjectAltName=IP:127.0.0.1"];
      const kind = ["-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2"];
      execFileSync("openssl", ["req", ...kind, "-keyout", key, "-out", cert, ...subject], { stdio: "ignore" });
      const server = createServer({ key: readFileSync(key), cert: readFileSync(cert) }, (_, response) =>
        response.end("a 1\n"),
      );
      await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
      closing.push(() => new Promise((resolve) => server.close(resolve)));
      const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
      expect(await openSource(url, TIMEOUT_MS, { authorities: () => readFileSync(cert) }).read()).to.equal("a 1\n");
      expect(await faultOf(openSource(url, TIMEOUT_MS).read())).to.contain("SELF_SIGNED");
    });
  });
});
