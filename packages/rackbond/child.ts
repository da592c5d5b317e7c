// The program as a child of rackbond.mjs. It stops when that process is killed, so that no service stays behind.

const stop = () => process.kill(process.pid, "SIGTERM");
// `rackbond trial` starts its services through this file too. They have no channel, and so have not lost one.
if (process.send !== undefined && !process.connected) stop();
process.once("disconnect", stop);
process.channel?.unref();

await import("./program.ts");
