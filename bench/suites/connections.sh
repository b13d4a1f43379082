# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The memory of idle MQTT connections, beside mosquitto. Sourced by bench/run; sizes: bench/README.md.
peer_port=31883
ulimit -n "$(ulimit -Hn)"
# The limit of open files bounds the number, and so does the default of maxConnections.
count=${CONNECTIONS:-$(($(ulimit -n) > 100000 ? 99000 : $(ulimit -n) - 1000))}
first=1000

hold() { # PORT FROM TO
    rm -f "$work/connected"
    "$JAVA" -XX:+UseSerialGC -Xmx1g "${jvm_flags[@]}" -cp "$class_path" io.mortise.bench.IdleConnections "--port=$1" "--from=$2" "--to=$3" > "$work/connected" &
    holders+=("$!")
    pids+=("$!")
    await_line "$work/connected" CONNECTED
}

usage() { # SIDE PID: prints the bytes of the live heap, of the resident set and of the kernel's slabs
    local heap=0
    [ "$1" = peer ] || heap=$("$JAVA_HOME/bin/jcmd" "$2" GC.class_histogram | live_bytes_of_histogram)
    echo "$heap $(awk '/^(VmRSS|Slab):/ {printf "%.0f ", $2 * 1024}' "/proc/$2/status" /proc/meminfo)"
}

measure() { # COLLECTOR HEAP
    local i side port before each holders
    for i in $(seq "$runs"); do
        for side in $(sides_in_turn "$i"); do
            if [ "$side" = mortise ]; then
                MORTISE_JAVA_OPTS=-Xmx$2 start_mortise ""
                port=$mqtt_port
            else
                bash bench/peers/mosquitto.sh start "$work/mosquitto" $peer_port
                pid=$(< "$work/mosquitto/pid") port=$peer_port
                pids+=("$pid")
            fi
            holders=()
            hold "$port" 0 $first
            before=$(usage "$side" "$pid")
            hold "$port" $first "$count"
            sample "$side" "$(grouped "$count") connections, $1" "$(echo "$before $(usage "$side" "$pid")" | awk -v n=$((count - first)) '{
                printf "heap=%.0f rss=%.0f kernel=%.0f total_mib=%.0f", ($4 - $1) / n, ($5 - $2) / n, ($6 - $3) / n / 2, $5 / 1048576}')"
            for each in "${holders[@]}" "$pid"; do kill_pid "$each"; done
        done
    done
}

connections() {
    measure Serial 1g
    MORTISE_AOT=off measure ZGC 2g
    rm -rf "$work/mosquitto" "$dir"
    heading "Idle connections" "Beside $(bash bench/peers/mosquitto.sh version). MQTT clients without TLS have a clean session and one subscription each. The first three figures are the growth for each connection after the first $(grouped $first), in bytes. The kernel's is half of that of its slabs, which hold both ends, and excludes buffered data. Mortise has \`-Xmx1g\` with Serial and \`-Xmx2g\` with ZGC, whose references are twice as large. Its resident set includes the free part of its heap. A process may open $(grouped "$(ulimit -n)") files here."
    compare mosquitto 'heap:live heap:own|rss:resident:plain|kernel:kernel:plain|total_mib:resident in all, MiB:plain'
}
