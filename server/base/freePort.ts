import { randomInt } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

/** Kubernetes gives out ports from 30,000 on, and operating systems from 32,768 on. */
const [FIRST_PORT, PORT_COUNT] = [20_000, 10_000];
/** A program that starts its database again and again must not run out of sockets, so older reservations lapse. */
const MAX_RESERVED_COUNT = 256;

const reservations: Socket[] = [];
let place = randomInt(PORT_COUNT);

/**
 * Reserves a free TCP port on loopback, for a program that cannot take port 0. The reservation is a UDP socket with the
 * same number: only one process can bind it, it leaves the TCP port free, and it ends with this process. So no other
 * caller on this machine gets the port while its program starts or restarts.
 */
export async function freePort(): Promise<number> {
  for (let tryCount = 1; ; tryCount++) {
    const port = FIRST_PORT + (place++ % PORT_COUNT);
    try {
      await reserveOrThrow(port, "127.0.0.1");
      return port;
    } catch (error) {
      if (tryCount === PORT_COUNT) throw error;
    }
  }
}

/** Reserves this port as `freePort` does. Returns false if it is taken. */
export function reserve(port: number, host: string): Promise<boolean> {
  return reserveOrThrow(port, host).then(
    () => true,
    () => false,
  );
}

/** Whether a server can listen at this address now. */
export function isFree(port: number, host = "127.0.0.1"): Promise<boolean> {
  return listenOnce(port, host).then(
    () => true,
    () => false,
  );
}

async function reserveOrThrow(port: number, host: string): Promise<void> {
  const reservation = createSocket("udp4").unref();
  try {
    await new Promise<void>((resolve, reject) => reservation.on("error", reject).bind(port, host, resolve));
    await listenOnce(port, host);
  } catch (error) {
    reservation.close();
    throw error;
  }
  if (reservations.push(reservation) > MAX_RESERVED_COUNT) reservations.shift()!.close();
}

/** Listens at this address for a moment. Throws the system's error if that is not possible. */
export async function listenOnce(port: number, host: string): Promise<void> {
  const probe = createServer((socket) => socket.destroy()).listen(port, host);
  await once(probe, "listening");
  await once(probe.close(), "close");
}
