# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# A cluster with much state under a steady load in all protocols. Sourced by bench/run; sizes: bench/README.md.
source "$root/bench/suites/cluster.sh"
port_offsets[nats]=40
minutes=${MINUTES:-60} warmup=${WARMUP_MINUTES:-3} rate=${RATE:-100} retained=${RETAINED:-3600000}
results=$work/soak

soak_client() { # CLASS OPTIONS...
    local listener ports=()
    for listener in mqtt kafka amqp rocketmq nats; do ports+=("--$listener=$(node_port "$active" $listener)"); done
    loader -XX:TieredStopAtLevel=1 -Xmn32m "io.mortise.bench.$1" "${ports[@]}" "${@:2}"
}

create_soak_topic() { # NAME CONFIG...
    local configs=(segment.bytes=4194304 "${@:2}")
    on_node "$active" topic create "$1" --partitions 2 "${configs[@]/#/--config=}" >&2
}

resources() { # MINUTE: prints a row for the active node and one for a passive node
    local id pid role=active
    for id in "$active" $(((active + 1) % 3)); do
        pid=${node_pids[mortise$id]}
        printf '| %s | %s | %s | %s | %s | %s | %s |\n' $role "$1" "$(live_mib "$pid")" "$(rss_mib "$pid")" "$(ls "/proc/$pid/task" | wc -l)" "$(ls "/proc/$pid/fd" | wc -l)" \
            "$(find "$work/cluster/mortise$id/data" -ignore_readdir_race -type f -printf '%k\n' | awk '{kib += $1} END {printf "%d | %d", NR, kib / 1024}')"
        role=passive
    done
}

plot() {
    gnuplot << PLOT
set terminal svg size 880,360 font "sans,13" background "white"
set output "$results/soak.svg"
set logscale y
set grid
set key outside
set xlabel "minute"
set ylabel "latency of all protocols, ms"
set style data lines
plot [0:$minutes] [1:] "$results/minutes" using 1:4 title "p99.9" lw 2, "" using 1:3 title "p99" lw 2, "" using 1:2 title "p50" lw 2
PLOT
}

soak() {
    local active elected topic kind minute figures
    command -v gnuplot > /dev/null || fail "gnuplot is missing: apt-get install gnuplot-nox"
    rm -rf "$work/cluster" "$results"
    mkdir -p "$work/cluster/store" "$results"
    node_heap=-Xmx3g
    [ -n "${SKIP_TRAINING:-}" ] || train "$node_heap"
    more_config="remoteStorage: {store: directory}
plugins: {storage-directory: {path: '$work/cluster/store'}}" MORTISE_JAVA_OPTS="$gc_log ${MORTISE_JAVA_OPTS:-}" start_mortise_cluster
    active=$(leader_of mortise) elected=$(elections)
    on_node "$active" plugin install protocol-nats >&2
    create_soak_topic compacted cleanup.policy=compact min.compaction.lag.ms=60000
    create_soak_topic tiered remote.storage.enable=true local.retention.ms=60000 retention.ms=900000
    create_soak_topic trades retention.ms=180000
    create_soak_topic signals retention.bytes=8388608
    soak_client SoakState "--retained=$retained"
    soak_client Soak "--rate=$rate" "--warmup=$warmup" "--minutes=$minutes" | tee "$results/output" | while read -r kind minute figures; do
        [ "$kind" = MINUTE ] || continue
        echo "$minute $figures" | tee -a "$results/minutes" >&2
        [ "$minute" -le 0 ] || [ $((minute * 4 % minutes)) != 0 ] || resources "$minute" | tee -a "$results/resources" >&2
    done
    for topic in compacted tiered trades signals; do on_node "$active" topic describe $topic; done > "$results/topics"
    plot
    heading "$minutes minutes under load" "Three members (\`$node_heap\`, ZGC) share the machine with the clients, which connect to the active node. The cluster holds $(grouped "$retained") retained messages, 20 000 disconnected sessions, 1 000 topics and 1 000 queues. Each protocol carries $rate messages of 1 KB a second: MQTT through a compacted topic, Kafka through one that is tiered to a directory, and RocketMQ and NATS through topics with a short retention. Two persistent sessions and a queue come and go each second, and a topic with a consumer group every 10 s. A latency lasts from the time at which a message is due until its consumer has it. A warm-up of $warmup minutes is omitted. No message was lost. Elections: $(($(elections) - elected))."
    printf '![Latency by minute](soak.svg)\n\n| | p50, ms | p99, ms | p99.9, ms | longest, ms | duplicates |\n| --- | ---: | ---: | ---: | ---: | ---: |\n'
    grep '^|' "$results/output"
    printf '\nThe live heap is that after a full collection, which runs under the load.\n\n'
    printf '| Node | minute | live heap, MiB | resident, MiB | threads | open files | files on disk | their MiB |\n| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |\n'
    sort -s -k2,2 "$results/resources"
    echo "The plot and the figures of each minute are in $results" >&2
    stop_cluster mortise
}
