import { isSignInMessage } from "../../server/protocol/signIn.ts";
import type { Challenge } from "../../server/schemas/session.ts";
import { ApiProblem, sendApiRequest } from "../api/api.tsx";
import type { Eip1193Provider } from "./eip1193.ts";

/** Asks for a message to sign in with. It works only together with the secret, which the signers never see. */
export async function askChallenge(address: string, isSlow = false): Promise<Challenge & { secret: string }> {
  const bytes = crypto.getRandomValues(new Uint8Array(32));
  const secret = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  const challenge = (await sendApiRequest("POST", "/v1/session/challenge", { address, isSlow, secret })) as Challenge;
  if (!isSignInMessage(challenge.message, location.host, address))
    throw new ApiProblem(
      502,
      "Api_OtherChallenge",
      `The server asks for something other than a sign-in at ${location.host}. Nothing was signed. Open the portal at its public address.`,
    );
  return { ...challenge, secret };
}

/** Has a wallet sign a challenge, which the API answers with a session's cookie. */
export async function openSession(provider: Eip1193Provider, account: string): Promise<void> {
  const { message, secret } = await askChallenge(account);
  const bytes = new TextEncoder().encode(message);
  const hex = `0x${[...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("")}`;
  const signature = await provider.request({ method: "personal_sign", params: [hex, account] });
  await sendApiRequest("POST", "/v1/session", { message, signature, secret });
}
