# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# What the active node does in a second of its CPU. It has the first core; all other nodes and the clients share the second.
# Sourced by bench/run; sizes: bench/README.md.
source "$root/bench/suites/amqp.sh"
BROKER_NODES=1 source "$root/bench/suites/fleet.sh"
first_seconds=${FIRST_WARMUP:-25} connected=0

kafka_batches() { # WARMUP_SECONDS
    loader io.mortise.bench.KafkaWindow --topic=batches "--bootstrap=127.0.0.1:$(node_port "$active" kafka)" "--pids=$pid" \
        --size=1024 --window=512 --batch=0 "--warmup=$1" "--seconds=$seconds"
}
prepared_batches() { # TOPIC PORTS WARMUP_SECONDS
    loader io.mortise.bench.PreparedProduce "--topic=$1" "--ports=$2" "--pid=$pid" --partitions=240 --size=230 --connections=4 "--warmup=$3" "--seconds=$seconds"
}
deliveries() { # NODE WARMUP_SECONDS
    loader io.mortise.bench.MqttFlow "--port=$(node_port "$1" mqtt)" "--pid=$pid" --prefix=devices --qos=1 --credit=100 "--warmup=$2" "--seconds=$seconds"
}
acknowledgements() { peer="" amqp_port=$(node_port "$active" amqp) measure mortise "$1" confirmed 1 100 && echo; } # WARMUP_SECONDS

new_devices() { # WARMUP_SECONDS: only its first call connects many
    local count=$(($1 == first_seconds ? 9000 : 3000)) cpu began
    connected=$((connected + count)) cpu=$(cpu_ms "$pid") began=$(date +%s%3N)
    tell_devices connect $connected
    echo "rate=$((count * 1000 / ($(date +%s%3N) - began))) cpu_us=$(ratio $((($(cpu_ms "$pid") - cpu) * 1000)) $count)"
}

thread_times() { # Prints the id, the nanoseconds of CPU and the name of each thread of the active node.
    local task nanos name
    for task in /proc/"$pid"/task/*; do
        { read -r nanos _ < "$task/schedstat" && read -r name < "$task/comm"; } 2> /dev/null || continue
        echo "${task##*/} $nanos $name"
    done
}

thread_shares() { # TIMES_BEFORE: prints the share of all threads but the JIT compilers, and the busiest one with its percentage of those
    thread_times | awk 'NR == FNR {before[$1] = $2; next} {used = $2 - before[$1]; all += used}
        !/Compiler/ {own += used; if (used > most) {most = used; name = $3}} END {print own / all, name, 100 * most / own}' "$1" -
}

# Appends the figures of one run to the file of its load. own_us is the CPU time without the JIT compilers.
run_load() { # NAME
    local figures own_share busiest percent
    thread_times > "$work/cluster/threads"
    ${loads[$1]} "$warmup" > "$work/cluster/figures"
    figures=$(grep rate= "$work/cluster/figures")
    read -r own_share busiest percent < <(thread_shares "$work/cluster/threads")
    awk -v "rate=$(value "$figures" rate)" -v "cpu=$(value "$figures" cpu_us)" -v "own=$own_share" -v "rest=percent=$percent thread=$busiest" -v "name=$1" \
        'BEGIN {print name, "rate=" rate, "own_us=" cpu * own, "use=" rate * cpu / 1e4, rest}' | tee -a "$work/cluster/$1" >&2
}

load_row() { # TITLE NAME
    local file=$work/cluster/$2
    printf '| %s | %s | %s | %.0f %% | %.0f %% (`%s`) |\n' "$1" "$(grouped "$(awk "BEGIN {printf \"%.0f\", 1e6 / $(of "$file" own_us)}")")" \
        "$(grouped "$(printf %.0f "$(of "$file" rate)")")" "$(of "$file" use)" "$(of "$file" percent)" "$(value "$(tail -n 1 "$file")" thread)"
}

ratio_row() { # TITLE NAME OTHER-NAME: the median of the rounds, and their range
    paste "$work/cluster/$2" "$work/cluster/$3" | sed -E 's/.*own_us=([^ ]*).*own_us=([^ ]*).*/\1 \2/' | awk '{print $1 / $2}' | sort -g |
        awk -v "title=$1" '{v[NR] = $1} END {printf "| %s | %.2f (%.2f to %.2f) |\n", title, v[int((NR + 1) / 2)], v[1], v[NR]}'
}

start_broker_nodes() { # NODES...
    local id
    for id in "$@"; do
        configure_node "$id"
        MORTISE_AOT=off node_heap=-Xmx512m start_mortise_node "$id"
        await_line "$work/cluster/mortise$id.log" 'serves clients'
    done
}

