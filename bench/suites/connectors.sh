# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Documents of 1 KB into MongoDB and MySQL: MQTT, Mortise and its sink beside a Kafka producer, Apache Kafka and Kafka Connect's standalone worker.
# Brokers and worker have one core, database and load the other. WARMUP_ROWS (300000), then ROWS (150000) a run. Sourced by bench/run.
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

carry() { # TOPIC PROTOCOL PORT FROM TO PID OF THE SINK [PID OF ITS BROKER]: one line of figures
    local sink broker=0 broker_rss=0 line
    sink=$(cpu_ms "$6")
    [ $# = 6 ] || broker=$(cpu_ms "$7")
    line=$(loader io.mortise.bench.PipelineFlow "--database=$url" "--topic=$1" "--protocol=$2" "--port=$3" "--from=$4" "--to=$5" | grep RESULT)
    sink=$(($(cpu_ms "$6") - sink))
    [ $# = 6 ] || broker=$(($(cpu_ms "$7") - broker)) broker_rss=$(rss_mib "$7")
    echo "$line per_core=$((($5 - $4) * 1000 / (sink + broker))) cpu_us=$(ratio $(((sink + broker) * 1000)) $(($5 - $4)))" \
        "without_kafka_cpu_us=$(ratio $((sink * 1000)) $(($5 - $4))) rss_mib=$(($(rss_mib "$6") + broker_rss)) without_kafka_rss_mib=$(rss_mib "$6")"
}

pipeline() { # DATABASE
    local i key kafka from=0 to=$warmup_rows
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
    for i in $(seq 0 "$runs"); do
        carry ours mqtt $mqtt_port $from $to "$pid" >> "$work/mortise.txt"
        carry theirs kafka $peer_port $from $to "$worker" "$kafka" >> "$work/peer.txt"
        tail -qn 1 "$work/mortise.txt" "$work/peer.txt" >&2
        [ "$i" != 0 ] || rm "$work/mortise.txt" "$work/peer.txt"
        from=$to to=$((to + rows))
    done
    for i in "$pid" "$worker" "$kafka" "$database"; do kill_pid "$i"; done
    echo "$1, 1 KB documents, $rows rows, median of $runs; rate: rows/s, per_core: rows per second of CPU"
    printf '%-24s %10s %16s %8s\n' "" mortise "Kafka + Connect" ratio
    for key in rate per_core cpu_us without_kafka_cpu_us rss_mib without_kafka_rss_mib; do
        printf '%-24s %10s %16s %8s\n' $key "$(of "$work/mortise.txt" $key)" "$(of "$work/peer.txt" $key)" \
            "$(ratio "$(of "$work/mortise.txt" $key)" "$(of "$work/peer.txt" $key)")"
    done
    rm -rf "$work/database" "$work/kafka" "$dir/data"
}

connectors() { # DATABASES...
    [ $# -gt 0 ] || set -- mongodb mysql
    local each
    install_databases
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    for each in "$@"; do pipeline "$each"; done
}
