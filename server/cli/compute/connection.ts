import { isKeyRefused } from "../../base/bastionSignals.ts";
import { Failure } from "../../base/failure.ts";
import { configure } from "../../base/sshConfig.ts";
import { runToEnd } from "../../base/subprocess.ts";
import { atMost } from "../../chain/atMost.ts";
import { isLocalChain } from "../../chain/pace.ts";
import { utcText } from "../../protocol/calendar.ts";
import { accessOf, chainOf, firstDevicesOf, type Placed } from "../../protocol/compute/allocations.ts";
import { seriesName, type Series } from "../../protocol/compute/book.ts";
import {
  addressOf,
  bastionIn,
  causeIn,
  SIMULATED_HOST,
  ticketsIn,
  UNATTENDED,
  type Login,
} from "../../protocol/compute/ssh.ts";
import type { PublicDeployment } from "../../protocol/deployment.ts";
import { shellWord } from "../../protocol/shellWord.ts";
import { HOUR_SEC } from "../../protocol/units.ts";

// Reaches the hosts of an allocation with OpenSSH's own client. Each allocation gets an ssh configuration, which also
// serves scp, rsync and editors. It pins the bastion's key from the chain, and each host's key from its ticket.

export { configure };

/** One host of an allocation. */
export interface Reached {
  readonly firstDevice: number;
  /** The words of an ssh command that logs in, to which a remote command can be added. */
  readonly words: readonly string[];
  /** Why the login failed; undefined if it worked. */
  readonly fault: string | undefined;
  /** Whether the bastion itself has no host at all for the key: it lists none, or does not know the key. */
  readonly hasNoTickets?: boolean;
}

const LIMIT_SEC = 45;
const LOGINS_AT_ONCE = 8;

export const SIMULATED = "the host is simulated, because this demo has no SSH server; there is nothing to log in to";

/** Whether a series is that of a demo without sshd. On a public chain, such a bastion is simply one that is down. */
export function isSimulated({ chainId }: PublicDeployment, { hosting }: Series): boolean {
  const bastion = hosting && bastionIn(hosting.bastion.endpoint, hosting.bastion.hostKey);
  return isLocalChain(chainId) && bastion?.host === SIMULATED_HOST;
}

/** Says when the files of a rental are deleted. In its last hour, that is an alert. */
export function deadlineText(placed: Placed, nowAt: bigint): string {
  const { untilAt } = accessOf(chainOf(placed).at(-1)!);
  const text = `your files are deleted at ${utcText(untilAt)}`;
  return untilAt - nowAt > HOUR_SEC ? text : `ALERT: ${text}, within an hour; fetch them, or use "compute extend"`;
}

/** The bastion of a series. Refuses if it has none, or a malformed one. */
export function bastionOf({ seriesId, hosting }: Series): Login {
  const name = seriesName(seriesId);
  if (hosting === undefined)
    throw new Failure("Compute_NotHosted", `series ${name} has no bastion; ask its seller how to reach its hosts`);
  const bastion = bastionIn(hosting.bastion.endpoint, hosting.bastion.hostKey);
  if (bastion === undefined)
    throw new Failure(
      "Compute_BastionMalformed",
      `the bastion of series ${name} is malformed; its seller must mend it`,
    );
  return bastion;
}

/** Where the files of an allocation lie, without their endings. */
export function stemOf(folder: string, { chainId, addresses }: PublicDeployment, allocationId: bigint): string {
  return `${folder}/${chainId}-${addresses.compute!.slice(2, 10).toLowerCase()}/${allocationId}`;
}

export function lineOf(words: readonly string[]): string {
  return words.map(shellWord).join(" ");
}

/** The files and the key with which an allocation is reached. */
export interface Route {
  readonly stem: string;
  readonly identityFile: string;
}

/** Fetches the tickets of an allocation, writes its configuration, and tries a login on each of its hosts. */
export async function reach(placed: Placed, { stem, identityFile }: Route): Promise<Reached[]> {
  const { allocationId } = placed.allocation;
  const jump = { ...bastionOf(placed.series), name: "bastion", options: [] };
  const jumpFile = configure(`${stem}-bastion`, identityFile, [jump]);
  const hosts = firstDevicesOf(placed).map((firstDevice, at) => ({
    firstDevice,
    name: `rackbond-${allocationId}${at === 0 ? "" : `-${at + 1}`}`,
  }));

  const asked = await runToEnd(["ssh", "-F", jumpFile, ...UNATTENDED, jump.name], { limitSec: LIMIT_SEC });
  const tickets = asked.fault === undefined ? ticketsIn(asked.out) : undefined;
  const servers = hosts.flatMap(({ firstDevice, name }) => {
    // Anyone can allocate other hosts to this key, so the ticket must be for this allocation.
    const { login } =
      tickets?.find((one) => one.allocationId === String(allocationId) && one.firstDevice === firstDevice) ?? {};
    if (login === undefined) return [];
    const options = [`ProxyCommand ssh -F "${jumpFile}" -W "${addressOf(login)}" ${jump.name}`];
    return [{ ...login, name, options }];
  });
  if (servers.length > 0) configure(stem, identityFile, servers);

  const lack =
    asked.fault !== undefined
      ? `the bastion: ${causeIn(asked.fault)}`
      : tickets === undefined
        ? "the bastion printed a malformed ticket"
        : "the host is not open yet";
  return await atMost(LOGINS_AT_ONCE, hosts, async ({ firstDevice, name }) => {
    const options = ["ssh", "-F", `${stem}.conf`];
    const words = [...options, name];
    if (!servers.some((one) => one.name === name))
      return {
        firstDevice,
        words,
        fault: lack,
        hasNoTickets: tickets?.length === 0 || isKeyRefused(asked.fault ?? ""),
      };
    const { fault } = await runToEnd([...options, ...UNATTENDED, name, "true"], { limitSec: LIMIT_SEC });
    return { firstDevice, words, fault: fault === undefined ? undefined : `the host: ${causeIn(fault)}` };
  });
}
