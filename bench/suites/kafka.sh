# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Kafka's own perf tools, beside Apache Kafka. Both brokers stay up and take turns.
# Sourced by bench/run; sizes: bench/README.md.
peer_port=31883
read -ra acks_values <<< "${ACKS:-all}"
declare -A size_names=([100]="100 B" [1024]="1 KB") level_names=([OS]="not forced" [DISK]=forced)

kafka_tool() { taskset -c "$loader_cpu" bash bench/peers/kafka.sh tool "$kafka_libs" "org.apache.kafka.tools.$1" "${@:2}" 2> /dev/null; } # CLASS ARGS...
peer_topic() { kafka_tool TopicCommand --bootstrap-server 127.0.0.1:$peer_port --create --topic "$1" --partitions "${peer_partitions:-4}" "${@:2}" > /dev/null; }
start_peer() { # [restart]: sets peer
    bash bench/peers/kafka.sh "${1:-start}" "$kafka_libs" "$work/kafka" $peer_port "$broker_cpu"
    peer=$(cat "$work/kafka/pid")
    pids+=("$peer")
}
side() { # SIDE: sets side_pid and bootstrap
    if [[ $1 == mortise* ]]; then side_pid=$pid bootstrap=127.0.0.1:$kafka_port; else side_pid=$peer bootstrap=127.0.0.1:$peer_port; fi
}

records_of() { if [ "$1" = 100 ]; then echo "${RECORDS_100:-2400000}"; else echo "${RECORDS_1024:-400000}"; fi; } # SIZE

produce_settings() { # every setting: LEVEL SIZE ACKS
    local level size acks
    for level in OS DISK; do
        for size in 100 1024; do
            for acks in "${acks_values[@]}"; do echo "$level $size $acks"; done
        done
    done
}

# Prints the broker's CPU time per record since BEFORE_MS. That includes its background work, and the disk is idle for the next run.
settled_cpu() { # BEFORE_MS RECORDS
    sync -f "$work"
    sleep 0.3
    awk -v a="$1" -v b="$(cpu_ms "$side_pid")" -v n="$2" 'BEGIN {printf "cpu_us=%.4f", (b - a) * 1000 / n}'
}

produce() { # LEVEL SIZE ACKS: the rate and the latency omit the first third, in which the client warms up
    local before line records
    records=$(records_of "$2")
    before=$(cpu_ms "$side_pid")
    line=$(kafka_tool ProducerPerformance --bootstrap-server "$bootstrap" --topic "perf-$2-$1-$3" --num-records "$records" --record-size "$2" --throughput -1 \
        --warmup-records $((records / 3)) --command-property "acks=$3" linger.ms=5 batch.size=131072 buffer.memory=67108864 compression.type=none | tail -1)
    echo "$(sed -E 's/.* ([0-9]+)[.0-9]* records\/sec.* ([0-9.]+) ms 99th.*/rate=\1 p99_ms=\2/' <<< "$line") $(settled_cpu "$before" "$records")"
}

# About 500 MB in batches of 16 KB or 128 KB.
produce_prepared() { # SIZE
    local before line batch_records=150 requests=8000
    [ "$1" = 100 ] || batch_records=125 requests=1000
    before=$(cpu_ms "$side_pid")
    line=$(loader io.mortise.bench.PreparedProduce --topic=prepared "--ports=${bootstrap#*:}" "--pid=$side_pid" --partitions=4 "--size=$1" \
        --batch-records=$batch_records --requests=$requests --connections=1 --warmup=0 --seconds=600)
    echo "rate=$(value "$line" rate) $(settled_cpu "$before" $((4 * batch_records * requests)))"
}

consume() { # LEVEL SIZE: the group continues from its offsets, so each run reads records that nobody has read before
    local before line records=$(($(records_of "$2") - 1000)) topic=perf-$2-$1-${acks_values[0]}
    before=$(cpu_ms "$side_pid")
    # The columns are start, end, MB, MB/s, records, records/s, rebalance ms, fetch ms, fetch MB/s and fetch records/s.
    line=$(kafka_tool ConsumerPerformance --bootstrap-server "$bootstrap" --topic "$topic" --num-records $records --group "$topic" --hide-header \
        --timeout 60000 | awk -F', *' '/^[0-9]+-/ {printf "records=%d rate=%.0f", $5, $10}')
    [ "$(value "$line" records)" -ge $records ] || fail "The consumer expected $records records: $line"
    echo "$line $(settled_cpu "$before" $records)"
}

