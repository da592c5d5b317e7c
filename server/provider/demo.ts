import { chmodSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import type { Provider } from "ethers";

import { openClosing } from "../base/closing.ts";
import { replaceFileSync } from "../base/disk.ts";
import { messageOf } from "../base/failure.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";
import { KEYS_FILE } from "./bastion.ts";
import type { Hook } from "./hook.ts";
import { startProvider } from "./provider.ts";
import type { Host } from "./settings.ts";
import { SSHD, startSshd } from "./sshd.ts";

// The demo's seller: a real bastion and provider on loopback. Its hosts are one more sshd, which greets and hangs up.
// Any visitor can get a key onto it, so it gives no shell and makes no account.

export interface DemoBastion {
  readonly address: string;
  readonly hostKey: string;
  /** Lets the buyers of these hosts in, until `stop`. */
  serve(chain: { readonly provider: Provider; readonly deployment: PublicDeployment }, hosts: Host[]): void;
  stop(): Promise<void>;
}

export const GREETING = "You are on the host that you rented. Its GPUs are simulated, so it has no shell.";
const EVERY_MS = 1_000;

/** Starts the two sshd for an account, by default this process's own, or says why that is not possible. */
export async function startDemoBastion(account?: string): Promise<DemoBastion | { readonly why: string }> {
  if (!existsSync(SSHD)) return { why: "This machine has no OpenSSH server." };
  if (account === undefined && process.getuid?.() === 0) return { why: "The demo lets nobody log in as root." };
  const closing = openClosing();
  try {
    const user = account ?? userInfo().username;
    const folder = mkdtempSync(join(tmpdir(), "rackbond-demo-"));
    closing.add(() => rmSync(folder, { recursive: true, force: true }));
    chmodSync(folder, 0o711);
    const [data, hostKeys] = [join(folder, "data"), join(folder, "buyers")];
    const start = async (role: "bastion" | "host", options: string[]) => {
      const sshd = await startSshd(folder, role, [`AllowUsers=${user}`, ...options]);
      closing.add(() => sshd.stop());
      return sshd;
    };
    const bastion = await start("bastion", [`AuthorizedKeysFile=${join(data, KEYS_FILE)}`]);
    const host = await start("host", [`AuthorizedKeysFile=${hostKeys}`, `ForceCommand=echo '${GREETING}'`]);

    const keys = new Map<string, string>();
    const admit = ({ name }: Host, accessKey?: string) => {
      keys.set(name, accessKey === undefined ? "" : `restrict,pty ${accessKey}\n`);
      replaceFileSync(hostKeys, [...keys.values()].join(""), 0o644);
      return Promise.resolve();
    };
    const login = { user, host: "127.0.0.1", port: host.port, hostKey: host.hostKey };
    const hook: Hook = {
      open: (one, { accessKey }) => admit(one, accessKey).then(() => login),
      close: (one) => admit(one),
      wipe: (one) => admit(one),
    };
    return {
      address: `${user}@127.0.0.1:${bastion.port}`,
      hostKey: bastion.hostKey,
      serve({ provider: chain, deployment }, hosts) {
        const alert = (text: string) => void process.stderr.write(`rackbond: the demo's provider: ${text}\n`);
        const telling = { note: () => undefined, alert };
        const own = startProvider({
          connect: () => Promise.resolve({ chain }),
          deployment,
          data,
          hosts,
          hook,
          telling,
          confirmationCount: 1,
        });
        const ending = new AbortController();
        const turns = async () => {
          while (!ending.signal.aborted) {
            // The chain may end before the bastion does.
            await own.turn().catch(() => undefined);
            await sleep(EVERY_MS, undefined, { signal: ending.signal }).catch(() => undefined);
          }
          await own.stop();
        };
        const ended = turns();
        closing.add(() => {
          ending.abort();
          return ended;
        });
      },
      stop: () => closing.close(),
    };
  } catch (error) {
    await closing.close();
    return { why: `No sshd could be started: ${messageOf(error)}` };
  }
}
