import assert from "node:assert/strict";
import { test } from "node:test";
import { withSuspensions } from "../src/clock.js";

test("a suspension counts, and a step of the wall clock only without a boot clock", () => {
  let [monotonic, wall, boot] = [0, 0, 0];
  const clocks = [() => boot, undefined].map((own) =>
    withSuspensions(
      () => monotonic,
      () => wall,
      own,
    ),
  );
  const at = (...times: [number, number, number]) => {
    [monotonic, wall, boot] = times;
    return clocks.map((now) => now());
  };
  assert.deepEqual(at(100, 600, 600), [600, 600]);
  assert.deepEqual(at(200, 0, 700), [700, 700]);
  assert.deepEqual(at(200, 5000, 700), [700, 5700]);
});
