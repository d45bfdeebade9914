// Keeps the data of the page current. One timer reads the session; each view reads again after it.
import { get, request, url } from "./api.js";
import { useContext, useEffect, useMemo, useState } from "./lib/hooks.js";
import { createContext } from "./lib/preact.js";
import { permissionsOf } from "./permissions.js";

const REFRESH_MILLIS = 2000;

export const Session = createContext();

export const useSession = () => useContext(Session);

/** Reads the user, the node's findings, and the members if the user may see them. */
async function readSession() {
  const [user, found] = await Promise.allSettled([request(url("/v1/auth", { permissions: true, consistency: "stale" })), get("/v1/findings")]);
  const findings = found.value?.findings;
  if (user.reason || found.reason) {
    // A node that serves no data still says why.
    throw Object.assign(user.reason ?? found.reason, { findings });
  }
  const { headers, text } = user.value;
  const has = (code) => findings.some((finding) => finding.code === code);
  const auth = JSON.parse(text);
  const may = permissionsOf(auth);
  const cluster = may.any("cluster", "read") ? await get("/v1/cluster") : undefined;
  return {
    auth,
    may,
    cluster,
    findings,
    hasLeader: !has("no-leader"),
    isCurrent: !has("no-leader") && !has("no-majority") && !has("node-not-ready"),
    node: headers.get("Lockstep-Node"),
    revision: Number(headers.get("Lockstep-Revision")),
    // NaN if no leader has confirmed the state of the node since its start.
    confirmedAt: Date.now() - Number.parseInt(headers.get("Lockstep-Staleness-Ms"), 10),
  };
}

/**
 * Returns the session, which is read every two seconds while the tab is visible. `tick` counts the
 * reads. After a failed read the session has a `problem`, and keeps its last data, except the findings.
 */
export function useLiveSession() {
  const [session, setSession] = useState({ tick: 0 });
  const [round, setRound] = useState(0);
  const refresh = () => setRound((value) => value + 1);
  useEffect(() => {
    let current = true;
    let timer;
    const whenVisible = () => document.hidden || refresh();
    const show = (update) => {
      if (current) {
        setSession((last) => ({ ...update(last), tick: last.tick + 1 }));
        timer = setTimeout(whenVisible, REFRESH_MILLIS);
      }
    };
    readSession().then(
      (next) => show(() => next),
      (problem) => show((last) => ({ ...(problem.status !== 401 && last), problem, hasLeader: false, findings: problem.findings ?? [] })),
    );
    document.addEventListener("visibilitychange", whenVisible);
    return () => {
      current = false;
      clearTimeout(timer);
      document.removeEventListener("visibilitychange", whenVisible);
    };
  }, [round]);
  return { ...session, refresh };
}

/**
 * Returns `{ data, problem }` of `load`, which reads the object that `subject` identifies. Reads it
 * again when `version` changes, by default with each session; never twice at the same time. The
 * last data stays if the node does not answer.
 */
export function useLive(load, subject, version) {
  const { tick } = useSession();
  const [, render] = useState();
  const live = useMemo(() => ({}), subject);
  const wanted = version === undefined || live.problem ? `tick ${tick}` : version;
  useEffect(() => {
    if (live.loading || live.version === wanted) {
      return;
    }
    Object.assign(live, { loading: true, version: wanted });
    load()
      .then(
        (data) => ({ data, problem: undefined }),
        (problem) => ({
          data: problem.status === 0 ? live.data : undefined,
          problem,
          version: `tick ${tick}`,
        }),
      )
      .then((result) => {
        Object.assign(live, result, { loading: false });
        render({});
      });
  });
  return { data: live.data, problem: live.problem };
}
