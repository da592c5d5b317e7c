import { messageOf } from "../server/base/failure.ts";
import { hardhatNetwork } from "./hardhat.ts";

// The process of the local chain where there is no anvil. Its arguments are the port, the chain's id and the host.

const [port, chainId] = process.argv.slice(2).map(Number);
try {
  // Its clock begins before the main job's.
  const network = await hardhatNetwork({ chainId, initialDate: "2025-12-29T00:00:00Z" });
  const server = await network.createServer("default", process.argv[4] ?? "127.0.0.1", port);
  await server.listen();
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}