start_journal_group() { # It has the ports of the nodes 7 to 9.
    local id folder
    peers_at() { echo "[0@127.0.0.1:$((18090 + 100 * $1)), 1@127.0.0.1:$((18190 + 100 * $1)), 2@127.0.0.1:$((18290 + 100 * $1))]"; } # FIRST_NODE
    for id in 7 8 9; do
        folder=$work/cluster/mortise$id
        mkdir -p "$folder/conf"
        cp "$home/conf/logging.properties" "$folder/conf/"
        cat > "$folder/conf/mortise.yaml" << END
roles: [journal]
nodeId: $((id - 7))
cluster: {group: 1, peers: $(peers_at 7), meta: $(peers_at 0), key: '$work/cluster/mortise.key', electionTimeoutMillis: 5000}
listeners: {admin: {port: $(node_port $id admin)}}
END
        MORTISE_AOT=off node_heap=-Xmx512m start_mortise_node $id
    done
    for _ in $(seq 120); do
        on_node "$active" cluster status | grep -E '^1 +ready ' > /dev/null && return
        sleep 1
    done
    fail "The journal group is not ready; see $work/cluster"
}

ceiling() {
    local id topic active answers name names=(kafka whole stubs four_nodes direct through_node amqp)
    local -A loads
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    bash bench/peers/rabbitmq.sh fetch "$perf_libs"
    rm -rf "$work/cluster"
    node_heap="-Xms1g -Xmx1g" loader_cpu=1
    member_options="electionTimeoutMillis: 5000, brokerTimeoutSeconds: 120" # Up to ten processes share the second core.
    more_config="remoteStorage: {store: directory, cycleSeconds: 3600}"$'\n'"plugins: {storage-directory: {path: '$work/cluster/store'}}"
    mkdir -p "$work/cluster/store"
    start_mortise_cluster
    create_replicated_topic mortise whole 240
    create_replicated_topic mortise batches 48
    for topic in commands telemetry status; do on_node 0 topic create $topic >&2; done
    active=$(leader_of mortise) pid=${node_pids[mortise$active]}
    for id in 0 1 2; do taskset -a -c -p $((id == active ? 0 : 1)) "${node_pids[mortise$id]}" > /dev/null; done
    taskset -c -p 1 $BASHPID > /dev/null
    start_broker_nodes 3 4 5 6
    start_journal_group
    on_node "$active" topic create packed --partitions 240 --config remote.storage.enable=true --config write.path=journal >&2
    loads=(
        [kafka]=kafka_batches
        [whole]="prepared_batches whole $(node_port "$active" kafka)"
        [stubs]="prepared_batches packed $(node_port 3 kafka)"
        [four_nodes]="prepared_batches packed $(for id in 3 4 5 6; do node_port $id kafka; done | paste -sd,)"
        [direct]="deliveries $active"
        [through_node]="deliveries 3"
        [amqp]=acknowledgements
        [devices]=new_devices
    )
    for name in "${names[@]}"; do ${loads[$name]} "$first_seconds" >&2; done
    for _ in $(seq "$runs"); do
        for name in "${names[@]}"; do run_load "$name"; done
    done
    start_devices 3
    new_devices "$first_seconds" >&2
    for _ in $(seq "$runs"); do run_load devices; done
    heading "The ceiling of the active node" "The active node has one core. Two passive members, four broker nodes, a journal group and the clients share the other, and so limit the rate. All members have a heap of 1 GB and TLS between them. The loads take turns for $runs rounds, and the figures are medians. The CPU omits the JIT compilers, except in the use of the core. Elections after the first: $(($(elections) - 1))."
    printf '| | For a second of its CPU | Reached in a second | Use of its core | Busiest thread |\n| --- | ---: | ---: | ---: | ---: |\n'
    load_row "Kafka batches of one record of 1 KB, to 48 partitions" kafka
    load_row "Prepared Kafka batches of 300 B, to 240 partitions" whole
    load_row "Their stubs, through a broker node and a journal group" stubs
    load_row "Their stubs, through four broker nodes" four_nodes
    load_row "MQTT messages of 64 B, published and delivered at QoS 1" direct
    load_row "The same, with all clients on a broker node" through_node
    load_row "AMQP messages of 100 B, confirmed, delivered and acknowledged" amqp
    load_row "New devices on a broker node, each with a persistent session, a will and a subscription" devices
    printf '\n| CPU of the active node | Ratio within a round |\n| --- | ---: |\n'
    ratio_row "a stub, to a whole batch" stubs whole
    ratio_row "a stub through four broker nodes, to one through one" four_nodes stubs
    ratio_row "an MQTT message through a broker node, to a direct one" through_node direct
    cleanup
    rm -rf "$work/cluster"/{mortise?,store}
}
