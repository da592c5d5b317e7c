import type { Registry } from "../../types/registry/Registry.ts";

/** The lot's current state, as an auditor names it in an attestation. */
export async function seenNow(registry: Registry, lotId: number | bigint) {
  const { identityRoot, siteId } = await registry.lot(lotId);
  return { identityRoot, siteId, changeCount: await registry.changeCount(lotId) };
}

/** Attests a lot in its current state. */
export async function attestNow(
  registry: Registry,
  lotId: number | bigint,
  attestedClass: number,
  expiresAt: bigint,
  evidenceHash: string,
) {
  const seen = await seenNow(registry, lotId);
  return await registry.attestSeen(lotId, attestedClass, expiresAt, evidenceHash, seen);
}
