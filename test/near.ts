import { expect } from "chai";

/** Chai's `closeTo` takes only integers once any test of the process has loaded Hardhat's matchers. */
export function expectNear(actual: number | null | undefined, expected: number, delta: number, name?: string): void {
  expect(actual, name).to.be.within(expected - delta, expected + delta);
}
