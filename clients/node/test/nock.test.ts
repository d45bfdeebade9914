import assert from "node:assert/strict";
import { test } from "node:test";
import nock from "nock";
import { connect, GRANTED, mockEndpoint, noWork } from "./support.js";

test("calls pass while nock is active, and nock can answer them", async (t) => {
  const endpoints = await mockEndpoint(t, (_, response) => response.end(GRANTED));
  const [client] = connect(t, { endpoints });
  assert.ok(nock.isActive());
  assert.equal(await client.withLock("a", { waitMs: 0 }, noWork), "done");

  nock(`http://${endpoints}`)
    .post(/acquire/)
    .reply(423, { code: "lock-held", outcome: "not_applied" });
  await assert.rejects(client.withLock("a", { waitMs: 0 }, noWork), { code: "lock-held" });
});
