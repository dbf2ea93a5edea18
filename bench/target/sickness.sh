# Sourced by both lib.sh. BENCH_SICK_DISKS is empty, or a directory that testing/system-tests/sick-node has created.
SICK_NODE="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)/testing/system-tests/sick-node"

# link_disks STATE: puts the data of three nodes on those disks.
link_disks() {
  local n
  [ -z "${BENCH_SICK_DISKS:-}" ] || for n in 1 2 3; do ln -s "$BENCH_SICK_DISKS/disk$n/data" "$1/data$n"; done
}

# exec_node N COMMAND..: replaces this shell by node N, in a session of its own.
exec_node() {
  [ -n "${BENCH_SICK_DISKS:-}" ] || exec setsid nohup "${@:2}"
  exec setsid nohup "$SICK_NODE" run "$BENCH_SICK_DISKS" "$@"
}