# A JVM compiles code after a number of calls, so small batches and fetches warm a broker up far sooner than the measured ones would.
warm_up() { # SIDE
    local level
    side "$1"
    for level in OS DISK; do
        loader io.mortise.bench.KafkaWindow "--bootstrap=$bootstrap" "--pids=$side_pid" "--topic=warm-$level" --size=100 --window=64 \
            --warmup=0 "--seconds=${FIRST_WARMUP:-10}" >&2
    done
    kafka_tool ProducerPerformance --bootstrap-server "$bootstrap" --topic warm-OS --num-records "$(records_of 1024)" --record-size 1024 --throughput -1 \
        --command-property batch.size=16384 > /dev/null
    kafka_tool ConsumerPerformance --bootstrap-server "$bootstrap" --topic warm-OS --num-records "$(records_of 1024)" --fetch-size 4096 > /dev/null
    sync -f "$work"
}

create_on_both() { # TOPIC LEVEL
    create_topic "$1" 4 "$2"
    if [ "$2" = DISK ]; then peer_topic "$1" --config flush.messages=1; else peer_topic "$1"; fi
}

kafka_turns() { # ROUND LOAD COMMAND...
    local one figures
    for one in $(sides_in_turn "$1"); do
        side "$one"
        figures=$("${@:3}" < /dev/null)
        sample "$one" "$2" "$figures"
    done
}

check_topics() {
    local level size acks one topics="" counts="" hashes=""
    local -A hash
    for size in 100 1024; do hash[$size]=0x$(loader io.mortise.bench.TopicCheck --kind=perf-hash "--published=$(records_of $size)" --size=$size); done
    while read -r level size acks; do
        topics=$topics,perf-$size-$level-$acks
        counts=$counts,$(($(records_of "$size") * runs))
        hashes=$hashes,$(printf %016x $((hash[$size] * runs)))
    done < <(produce_settings)
    for one in mortise peer; do
        side $one
        loader io.mortise.bench.TopicCheck --kind=perf "--bootstrap=$bootstrap" "--topic=${topics#,}" "--published=${counts#,}" "--hash=${hashes#,}" >&2
    done
}

kafka() {
    local level size acks one round runs=$close_runs
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    start_mortise "$broker_cpu"
    start_peer
    for level in OS DISK; do create_on_both "warm-$level" $level; done
    while read -r level size acks; do create_on_both "perf-$size-$level-$acks" "$level"; done < <(produce_settings)
    warm_up mortise
    warm_up peer
    for round in $(seq "$runs"); do
        while read -r level size acks; do
            kafka_turns "$round" "produce ${size_names[$size]}, acks=$acks, ${level_names[$level]}" produce "$level" "$size" "$acks"
        done < <(produce_settings)
    done
    for round in $(seq "$runs"); do
        while read -r level size; do
            kafka_turns "$round" "consume ${size_names[$size]}, ${level_names[$level]}" consume "$level" "$size"
        done < <(printf '%s\n' "OS 100" "OS 1024" "DISK 1024")
    done
    create_on_both prepared OS
    for size in 100 1024; do
        for one in mortise peer; do
            side $one
            produce_prepared $size > /dev/null
        done
        for round in $(seq "$runs"); do
            kafka_turns "$round" "prepared requests, ${size_names[$size]}, not forced" produce_prepared $size
        done
    done
    check_topics
    heading Kafka "Beside $(kafka_version), with Kafka's ProducerPerformance (\`linger.ms=5\`, \`batch.size=131072\`) and ConsumerPerformance on 4 partitions. \"Not forced\" is Kafka's default beside the durability \`OS\`; \"forced\" is \`flush.messages=1\` beside \`DISK\`. A run has $(records_of 100) records of 100 B or $(records_of 1024) of 1 KB. The consumer lags: it is the first to read them, after all producers have ended. Mortise has written the forced records with direct I/O, so it reads those from the disk, and Kafka from the page cache. The producer's rate and p99 omit the first third of a run, in which the client warms up. That client limits both brokers, so the last rows repeat one prepared request, with a batch of 16 KB or 128 KB for each partition."
    compare Kafka 'rate:records/s:more|cpu_us:CPU, µs:less|p99_ms:p99, ms:plain'
    memory_after_load Kafka "$peer"
    kill_pid "$pid"
    kill_pid "$peer"
    rm -rf "$work/kafka" "$dir"
}
