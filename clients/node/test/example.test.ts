import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { GRANTED, mockEndpoint } from "./support.js";

test("the stopping server ends an open request, and serves no further one", async (t) => {
  let writes = 0;
  const endpoint = await mockEndpoint(t, ({ method }, response) => {
    if (method === "PUT") writes++;
    response.end(GRANTED);
  });
  const options = { cwd: __dirname, env: { LOCKSTEP_ENDPOINTS: endpoint } };
  const server = spawn(process.execPath, ["../../examples/server.mjs"], options);
  t.after(() => server.kill("SIGKILL"));
  const exit = once(server, "exit");
  const output = async () => String(await Promise.race([once(server.stdout, "data"), exit]));
  const socket = connect(Number((await output()).split(":")[1]), "127.0.0.1");
  const head = "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n";
  socket.write(`${head}Expect: 100-continue\r\n\r\n`);
  await once(socket, "readable");

  server.kill();
  assert.equal(await output(), "stopping\n");
  socket.write(`x${head}\r\ny`);

  assert.match(await text(socket), /200 OK\r\nConnection: close/);
  assert.deepEqual([await exit, writes], [[0, null], 1]);
});
