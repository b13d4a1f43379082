# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Many features, each briefly, at two sizes and beside the peer that has it. Sourced by bench/run; sizes: bench/README.md.
seed=${SEED:-$RANDOM} millis=${MILLIS_EACH:-500}
nats_port=21222 websocket_port=21084 peer_port=29672

start_with_all_protocols() { # DURABILITY
    MORTISE_JAVA_OPTS="-Xmx1g ${MORTISE_JAVA_OPTS:-}" more_config="  nats: {port: $nats_port}
  rocketmq: {port: $rocketmq_port}
  websocket: {protocol: mqtt, port: $websocket_port, websocket: true}
topics: {defaults: {durability: $1}}" start_mortise "$broker_cpu"
}

scenes() { # PART OPTIONS OF THE PEER...
    loader io.mortise.bench.wide.Wide "--part=$1" "--only=${ONLY:-}" "--seed=$seed" "--runs=$runs" "--millis=$millis" \
        "--warmup-millis=${WARMUP_MILLIS:-1500}" "--pid=$pid" "--data=$dir/data" "--launcher=$home/bin/mortise" \
        "--mqtt=$mqtt_port" "--websocket=$websocket_port" "--amqp=$amqp_port" "--kafka=$kafka_port" "--nats=$nats_port" \
        "--rocketmq=$rocketmq_port" "--admin=$admin_port" "${@:2}" | grep -P '^[0-9.]+\t' | tee -a "$work/rows" >&2
}

beside() { # PEER PART OPTIONS OF THE PEER...
    local peer
    peer=$(< "$work/$1/pid")
    pids+=("$peer")
    scenes "$2" "--peer-pid=$peer" "${@:3}"
    bash "bench/peers/$1.sh" stop "$work/$1"
    rm -rf "${work:?}/$1"
}

part_mqtt() {
    start_with_all_protocols OS
    MOSQUITTO_WEBSOCKET_PORT=$((peer_port + 1)) bash bench/peers/mosquitto.sh start "$work/mosquitto" $peer_port "$broker_cpu"
    beside mosquitto mqtt --peer-mqtt=$peer_port --peer-websocket=$((peer_port + 1))
}

part_amqp() {
    start_with_all_protocols DISK
    bash bench/peers/rabbitmq.sh start "$work/rabbitmq" $peer_port "$broker_cpu"
    beside rabbitmq amqp --peer-amqp=$peer_port
}

part_kafka() {
    start_with_all_protocols OS
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    bash bench/peers/kafka.sh start "$kafka_libs" "$work/kafka" $peer_port "$broker_cpu"
    beside kafka kafka --peer-kafka=$peer_port
}

part_pairs() {
    start_with_all_protocols DISK
    MORTISE_DATA=$dir/data "$home/bin/mortise" plugin install protocol-nats > /dev/null
    scenes pairs
}

part_admin() {
    start_with_all_protocols DISK
    scenes admin
    local begun=$EPOCHREALTIME
    kill_pid "$pid"
    MORTISE_JAVA_OPTS="-Xmx1g ${MORTISE_JAVA_OPTS:-}" restart_mortise "$broker_cpu"
    note=$(awk -v cpu="$(cpu_ms "$pid")" -v from="$begun" -v to="$EPOCHREALTIME" \
        'BEGIN {printf "A restart after `kill -9` with the larger state of the administration takes %.1f s, and %.1f s of CPU.", to - from, cpu / 1000}')
}

wide() { # PARTS...
    [ $# -gt 0 ] || set -- mqtt amqp kafka pairs admin
    local part note=
    rm -f "$work/rows"
    for part in "$@"; do
        "part_$part"
        kill_pid "$pid"
        rm -rf "$dir"
    done
    heading "Many features at two sizes" "The broker's CPU for each operation, in µs, without the JIT compilers; a command's own CPU is included. The seed $seed varies each size N by up to 20 %. A figure is the median of $runs runs of $millis ms. The peers are mosquitto, RabbitMQ and Apache Kafka. Beside mosquitto and Kafka, Mortise has the durability \`OS\`. The ratio to the peer is the worse of the two sizes, and the rows with the worst ratio come first."
    echo '| | N | at N | at 10 N | growth | peer at N | peer at 10 N | ratio |'
    echo '| --- | --- | ---: | ---: | ---: | ---: | ---: | ---: |'
    sort -gr "$work/rows" | cut -f2
    [ -z "$note" ] || printf '\n%s\n' "$note"
}
