import { AbiCoder, hexlify, randomBytes, VoidSigner, type Signer } from "ethers";

import type { Call, CallStep, LateStep, PortalApi } from "../../server/actions/action.ts";
import type { Text } from "../../server/actions/figures.ts";
import { signingRequestOf, type SigningRequest } from "../../server/protocol/safe.ts";

// The steps of a plan as JSON, for an account whose signers need days. A plan cannot be made again after a reload:
// its form is empty by then, and an order has a random salt. So the late steps run once, with a marker for
// each signature, and what they would send to the chain and the API is recorded.

/** A text in the visitor's language, or in both. */
export type Label = string | Text;

/** A step of a plan in the portal. */
export type ActionStep = { readonly label: Label } & (Omit<CallStep, "label"> | Omit<LateStep, "label">);

/** Calls that the account executes together, in this order. */
export interface DeferredCalls {
  readonly kind: "calls";
  readonly calls: readonly (Call & { readonly label: Label })[];
}

export interface DeferredSignature {
  readonly kind: "sign";
  readonly label: Label;
  readonly request: SigningRequest;
  /** The bytes that stand for the signature in the later steps. */
  readonly marker: string;
}

export interface DeferredRequest {
  readonly kind: "request";
  readonly method: "POST" | "PUT" | "DELETE";
  readonly path: string;
  readonly body?: object | undefined;
}

/** What cannot be recorded. The label tells a person how to finish the action. */
export interface LeftStep {
  readonly kind: "left";
  readonly label: Label;
}

export type DeferredStep = DeferredCalls | DeferredSignature | DeferredRequest | LeftStep;

export interface Deferral {
  /** The API with which the plan must be made. */
  readonly api: PortalApi;
  /** Carries out the first steps as far as they only use the API, and returns the others. */
  defer(steps: readonly ActionStep[]): Promise<DeferredStep[]>;
}

/** Prepares to defer one plan of an account. */
export function openDeferral(chainId: number, account: string, api: PortalApi): Deferral {
  let deferred: DeferredStep[] = [];
  let label: Label;

  const signer: Signer = new VoidSigner(account);
  signer.signTypedData = (domain, types, value) => {
    const step = signatureStep(label, signingRequestOf(chainId, account, { domain, types, value }));
    deferred.push(step);
    return Promise.resolve(step.marker);
  };
  const addCall = ({ to, data }: Call) => {
    const earlier = deferred.at(-1)?.kind === "calls" ? (deferred.pop() as DeferredCalls).calls : [];
    deferred.push({ kind: "calls", calls: [...earlier, { label, to, data }] });
  };

  return {
    api: {
      list: (...asked) => api.list(...asked),
      async request<T>(...[method, path, body]: Parameters<PortalApi["request"]>) {
        if (method === "GET" || deferred.length === 0) return await api.request<T>(method, path, body);
        deferred.push({ kind: "request", method, path, body });
        return undefined as T;
      },
    },
    async defer(steps) {
      try {
        for (const step of steps) {
          label = step.label;
          if ("run" in step && step.afterwards !== undefined && deferred.length > 0)
            return [...deferred, { kind: "left", label: step.afterwards }];
          const call = "data" in step ? step : await step.run(signer, []);
          if (call !== undefined) addCall(call);
        }
        return deferred;
      } finally {
        deferred = [];
      }
    },
  };
}

export function signatureStep(label: Label, request: SigningRequest): DeferredSignature {
  return { kind: "sign", label, request, marker: hexlify(randomBytes(32)) };
}

/** The steps with a signature in the place of its marker. */
export function withSignature(steps: readonly DeferredStep[], marker: string, signature: string): DeferredStep[] {
  return steps.map((step) => {
    if (step.kind === "calls")
      return { ...step, calls: step.calls.map((call) => ({ ...call, data: signed(call, marker, signature) })) };
    if (step.kind !== "request" || step.body === undefined) return step;
    const body = JSON.stringify(step.body).replaceAll(marker.slice(2), signature.slice(2));
    return { ...step, body: JSON.parse(body) as object };
  });
}

/** Only the last argument of a call can change its length without moving the others. */
function signed({ data }: Call, marker: string, signature: string): string {
  if (!data.includes(marker.slice(2))) return data;
  const tail = encodedTail(marker);
  if (!data.endsWith(tail)) throw new Error("a deferred signature must be the last argument of its call");
  return data.slice(0, -tail.length) + encodedTail(signature);
}

/** The length and the padded content of a `bytes` argument, without its offset. */
function encodedTail(bytes: string): string {
  return AbiCoder.defaultAbiCoder()
    .encode(["bytes"], [bytes])
    .slice("0x".length + 64);
}
