import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import type { TestContext } from "node:test";
import { Lockstep, type ClientOptions } from "../src/index.js";

export const endpoints = process.env.LOCKSTEP_TEST_ENDPOINT ?? "";
export const onNode = { skip: !endpoints && "needs a node in LOCKSTEP_TEST_ENDPOINT" };
export const noWork = () => "done";
export const GRANTED =
  '{"lease":"l","revision":1,"ttl_ms":9e4,"expires_in_ms":9e4,"renew_after_ms":3e4}';

/** Returns a client and a new name. */
export function connect(t: TestContext, options: ClientOptions = {}): [Lockstep, string] {
  const client = new Lockstep({
    endpoints,
    certificates: "",
    token: "",
    tokenFile: "",
    ...options,
  });
  t.after(() => client.close());
  return [client, randomUUID()];
}

export async function mock(t: TestContext, handler: RequestListener): Promise<Lockstep> {
  return connect(t, { endpoints: await mockEndpoint(t, handler) })[0];
}

export async function mockEndpoint(t: TestContext, handler: RequestListener): Promise<string> {
  const server = createServer((request, response) => {
    handler(request, response.setHeader("lockstep-node", "mock"));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
