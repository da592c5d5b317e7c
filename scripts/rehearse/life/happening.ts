/** An event of the facility, the lease or the market. */
export interface Happening {
  readonly name: string;
  readonly at: bigint;
  readonly args: Readonly<Record<string, bigint>>;
  /** Whether the keeper started this auction. */
  readonly isKeepers: boolean;
}
