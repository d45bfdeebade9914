// Computes the figures of the charts from the page /metrics.

const REQUESTS = /^lockstep_http_requests_seconds_bucket\{(.*)\} (\S+)$/gm;

/** Requests that watch the node, such as those of this page. */
const MONITORING = /^GET \/(metrics|livez|readyz|health|docs|v1\/auth|v1\/cluster|v1\/findings)?$/;

/** Requests whose duration depends on other clients or on the size of the state. */
const WAITING = /:acquire|:campaign|:claim|\?ticket|\?since|watch|latches|backup|stream/;

/** Sums the counters of all routes. `buckets` maps a duration to the requests that took at most as long. */
export function parseRequests(page) {
  const totals = { requests: 0, failed: 0, buckets: new Map() };
  for (const [, labels, text] of page.matchAll(REQUESTS)) {
    const [route, status, bound] = ["route", "status", "le"].map((name) => labels.match(`\\b${name}="([^"]*)"`)[1]);
    const seconds = bound === "+Inf" ? Infinity : Number(bound);
    if (MONITORING.test(route)) {
      continue;
    }
    if (seconds === Infinity) {
      totals.requests += Number(text);
      totals.failed += Number(status) >= 500 ? Number(text) : 0;
    }
    if (!WAITING.test(route)) {
      totals.buckets.set(seconds, (totals.buckets.get(seconds) ?? 0) + Number(text));
    }
  }
  return totals;
}

/** A quantile in milliseconds of the requests between two totals, as Prometheus estimates it; null without any. */
export function quantile(share, before, after) {
  const within = (bound) => (after.buckets.get(bound) ?? 0) - (before.buckets.get(bound) ?? 0);
  const rank = share * within(Infinity);
  if (rank <= 0) {
    return null;
  }
  const bounds = [0, ...after.buckets.keys()].sort((a, b) => a - b);
  const index = bounds.findIndex((bound) => within(bound) >= rank);
  const [low, high] = [bounds[index - 1], bounds[index]];
  const part = high === Infinity ? 0 : ((high - low) * (rank - within(low))) / (within(high) - within(low));
  return 1000 * (low + part);
}
