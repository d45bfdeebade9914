import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Credentials } from "../src/credentials.js";
import { readSettings, SYSTEM } from "../src/settings.js";
import { connect } from "./support.js";

test("endpoints in other spellings give the same URLs", () => {
  const settings = readSettings({
    endpoints: "\ufeff a:1 , HTTPS://b/,[::1]:2,\r\n",
    certificates: "",
    token: "",
    tokenFile: "",
  });
  assert.equal(settings.endpoints.join(" "), "http://a:1/ https://b/ http://[::1]:2/");
});

test("a token means HTTPS for an endpoint without a scheme, except at loopback", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "lockstep"));
  t.after(() => rmSync(folder, { recursive: true }));
  const tokenFile = join(folder, "token");
  writeFileSync(tokenFile, "secret");
  const protocols = {
    "https:": [
      "a:1",
      "10.0.0.1:1",
      "[1::1]:1",
      "localhost.example:1",
      "127.0.0.1.example:1",
      "0.0.0.0:1",
    ],
    "http:": [
      "LocalHost:1",
      "127.0.0.1:1",
      "127.8.9.255:1",
      "[::1]:1",
      "[0:0:0:0:0:0:0:1]:1",
      "http://a:1",
    ],
  };
  for (const [protocol, endpoints] of Object.entries(protocols)) {
    for (const source of [{ token: "secret" }, { tokenFile }]) {
      for (const url of readSettings({ endpoints, certificates: "", ...source }).endpoints) {
        assert.equal(url.protocol, protocol, url.host);
      }
    }
  }
});

test("HTTPS at a plain port says to write http://", async (t) => {
  const hourMs = 3_600_000;
  let attempts = 0;
  const server = createServer().on("connection", () => attempts++);
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  const options = {
    endpoints: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    timeoutMs: hourMs,
    [SYSTEM]: { now: () => (attempts < 2 ? 0 : hourMs) }, // The second attempt is the last.
  };
  const [{ kv }] = connect(t, options);
  await assert.rejects(kv.get("a"), /write the endpoint with http:/);
});

test("an invalid endpoint is refused without its password", () => {
  for (const endpoints of [",", "a:0", "a:70000", "ftp://a:1", "a:1/v1", "me:secret@a:1"]) {
    assert.throws(() => readSettings({ endpoints }), /LOCKSTEP_ENDPOINTS(?!.*secret)/);
  }
});

test("a token file is read in each format, and survives an empty one", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "lockstep"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "token");
  for (const content of ["\ufeffab\r\n", '{"token":"ab"}']) {
    writeFileSync(file, content);
    const credentials = new Credentials(undefined, file);
    writeFileSync(file, "");
    assert.throws(() => credentials.read(), /Give only the auth token/);
    assert.equal(credentials.token, "ab");
  }
});

test("a token file in UTF-16 is refused by name", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "lockstep"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "token");
  for (const content of ["\ufeffab", "ab"]) {
    writeFileSync(file, content, "utf16le");
    assert.throws(() => new Credentials(undefined, file), /token is not text in UTF-8\. Save it/);
  }
});

test("an onWarning that throws or rejects gives a warning of the process", async () => {
  const callbacks: (() => unknown)[] = [
    () => assert.fail("own"),
    () => Promise.reject(new Error("own")),
  ];
  for (const onWarning of callbacks) {
    readSettings({ certificates: "", onWarning }).warn("Text.");
    const warning = await new Promise<Error>((resolve) => process.once("warning", resolve));
    assert.match(String(warning), /Text\. onWarning has failed: .*own/);
  }
});
