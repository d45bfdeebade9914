// Lists, creates and revokes the tokens of a user.
import { Names, useMayManage, userUrl } from "./access.js";
import { getIfExists, verbUrl } from "./api.js";
import { command, Copyable } from "./command.js";
import { Action, Confirm, Modal, usePreview } from "./dialog.js";
import { duration } from "./format.js";
import { useRef, useState } from "./lib/hooks.js";
import { useSession } from "./live.js";
import { fromText, visible } from "./names.js";
import { Badge, Card, Choices, html, Input, Loaded, Table, textIfAny, Warning } from "./ui.js";

const isSignedInWith = (auth, token) => auth?.credential === `token ${token.id}`;

function Secret({ user, token }) {
  const element = useRef();
  const [asked, setAsked] = useState(false);
  const close = (event) => {
    event.preventDefault();
    element.current.close();
  };
  return html`
    <${Modal} title="The new token of ${visible(user)}" element=${element} onSubmit=${close} isPrecious=${() => true} onAsk=${() => setAsked(true)}>
      <p>Copy the token now. The cluster stores only a hash, so it cannot show the token again.</p>
      <${Copyable} text=${token} kind="secret" />
      ${asked && html`<${Warning}>Have you copied the token? Done closes this dialog for good.<//>`}
      <footer><button class="primary">Done</button></footer>
    <//>`;
}

function NewToken({ user }) {
  const preview = usePreview(async () => (await getIfExists(userUrl(user.user)))?.roles ?? null);
  const present = preview.data ?? [];
  const [label, setLabel] = useState("");
  const [typedTtl, setTtl] = useState("30d");
  const [chosen, setChosen] = useState([]);
  const ttl = typedTtl.trim() || undefined;
  const roles = chosen.length > 0 ? chosen : undefined;
  const options = { label: fromText(label), ttl: fromText(ttl ?? ""), roles: fromText(chosen.join(",")) };
  return html`
    <${Confirm} title="New token for ${visible(user.user)}" verb="Create" preview=${preview} line=${command("token create", [fromText(user.user)], options)}
      run=${(send) => send("POST", verbUrl("/v1/users", fromText(user.user), "issue"), { label, ttl, roles })}
      next=${({ token }) => html`<${Secret} user=${user.user} token=${token} />`}>
      <div class="fields">
        <${Input} title="Label, which says who uses it" value=${label} onChange=${setLabel} />
        <${Input} title="Expires after. Leave it empty for never" value=${typedTtl} onChange=${setTtl} />
      </div>
      ${(present.length > 1 || roles) &&
        html`<${Choices} title="Only these roles. Choose none for all roles of the user" options=${[...new Set([...present, ...chosen])]} chosen=${chosen} onChange=${setChosen} />`}
      <${Loaded} live=${preview}>${(all) => !all ? html`<p>The user no longer exists.</p>` : html`
        <p>Whoever has the token can act as this user${(roles ?? all).length > 0 && html`, with the roles <${Names} of=${roles ?? all} />`}.</p>`}
      <//>
    <//>`;
}

const Revoke = ({ user, token }) => html`
  <${Confirm} title="Revoke the token ${visible(token.label || token.id)}?" verb="Revoke" danger done="Revoked the token."
    line=${command("token revoke", [user, token.id].map(fromText))} run=${(send) => send("DELETE", userUrl(user, { token: fromText(token.id) }))}>
    <p>The cluster refuses this token of ${visible(user)} at once, and ends its watches and waits. You cannot undo this.</p>
    ${isSignedInWith(useSession().auth, token) && html`<${Warning}>You are signed in with this token, and will lose your access.<//>`}
  <//>`;

export function Tokens({ user }) {
  const { auth } = useSession();
  const mayManage = useMayManage();
  const columns = {
    Id: (token) => html`<code>${token.id}</code> ${isSignedInWith(auth, token) && html`<${Badge} tone="accent">this tab<//>`}`,
    Label: (token) => textIfAny(token.label),
    Roles: ({ roles }) => (roles.length > 0 ? html`<${Names} of=${roles} />` : "all of the user"),
    Expires: ({ expires_in_ms: millis }) => (millis === undefined ? "never" : `in ${duration(millis)}`),
    "": mayManage && ((token) => html`
      <${Action} danger name="Revoke ${token.id}" dialog=${() => html`<${Revoke} user=${user.user} token=${token} />`}>Revoke<//>`),
  };
  return html`
    <${Card} title="Tokens" aside=${mayManage && html`<${Action} dialog=${() => html`<${NewToken} user=${user} />`}>New token<//>`}>
      <${Table} rows=${user.tokens} id=${(token) => token.id} columns=${columns} empty="This user has no tokens." />
    <//>`;
}
