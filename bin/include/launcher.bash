# The common start of lockstep, lockstep-cli and lockstep-up. `self` is the real path of the launcher.
# Sets `home` to the folder of the package or checkout.

# shellcheck disable=SC2154 # The launcher sets self.
home=${self%/*/*}
source "$home/bin/include/environment.bash"
set -euo pipefail

fail() { # fail STATUS MESSAGE
  printf 'lockstep: %s\n' "$2" >&2
  exit "$1"
}
