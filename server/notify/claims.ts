import type { Contracts } from "../protocol/contracts.ts";
import { printable } from "../protocol/printable.ts";
import type { Facility } from "../schemas/api.ts";
import { runText, type Notice } from "./notice.ts";
import { createAmountFormatter, nameOf } from "./wording.ts";

// Money that waits until its owner takes it. Nobody can claim for a multisig, so it has to be told.

export interface Claimant {
  readonly account: string;
  readonly isLessee: boolean;
  /** The token of bonds. */
  readonly asset: string;
  /** The tokens of the account's own leases. */
  readonly leaseAssets: readonly string[];
  readonly facilities: readonly Facility[];
}

interface Claim {
  readonly key: string;
  readonly assets: Promise<bigint>;
  readonly asset: string;
  readonly from: string;
  readonly command: string[];
  readonly page: string;
}

/** The API keeps an account's money private, so the contracts are asked. */
export async function claimNotices(contracts: Contracts, claimant: Claimant): Promise<Notice[]> {
  const { account, isLessee, facilities } = claimant;
  const group = isLessee ? "lessee" : "operator";
  const tokens = new Set([claimant.asset, ...claimant.leaseAssets, ...facilities.map(({ asset }) => asset)]);
  const claims: Claim[] = [
    ...facilities.flatMap((facility) => claimsOn(contracts, facility, account)),
    ...[...tokens].map((asset) => ({
      key: `leases/${asset}`,
      assets: contracts.leases.collectableAssets(account, asset),
      asset,
      from: "The lease contract",
      command: [group, "collect", "--asset", asset],
      page: group,
    })),
    {
      key: "bonds",
      assets: sumOf([contracts.bonds.claimableAssets(account), contracts.disputes.claimableAssets(account)]),
      asset: claimant.asset,
      from: "A dispute or a forfeited performance deposit",
      command: ["dispute", "claim"],
      page: "",
    },
  ];
  const notices = claims.map(async ({ key, asset, from, command, page, ...claim }): Promise<Notice[]> => {
    const assets = await claim.assets;
    if (assets === 0n) return [];
    const token = contracts.classToken(asset);
    // A stranger can make this account the payee of a lease in a token that does not answer.
    const sum = await Promise.all([token.decimals(), token.symbol()]).then(
      ([decimalCount, symbol]) => createAmountFormatter(Number(decimalCount), symbol)(assets),
      () => `${assets} base units of ${asset}`,
    );
    const text = `${from} has ${sum} ready for you, which is not sent by itself. ${runText(command)}`;
    // The amount is part of the id, so new money is told also if the earlier money was not claimed.
    return [
      {
        id: `claim/${key}/${assets}`,
        subject: "ClaimReady",
        severity: "notice",
        text,
        page,
        isRecord: true,
        task: { command, blanks: [] },
      },
    ];
  });
  return (await Promise.all(notices)).flat();
}

function claimsOn(contracts: Contracts, facility: Facility, account: string): Claim[] {
  const { address, asset, classes, state } = facility;
  const shared = { asset, from: nameOf(facility), page: `facilities/${address}` };
  const flag = ["--facility", address];
  const claims: Claim[] = classes
    .filter(({ claimableAssets }) => claimableAssets !== "0")
    .map(({ token, classIndex, name }) => ({
      ...shared,
      key: token,
      assets: contracts.classToken(token).claimableAssets(account),
      from: printable(name),
      command: ["invest", "claim", ...flag, "--class", String(classIndex)],
    }));
  claims.push({
    ...shared,
    key: address,
    assets: contracts.facility(address).claimableAssets(account),
    command: ["operator", "withdraw", ...flag],
  });
  if (state === "Refunding")
    claims.push({
      ...shared,
      key: `${address}/refund`,
      assets: sumOf(classes.map(({ token }) => contracts.classToken(token).balanceOf(account))),
      from: `The failed raise of ${nameOf(facility)}`,
      command: ["invest", "refund", ...flag],
    });
  return claims;
}

async function sumOf(amounts: readonly Promise<bigint>[]): Promise<bigint> {
  return (await Promise.all(amounts)).reduce((sum, assets) => sum + assets, 0n);
}
