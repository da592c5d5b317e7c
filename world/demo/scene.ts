import type { JsonRpcProvider, Wallet } from "ethers";

import type { DemoNote } from "../../server/schemas/demo.ts";
import type { Contracts } from "../../server/protocol/contracts.ts";
import type { Addresses, Deployment } from "../../server/protocol/deployment.ts";
import type { Cast } from "../cast.ts";
import type { GpuModel } from "../catalogue.ts";
import type { PartiesApi } from "./api.ts";

/** What the simulated parties of the demo work with. */
export interface Scene {
  readonly seed: string;
  readonly startAt: number;
  readonly cast: Cast;
  readonly addresses: Addresses;
  /** The one that the program serves. */
  readonly deployment: Deployment;
  /** False on an older deployment, where the parties only serve what runs. */
  readonly takesNewBusiness: boolean;
  readonly provider: JsonRpcProvider;
  /** The model of all GPUs that the demo adds. */
  readonly model: GpuModel;
  readonly facilities: { readonly performing: string; readonly raising: string; readonly funding: string };
  readonly api: PartiesApi;
  /** The contracts, with a party's key. */
  readonly as: (wallet: Wallet) => Contracts;
  /** Lets the API see the newest block. */
  readonly follow: () => Promise<void>;
  /** Tells visitors what a party did. */
  note(note: Pick<DemoNote, "kind"> & { lotId: bigint; assets?: bigint; code?: string }): Promise<void>;
}
