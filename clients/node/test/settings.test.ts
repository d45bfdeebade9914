import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Credentials } from "../src/credentials.js";
import { readSettings } from "../src/settings.js";

test("endpoints in other spellings give the same URLs", () => {
  const settings = readSettings({
    endpoints: "\ufeff a:1 , HTTPS://b/,[::1]:2,\r\n",
    certificates: "",
  });
  assert.equal(settings.endpoints.join(" "), "http://a:1/ https://b/ http://[::1]:2/");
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
  for (const content of ["\ufeffab\r\n", Buffer.from("\ufeffab", "utf16le"), '{"token":"ab"}']) {
    writeFileSync(file, content);
    const credentials = new Credentials(undefined, file);
    writeFileSync(file, "");
    assert.throws(() => credentials.read(), /Give only the token/);
    assert.equal(credentials.token, "ab");
  }
});

test("an onWarning that throws or rejects gives a warning of the process", async () => {
  const callbacks: (() => unknown)[] = [
    () => assert.fail("own"),
    () => Promise.reject(new Error("own")),
  ];
  for (const onWarning of callbacks) {
    readSettings({ certificates: "", onWarning }).warn("Text.");
    assert.match(String(await once(process, "warning")), /Text\. onWarning has failed: .*own/);
  }
});
