# Functions for tests that start a cluster and load it while nodes come and go; source it. Set NAME before. Sets WORK,
# PORT and BOOTSTRAP.
HERE="$(cd "$(dirname "$0")" && pwd)"
JAVA="${JAVA_HOME:+$JAVA_HOME/bin/}java"
WORK="$(mktemp -d)"
PORT=$((20000 + RANDOM % 10000))
PIDS=(0)
export MILLRACE_JVM_OPTS="-ea -Xmx512m" MILLRACE_AOT_AFTER=3600

failed() { echo "$NAME: FAILED: $1"; tail -n 5 "$WORK"/node*.log; exit 1; }
cleanup() {
    for pid in "${PIDS[@]}" "${LOAD_PID:-0}"; do [ "$pid" = 0 ] || kill -9 "$pid" 2>/dev/null || true; done
    wait 2>/dev/null || true
    if [ -n "${KEEP:-}" ]; then echo "kept: $WORK"; else rm -rf "$WORK"; fi
}
trap cleanup EXIT

address() { echo "127.0.0.1:$((PORT + 2 * $1))"; }
http_address() { echo "127.0.0.1:$((PORT + 100 + $1))"; }

# prepare HOME: creates the start-up caches that every installed node has, so that this does not happen under load
prepare() { "$1/bin/millrace" prepare; }

# start HOME NODE [ARGUMENT...]: starts a node, and waits until it serves clients
start() {
    local home="$1" node="$2" port=$((PORT + 2 * $2))
    shift 2
    "$home/bin/millrace" start --data "$WORK/node$node" --listen "$(address "$node")" --http "$(http_address "$node")" "$@" \
        >>"$WORK/node$node.log" 2>&1 &
    PIDS[node]=$!
    for _ in $(seq 600); do
        if (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then return; fi
        kill -0 "${PIDS[node]}" 2>/dev/null || failed "node $node ended"
        sleep 0.1
    done
    failed "node $node did not become ready"
}

# join HOME NODE [ARGUMENT...]: starts a new node that joins the cluster of node 1
join() { start "$@" --join "127.0.0.1:$((PORT + 3))" --token "$(head -n 1 "$WORK/node1/cluster.key")"; }

stop() { kill "${PIDS[$1]}"; wait "${PIDS[$1]}" || true; PIDS[$1]=0; }

# start_load HOME NODE...: starts the clients, with the addresses of these nodes
start_load() {
    LOAD_HOME="$1"
    shift
    BOOTSTRAP="$(for node in "$@"; do address "$node"; done | paste -sd ,)"
    coproc LOAD {
        # the optimising compiler of the clients would take an eighth of two cores from the nodes
        exec "$JAVA" -cp "$LOAD_HOME/lib/*" -Xmx256m -XX:TieredStopAtLevel=1 -Dtinylog.level=off \
            "$HERE/ClusterLoad.java" "$BOOTSTRAP" 2>"$WORK/load.log"
    }
}

# millrace ARGUMENT...: runs a command of the distribution of the clients
millrace() { MILLRACE_BOOTSTRAP="$BOOTSTRAP" "$LOAD_HOME/bin/millrace" "$@"; }

# ask COMMAND...: sends a command to the clients, and prints their answer
ask() { echo "$*" >&"${LOAD[1]}"; read -r answer <&"${LOAD[0]}" || failed "the clients ended"; echo "$NAME: $answer"; }

# pauses: prints for each node the longest iteration of its control loop, which runs the controller, and of the event
# loops that serve clients, in the last one to two minutes, and how much of it was CPU time. The logs say what took long.
pauses() {
    local node
    for node in "${!PIDS[@]}"; do
        [ "${PIDS[node]}" = 0 ] && continue
        curl -s "http://$(http_address "$node")/metrics" |
            awk -F'[" ]' -v name="$NAME: node $node" '
                /^millrace_loop_longest_iteration_milliseconds\{/ { ms[$2] = $NF; if ($2 > control) control = $2 }
                /^millrace_loop_longest_iteration_cpu_milliseconds\{/ { cpu[$2] = $NF }
                function time(loop) { return ms[loop] + 0 " ms (CPU " cpu[loop] + 0 " ms)" }
                END {
                    for (loop in ms) if (loop != control && (most == "" || ms[loop] > ms[most])) most = loop
                    print name ": longest iteration of the control loop " time(control) ", of the others " time(most)
                }'
        grep -h "event loop .* was blocked" "$WORK/node$node.log" | tail -n 3 || true
    done
}

# finish [MAX_WAIT_MS]: checks what the clients have written and read, and that no record has waited for longer
finish() { ask finish "${1:-1000}"; wait "$LOAD_PID" || failed "see above"; echo "$NAME: passed"; }
