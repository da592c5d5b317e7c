import { connect, type Socket } from "node:net";

/**
 * Sends GET requests on one connection, and reads no more than the start of the first answer. `from` is the client's
 * address for a server that trusts a proxy.
 */
export function askWithoutReading(url: string, paths: readonly string[], from: string) {
  const socket: Socket = connect(Number(new URL(url).port), "127.0.0.1").on("error", () => undefined);
  socket.write(paths.map((path) => `GET ${path} HTTP/1.1\r\nhost: x\r\nx-forwarded-for: ${from}\r\n\r\n`).join(""));
  const status = new Promise<number | "closed">((resolve) => {
    socket.once("close", () => resolve("closed"));
    socket.once("readable", () => resolve(Number(String(socket.read(12)).split(" ")[1]) || "closed"));
  });
  return { socket, status };
}
