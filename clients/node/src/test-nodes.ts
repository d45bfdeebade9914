const ENDPOINTS = "LOCKSTEP_ENDPOINTS";
const CREDENTIALS = ["LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN", "LOCKSTEP_AUTH_TOKEN_FILE"];
/** Lists the running nodes, so that the kit of a child process accepts them. */
const TEST_NODES = "_LOCKSTEP_TEST_NODES";

type Variables = Record<string, string | undefined>;

/** The state is global, because a test can load a module again. */
function shared<T>(name: string, initial: T): T {
  return ((globalThis as Record<symbol, T | undefined>)[Symbol.for(name)] ??= initial);
}

/** The endpoints of the test kit's nodes, the latest last. */
export const testNodes = shared<string[]>("lockstep.testNodes", []);

const kit = shared<{
  /** The value that the kit has given LOCKSTEP_ENDPOINTS. */
  variable?: string;
  /** The endpoints of the nodes that have ended. A test may restore one from its own copy. */
  ended: Set<string>;
  /** The values to restore after the last node. */
  replaced?: Variables;
}>("lockstep.testVariables", { ended: new Set() });

/** A test could pass the value to a client. While a node runs, the variable belongs to the tests. */
export function refuseOtherCluster(environment: Variables): void {
  const value = environment[ENDPOINTS]?.trim();
  if (!value || testNodes.length > 0 || kit.ended.has(value)) return;
  if (environment[TEST_NODES]?.split(" ").includes(value)) return;
  throw new Error(
    `${ENDPOINTS} was set before the test kit began, so a test could change that cluster. ` +
      `Run the tests without it, as in: env -u ${ENDPOINTS} npm test`,
  );
}

/** Makes a node the target of clients and child processes. Returns the function that ends that. */
export function addTestNode(endpoint: string, shell: Variables): () => void {
  if (testNodes.length === 0) {
    // A test node would refuse the shell's credentials.
    const hidden = CREDENTIALS.filter((name) => shell[name] && process.env[name] === shell[name]);
    const names = [ENDPOINTS, TEST_NODES, ...hidden];
    kit.replaced = Object.fromEntries(names.map((name) => [name, process.env[name]]));
    for (const name of names) setVariable(name, undefined);
  }
  const isFree = !isSetByTest();
  testNodes.push(endpoint);
  setVariable(TEST_NODES, testNodes.join(" "));
  if (isFree) setVariable(ENDPOINTS, (kit.variable = endpoint));
  return () => removeTestNode(endpoint);
}

function removeTestNode(endpoint: string): void {
  if (!testNodes.includes(endpoint)) return;
  testNodes.splice(testNodes.indexOf(endpoint), 1);
  kit.ended.add(endpoint);
  setVariable(TEST_NODES, testNodes.join(" ") || undefined);
  if (process.env[ENDPOINTS] === kit.variable)
    setVariable(ENDPOINTS, (kit.variable = testNodes.at(-1)));
  if (testNodes.length > 0) return;
  for (const [name, value] of Object.entries(kit.replaced ?? {}))
    if (process.env[name] === undefined) setVariable(name, value);
  kit.replaced = undefined;
}

/** Returns whether a test has set LOCKSTEP_ENDPOINTS since its node began. */
export function isSetByTest(): boolean {
  const value = process.env[ENDPOINTS];
  if (testNodes.length === 0 || !value?.trim() || value === kit.variable) return false;
  return testNodes.includes(value) || !kit.ended.has(value);
}

/** A client of another cluster still gets the credentials that the kit hides. */
export function hiddenCredential(name: string, endpoints: string): string | undefined {
  if (name in process.env || testNodes.includes(endpoints)) return undefined;
  const value = kit.replaced?.[name]?.trim();
  return value === "" ? undefined : value;
}

function setVariable(name: string, value: string | undefined): void {
  if (value === undefined) Reflect.deleteProperty(process.env, name);
  else process.env[name] = value;
}
