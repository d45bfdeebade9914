# Creates the missing secrets of $MEMBERS and $USERS, or only the secret $NAME-name-check. It runs after api.bash.
# shellcheck shell=bash disable=SC2154,SC2153 # api.bash and the job set the variables.
umask 077

fetch() { # fetch SECRET: fails if it does not exist
  call secret.json 404 api/v1 "secrets/$NAME-$1"
}

store() { # store SECRET FOLDER: another job may have been faster
  local file data=
  for file in "$2"/*; do data+=",\"${file##*/}\":\"$(base64 -w 0 "$file")\""; done
  printf '{"metadata":{"name":"%s","labels":{"app":"%s"}},"data":{%s}}' "$NAME-$1" "$NAME" "${data#,}" > request.json
  if call secret.json 409 api/v1 secrets --data-binary @request.json; then echo "created the secret $NAME-$1"; fi
}

issue() { # issue KIND OWNER [OPTION...]
  if fetch "$2-tls"; then return; fi
  /opt/lockstep/bin/lockstep certs "$@" --days "$DAYS" --ca ca --out "$1-$2"
  store "$2-tls" "$1-$2"
}

# A tool that only renders the chart does not notice that the members have got new names, and so empty volumes.
# A cluster is not new if its volume is the older one, or if it runs already.
check_name() {
  if [ -z "$OTHER_NAME" ] || ! call other.json 404 api/v1 "persistentvolumeclaims/data-$OTHER_NAME-n1-0"; then return 0; fi
  if call own.json 404 api/v1 "persistentvolumeclaims/data-$NAME-n1-0" &&
    [[ $(field own.json creationTimestamp) < $(field other.json creationTimestamp) ]]; then return; fi
  if call pod.json 404 api/v1 "pods/$NAME-n1-0" && [ "$(field pod.json phase)" = Running ]; then return; fi
  echo "This namespace has the cluster $OTHER_NAME, and $NAME would be a new one with empty volumes." \
    "To keep the data, set fullnameOverride=$OTHER_NAME. For a second cluster, set fullnameOverride=$NAME" >&2
  exit 1
}

if [ -n "${ONLY_CHECK_NAME-}" ]; then
  if fetch name-check; then exit 0; fi
  check_name
  mkdir checked
  echo "$NAME" > checked/name
  store name-check checked
  exit 0
fi

authority=none
if fetch chart-ca; then authority=$(field secret.json ca.crt); fi
for member in $MEMBERS; do
  if fetch "$member-tls" && [ "$(field secret.json ca.crt)" != "$authority" ]; then
    echo "$NAME-$member-tls is not from the chart's CA, so this job creates nothing. Create missing secrets with your own CA"
    exit 0
  fi
done

# Only the stored CA signs, so that a repeated or concurrent job continues with the same one.
if [ "$authority" = none ]; then
  check_name
  /opt/lockstep/bin/lockstep certs ca --cluster "$CLUSTER" --dir new-ca > /dev/null
  store chart-ca new-ca
fi
fetch chart-ca
mkdir ca
for file in ca.crt ca.key; do field secret.json "$file" | base64 -d > "ca/$file"; done

# The users come first, so that their secrets exist when the members are ready.
for user in $USERS; do issue user "$user"; done
for member in $MEMBERS; do
  hosts=${HOSTS//@member/$member}
  issue node "$member" --host "${hosts//@namespace/$namespace}"
done
