import { Transaction, id, type Interface, type Log } from "ethers";

import type { FacilityOptions } from "../../deploy/facility.ts";
import { Failure } from "../../base/failure.ts";
import { INTERFACES, interfacesOf } from "../../protocol/contracts.ts";
import { CREATION_TOPICS, rebuildCreation } from "../../protocol/financing/creationCall.ts";
import { isNonceMined, minedReceipt } from "../../protocol/mined.ts";
import { searchedLogs, type EventFilter } from "../../protocol/searches.ts";
import type { Governance, OfficeCall } from "../govern/authority.ts";
import { contractBy } from "../govern/names.ts";
import type { StepState } from "./state.ts";

// Finds on the chain which steps of a facility are done. The state file cannot know those that other accounts sent.

export type Created = Awaited<ReturnType<FacilityOptions["created"]>>;

const FACTORY: Interface = INTERFACES.facilities;
const CREATED = INTERFACES.facilities.getEvent("FacilityCreated");

/** So many blocks take about 200 requests at ranges of 10,000. */
const SHORT_RUN_COUNT = 1_000_000;

/** The facility that a call to the factory has created since the first run, whoever made the call. */
export async function createdBy(
  governance: Governance,
  { steps, startBlock }: StepState,
  creation: string,
): Promise<Created | undefined> {
  const { provider, deployment } = governance;
  const toBlock = await provider.getBlockNumber();
  // The key's own receipts come first: a late node would show no event, and the facility would be proposed again.
  for (const { name, raw } of steps.filter((step) => /^(facility$|office )/.test(step.name))) {
    const { hash, from, nonce } = Transaction.from(raw);
    const receipt = await minedReceipt(provider, hash!);
    // A node that counts the step's nonce has its block, and has only forgotten the hash.
    if (receipt === undefined && (await isNonceMined(provider, from!, nonce, toBlock))) continue;
    if (receipt === undefined)
      throw new Failure(
        "Deploy_NoFacility",
        `the chain node does not have the step ${name} yet; run the command again`,
      );
    const created = createdIn(receipt.logs, creation);
    if (created !== undefined) return created;
  }
  const filter = { address: deployment.addresses.facilities, topics: [CREATION_TOPICS] };
  return createdIn(await logsOfRun(governance, filter, [startBlock + 1, toBlock]), creation);
}

/** The logs since the first run. An office's delay can make that millions of blocks, which the kept search has already. */
async function logsOfRun(governance: Governance, filter: EventFilter, [fromBlock, toBlock]: readonly [number, number]) {
  if (fromBlock > toBlock) return [];
  if (toBlock - fromBlock > SHORT_RUN_COUNT)
    return (await searchedLogs(governance, filter)).filter(({ blockNumber }) => blockNumber >= fromBlock);
  return await governance.provider.getLogs({ ...filter, topics: filter.topics as string[], fromBlock, toBlock });
}

/** The facility of `--created`, with its token. */
export async function namedFacility(
  { contracts }: Governance,
  address: string,
  sponsor: string,
  classCount: number,
): Promise<Created & { readonly asset: string }> {
  const facility = contracts.facility(address);
  if (
    !(await contracts.facilities.isFacility(address)) ||
    (await facility.sponsor()) !== sponsor ||
    Number(await facility.classCount()) !== classCount
  )
    throw new Failure(
      "Config_Created",
      `${address} is no facility with this sponsor and the deal's tranches; \`rackbond sponsor show --save FILE\` gives all three`,
    );
  const classTokens = await Promise.all(Array.from({ length: classCount }, (_, index) => facility.classToken(index)));
  return { facility: address, classTokens, asset: await facility.asset() };
}

function createdIn(logs: readonly Log[], creation: string): Created | undefined {
  for (const { topics, data } of logs) {
    if (topics[0] !== CREATED.topicHash) continue;
    try {
      const values = FACTORY.decodeEventLog(CREATED, data, topics).toArray();
      const [facility, classTokens] = values as [string, string[]];
      const own = logs.filter((log) => log.topics[1] === topics[1] && CREATION_TOPICS.includes(log.topics[0]!));
      if (rebuildCreation(own).call === creation) return { facility, classTokens: [...classTokens] };
    } catch {
      // This is another facility, whose names are not valid text.
    }
  }
  return undefined;
}

/** Whether the chain shows the effect of a call of `buildFacility` or `facilityCalls`, other than the creation. */
export async function hasEffect(governance: Governance, { to, data }: OfficeCall, fromBlock: number): Promise<boolean> {
  const { authority, valuation, registry } = governance.contracts;
  const code: Interface = interfacesOf(governance.deployment.addresses)[contractBy(governance.deployment, to)!.kind!];
  const { name, args } = code.parseTransaction({ data })!;
  const subject = String(args[0]);
  switch (name) {
    case "setCurve":
      return (await valuation.curve(subject)).residualBps.length > 0;
    case "addModel":
      return (await registry.models(id(subject))).tdpW !== 0n;
    case "setTargetFunctionRole": {
      const roles = await Promise.all(
        (args[1] as string[]).map((one) => authority.getTargetFunctionRole(subject, one)),
      );
      return roles.every((roleId) => roleId === args[2]);
    }
    case "setTargetAdminDelay": {
      // The view shows a new delay only five days later.
      const topics = await authority.filters.TargetAdminDelayUpdated(subject).getTopicFilter();
      const filter = { address: governance.deployment.addresses.authority, topics };
      return (await logsOfRun(governance, filter, [fromBlock, await governance.provider.getBlockNumber()])).length > 0;
    }
    default:
      return false;
  }
}
