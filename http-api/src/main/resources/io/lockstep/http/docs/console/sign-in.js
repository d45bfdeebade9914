// Asks for a token.
import { token } from "./api.js";
import { useEffect, useRef, useState } from "./lib/hooks.js";
import { link } from "./route.js";
import { Failure, html } from "./ui.js";

const OF_CLUSTER = /^lockstep_[\w-]+_[\w-]+$/;
const JSON_WEB_TOKEN = /^[\w-]+\.[\w-]+\.[\w-]+$/;

const MALFORMED = "this is not a token. A token has the form lockstep_ID_SECRET: check that you have copied all of it";

/** The auth token in the text that a user has entered; null if it has none. */
export function tokenIn(text) {
  const value = text.trim().replace(/^Bearer\s+/i, "");
  return OF_CLUSTER.test(value) || JSON_WEB_TOKEN.test(value) ? value : null;
}

/** Loads the page again, so that no data of the previous user stays. */
export function switchUser(value) {
  token.set(value);
  location.reload();
}

export function SignIn({ problem }) {
  const field = useRef();
  const [malformed, setMalformed] = useState(false);
  useEffect(() => field.current.focus(), []);
  const submit = (event) => {
    event.preventDefault();
    const value = tokenIn(field.current.value);
    if (!value) {
      setMalformed(true);
      return;
    }
    if (location.hash === link("sign-in")) {
      history.replaceState(null, "", link("overview"));
    }
    switchUser(value);
  };
  // A node that ignores the auth token responds as if the request had none.
  const ignored = OF_CLUSTER.test(token.get())
    ? "the token did not reach the node: let the proxy pass on the credentials of its clients"
    : "the node did not accept this token: a JSON Web Token needs the option --jwt-issuer on the nodes";
  const refusal = problem && token.get() && (problem.body.cause === "no-credentials" ? ignored : problem.message);
  const message = malformed ? MALFORMED : refusal;
  return html`
    <form class="card sign-in" onSubmit=${submit}>
      <h1>Sign in</h1>
      <p>Enter an auth token from <code>lockstep token create USER</code>. It stays in this tab.</p>
      <label>Auth token <input ref=${field} type="password" autocomplete="off" required /></label>
      ${message && html`<${Failure} problem=${{ message }} />`}
      <button class="primary">Sign in</button>
    </form>`;
}
