/** An event of the facility, the lease, the market or its price. */
export interface Happening {
  readonly name: string;
  readonly at: bigint;
  readonly args: Readonly<Record<string, bigint>>;
  /** Whether the keeper started this auction. */
  readonly isKeepers: boolean;
  /** The party whose position in the market it concerns. */
  readonly party: string | undefined;
}
