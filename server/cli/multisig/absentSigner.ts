import { dirname, resolve } from "node:path";

import { toUtf8String, VoidSigner, type Provider, type Signer } from "ethers";

import type { KeptSignIns } from "../../base/apiClient.ts";
import { replaceFileSync } from "../../base/disk.ts";
import { Failure } from "../../base/failure.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { joinSignatures, signingRequestOf, type SigningRequest } from "../../protocol/safe.ts";
import { isSignedBy } from "../../protocol/signedBy.ts";
import { asContractsTake } from "../../protocol/telemetry/signature.ts";
import { jsonText } from "../printer.ts";
import type { KeylessOptions } from "./flags.ts";
import type { SavedMessage, Session } from "./sessionFile.ts";
import { SignersTurn } from "./turn.ts";

// Stands in for a key. Asked for a signature, it saves the message and ends the command. When the command is run again,
// it makes all its checks anew, arrives at the same message, and gets the signature that was given meanwhile.

const SIGN_IN = "sign-in ";

export interface AbsentSigner {
  readonly signer: Signer & { readonly address: string; readonly signIns: KeptSignIns };
  readonly pinned: <Value>(name: string, value: Value, isEarly?: boolean) => Value;
  /** Forgets the command's messages, so that none of its signatures is used twice. */
  finish(): void;
}

/** `command` is the digest of what was asked. */
export async function absentSigner(
  provider: Provider,
  session: Session,
  command: string,
  options: KeylessOptions & { readonly dryRun?: boolean },
): Promise<AbsentSigner> {
  const { account, chainId, signing, signIns } = session.state;
  const isValid = ({ digest }: SavedMessage, signature: string) =>
    isSignedBy(provider, account, digest as Hex, signature);
  const forget = (name: string) => {
    Reflect.deleteProperty(signing, name);
    session.save();
  };

  /** Stores a signature with the message that it is for. A sign-in may have to come before it is used. */
  async function take(given: readonly string[]): Promise<void> {
    const waiting = Object.entries(signing).flatMap(([name, { messages }]) => messages.map((one) => ({ name, one })));
    const isHere = ({ name }: { name: string }) => name === command || name.startsWith(SIGN_IN);
    for (const entry of [...waiting.filter(isHere), ...waiting.filter((other) => !isHere(other))]) {
      const { one } = entry;
      const signature = asContractsTake(joinSignatures(one.safeHash as Hex, given), one.digest as Hex, account);
      if (!(await isValid(one, signature))) continue;
      if (!isHere(entry))
        throw new Failure(
          "Multisig_OtherCommand",
          "this signature is for another command; repeat that one with the same options as before",
        );
      one.signature = signature;
      session.save();
      return;
    }
    if (!waiting.some(isHere))
      throw new Failure(
        "Multisig_NoMessage",
        "no message of this command waits for a signature: it was used already, or the options or --session differ from the first run; repeat the first run's options exactly",
      );
    throw new Failure(
      "Multisig_BadSignature",
      `${account} does not accept this signature of the saved message. A Safe needs as many of its present owners as its threshold, each signing the file's safeTypedData; collect the missing ones, and give them all`,
    );
  }

  async function answer(request: SigningRequest, saved: SavedMessage): Promise<string> {
    for (const signature of [saved.signature, "0x"])
      if (signature !== undefined && (await isValid(saved, signature))) return signature;
    const messageFile = resolve(
      dirname(options.safeFile ?? ""),
      `rackbond-message-${request.digest.slice(2, 14)}.json`,
    );
    session.save();
    replaceFileSync(messageFile, `${jsonText(request, 2)}\n`);
    throw new SignersTurn({ from: account, messageFile, isSignIn: request.message !== undefined, runAgain: true });
  }

  if (options.signature !== undefined) await take(options.signature);
  else if (options.again === true && options.dryRun !== true) forget(command);
  // A copy, so that only early pins are saved before there is a message.
  const own = { messages: signing[command]?.messages ?? [], pins: { ...signing[command]?.pins } };
  let portal = "";

  const signer = Object.assign(new VoidSigner(account, provider), {
    signIns: {
      get: (site) => signIns[(portal = site)] ?? {},
      set(site, kept) {
        signIns[site] = kept;
        forget(SIGN_IN + site);
      },
    } satisfies KeptSignIns,
  });
  signer.signMessage = (text) => {
    const request = signingRequestOf(chainId, account, typeof text === "string" ? text : toUtf8String(text));
    const { digest, safeHash } = request;
    return answer(request, (signing[SIGN_IN + portal] ??= { messages: [{ digest, safeHash }], pins: {} }).messages[0]!);
  };
  signer.signTypedData = async (domain, types, value) => {
    const request = signingRequestOf(chainId, account, { domain, types, value });
    const { digest, safeHash } = request;
    const saved = own.messages.find((one) => one.digest === digest) ??
      own.messages.find(({ isUsed }) => isUsed !== true) ?? { digest, safeHash };
    if (saved.digest !== digest)
      throw new Failure(
        "Multisig_OtherMessage",
        "a file or a fact has changed since this command's message was saved. Restore the file, or run the command with --again and without --signature for a new message",
      );
    if (!own.messages.includes(saved)) own.messages.push(saved);
    signing[command] = own;
    const signature = await answer(request, saved);
    // A command can go on to a further message, such as the quote of the next GPU model.
    saved.isUsed = true;
    session.save();
    return signature;
  };
  return {
    signer,
    pinned: <Value>(name: string, value: Value, isEarly = false) => {
      if (isEarly && options.dryRun !== true) (signing[command] ??= { messages: [], pins: {} }).pins[name] ??= value;
      return (own.pins[name] ??= value) as Value;
    },
    finish() {
      if (command in signing && options.dryRun !== true) forget(command);
    },
  };
}
