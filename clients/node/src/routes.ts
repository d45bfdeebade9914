import { isIP } from "node:net";
import type { Settings } from "./settings.js";
import { sleep, type Waiting } from "./signals.js";

const ADDRESS_AGE_MAX_MS = 10_000;

interface Endpoint {
  url: URL;
  addresses: string[];
  lookedUpAt: number;
  lookUp?: Promise<void>;
}

/** An endpoint with one of its addresses, or with none before the look-up. */
export interface Route {
  endpoint: Endpoint;
  address?: string;
}

/** The ring of all addresses. Calls stay with one until it fails. */
export class Routes {
  current: Route;
  /** The route that responded last and so has an open connection. A failed renewal clears it. */
  renewalRoute: Route | undefined;
  readonly #endpoints: Endpoint[];

  constructor(private readonly settings: Settings) {
    this.#endpoints = settings.endpoints.map((url) => {
      const host = url.hostname.replace(/[[\]]/g, "");
      return isIP(host)
        ? { url, addresses: [host], lookedUpAt: Infinity }
        : { url, addresses: [], lookedUpAt: -Infinity };
    });
    this.current = this.#at(0);
  }

  get count(): number {
    return this.#endpoints.reduce((sum, { addresses }) => sum + (addresses.length || 1), 0);
  }

  /** Gives the route an address. It waits for a look-up only if it has never had one. */
  async resolve(route: Route, limitMs: number, waiting: Waiting): Promise<Route> {
    // Look up every endpoint now, because DNS may be down when a failover needs one.
    for (const endpoint of this.#endpoints) this.#refresh(endpoint, ADDRESS_AGE_MAX_MS);
    if (!addressOf(route)) {
      this.#refresh(route.endpoint, 0);
      await sleep(limitMs, waiting, route.endpoint.lookUp);
    }
    if (!addressOf(route)) throw new Error("the look-up gave no address");
    return { ...route, address: addressOf(route) };
  }

  /** Returns the next route. All calls move to it, unless they have already left this one. */
  failOver(failed: Route): Route {
    const { endpoint } = failed;
    this.#refresh(endpoint, 1000);
    const address = endpoint.addresses.find((_, i, all) => i > 0 && all[i - 1] === failed.address);
    const next = address ? { endpoint, address } : this.#at(this.#endpoints.indexOf(endpoint) + 1);
    if (isSame(this.current, failed)) this.current = next;
    return next;
  }

  /** The other routes that have an address. */
  except(one: Route): Route[] {
    return this.#endpoints
      .flatMap((endpoint) => endpoint.addresses.map((address) => ({ endpoint, address })))
      .filter((other) => !isSame(one, other));
  }

  clearRenewalRoute(failed: Route): void {
    if (this.renewalRoute && isSame(this.renewalRoute, failed)) this.renewalRoute = undefined;
  }

  #at(index: number): Route {
    return { endpoint: this.#endpoints[index % this.#endpoints.length] as Endpoint };
  }

  #refresh(endpoint: Endpoint, maxAgeMs: number): void {
    if (this.settings.now() - endpoint.lookedUpAt >= maxAgeMs)
      endpoint.lookUp ??= this.#lookUp(endpoint);
  }

  async #lookUp(endpoint: Endpoint): Promise<void> {
    const found = await this.settings.lookUp(endpoint.url.hostname).catch(() => endpoint.addresses);
    // DNS may rotate its answers. A stable order lets a failover reach every address.
    const kept = endpoint.addresses.filter((address) => found.includes(address));
    endpoint.addresses = [...new Set([...kept, ...found])];
    endpoint.lookedUpAt = this.settings.now();
    endpoint.lookUp = undefined;
  }
}

function isSame(one: Route, other: Route): boolean {
  return one.endpoint === other.endpoint && addressOf(one) === addressOf(other);
}

function addressOf({ endpoint, address }: Route): string | undefined {
  return endpoint.addresses.find((known) => known === address) ?? endpoint.addresses[0];
}

/** Returns the host name, unless the endpoint is an address. */
export function nameOf({ endpoint }: Route): string | undefined {
  return endpoint.lookedUpAt === Infinity ? undefined : endpoint.url.hostname;
}

export function describeRoute(route: Route): string {
  return route.endpoint.url.origin + (nameOf(route) && route.address ? ` at ${route.address}` : "");
}
