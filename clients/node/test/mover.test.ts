import assert from "node:assert/strict";
import { test } from "node:test";
import { readSettings } from "../src/settings.js";
import { Transport } from "../src/transport.js";

function isMovable(keepOrder: string, endpoints = "127.0.0.1:1,127.0.0.1:2"): boolean {
  process.env.LOCKSTEP_KEEP_ORDER = keepOrder;
  return new Transport(readSettings({ endpoints })).mover.isMovable;
}

void test("a client is movable unless it keeps the order or has one address", () => {
  assert.equal(isMovable(""), true);
  assert.equal(isMovable(" True\r\n"), false);
  assert.equal(isMovable("false", "127.0.0.1:1"), false);
  assert.throws(() => isMovable("never"), /LOCKSTEP_KEEP_ORDER/);
});
