import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";

import { freePort } from "../../../server/base/freePort.ts";
import { objectsAt, type Bucket } from "../../../server/store/archive/bucket.ts";
import { launch, type Running } from "../../../world/launch.ts";

export const HAS_SEAWEED = (process.env["PATH"] ?? "").split(delimiter).some((one) => existsSync(join(one, "weed")));

/** Without these flags, SeaweedFS listens on the machine's outer address and reports to its makers. */
const LOOPBACK = ["-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-s3.port.iceberg=0"];
/** SeaweedFS would take the caller's AWS keys for an account of its own. */
const NO_ACCOUNT = { AWS_ACCESS_KEY_ID: undefined, AWS_SECRET_ACCESS_KEY: undefined };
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
  let weed: Running | undefined;
  return {
    bucket,
    async start() {
      const args = [`-logdir=${folder}`, "server", `-dir=${folder}`, "-s3", "-s3.config=s3.json", ...flags];
      weed = launch(["weed", ...args], { folder, variables: { ...NO_ACCOUNT, AWS_EC2_METADATA_DISABLED: "true" } });
      await weed.ready(async () => {
        await objectsAt(bucket).put("ready", Buffer.from("yes"));
        return true;
      });
    },
    freeze: (isFrozen: boolean) => weed?.child.kill(isFrozen ? "SIGSTOP" : "SIGCONT"),
    async stop() {
      await weed?.stop("SIGKILL");
      // It leaves a socket for each port.
      for (const [at, name] of names.entries())
        rmSync(join(tmpdir(), `seaweedfs-${name.replace(".port", "").replace(".", "-")}-${ports[at]}.sock`), {
          force: true,
        });
    },
  };
}
