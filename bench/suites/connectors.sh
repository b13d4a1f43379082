# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Documents of 1 KB into MongoDB and MySQL: MQTT, Mortise and its sink beside a Kafka producer, Apache Kafka and Kafka Connect's standalone worker.
# Both pipelines stay up and take turns. Sourced by bench/run; sizes: bench/README.md.
warmup_rows=${WARMUP_ROWS:-300000} rows=${ROWS:-150000}
peer_port=31092 worker_port=31083
source "$root/bench/suites/databases.sh"

start_worker() { # with the options of connect-standalone.sh; sets worker
    printf '%s\n' name=sink topics=theirs "${theirs[@]}" > "$work/kafka/sink.properties"
    printf '%s\n' bootstrap.servers=127.0.0.1:$peer_port listeners=http://127.0.0.1:$worker_port "plugin.path=$connect_plugins/$1" \
        "offset.storage.file.filename=$work/kafka/offsets" consumer.max.poll.records=5000 key.converter=org.apache.kafka.connect.storage.StringConverter \
        value.converter=org.apache.kafka.connect.json.JsonConverter > "$work/kafka/worker.properties"
    taskset -c $broker_cpu "$JAVA" -Xms256m -Xmx2g -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 \
        "-Dlog4j2.configurationFile=$kafka_libs/log4j2.properties" -cp "$kafka_libs/*" org.apache.kafka.connect.cli.ConnectStandalone \
        "$work/kafka/worker.properties" "$work/kafka/sink.properties" > "$work/worker.log" 2>&1 &
    worker=$!
}

carry() { # SIDE FROM TO: prints the figures of Mortise, or of Kafka and its worker together
    local each line cpu=0 rss=0 processes=("$pid") flow=(--topic=ours --protocol=mqtt "--port=$mqtt_port")
    [ "$1" = mortise ] || processes=("$worker" "$kafka") flow=(--topic=theirs --protocol=kafka "--port=$peer_port")
    for each in "${processes[@]}"; do cpu=$((cpu - $(cpu_ms "$each"))); done
    line=$(loader io.mortise.bench.PipelineFlow "--database=$url" "${flow[@]}" "--from=$2" "--to=$3" | grep RESULT)
    for each in "${processes[@]}"; do cpu=$((cpu + $(cpu_ms "$each"))) rss=$((rss + $(rss_mib "$each"))); done
    echo "$line cpu_us=$(ratio $((cpu * 1000)) $(($3 - $2))) rss_mib=$rss"
}

pipeline() { # DATABASE
    local i side figures kafka from=0 to=$warmup_rows
    local -A loads=([mongodb]="MongoDB, inserts" [mysql]="MySQL, upserts")
    start_database "$1"
    loader io.mortise.bench.PipelineTarget "$url" ours theirs
    start_mortise $broker_cpu
    create_topic ours 4 DISK
    create_connector name=sink topics=ours "${ours[@]}"
    bash bench/peers/kafka.sh start "$kafka_libs" "$work/kafka" $peer_port $broker_cpu
    kafka=$(cat "$work/kafka/pid")
    bash bench/peers/kafka.sh tool "$kafka_libs" org.apache.kafka.tools.TopicCommand --bootstrap-server 127.0.0.1:$peer_port --create --topic theirs >&2
    start_worker "$1"
    pids+=("$kafka" "$worker")
    for ((i = 0; i <= runs || i <= close_runs; i++)); do
        ((i <= runs)) || is_close "${loads[$1]}" || break
        for side in $(sides_in_turn "$i"); do
            figures=$(carry "$side" $from $to)
            [ "$i" = 0 ] || sample "$side" "${loads[$1]}" "$figures"
        done
        from=$to to=$((to + rows))
    done
    for i in "$pid" "$worker" "$kafka" "$database"; do kill_pid "$i"; done
    rm -rf "$work/database" "$work/kafka" "$dir/data"
}

connectors() { # DATABASES...
    [ $# -gt 0 ] || set -- mongodb mysql
    local each
    install_databases
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    for each in "$@"; do pipeline "$each"; done
    heading Connectors "JSON documents of 1 KB go into a database, through one task. Mortise takes them by MQTT at QoS 1 with the durability \`DISK\`, and writes them exactly once. The peer is $(kafka_version) without fsync and a standalone Kafka Connect worker, which writes at least once with MongoDB's sink or Debezium's JDBC sink. The latter needs a schema in each record. CPU and memory include the worker, whose heap may grow to 2 GB, but not the database. A run has $rows rows, after $warmup_rows for the warm-up."
    compare "Kafka Connect" 'rate:rows/s:more|cpu_us:CPU, µs:less|rss_mib:resident, MiB:plain'
}
