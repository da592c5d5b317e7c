import type { ContractTransactionResponse, LogDescription } from "ethers";
import { placeOf } from "../chain/contracts.ts";
import type { Game } from "../game.ts";
import { checkOpen, checkPrice } from "./rules.ts";

/** Writes the market's events of a transaction into the ledger, and returns them. */
export async function noted(game: Game, sent: Promise<ContractTransactionResponse>): Promise<LogDescription[]> {
  const { compute } = game.stage;
  const { logs } = (await (await sent).wait())!;
  const own = logs.filter(({ address }) => address === placeOf(compute).toLowerCase());
  const events = own.map((log) => compute.interface.parseLog(log)!);
  for (const event of events) game.books.ledger.note(event);
  return events;
}

/** Sends a transaction to the market, writes its events into the ledger, and checks everybody's money and each sale. */
export async function send(game: Game, act: () => Promise<ContractTransactionResponse>): Promise<void> {
  const { ledger } = game.books;
  for (const { name, args } of await game.compare(() => noted(game, act()))) {
    if (!["HoursBought", "BidPlaced", "AuctionCleared"].includes(name)) continue;
    const series = ledger.series.find(({ id }) => id === args["seriesId"])!;
    const rightId = name === "HoursBought" ? (args["rightId"] as bigint) : series.id;
    if (name !== "AuctionCleared") await checkOpen(game.stage, ledger, series, rightId);
    if (name !== "BidPlaced" && args["gpuCount"] !== 0n) await checkPrice(game.stage, series, rightId);
  }
}
