import { isError } from "ethers";

import { INTERFACES } from "../protocol/contracts.ts";
import { listingOf, vaultsOf } from "../protocol/currencies.ts";
import { isContractFailure } from "../protocol/nodeError.ts";
import { demand } from "../protocol/refusal.ts";
import type { ActionContext, Call } from "./action.ts";
import type { ClassPlace } from "./shares/classes.ts";
import { isApproval } from "./stablecoin/wallet.ts";

// A page takes its addresses from the API, and a stranger's contract can answer every question as a facility does. Only
// the deployment and its factory can tell them apart. These checks use views, so they need no history.

type Place = Pick<ActionContext, "contracts" | "deployment">;

const TRANSFER_SELECTOR = "0xa9059cbb";

const isSame = (one: string, other: string | undefined) => one.toLowerCase() === other?.toLowerCase();

/** Refuses an address from the API that the chain does not confirm. */
export function demandConfirmed(isConfirmed: boolean, address: string): asserts isConfirmed {
  demand(isConfirmed, "Action_ForeignContract", {
    en: `The chain does not confirm what the server says about ${address}. It may be a stranger's contract, so nothing was signed. Reload the page, and tell the platform if this stays.`,
    ja: `${address}に関するサーバーの情報を、チェーン上で確認できません。第三者のコントラクトのおそれがあるため、署名は行われていません。ページを再読み込みし、解消しない場合はプラットフォームに連絡してください。`,
  });
}

/** Lets a contract fail to answer, but not a node. */
function noAnswer(error: unknown): undefined {
  if (isContractFailure(error) || isError(error, "BAD_DATA")) return undefined;
  throw error;
}

/** Refuses a class unless the factory has made its facility, which has this token at this index, with these decimals. */
export async function demandClass({ contracts }: Place, place: ClassPlace, decimalCount?: number): Promise<void> {
  const { facility, classIndex, token } = place;
  const [isFacility, ownToken, decimals] = await Promise.all([
    contracts.facilities.isFacility(facility),
    contracts.facility(facility).classToken(classIndex).catch(noAnswer),
    decimalCount === undefined ? undefined : contracts.classToken(token).decimals().then(Number, noAnswer),
  ]);
  demandConfirmed(isFacility, facility);
  demandConfirmed(isSame(token, ownToken) && decimals === decimalCount, token);
}

/** Whether a contract is in the deployment, or is a facility or a class that is newer than it. */
async function isOwn({ contracts, deployment }: Place, address: string): Promise<boolean> {
  const listed = [
    ...Object.values(deployment.addresses),
    ...vaultsOf(deployment).map((vault) => vault.address),
    ...deployment.facilities.flatMap((one) => [one.address, ...one.classTokens]),
  ];
  if (listed.some((one) => typeof one === "string" && isSame(one, address))) return true;
  const [isFacility, parent] = await Promise.all([
    contracts.facilities.isFacility(address),
    contracts.classToken(address).facility().catch(noAnswer),
  ]);
  if (isFacility) return true;
  if (parent === undefined || !(await contracts.facilities.isFacility(parent))) return false;
  // Any token can name a true facility.
  const facility = contracts.facility(parent);
  const length = Number(await facility.classCount());
  const tokens = await Promise.all(Array.from({ length }, (_, index) => facility.classToken(index)));
  return tokens.some((token) => isSame(token, address));
}

/** Whether a token is listed, or is that of a facility. An older deployment lists none. */
async function isMoney(place: Place, token: string, calls: readonly Call[]): Promise<boolean> {
  const { contracts, deployment } = place;
  if ((await listingOf(contracts, deployment, token)) !== undefined) return true;
  const named = new Set([...deployment.facilities.map(({ address }) => address), ...calls.map(({ to }) => to)]);
  const paysIn = async (address: string) =>
    (await contracts.facilities.isFacility(address)) && isSame(token, await contracts.facility(address).asset());
  return (await Promise.all([...named].map(paysIn))).includes(true);
}

/** The contract that a call relies on. An approval relies on its spender, so it may be of any token. */
function reliedOn(call: Call): string {
  return isApproval(call) ? (INTERFACES.classToken.decodeFunctionData("approve", call.data)[0] as string) : call.to;
}

/** Refuses calls that go to a contract which is not the platform's, or that allow such a contract to take a token. */
export async function demandOwnContracts(place: Place, calls: readonly Call[]): Promise<void> {
  const isPayment = (token: string) =>
    calls.every((call) => call.data.startsWith(TRANSFER_SELECTOR) || reliedOn(call) !== token);
  const check = async (address: string) =>
    demandConfirmed(
      (await isOwn(place, address)) || (isPayment(address) && (await isMoney(place, address, calls))),
      address,
    );
  await Promise.all([...new Set(calls.map(reliedOn))].map(check));
}
