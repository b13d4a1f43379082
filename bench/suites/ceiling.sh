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

ceiling_row() { # TITLE FUNCTION ARGUMENTS...
    local figures=$work/cluster/figures own_share busiest busiest_percent
    "${@:2}" "$first_seconds" >&2
    thread_times > "$work/cluster/threads"
    for _ in $(seq "$runs"); do "${@:2}" "$warmup"; done > "$figures"
    read -r own_share busiest busiest_percent < <(thread_shares "$work/cluster/threads")
    cat "$figures" >&2
    awk -v "title=$1" -v "rate=$(of "$figures" rate)" -v "cpu=$(of "$figures" cpu_us)" -v "own=$own_share" -v "name=$busiest" -v "percent=$busiest_percent" \
        'BEGIN {printf "| %s | %.0f | %.0f | %.0f %% | %.0f %% (`%s`) |\n", title, 1e6 / cpu / own, rate, rate * cpu / 1e4, percent, name}' | tee -a "$work/cluster/rows" >&2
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
    local id topic active answers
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
    ceiling_row "Kafka batches of one record of 1 KB, to 48 partitions" kafka_batches
    ceiling_row "Prepared Kafka batches of 300 B, to 240 partitions" prepared_batches whole "$(node_port "$active" kafka)"
    ceiling_row "MQTT messages of 64 B, published and delivered at QoS 1" deliveries "$active"
    ceiling_row "AMQP messages of 100 B, confirmed, delivered and acknowledged" acknowledgements
    start_broker_nodes 3
    ceiling_row "The MQTT messages, with all clients on a broker node" deliveries 3
    start_devices 3
    ceiling_row "New devices on a broker node, each with a persistent session, a will and a subscription" new_devices
    start_journal_group
    on_node "$active" topic create packed --partitions 240 --config remote.storage.enable=true --config write.path=journal >&2
    ceiling_row "Stubs of the prepared batches, through a broker node and a journal group" prepared_batches packed "$(node_port 3 kafka)"
    start_broker_nodes 4 5 6
    ceiling_row "The stubs, through four broker nodes" prepared_batches packed "$(for id in 3 4 5 6; do node_port $id kafka; done | paste -sd,)"
    heading "The ceiling of the active node" "The active node has one core. All other nodes and the clients share the other, and so limit the rate. All members have a heap of 1 GB and TLS between them. The figures are medians of $runs runs. Its CPU omits the JIT compilers, except in the use of its core. Elections after the first: $(($(elections) - 1))."
    printf '| | For a second of its CPU | Reached in a second | Use of its core | Busiest thread |\n| --- | ---: | ---: | ---: | ---: |\n'
    cat "$work/cluster/rows"
    cleanup
    rm -rf "$work/cluster"/{mortise?,store}
}
