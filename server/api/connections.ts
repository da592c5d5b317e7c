import type { Socket } from "node:net";

import { clientOf, type Api } from "./http.ts";

/**
 * Bounds a server's connections. Beyond the limit, the address with the most loses its newest, so none can take all. A
 * proxy's connection counts for the client of its last request.
 */
export function limitConnections(app: Api, maxCount: number): void {
  const addresses = new Map<Socket, string>();
  const byAddress = new Map<string, Set<Socket>>();

  const forget = (socket: Socket) => {
    const address = addresses.get(socket);
    if (address === undefined) return false;
    const sockets = byAddress.get(address)!;
    sockets.delete(socket);
    if (sockets.size === 0) byAddress.delete(address);
    return addresses.delete(socket);
  };

  const count = (socket: Socket, address: string) => {
    const sockets = (byAddress.get(address) ?? new Set<Socket>()).add(socket);
    byAddress.set(address, sockets);
    addresses.set(socket, address);
    return sockets;
  };

  app.server.on("connection", (socket) => {
    let most = count(socket, clientOf({ ip: socket.remoteAddress }));
    socket.once("close", () => forget(socket));
    if (addresses.size <= maxCount) return;
    for (const sockets of byAddress.values()) if (sockets.size > most.size) most = sockets;
    forget([...most].at(-1)!.destroy());
  });

  app.addHook("onRequest", (request, _reply, next) => {
    if (forget(request.socket)) count(request.socket, clientOf(request));
    next();
  });
}
