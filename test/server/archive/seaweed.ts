import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";

import retry from "p-retry";

import { freePort } from "../../../server/base/freePort.ts";
import { objectsAt, type Bucket } from "../../../server/store/archive/bucket.ts";

export const HAS_SEAWEED = (process.env["PATH"] ?? "").split(delimiter).some((one) => existsSync(join(one, "weed")));

/** Without these flags, SeaweedFS listens on the machine's outer address and reports to its makers. */
const LOOPBACK = ["-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-s3.port.iceberg=0"];
const COMPOSE = readFileSync(new URL("../../../packages/hosting/compose.yaml", import.meta.url), "utf8");
const VOLUME_FLAGS = COMPOSE.match(/-(master\.)?volume\S+=\S+/g) ?? [];

/** An S3 store on loopback. It keeps its objects from one start to the next. */
export async function seaweedIn(folder: string) {
  const credentials = [{ accessKey: "oracle", secretKey: "a/secret+of:the-test" }] as const;
  mkdirSync(folder);
  writeFileSync(
    join(folder, "s3.json"),
    JSON.stringify({ identities: [{ name: "oracle", credentials, actions: ["Admin"] }] }),
  );
  const names = ["s3", "master", "volume", "filer"].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);
  const ports = await Promise.all(names.map(freePort));
  const flags = [
    ...LOOPBACK,
    ...names.map((name, at) => `-${name}=${ports[at]}`),
    ...VOLUME_FLAGS,
    "-master.peers=none",
    "-master.electionTimeout=1s",
  ];
  const bucket: Bucket = {
    url: `http://127.0.0.1:${ports[0]}/rackbond`,
    region: "us-east-1",
    accessKeyId: credentials[0].accessKey,
    secretAccessKey: credentials[0].secretKey,
  };
  let child: ChildProcess | undefined;
  let ended: Promise<unknown> | undefined;
  return {
    bucket,
    async start() {
      const env = { PATH: process.env["PATH"], AWS_EC2_METADATA_DISABLED: "true" };
      const args = [`-logdir=${folder}`, "server", `-dir=${folder}`, "-s3", "-s3.config=s3.json", ...flags];
      child = spawn("weed", args, { cwd: folder, env, stdio: "ignore" });
      ended = once(child, "exit");
      await retry(() => objectsAt(bucket).put("ready", Buffer.from("yes")), {
        retries: 300,
        factor: 1,
        minTimeout: 250,
      });
    },
    freeze: (isFrozen: boolean) => child?.kill(isFrozen ? "SIGSTOP" : "SIGCONT"),
    async stop() {
      child?.kill("SIGKILL");
      await ended;
      // It leaves a socket for each port.
      for (const [at, name] of names.entries())
        rmSync(join(tmpdir(), `seaweedfs-${name.replace(".port", "").replace(".", "-")}-${ports[at]}.sock`), {
          force: true,
        });
    },
  };
}
