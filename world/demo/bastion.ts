import { concat, encodeBase64, id, toUtf8Bytes } from "ethers";

import { startDemoBastion } from "../../server/local.ts";
import type { PublicDeployment } from "../../server/protocol/deployment.ts";
import type { SeenLot } from "./lots.ts";
import type { Scene } from "./scene.ts";

/** The simulated operator's bastion, as the market names it. */
export interface Bastion {
  readonly endpoint: string;
  readonly hostKey: string;
  /** No sshd answers at the endpoint. */
  readonly isSimulated: boolean;
  stop(): Promise<void>;
}

/** The lot is let in several small hosts, so that several visitors can have one. */
export const HOST_GPU_COUNT = 2;

/** No name under `.invalid` exists, and nobody has the private key. */
const SIMULATED: Bastion = {
  endpoint: "rackbond-jump@bastion.invalid:22",
  hostKey: `ssh-ed25519 ${encodeBase64(concat(["0x0000000b", toUtf8Bytes("ssh-ed25519"), "0x00000020", id("no key")]))}`,
  isSimulated: true,
  stop: () => Promise.resolve(),
};

/** Starts a real bastion and provider for a lot. Where that is not possible, it says why. */
export async function openBastion(
  { provider }: Scene,
  deployment: PublicDeployment,
  { lotId, gpuCount }: SeenLot,
  say: (text: string) => void,
): Promise<Bastion> {
  const started = await startDemoBastion();
  if ("why" in started) {
    say(`demo: the connection to a rented host is simulated. ${started.why}`);
    return SIMULATED;
  }
  const hosts = Array.from({ length: Number(gpuCount) / HOST_GPU_COUNT }, (_, place) => ({
    name: `demo-${place}`,
    lot: Number(lotId),
    firstDevice: place * HOST_GPU_COUNT,
    gpus: HOST_GPU_COUNT,
  }));
  started.serve({ provider, deployment }, hosts);
  return { endpoint: started.address, hostKey: started.hostKey, isSimulated: false, stop: () => started.stop() };
}
