#!/bin/sh
# The arguments are those of millrace, unless they begin with a shell or with the path of a program.
case ${1:-} in
  sh | bash | /*) exec "$@" ;;
  *) exec /usr/bin/millrace "$@" ;;
esac
