// The program as a child of rackbond.mjs or of `rackbond trial`. It stops when that process is killed, so that no service
// stays behind.

const stop = () => process.kill(process.pid, "SIGTERM");
if (process.send !== undefined && !process.connected) stop();
process.once("disconnect", stop);
process.channel?.unref();

await import("./program.ts");
