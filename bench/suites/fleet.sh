# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Persistent MQTT devices on the broker nodes of a cluster. Sourced by bench/run; sizes: bench/README.md.
source "$root/bench/suites/cluster.sh"
ulimit -n "$(ulimit -Hn)"
mapfile -t broker_nodes < <(seq 3 $((2 + ${BROKER_NODES:-6})))
each=$(((${DEVICES:-100000} + ${#broker_nodes[@]} - 1) / ${#broker_nodes[@]}))
first=200 # devices of each node before the first measurement
devices=$((each * ${#broker_nodes[@]})) added=$(((each - first) * ${#broker_nodes[@]}))
inputs=() outputs=() broadcasts=0

start_devices() { # NODE
    local pipe=$work/cluster/devices$1 input output
    mkfifo "$pipe".{in,out}
    "$JAVA" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx256m "${jvm_flags[@]}" -cp "$class_path" io.mortise.bench.FleetDevices \
        "--node=$1" "--port=$(node_port "$1" mqtt)" < "$pipe.in" > "$pipe.out" &
    pids+=("$!")
    disown
    exec {input}> "$pipe.in" {output}< "$pipe.out"
    inputs+=("$input") outputs+=("$output")
}

tell_devices() { # COMMAND...: sets answers
    local descriptor answer
    answers=()
    for descriptor in "${inputs[@]}"; do echo "$*" >&"$descriptor"; done
    for descriptor in "${outputs[@]}"; do
        read -r answer <&"$descriptor" || fail "The devices have failed at '$*'; see $work/cluster"
        answers+=("$answer")
    done
}

publish() { mosquitto_pub -h 127.0.0.1 -p "$(node_port 3 mqtt)" -t commands/all -q 1 -m $((++broadcasts)); }
broadcast() {
    publish
    tell_devices receive $broadcasts
}
reconnect() {
    tell_devices reset
    publish
    tell_devices connect $each
    tell_devices receive $broadcasts
}

row() { echo "| $1 | $2 |" | tee -a "$work/cluster/rows" >&2; }

timed() { # TITLE DEVICES COMMAND...
    local id brokers="" before
    for id in "${broker_nodes[@]}"; do brokers+=,${node_pids[mortise$id]}; done
    clocks() { echo "$(date +%s%3N) $(cpu_ms "${node_pids[mortise$active]}") $(cpu_ms "$brokers")"; }
    before=$(clocks)
    "${@:3}"
    row "$1" "$(awk -v n="$2" '{printf "%.1f s, or %.0f a second. CPU for each: %.0f µs on the active node, and %.0f µs on its broker node",
        ($4 - $1) / 1000, n * 1000 / ($4 - $1), ($5 - $2) * 1000 / n, ($6 - $3) * 1000 / n}' <<< "$before $(clocks)")"
}

active_bytes() { echo $(($(live_mib "${node_pids[mortise$active]}") << 20)); }
broker_bytes() { "$JAVA_HOME/bin/jcmd" "${node_pids[mortise3]}" GC.class_histogram | live_bytes_of_histogram; }

failovers() {
    local pauses="" connects="" killed_ms
    for _ in $(seq "$runs"); do
        sleep "${SETTLE:-20}"
        tell_devices report
        killed_ms=$(date +%s%3N)
        kill_pid "${node_pids[mortise$active]}"
        mosquitto_pub -h 127.0.0.1 -p "$(node_port 3 mqtt)" -t telemetry/newcomer -q 1 -m here
        connects+=", $(ratio $(($(date +%s%3N) - killed_ms)) 1000)"
        tell_devices pause
        pauses+=", $(ratio "$(printf '%s\n' "${answers[@]}" | sort -n | tail -n 1)" 1000)"
        start_mortise_node "$active"
        active=$(leader_of mortise)
    done
    row "Longest wait for an acknowledgement at each \`kill -9\` of the active node" "${pauses#, } s; no device is disconnected"
    row "Until a new client can connect" "${connects#, } s"
}

fleet() {
    local id topic active answers before wills
    rm -rf "$work/cluster"
    node_heap=-Xmx2g
    [ -n "${SKIP_TRAINING:-}" ] || train "$node_heap"
    MORTISE_JAVA_OPTS="$gc_log ${MORTISE_JAVA_OPTS:-}" start_mortise_cluster
    for topic in commands telemetry status; do on_node 0 topic create $topic >&2; done
    for id in "${broker_nodes[@]}"; do
        configure_node "$id"
        MORTISE_AOT=off node_heap=-Xmx512m start_mortise_node "$id"
        await_line "$work/cluster/mortise$id.log" 'serves clients'
        start_devices "$id"
    done
    active=$(leader_of mortise)
    tell_devices connect $first
    before=("$(active_bytes)" "$(broker_bytes)")
    timed "First connect and subscribe" $added tell_devices connect $each
    broadcast # The first one warms the compilers up.
    timed "A broadcast at QoS 1, until the last device has it" $devices broadcast
    row "Resident memory" "$(rss_mib "${node_pids[mortise$active]}") MiB on the active node, and $(rss_mib "${node_pids[mortise3]}") MiB on a broker node"
    row "Live heap for each device" "$(grouped $((($(active_bytes) - before[0]) / added))) B on the active node, and $(grouped $((($(broker_bytes) - before[1]) / (each - first)))) B on its broker node"
    failovers
    broadcast
    timed "All connections are reset, their wills are published, and the devices return to a missed broadcast" $devices reconnect
    wills=$(on_node "$active" topic describe status | awk '$1 ~ /^[0-9]+$/ {count += $6} END {print count}')
    [ "$wills" = $devices ] || fail "Expected $devices wills, but $wills were published"
    heading "A fleet of devices" "Each of $(grouped $devices) devices has a persistent MQTT session, a will and one subscription, without TLS, a login or pings. They use ${#broker_nodes[@]} broker nodes (\`-Xmx512m\`, Serial) of three members (\`$node_heap\`, ZGC). **All nodes and the load generators share the machine's cores.** During a failover, random devices publish 20 messages a second on each node."
    printf '| | |\n| --- | --- |\n'
    cat "$work/cluster/rows"
    cleanup
    rm -rf "$work/cluster"/mortise?
}
