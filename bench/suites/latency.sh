# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The time from a producer to a consumer at a fixed rate, beside mosquitto and Apache Kafka: in memory, on the disk and in a cluster.
# Sourced by bench/run; sizes: bench/README.md.
source "$root/bench/suites/kafka.sh"
source "$root/bench/suites/cluster.sh"
rate=${RATE:-1000} seconds=${SECONDS_EACH:-10}
mosquitto_port=31886

warm_and_compare() { # LOAD FUNCTION ADDRESS PIDS PEER_ADDRESS PEER_PIDS TOPIC
    local i side figures
    local -A addresses=([mortise]=$3 [peer]=$5) processes=([mortise]=$4 [peer]=$6)
    for side in mortise peer; do
        [ "${addresses[$side]}" = $mosquitto_port ] ||
            "$2" "${addresses[$side]}" "${processes[$side]}" "$7" $((warmup_factor * rate)) "$first_warmup" >&2
    done
    for i in $(seq "$runs"); do
        for side in $(sides_in_turn "$i"); do
            figures=$("$2" "${addresses[$side]}" "${processes[$side]}" "$7" "$rate" "$seconds")
            sample "$side" "$1" "$figures"
        done
    done
}

single_node_latency() {
    local first_warmup=${FIRST_WARMUP:-20} warmup_factor=5 topic
    start_mortise ""
    start_peer
    for topic in mqtt-disk kafka-disk; do create_topic $topic 4 DISK; done
    for topic in mqtt-memory kafka-memory; do create_topic $topic 4 MEMORY --config storage.engine=memory; done
    peer_topic kafka-memory
    peer_topic kafka-disk --config flush.messages=1
    warm_and_compare "MQTT, memory engine" paced_mqtt "$mqtt_port" "$pid" $mosquitto_port "$mosquitto" mqtt-memory
    warm_and_compare "MQTT, disk" paced_mqtt "$mqtt_port" "$pid" $mosquitto_port "$mosquitto" mqtt-disk
    warm_and_compare "Kafka, memory engine" paced_kafka "127.0.0.1:$kafka_port" "$pid" 127.0.0.1:$peer_port "$peer" kafka-memory
    warm_and_compare "Kafka, disk" paced_kafka "127.0.0.1:$kafka_port" "$pid" 127.0.0.1:$peer_port "$peer" kafka-disk
    kill_pid "$pid"
    kill_pid "$peer"
    rm -rf "$work/kafka" "$dir"
}

cluster_latency() {
    local first_warmup=${FIRST_WARMUP:-60} warmup_factor=5 side
    rm -rf "$work/cluster"
    start_mortise_cluster
    warm_and_compare "MQTT, cluster" paced_mqtt "$(node_port "$(leader_of mortise)" mqtt)" "${cluster_pids[mortise]}" $mosquitto_port "$mosquitto" devices
    start_kafka_cluster
    warmup_factor=1 # Six cold nodes on a small machine would fall behind for minutes.
    for side in mortise kafka; do create_replicated_topic $side bench 4; done
    warm_and_compare "Kafka, cluster" paced_kafka "${cluster_servers[mortise]}" "${cluster_pids[mortise]}" "${cluster_servers[kafka]}" "${cluster_pids[kafka]}" bench
    stop_cluster mortise
    stop_cluster kafka
}

latency() {
    local mosquitto
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    bash bench/peers/mosquitto.sh start "$work/mosquitto" $mosquitto_port
    mosquitto=$(< "$work/mosquitto/pid")
    pids+=("$mosquitto")
    single_node_latency
    cluster_latency
    kill_pid "$mosquitto"
    rm -rf "$work/mosquitto"
    heading Latency "From the time at which a message is due until its consumer has it, at $(grouped "$rate") messages a second. MQTT has 64 B and QoS 1, beside one $(bash bench/peers/mosquitto.sh version), which forces nothing. Kafka has 1 KB, \`acks=all\` and \`linger.ms=0\`, beside $(kafka_version): with its defaults for the memory engine, and with \`flush.messages=1\` otherwise. The clusters are set up as in the section Cluster, and their CPU is the sum of three nodes. A run lasts $seconds s, so p99.9 rests on $((rate * seconds / 1000)) messages."
    compare peer 'p50_ms:p50, ms:plain|p99_ms:p99, ms:plain|p999_ms:p99.9, ms:plain|cpu_us:CPU, µs:plain'
}
