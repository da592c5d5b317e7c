import { VoidSigner, ZeroAddress } from "ethers";

import { LotFeed__factory } from "../../types/factories/telemetry/LotFeed__factory.ts";
import { FigureFeed__factory } from "../../types/factories/valuation/FigureFeed__factory.ts";
import type { FigureFeedPlace } from "../protocol/deployment.ts";
import { FEED_FIGURES } from "../protocol/telemetry/feed.ts";
import type { Builder } from "./builder.ts";

// The telemetry feed and its adapters. They have no role, so any account can deploy them at any time.

const NOBODY = new VoidSigner(ZeroAddress);

export type Adapter = Omit<FigureFeedPlace, "address">;

export function placeFeed(builder: Builder, telemetry: string): Promise<string> {
  return builder.place("lotFeed", new LotFeed__factory(NOBODY).getDeployTransaction(telemetry));
}

/** The name of an adapter's step. Adapters of the same name give the same answers. */
export function adapterName({ lotId, figure, minHourCount }: Adapter): string {
  return `adapter of lot ${lotId}: ${figure}, ${minHourCount} hours`;
}

export function placeAdapter(builder: Builder, lotFeed: string, adapter: Adapter): Promise<string> {
  const { lotId, figure, minHourCount } = adapter;
  return builder.place(
    adapterName(adapter),
    new FigureFeed__factory(NOBODY).getDeployTransaction(lotFeed, lotId, FEED_FIGURES.indexOf(figure), minHourCount),
  );
}
