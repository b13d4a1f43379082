# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Transactions, many partitions, latency at a pace and a restart, beside Apache Kafka; sourced by bench/run. Sizes: bench/README.md.
# Both brokers are there throughout, the one that is not measured idle. A side is BROKER-LEVEL, and has a topic of that name:
# kafka-OS is Kafka's default, kafka-DISK is flush.messages=1.
# shellcheck source=bench/suites/kafka.sh
source "$root/bench/suites/kafka.sh"

start_sides() { # PARTITIONS, for each of $sides
    local one
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    rm -f "$work"/{mortise,kafka}-*.txt
    start_mortise "$broker_cpu"
    start_peer
    for one in $sides; do
        case $one in
            mortise-*) create_topic "$one" "$1" "${one#*-}" ;;
            kafka-OS) peer_partitions=$1 peer_topic "$one" ;;
            kafka-DISK) peer_partitions=$1 peer_topic "$one" --config flush.messages=1 ;;
        esac
    done
}
stop_sides() {
    kill_pid "$pid"
    kill_pid "$peer"
    rm -rf "$work/kafka" "$dir"
}
alternate() { # COMMAND...: once for each side as a warm-up, then RUNS times; it gets the side as last argument and prints key=value pairs
    local i one line
    for i in $(seq 0 "$runs"); do
        for one in $sides; do
            side "$one"
            line=$("$@" "$one")
            echo "$one run $i: $line" >&2
            [ "$i" = 0 ] || echo "$line" >> "$work/$one.txt"
        done
    done
}
table() { # KEY...: medians of each side, then Mortise's over those of Kafka at the same level, or else at its default
    local one key other
    printf '%-26s' side && printf ' %13s' "$@" && echo
    for one in $sides; do
        printf '%-26s' "$one"
        for key in "$@"; do printf ' %13s' "$(of "$work/$one.txt" "$key")"; done
        echo
    done
    for one in $sides; do
        [[ $one == mortise-* ]] || continue
        other=kafka-${one#*-}
        [ -f "$work/$other.txt" ] || other=kafka-OS
        printf '%-26s' "$one / $other"
        for key in "$@"; do printf ' %13s' "$(ratio "$(of "$work/$one.txt" "$key")" "$(of "$work/$other.txt" "$key")")"; done
        echo
    done
}

# So many of Kafka's ProducerPerformance at once. The rate is that of all over the time of the slowest, the percentiles are those of the worst.
producers() { # PRODUCERS RECORDS_EACH SIZE OPTIONS... SIDE
    local count=$1 each=$2 size=$3 before lines
    before=$(cpu_ms "$side_pid")
    lines=$(taskset -c $loader_cpu "$JAVA" -XX:+UseSerialGC -Xms1g -Xmx2g "-Dlog4j2.configurationFile=$kafka_libs/log4j2.properties" \
        -cp "$kafka_libs/*:bench/target/classes" io.mortise.bench.ManyRuns "$count" org.apache.kafka.tools.ProducerPerformance \
        --bootstrap-server "$bootstrap" --topic "${*: -1}" --num-records "$each" --record-size "$size" --throughput -1 "${@:4:$#-4}" | grep 99.9th)
    sed -E 's/.* ([0-9.]+) records\/sec.* ([0-9.]+) ms 50th, .* ([0-9.]+) ms 99th, .*/\1 \2 \3/' <<< "$lines" |
        awk -v count="$count" -v all=$((count * each)) -v cpu=$(($(cpu_ms "$side_pid") - before)) -v rss="$(rss_mib "$side_pid")" '
            NR == 1 || $1 < slowest {slowest = $1}
            $2 > p50 {p50 = $2}
            $3 > p99 {p99 = $3}
            END {printf "rate=%.0f per_core=%.0f cpu_us=%.2f p50_ms=%d p99_ms=%d rss_mib=%d\n", count * slowest, all * 1000 / cpu, cpu * 1000 / all, p50, p99, rss}'
}
check_sides() { # PRODUCERS RECORDS_EACH SIZE: each topic holds what the warm-up and all runs of `producers` wrote
    local times=$(($1 * (runs + 1))) hash one
    hash=$(loader io.mortise.bench.TopicCheck --kind=perf-hash "--published=$2" "--size=$3")
    for one in $sides; do
        side "$one"
        loader io.mortise.bench.TopicCheck --kind=perf "--bootstrap=$bootstrap" "--topic=$one" "--published=$((times * $2))" \
            "--hash=$(printf '%016x' $((16#$hash * times)))" >&2
    done
}

kafka_transactions() {
    local records=${RECORDS:-1000000} sides="mortise-OS kafka-OS mortise-DISK kafka-DISK"
    start_sides 4
    alternate producers 1 "$records" 1024 --transactional-id bench --transaction-duration-ms 100 --command-property linger.ms=5 batch.size=131072
    check_sides 1 "$records" 1024
    stop_sides
    echo "Kafka's ProducerPerformance, transactions of 100 ms, $records records of 1 KB, 4 partitions, median of $runs alternating runs after one as warm-up; per_core: records for a second of the broker's CPU"
    table rate per_core cpu_us p50_ms p99_ms rss_mib
}

kafka_partitions() {
    local partitions=${PARTITIONS:-1000} count=${PRODUCERS:-200} each=${RECORDS_EACH:-1500} sides="mortise-OS kafka-OS mortise-DISK"
    start_sides "$partitions"
    alternate producers "$count" "$each" 100 --command-property linger.ms=5 batch.size=1024 buffer.memory=65536
    check_sides "$count" "$each" 100
    stop_sides
    echo "$count of Kafka's ProducerPerformance, each $each records of 100 B in batches of at most 1 KiB, acks=all, $partitions partitions, median of $runs alternating runs after one as warm-up; per_core: records for a second of the broker's CPU"
    table rate per_core cpu_us p50_ms p99_ms rss_mib
}

paced() { # SIDE
    # The client's own compiler shares its core: the quick one is done within the warm-up.
    loader -XX:TieredStopAtLevel=1 io.mortise.bench.KafkaPaced "--bootstrap=$bootstrap" "--topic=$1" "--pid=$side_pid" "--rate=$rate" \
        "--warmup=${WARMUP:-3}" "--seconds=${SECONDS_EACH:-6}"
}
kafka_paced() {
    local rate=${RATE:-2000} partitions=${PARTITIONS:-4} sides="mortise-OS kafka-OS mortise-DISK kafka-DISK" one
    start_sides "$partitions"
    # At this pace it would take minutes until the brokers' code is compiled.
    for one in mortise-OS kafka-OS; do
        side $one
        rate=10000 WARMUP=1 SECONDS_EACH=${FIRST_WARMUP:-40} paced $one > /dev/null
    done
    alternate paced
    stop_sides
    echo "Kafka's producer to Kafka's consumer, $rate records of 1 KB a second, acks=all, $partitions partitions in turn, median of $runs alternating runs after one as warm-up"
    table p50_us p99_us p999_us cpu_us
}

# Fills the side's topic further, kills its broker and starts it again. In this shell: it changes pid or peer.
restart() { # SIDE
    local probe begun result
    side "$1"
    producers 1 "$records" 1024 --command-property linger.ms=5 "$1" > /dev/null
    rm -f "$work/killed" "$work/probe"
    loader io.mortise.bench.KafkaServing "--bootstrap=$bootstrap" "--topic=$1" "--killed=$work/killed" > "$work/probe" 2> /dev/null &
    probe=$!
    await_line "$work/probe" WAITING
    kill_pid "$side_pid"
    while kill -0 "$side_pid" 2> /dev/null; do sleep 0.05; done
    touch "$work/killed"
    begun=$(date +%s%3N)
    if [[ $1 == mortise-* ]]; then restart_mortise ""; else start_peer restart; fi
    wait $probe
    side "$1"
    result=$(grep RESULT "$work/probe")
    [ "$(value "$result" lost)" = 0 ] || { echo "$1 lost records: $result" >&2; exit 1; }
    echo "serving_ms=$(($(value "$result" served_at_ms) - begun)) cpu_ms=$(cpu_ms "$side_pid")" | tee -a "$work/$1.txt" | sed "s/^/$1: /" >&2
}
kafka_restart() {
    local partitions=${PARTITIONS:-1000} records=${RECORDS:-500000} sides="mortise-${LEVEL:-DISK} kafka-OS" broker_cpu="" i one
    start_sides "$partitions"
    for i in $(seq "$runs"); do
        for one in $sides; do restart "$one"; done
    done
    sleep "${SETTLE:-45}"
    for one in $sides; do
        side "$one"
        echo "idle_rss_mib=$(rss_mib "$side_pid")" >> "$work/$one.txt"
    done
    stop_sides
    echo "From the start after kill -9 until each of $partitions partitions has acknowledged a record; $records more records of 1 KB before each kill; median of $runs alternating runs; no broker is pinned; RSS ${SETTLE:-45} s after the last"
    table serving_ms cpu_ms idle_rss_mib
}
