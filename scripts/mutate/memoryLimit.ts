// Ends a worker whose memory grows without end. The simulated chain records every step of a call, so a fault that makes
// a loop endless would fill the machine's memory before its test runs out of time.
const MAX_BYTES = 6e9;

// The chain computes in a thread of its own, for which an ordinary exit would wait.
setInterval(() => process.memoryUsage.rss() > MAX_BYTES && process.kill(process.pid, "SIGKILL"), 500).unref();
