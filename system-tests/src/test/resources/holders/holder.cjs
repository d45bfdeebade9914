// A holder of FiveClientsIT. Its argument is the folder of the client.
const { once } = require("node:events");
const { setTimeout } = require("node:timers/promises");
const { Lockstep } = require(process.argv[2]);

new Lockstep().withLock("app/job", async (grant) => {
  console.log(`begin node ${grant.token}`);
  await once(grant.signal, "abort");
  await setTimeout(1000);
  console.log(`end node ${grant.token}`);
});
