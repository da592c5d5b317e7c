import { keccak256 } from "ethers";

import { Telemetry__factory } from "../../types/factories/telemetry/Telemetry__factory.ts";
import type { MarkedSigner } from "../keys/marks.ts";
import type { OracleConfig, TelemetryHead } from "../chain/telemetryHead.ts";
import type { DecisionSignature, Instance } from "../protocol/telemetry/ballot.ts";
import type { Hex } from "../protocol/bytes.ts";
import { INTERFACES } from "../protocol/contracts.ts";
import { keccakHex, keccakText } from "../protocol/keccak.ts";
import { recoverSigner } from "../base/secp256k1.ts";
import { packSignatures, signerIndexOf } from "../protocol/telemetry/quorum.ts";
import { Refusal } from "../protocol/refusal.ts";
import { filingCall, reportCall, reportPreimageOf, type Report } from "../protocol/telemetry/report.ts";
import { structHash, structOf, structPreimage, type Domain, type TypedStruct } from "../protocol/typed.ts";
import type { Outgoing } from "../chain/transmit.ts";

/** The EIP-712 types of the structs that oracles sign for the chain, from the ABI. */
export const REPORT_STRUCT: TypedStruct = structOf(Telemetry__factory.abi, "submit", "report");
export const SKIP_STRUCT: TypedStruct = structOf(Telemetry__factory.abi, "skip", "notice");

/** The reason for a skip, as text. Its hash is part of the skip, so every oracle must write the same text. */
function skipReason(epoch: bigint): string {
  return JSON.stringify({
    version: 1,
    epoch: String(epoch),
    reason: "no report within the delay that the chain allows",
  });
}

/** The notice that skips the epoch after the head. */
export function skipOf({ lastEpoch, prior }: TelemetryHead, configDigest: Hex) {
  const epoch = lastEpoch + 1n;
  return { configDigest, epoch, prevReportHash: prior.reportHash, reasonHash: keccakText(skipReason(epoch)) };
}

/** The epoch of a call that `Filing` made, from the call's key. */
export function epochOfCall(key: string): bigint {
  return BigInt(key.split("/")[1] ?? "");
}

/** The hash of a skip: the value that oracles vote on. */
export function skipHashOf(head: TelemetryHead, configDigest: Hex): Hex {
  return structHash(SKIP_STRUCT, skipOf(head, configDigest));
}

export interface FilingOptions {
  readonly telemetry: string;
  readonly reportDomain: Domain;
  readonly signer: MarkedSigner;
}

/** Signs decisions for the chain, and makes the call that files them. */
export interface Filing {
  /** Signs a decision. The signer's mark is stored first, and refuses a decision below it. */
  sign(instance: Instance, config: OracleConfig, preimage: Uint8Array, decision: string): Promise<Hex>;
  /** The bytes of a decision that are hashed and signed; undefined while its report has not arrived. */
  preimageOf(instance: Instance, head: TelemetryHead, report: Report | undefined): Uint8Array | undefined;
  isSigned(preimage: Uint8Array, config: OracleConfig, signature: DecisionSignature): boolean;
  /**
   * The call that files a decision. The same decision gives the same key, so it is sent once. After a re-org that
   * changed the prior filing, it is a new call.
   */
  call(
    head: TelemetryHead,
    instance: Instance,
    config: OracleConfig,
    decided: { readonly report: Report | undefined; readonly preimage: Uint8Array },
    signatures: readonly DecisionSignature[],
  ): Outgoing;
}

export function startFiling({ telemetry, reportDomain, signer }: FilingOptions): Filing {
  // A report's preimage is needed for each of its signatures.
  const preimages = new WeakMap<Report, Uint8Array>();
  const preimageOfReport = (report: Report): Uint8Array => {
    const known = preimages.get(report) ?? reportPreimageOf(REPORT_STRUCT, reportDomain, report);
    preimages.set(report, known);
    return known;
  };
  return {
    sign: ({ epoch, kind }, { configCount }, preimage, decision) =>
      signer.signReport({ configCount, epoch, kind, preimage, decision }),

    preimageOf(instance, head, report) {
      if (instance.kind === 1) return structPreimage(SKIP_STRUCT, reportDomain, skipOf(head, instance.configDigest));
      return report === undefined ? undefined : preimageOfReport(report);
    },

    isSigned(preimage, { signers }, { signerIndex, signature }) {
      try {
        return signerIndexOf(keccakHex(preimage), signers, signature, recoverSigner) === signerIndex;
      } catch (error) {
        if (error instanceof Refusal) return false;
        throw error;
      }
    },

    call(head, { epoch, kind, configDigest }, { signers, faultyCount }, { report, preimage }, signatures) {
      const packed = packSignatures(
        keccakHex(preimage),
        signers,
        faultyCount,
        signatures.map(({ signature }) => signature),
        recoverSigner,
      );
      const rest = [filingCall(head.prior), packed.signerBitmap, packed.signatures] as const;
      const data =
        report === undefined
          ? INTERFACES.telemetry.encodeFunctionData("skip", [skipOf(head, configDigest), ...rest])
          : INTERFACES.telemetry.encodeFunctionData("submit", [reportCall(report), ...rest]);
      const name = kind === 1 ? "skip" : "report";
      return { kind: name, key: `${name}/${epoch}/${keccak256(data).slice(2, 18)}`, to: telemetry, data };
    },
  };
}
