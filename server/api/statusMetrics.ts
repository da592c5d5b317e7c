import { Gauge, type Registry } from "prom-client";

import type { PeerStatus } from "../schemas/status.ts";

// The metrics of a gas key and of an oracle's peers. What is not known has no series.

export interface GasFigures {
  readonly address: string;
  /** In the chain's coins, such as ether. */
  readonly balance: number;
  readonly hourCount: number;
}

export function gasFiguresOf(runway?: { address: string; balanceWei: bigint; hourCount: number }) {
  return runway && { address: runway.address, balance: Number(runway.balanceWei) / 1e18, hourCount: runway.hourCount };
}

export function gasMetrics(registry: Registry, read: () => GasFigures | undefined): void {
  const gauge = (name: string, help: string, field: "balance" | "hourCount") =>
    new Gauge({
      name,
      help,
      labelNames: ["address"],
      registers: [registry],
      collect() {
        this.reset();
        const figures = read();
        if (figures !== undefined) this.set({ address: figures.address }, figures[field]);
      },
    });
  gauge("rackbond_gas_balance", "balance of the gas key, in the chain's coins; up to an hour old", "balance");
  gauge("rackbond_gas_hours", "estimated hours for which the gas key can pay, at most 8760", "hourCount");
}

export function peerMetrics(registry: Registry, read: () => readonly PeerStatus[]): void {
  new Gauge({
    name: "rackbond_peer_reached",
    help: "1 if another signer answered the last authenticated request, otherwise 0",
    labelNames: ["signer"],
    registers: [registry],
    collect() {
      this.reset();
      for (const { signer, state } of read())
        if (state !== "unknown") this.set({ signer }, Number(state === "reached"));
    },
  });
}
