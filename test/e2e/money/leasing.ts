import { USD, type Cases, type Parties } from "./parties.ts";

/** A lease whose lessee has given notice, and owes a fee of 2,000. */
export async function oweFee({ openLease, act }: Parties) {
  const opened = await openLease();
  await act(opened.lessee, "lease terminate", { lease: opened.lease });
  return opened;
}

/** An operator for which 2,000 wait in the lease contract. */
export async function earnFee(parties: Parties) {
  const { operator, lessee, lease } = await oweFee(parties);
  await parties.act(lessee, "lease pay", { lease });
  return operator;
}

/** A lease whose lessee has paid 50,000 for the lot. */
export async function buyLeasedLot({ openLease, act }: Parties) {
  const opened = await openLease();
  await act(opened.lessee, "lease purchase", { lease: opened.lease });
  return opened;
}

export const LEASING = {
  async "lease prepay"({ openLease }) {
    const { lessee, lease } = await openLease();
    return { by: lessee, texts: { lease, amount: "700" }, change: -700n * USD };
  },
  async "lease terminate"({ openLease, contracts }) {
    const { lessee, lease } = await openLease();
    return { by: lessee, texts: { lease }, change: 2_000n * USD, read: () => contracts.leases.arrearsAssets(lease) };
  },
  async "lease pay"(parties) {
    const { lessee, lease } = await oweFee(parties);
    return { by: lessee, texts: { lease }, change: -2_000n * USD };
  },
  "operator collect": async (parties) => ({ by: await earnFee(parties), texts: {}, change: 2_000n * USD }),
  async "lease purchase"({ openLease }) {
    const { lessee, lease } = await openLease();
    return { by: lessee, texts: { lease }, change: -50_000n * USD };
  },
  async "lease hand-over"(parties) {
    const { operator, lease } = await buyLeasedLot(parties);
    const read = () => parties.contracts.leases.collectableAssets(operator, parties.addresses.asset);
    return { by: operator, texts: { lease }, change: 50_000n * USD, read };
  },
} satisfies Cases;
