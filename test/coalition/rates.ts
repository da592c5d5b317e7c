import { encodeBytes32String, toUtf8Bytes, hexlify, ZeroAddress } from "ethers";
import { DAY } from "../contracts/capitalStage.ts";
import type { System } from "./system.ts";

// The rates of a stage whose token is a euro. It starts at one dollar, so that all sums of the stage stay as they are.

export const INDEX_ID = encodeBytes32String("EURIBOR");

export async function openRates({ ethers, facilities, asset, clock }: System) {
  const currencies = await ethers.getContractAt("Currencies", await facilities.currencies());
  const referenceRates = await ethers.getContractAt("ReferenceRates", await facilities.referenceRates());
  const feed = await ethers.deployContract("MockFeed", [2, 100]);
  await currencies.list(await ethers.deployContract("MockCoin", [6]), hexlify(toUtf8Bytes("USD")), ZeroAddress, 0, 0);
  await currencies.list(asset, hexlify(toUtf8Bytes("EUR")), feed, 4 * DAY, 300);
  await referenceRates.publish(INDEX_ID, 300_000);
  await clock.pass(1);
  return { currencies, referenceRates, feed };
}
