import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { test } from "node:test";
import { mock } from "./support.js";

const TIMES = '"ttl_ms":9e5,"expires_in_ms":9e5,"renew_after_ms":0';

for (const report of [
  ',"lost":[],"grants_held":0',
  ',"lost":[],"lost_incomplete":true,"grants_held":1',
  ",no JSON",
]) {
  test(`the bulk result {${report}} confirms no grant`, { timeout: 60_000 }, async (t) => {
    let sawBulk = false;
    const client = await mock(t, ({ url }, response) => {
      if (url === "/v1/leases:renew") {
        sawBulk = true;
        response.end(`{"results":[{${TIMES + report}},{${TIMES + report}}]}`);
      } else if (sawBulk) {
        response.writeHead(409).end('{"code":"not-holder"}');
      } else {
        response.end(`{"lease":"l",${TIMES}}`);
      }
    });
    const context = new AsyncLocalStorage<string>();
    const seen: Record<string, unknown> = {};
    const hold = (name: string) =>
      client.withLock(name, async ({ signal }) => {
        seen[name] = await new Promise((done) => (signal.onabort = () => done(context.getStore())));
      });
    await Promise.all(
      ["a", "b"].map((name) =>
        assert.rejects(context.run(name, hold, name), { code: "grant-lost" }),
      ),
    );
    assert.deepEqual(seen, { a: "a", b: "b" }, "each listener runs in the context of its grant");
  });
}
