# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# What the active node does in a second of its CPU. It has the first core; the other members, a broker node and the clients share the second.
# Sourced by bench/run; sizes: bench/README.md.
source "$root/bench/suites/amqp.sh"
BROKER_NODES=1 source "$root/bench/suites/fleet.sh"
first_seconds=${FIRST_WARMUP:-25} connected=0

kafka_batches() { # WARMUP_SECONDS
    loader io.mortise.bench.KafkaWindow --topic=batches "--bootstrap=127.0.0.1:$(node_port "$active" kafka)" "--pids=$pid" \
        --size=1024 --window=512 --batch=0 "--warmup=$1" "--seconds=$seconds"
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

ceiling_row() { # TITLE FUNCTION ARGUMENTS...
    local figures=$work/cluster/figures
    "${@:2}" "$first_seconds" >&2
    for _ in $(seq "$runs"); do "${@:2}" "$warmup"; done > "$figures"
    cat "$figures" >&2
    awk -v "title=$1" -v "rate=$(of "$figures" rate)" -v "cpu=$(of "$figures" cpu_us)" \
        'BEGIN {printf "| %s | %.0f | %.0f | %.0f %% |\n", title, 1e6 / cpu, rate, rate * cpu / 1e4}' >> "$work/cluster/rows"
}

ceiling() {
    local id topic active answers
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    bash bench/peers/rabbitmq.sh fetch "$perf_libs"
    rm -rf "$work/cluster"
    node_heap="-Xms1g -Xmx1g" loader_cpu=1
    start_mortise_cluster
    create_replicated_topic mortise batches 48
    for topic in commands telemetry status; do on_node 0 topic create $topic >&2; done
    active=$(leader_of mortise) pid=${node_pids[mortise$active]}
    for id in 0 1 2; do taskset -a -c -p $((id == active ? 0 : 1)) "${node_pids[mortise$id]}" > /dev/null; done
    taskset -c -p 1 $BASHPID > /dev/null
    ceiling_row "Kafka batches of one record of 1 KB, to 48 partitions" kafka_batches
    ceiling_row "MQTT messages of 64 B, published and delivered at QoS 1" deliveries "$active"
    ceiling_row "AMQP messages of 100 B, confirmed, delivered and acknowledged" acknowledgements
    configure_node 3
    MORTISE_AOT=off node_heap=-Xmx512m start_mortise_node 3
    await_line "$work/cluster/mortise3.log" 'serves clients'
    ceiling_row "The MQTT messages, with all clients on a broker node" deliveries 3
    start_devices 3
    ceiling_row "New devices on a broker node, each with a persistent session, a will and a subscription" new_devices
    heading "The ceiling of the active node" "The active node has one core. Two passive members, a broker node and the clients share the other, and so limit the rate. All members have a heap of 1 GB and TLS between them. The figures are medians of $runs runs. Elections after the first: $(($(elections) - 1))."
    printf '| | For a second of its CPU | Reached in a second | Use of its core |\n| --- | ---: | ---: | ---: |\n'
    cat "$work/cluster/rows"
    cleanup
    rm -rf "$work/cluster"/mortise?
}
