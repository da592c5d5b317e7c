import { expect } from "chai";

/** Unlike `closeTo`, this takes fractions under `npx hardhat test` too. */
export function expectNear(actual: number | null | undefined, expected: number, delta: number, name?: string): void {
  expect(actual, name).to.be.within(expected - delta, expected + delta);
}
