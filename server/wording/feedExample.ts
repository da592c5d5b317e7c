/** The Solidity with which the portal shows how to read a lot from the feed. Its checks are those of the README. */
export function feedExample(feed: string, lotId: string): string {
  return [
    'import {ILotFeed} from "rackbond-contracts/contracts/telemetry/ILotFeed.sol";',
    "",
    `ILotFeed.Day memory day = ILotFeed(${feed}).latest(${lotId});`,
    "bool isKnown = block.timestamp <= day.updatedAt + 52 hours && day.observedHourCount == 24;",
    "bool isBusy = isKnown && day.availabilityBps >= 9500 && day.smActiveBps >= 2500;",
    "bool isEfficient = isBusy && day.activeGpuHoursPerMWh >= 400;",
  ].join("\n");
}
