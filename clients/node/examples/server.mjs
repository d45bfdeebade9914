// Serves HTTP only while it holds a lock, and keeps the lock until its last request has ended.
/* global AbortController, console, process */
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { Lockstep } from "lockstep-client";

const client = new Lockstep();
const stop = new AbortController();
for (const name of ["SIGINT", "SIGTERM"]) process.once(name, () => stop.abort());

try {
  await client.withLock("server", { ttlMs: 10_000, signal: stop.signal }, serve);
} catch (error) {
  // A signal cancels the wait of a standby, or the work. Doubt and loss are failures.
  if (error.code !== "cancelled" && error !== stop.signal.reason) {
    console.error(error.message);
    process.exitCode = 1;
  }
}

async function serve(grant) {
  const server = createServer(async (request, response) => {
    try {
      grant.signal.throwIfAborted(); // An open connection can still bring a new request.
      await client.kv.put("server/last", await buffer(request), { ifHeld: grant });
    } catch (error) {
      console.error(error.message);
      response.statusCode = 503;
    }
    if (grant.signal.aborted) response.setHeader("Connection", "close");
    response.end();
  });
  grant.lost.addEventListener("abort", () => server.closeAllConnections());
  await once(server.listen(process.env.PORT ?? 0, "127.0.0.1"), "listening");
  console.log(`listening on 127.0.0.1:${server.address().port}`);

  if (!grant.signal.aborted) await once(grant.signal, "abort"); // a signal, or doubt
  console.log("stopping");
  await once(server.close(), "close");
  grant.signal.throwIfAborted();
}
