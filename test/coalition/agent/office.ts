import { toBeHex } from "ethers";
import { roleCalls, ROLES } from "../../../server/deploy/governance.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { DAY } from "../../contracts/capitalStage.ts";
import { ANYTHING } from "../chain/chain.ts";
import type { Core } from "../system.ts";
import { hold } from "../violation.ts";

// The security agent's office on the real access manager, with the deployment's roles and delays. The game keeps its own
// record of the notices, and no call may take effect without one.

/** The notice that the rules promise. It is not read from the table of roles, which it checks. */
export const NOTICE_SEC = 7 * DAY;
/** A scheduled call expires this long after its time. */
export const EXPIRY_SEC = 7 * DAY;

export type Verb = "offerLot" | "accelerate" | "releaseLost";

export interface Call {
  readonly to: string;
  readonly data: string;
}

/** A call that the agent has scheduled. */
export interface Notice extends Call {
  readonly publishedAt: number;
  readonly dueAt: number;
}

/** Gives the agent both of its roles, each with its delay. */
export async function seatAgent({ ethers, authority, agent }: Core): Promise<void> {
  const manager = await ethers.getContractAt("Authority", authority);
  for (const { roleId, delaySec } of [ROLES.AGENT, ROLES.ENFORCER]) await manager.grantRole(roleId, agent, delaySec);
}

/** Gives the functions of a new facility their roles, as the commands do. */
export async function assignRoles({ clock, admin, authority }: Core, facility: string): Promise<void> {
  for (const data of roleCalls("facility", facility))
    if ((await clock.send(admin.address, authority, data)).status !== "0x1")
      throw new Error("The access manager refused the roles of a facility.");
}

export class Office {
  private readonly core: Core;
  /** The notices that were neither used nor cancelled. */
  private readonly notices = new Set<Notice>();
  private count = 0;

  constructor(core: Core) {
    this.core = core;
  }

  /** Publishes a call for a time. Bytes after its arguments make it a new one, so that equal calls can wait together. */
  async schedule({ to, data: plain }: Call, dueAt: number): Promise<Notice> {
    const { clock, agent, authority } = this.core;
    const data = plain + toBeHex(++this.count, 4).slice(2);
    const scheduling = INTERFACES.authority.encodeFunctionData("schedule", [to, data, dueAt]);
    hold((await clock.send(agent.address, authority, scheduling)).status === "0x1", "the agent cannot schedule a call");
    const notice = { to, data, dueAt, publishedAt: clock.now() };
    this.notices.add(notice);
    return notice;
  }

  /** The administrator cancels a call. Returns whether it was still open. */
  async cancel(notice: Notice): Promise<boolean> {
    const { clock, admin, agent, authority } = this.core;
    if (!this.notices.delete(notice)) return false;
    const data = INTERFACES.authority.encodeFunctionData("cancel", [agent.address, notice.to, notice.data]);
    hold((await clock.send(admin.address, authority, data)).status === "0x1", "the administrator cannot cancel a call");
    return true;
  }

  /** Sends a call to its facility, and returns whether it took effect. */
  send(call: Call, from = this.core.agent.address): Promise<boolean> {
    return this.deliver(call, from, call);
  }

  /** Tries the ways round a notice: the call itself, the manager's `execute`, and a schedule for too early a time. */
  async hurry(call: Call): Promise<void> {
    const { clock, agent, authority: to } = this.core;
    const { authority } = INTERFACES;
    await this.send(call);
    await this.deliver(call, agent.address, {
      to,
      data: authority.encodeFunctionData("execute", [call.to, call.data]),
    });
    const data = authority.encodeFunctionData("schedule", [call.to, `${call.data}ff`, clock.now() + NOTICE_SEC - 1]);
    const answer = await clock.call(agent.address, to, data, ANYTHING, true);
    hold(isRevert(answer), "the agent could schedule a call with less than seven days of notice");
  }

  private async deliver(call: Call, from: string, { to, data }: Call): Promise<boolean> {
    const { clock, agent } = this.core;
    if (isRevert(await clock.call(from, to, data, ANYTHING, true))) return false;
    if ((await clock.send(from, to, data)).status !== "0x1") return false;
    const notice = [...this.notices].find((one) => one.to === call.to && one.data === call.data);
    const isPublic = from === agent.address && notice !== undefined && clock.now() >= notice.publishedAt + NOTICE_SEC;
    const verb = INTERFACES.facility.parseTransaction({ data: call.data })!.name;
    hold(isPublic, `${verb} took effect without seven days of the agent's notice`);
    this.notices.delete(notice!);
    return true;
  }
}

/** An answer has whole words, and an error has a selector before them. */
const isRevert = (answer: string) => answer.length % 64 !== 2;
