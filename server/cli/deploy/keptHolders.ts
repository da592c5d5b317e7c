import { Failure } from "../../base/failure.ts";
import { ALL_ROLES, CONTRACT_ROLES } from "../../deploy/governance.ts";
import { listDeployersRoles, listSeatedRoles, type Seats } from "../../deploy/handover.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { readInPages } from "../../protocol/pages.ts";
import { searchedEvents } from "../../protocol/searches.ts";
import { holdersOf, type Governance } from "../govern/authority.ts";
import { roleName } from "../govern/names.ts";
import { relaying } from "../govern/transactions.ts";

// No power outlasts the hand-over unless its file names it. None is taken unasked either, because delisting a KYC
// provider voids its investors' credentials.

const AUTHORITY = INTERFACES.authority;

/** The lists of a file of seats. An entry is a role, PROVIDER or PUBLISHER, and then an address. */
export interface Choices {
  readonly keep: readonly string[];
  readonly drop: readonly string[];
}

/** A holder that the seats leave out, with the calls to the access manager that drop it or keep it. */
interface Other {
  readonly name: string;
  readonly dropping: string;
  readonly keeping?: string | undefined;
}

/** Who stays and who goes, and the calls for that. Refuses unless the file names each other holder in one list. */
export async function settleOthers(
  governance: Governance,
  file: string,
  { seats, keep, drop }: Choices & { readonly seats: Seats },
  deployer: string,
) {
  const others = [...(await listOtherHolders(governance, seats, deployer)), ...(await listListed(governance))];
  const isIn = (list: readonly string[], { name }: Other) =>
    list.some((one) => one.toLowerCase() === name.toLowerCase());
  const open = others.filter((one) => isIn(keep, one) === isIn(drop, one)).map(({ name }) => name);
  if (open.length > 0)
    throw new Failure(
      "Deploy_OtherHolders",
      `${file} must name each of these either in its list "keep" or in its list "drop": ${JSON.stringify(open)}. Dropping a PROVIDER voids the credentials that it has signed`,
    );
  const [kept, dropped] = [others.filter((one) => isIn(keep, one)), others.filter((one) => isIn(drop, one))];
  return {
    kept: kept.map(({ name }) => name),
    dropped: dropped.map(({ name }) => name),
    calls: [...dropped.map(({ dropping }) => dropping), ...kept.flatMap(({ keeping }) => keeping ?? [])],
  };
}

async function listOtherHolders(governance: Governance, seats: Seats, deployer: string): Promise<Other[]> {
  const { addresses } = governance.deployment;
  const expected = new Set(
    [
      ...listSeatedRoles(seats, addresses).map(({ role, account }) => `${role} ${account}`),
      ...listDeployersRoles(addresses).map((role) => `${role} ${deployer}`),
      ...Object.entries(CONTRACT_ROLES).flatMap(([role, names]) => names.map((name) => `${role} ${addresses[name]}`)),
    ].map((holder) => holder.toLowerCase()),
  );
  const holders = (await holdersOf(governance)).map(({ roleId, account, leastDelaySec }) => {
    const delaySec = Object.values(ALL_ROLES).find((role) => role.roleId === roleId)?.delaySec ?? 0;
    return {
      name: `${roleName(roleId)} ${account}`,
      dropping: AUTHORITY.encodeFunctionData("revokeRole", [roleId, account]),
      keeping:
        leastDelaySec < delaySec ? AUTHORITY.encodeFunctionData("grantRole", [roleId, account, delaySec]) : undefined,
    };
  });
  return holders.filter(({ name }) => !expected.has(name.toLowerCase()));
}

/** The KYC providers and the publishers of prices. They need no role. */
async function listListed(governance: Governance): Promise<Other[]> {
  const { gate, computeIndex } = governance.contracts;
  const { addresses } = governance.deployment;
  const providers = await searchedEvents(governance, gate, gate.filters.ProviderListed());
  const publishers = await searchedEvents(governance, computeIndex, computeIndex.filters.PublisherListed());
  const describe = (name: string, to: string, data: string) => ({
    name,
    dropping: relaying(governance, { to, data }).data,
  });
  const found = [
    ...(await readInPages([...new Set(providers.map(({ args }) => args.provider))], async (account) => {
      const data = gate.interface.encodeFunctionData("listProvider", [account, false]);
      return (await gate.isProvider(account)) ? [describe(`PROVIDER ${account}`, addresses.gate, data)] : [];
    })),
    ...(await readInPages([...new Set(publishers.map(({ args }) => args.publisher))], async (account) => {
      const data = computeIndex.interface.encodeFunctionData("listPublisher", [account, false]);
      const isListed = await computeIndex.isPublisher(account);
      return isListed ? [describe(`PUBLISHER ${account}`, addresses.computeIndex, data)] : [];
    })),
  ];
  return found.flat();
}
