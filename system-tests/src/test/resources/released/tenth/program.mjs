// A program for version 0.10.0.
import assert from "node:assert/strict";
import { escapeName, Lockstep } from "lockstep-client";

const prefix = process.argv[2];
const client = new Lockstep({ owner: "program", timeoutMs: 60_000 });

const orders = prefix + "orders";
const ids = client.idGenerator(orders, { blockSize: 10 });
for (let wanted = 1n; wanted <= 25n; wanted++) {
  assert.equal(await ids.next(), wanted);
}
const sequence = await (await client.request("GET", "/v1/ids/" + escapeName(orders))).json();
assert.equal(sequence.state, "active");

await client.shutdown();
console.log("done");
