# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# A filter and a windowed aggregate: connector-sql beside Kafka Streams on Apache Kafka, both exactly once.
# Both sides stay up and take turns. Sourced by bench/run; sizes: bench/README.md.
warmup_records=${WARMUP_RECORDS:-2000000} records=${RECORDS:-400000}
peer_port=31092

measure_query() { # NAME OPTIONS OF THE CONNECTOR...
    local side figures streams
    create_topic "$1" 1 DISK
    create_topic "$1-results" 1 DISK
    bash bench/peers/kafka.sh tool "$kafka_libs" org.apache.kafka.tools.TopicCommand --bootstrap-server 127.0.0.1:$peer_port --create --topic "$1" >&2
    MORTISE_DATA=$dir/data "$home/bin/mortise" connector create "$1" --plugin connector-sql --topics "$1" --set "output.topic=$1-results" "${@:2}" >&2
    taskset -c $broker_cpu "$JAVA" -Xms512m -Xmx512m -XX:+UseSerialGC "-Dlog4j2.configurationFile=$kafka_libs/log4j2.properties" -cp "$kafka_libs/*" \
        bench/suites/StreamsQueries.java 127.0.0.1:$peer_port "$1" "$work/kafka/streams" >&2 &
    streams=$!
    pids+=("$streams")
    loader io.mortise.bench.QueryFlow "--query=$1" "--warmup=$warmup_records" "--records=$records" "--runs=$runs" \
        "--mortise-port=$kafka_port" "--mortise-pids=$pid" "--peer-port=$peer_port" "--peer-pids=$kafka,$streams" |
        while read -r side figures; do sample "$side" "$1" "$figures"; done
    kill_pid "$streams"
}

sql() {
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    start_mortise $broker_cpu
    KAFKA_EXTRA_CONFIG=num.partitions=1 bash bench/peers/kafka.sh start "$kafka_libs" "$work/kafka" $peer_port $broker_cpu
    kafka=$(cat "$work/kafka/pid")
    pids+=("$kafka")
    measure_query filtered --set 'sql=SELECT * FROM input WHERE payload.celsius > 30'
    measure_query windowed --set 'sql=SELECT count(*), avg(payload.celsius) FROM input GROUP BY key' --set window.size.ms=10m --set window.grace.ms=10m
    kill_pid "$pid"
    kill_pid "$kafka"
    rm -rf "$work/kafka" "$dir/data"
    heading SQL "A Kafka producer writes JSON of 200 bytes with ten fields to one partition, as fast as it can. The filter passes a tenth. The windowed query counts and averages by 1 000 keys, in tumbling windows of 100 000 messages. A consumer checks every result. Mortise has the durability \`DISK\`. The peer is Kafka Streams with \`exactly_once_v2\`, Jackson, a store in memory and only final results, on $(kafka_version) without fsync. The figures are input messages per second of process CPU time, which includes receiving the input and serving the results; the peer's is that of the broker and the application. A run has $records messages, after $warmup_records for the warm-up."
    compare "Kafka Streams" 'per_core:messages per core-second:more'
}
