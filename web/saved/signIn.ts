import type { PublicDeployment } from "../../server/protocol/deployment.ts";
import { signingRequestOf } from "../../server/protocol/safe.ts";
import { askChallenge } from "../wallet/challenge.ts";
import { signatureStep } from "./deferred.ts";
import { savedActionsOf } from "./browserStore.ts";

const SIGN_IN = { en: "Sign in", ja: "サインイン" };
const SIGN = { en: "Sign the sign-in message", ja: "サインイン用のメッセージに署名" };

/** Saves a message with which an account signs in, unless its signers already have one that is still valid. */
export async function saveSignIn({ id, chainId }: PublicDeployment, address: string): Promise<void> {
  const { message, expiresAt, secret } = await askChallenge(address, true);
  const store = savedActionsOf(id, address);
  const earlier = store.all().filter((one) => one.expiresAt !== undefined);
  if (earlier.some((one) => one.doneCount === 0 && one.expiresAt! * 1000 > Date.now())) return;
  for (const one of earlier) store.remove(one);
  const sign = signatureStep(SIGN, signingRequestOf(chainId, address, message));
  const body = { message, signature: sign.marker, secret };
  store.add({
    title: SIGN_IN,
    summary: [],
    purposes: [],
    savedBlock: 0,
    expiresAt: Number(expiresAt),
    steps: [sign, { kind: "request", method: "POST", path: "v1/session", body }],
  });
}
