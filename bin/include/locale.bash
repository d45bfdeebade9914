# Chooses the locale of a JVM. The JVM decodes arguments, variables and file names with the character
# set of its locale, and replaces each byte that this set lacks. The launchers source this file.

is_utf8_locale() { # is_utf8_locale NAME: whether this locale is installed and uses UTF-8
  local LC_ALL=C letter=$'\xc3\xa4' # bash keeps the former locale if it cannot load the new one
  LC_ALL=$1
  [ "${#letter}" = 1 ]
} 2> /dev/null

is_ascii() {
  local LC_ALL=C
  [[ $* != *[$'\x80'-$'\xff']* ]]
} 2> /dev/null

is_utf8() {
  local LC_ALL=C next=$'[\x80-\xbf]'
  local short=$'[\x01-\x7f]|[\xc2-\xdf]'$next
  local three=$'(\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef]'"$next)$next"
  local four=$'(\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3]'"$next)$next$next"
  [[ $* =~ ^($short|$three|$four)*$ ]]
} 2> /dev/null

# Sets `jvm_locale` to a UTF-8 locale of this system, or to C if it has none.
find_utf8_locale() {
  jvm_locale=C.UTF-8
  ! is_utf8_locale "$jvm_locale" || return 0
  for jvm_locale in "${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}" $(locale -a 2> /dev/null) C; do
    ! is_utf8_locale "$jvm_locale" || return 0
  done
}

# Whether a JVM in `jvm_locale` keeps the bytes of the texts.
keeps_bytes() { # keeps_bytes TEXT...
  is_ascii "$@" || { [ "$jvm_locale" != C ] && is_utf8 "$@"; }
}

# Sets `jvm_locale` to a locale in which the JVM keeps the bytes of the texts, and `locale_flags` to
# options for the JVM. Fails if there is no such locale.
choose_locale() { # choose_locale TEXT...
  find_utf8_locale
  locale_flags=()
  # The JVM resolves relative paths against its own spelling of the current directory.
  keeps_bytes "$(pwd -P 2> /dev/null)" || locale_flags=(-Duser.dir=/proc/self/cwd)
  ! keeps_bytes "$@" || return 0
  # The caller's locale may have another character set, such as Latin-1.
  # shellcheck disable=SC2034 # The launchers use locale_flags.
  jvm_locale=${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} locale_flags=(-Duser.dir=/proc/self/cwd)
  ! is_utf8 "$@" && LC_ALL=$jvm_locale iconv -t UTF-8 < <(printf '%s\n' "$@") > /dev/null
} 2> /dev/null
