# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Three nodes beside three nodes of Apache Kafka with flush.messages=1, on loopback without TLS; sourced by bench/run.
# Both clusters run throughout, and the one that is not measured is idle. Nothing is pinned. Sizes: bench/README.md.
declare -A cluster_pids cluster_servers

start_mortise_cluster() {
    local id listener port folder
    for id in 0 1 2; do
        folder=$work/cluster/mortise$id port=$((18000 + 100 * id))
        mkdir -p "$folder/conf"
        {
            echo "nodeId: $id"
            echo "cluster: {peers: [0@127.0.0.1:18090, 1@127.0.0.1:18190, 2@127.0.0.1:18290]}"
            echo "listeners:"
            for listener in kafka mqtt admin amqp amqp-management amqp-prometheus rocketmq-grpc rocketmq; do
                echo "  $listener: {port: $port}"
                port=$((port + 5))
            done
        } > "$folder/conf/mortise.yaml"
        MORTISE_AOT=off MORTISE_JAVA_OPTS="-Xms1g -Xmx1g ${MORTISE_JAVA_OPTS:-}" \
            "$home/bin/mortise" start --conf "$folder/conf" --data "$folder/data" >> "$work/cluster/mortise.log" 2>&1 &
        pids+=("$!")
        cluster_pids[mortise]+=${cluster_pids[mortise]:+,}$!
    done
    await_line "$work/cluster/mortise.log" 'and ready after'
    cluster_servers[mortise]=127.0.0.1:18000,127.0.0.1:18100,127.0.0.1:18200
}

start_kafka_cluster() {
    local id starting=() voters=1@127.0.0.1:18411,2@127.0.0.1:18421,3@127.0.0.1:18431
    for id in 1 2 3; do
        KAFKA_EXTRA_CONFIG=$(printf '%s\n' "node.id=$id" "controller.quorum.voters=$voters") \
            bash bench/peers/kafka.sh start "$kafka_libs" "$work/cluster/kafka$id" "184${id}0" &
        starting+=("$!")
    done
    wait "${starting[@]}"
    for id in 1 2 3; do
        pids+=("$(< "$work/cluster/kafka$id/pid")")
        cluster_pids[kafka]+=${cluster_pids[kafka]:+,}${pids[-1]}
    done
    cluster_servers[kafka]=127.0.0.1:18410,127.0.0.1:18420,127.0.0.1:18430
}

window() { # SIDE SIZE WINDOW LINGER_MS WARMUP_SECONDS
    "$JAVA" -XX:+UseSerialGC -Xms512m -Xmx512m "${jvm_flags[@]}" -cp "$class_path" io.mortise.bench.KafkaWindow --topic=bench \
        "--bootstrap=${cluster_servers[$1]}" "--pids=${cluster_pids[$1]}" "--size=$2" "--window=$3" "--linger=$4" "--warmup=$5" "--seconds=${SECONDS_EACH:-6}"
}

cluster() {
    local side load i line
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    rm -rf "$work/cluster"
    start_mortise_cluster
    start_kafka_cluster
    for side in mortise kafka; do
        bash bench/peers/kafka.sh tool "$kafka_libs" org.apache.kafka.tools.TopicCommand --bootstrap-server "${cluster_servers[$side]}" --create \
            --topic bench --partitions 4 --replication-factor 3 --config min.insync.replicas=2 --config flush.messages=1 \
            --config retention.bytes=268435456 --config segment.bytes=134217728 >&2
        window "$side" 100 64 0 "${FIRST_WARMUP:-60}" >&2
    done
    printf '%-22s %-8s %9s %8s %8s %8s %7s\n' 'bytes x in flight' side records/s p50_ms p99_ms cpu_us ratio
    for load in "100 1 0" "100 64 0" "100 512 0" "1024 512 0" "100 50000 5" "1024 10000 5"; do
        for i in $(seq "$runs"); do
            for side in mortise kafka; do
                # shellcheck disable=SC2086 # a load is three words
                line=$(window "$side" $load "${WARMUP:-4}")
                echo "$side $load, run $i: $line" >&2
                echo "$line" >> "$work/cluster/$side $load"
            done
        done
        for side in mortise kafka; do
            line="$work/cluster/$side $load"
            printf '%-22s %-8s %9s %8s %8s %8s %7s\n' "$(awk '{print $1 " x " $2}' <<< "$load")" "$side" "$(of "$line" rate)" "$(of "$line" p50_ms)" \
                "$(of "$line" p99_ms)" "$(of "$line" cpu_us)" "$(ratio "$(of "$line" rate)" "$(of "$work/cluster/kafka $load" rate)")"
        done
    done
    echo "Mortise's elections: $(grep -c 'is elected in term' "$work/cluster/mortise.log")"
    cleanup
    rm -rf "$work"/cluster/{mortise,kafka}[0-9]
}
