# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# This version beside another one, in PAIRS (7) of fresh brokers that take turns in who is first: broker CPU per message of MQTT (QoS 1), Kafka
# (ProducerPerformance) and AMQP (PerfTest, confirmed), 100 B and less. WARMUP (12) s, then SECONDS_EACH (8) s measured.
# Connectors are measured over ROWS (100000) after as many for the warm-up. Sourced by bench/run.
pairs=${PAIRS:-7} warmup=${WARMUP:-12} seconds=${SECONDS_EACH:-8} rows=${ROWS:-100000}
perf_libs=$root/bench/target/peers/perf-test
source "$root/bench/suites/databases.sh"

flow_cpu() { # PREFIX [OPTION]
    value "$(loader io.mortise.bench.MqttFlow --port=$mqtt_port "--pid=$pid" "--prefix=$1" --qos=1 "--warmup=$warmup" "--seconds=$seconds" "${@:2}" | grep RESULT)" cpu_us
}
cpu_of_merge() { # PREFIX: each message of a publisher has another topic than the one before
    create_topic "$1" 4 DISK
    flow_cpu "$1" --topics=8
}
cpu_of_mqtt() { # PREFIX
    create_topic "$1" 4 DISK
    flow_cpu "$1"
}
# Loads both versions at the same time, so that changes in the machine's speed affect both alike. Records one figure for each.
at_once() { # PROTOCOL
    local side each loads=() warmup=${WARMUP:-30} seconds=${SECONDS_EACH:-12}
    local -A numbers=([other]=1 [this]=2) brokers
    for side in other this; do
        home=${!side}
        place "${numbers[$side]}"
        start_mortise "$broker_cpu"
        brokers[$side]=$pid
    done
    for side in other this; do
        place "${numbers[$side]}"
        pid=${brokers[$side]} "cpu_of_$1" bench >> "$work/cpu-$1-$side.txt" &
        loads+=("$!")
    done
    for each in "${loads[@]}"; do wait "$each"; done
    for each in "${brokers[@]}"; do kill_pid "$each"; done
    rm -rf "$work"/mortise[12]
    place 1
}
produced() { # TOPIC RECORDS
    taskset -c $loader_cpu bash bench/peers/kafka.sh tool "$kafka_libs" org.apache.kafka.tools.ProducerPerformance --bootstrap-server "localhost:$kafka_port" \
        --topic "$1" --num-records "$2" --record-size 100 --throughput -1 --command-property acks=all linger.ms=5 batch.size=131072 > /dev/null 2>&1
}
cpu_of_kafka() { # TOPIC: after so many records that a warm broker takes them in WARMUP and SECONDS_EACH
    local before records=$((seconds * 500000))
    create_topic "$1" 4 DISK
    produced "$1" $((warmup * 300000))
    before=$(cpu_ms "$pid")
    produced "$1" $records
    awk -v a="$before" -v b="$(cpu_ms "$pid")" -v n=$records 'BEGIN {printf "%.4f\n", (b - a) * 1000 / n}'
}
cpu_of_amqp() { # QUEUE
    local before after load
    taskset -c $loader_cpu bash bench/peers/rabbitmq.sh tool "$perf_libs" -h "amqp://localhost:$amqp_port" -u "$1" -ad false -mf compact -s 100 \
        -f persistent -c 1000 -q 1000 -z $((warmup + seconds + 2)) > "$work/perf-test-$pid.txt" 2> /dev/null &
    load=$!
    sleep "$warmup"
    before=$(cpu_ms "$pid")
    sleep "$seconds"
    after=$(cpu_ms "$pid")
    wait $load
    grep -E '^[0-9.]+s ' "$work/perf-test-$pid.txt" | tail -n $((seconds + 2)) | head -n "$seconds" |
        awk -v ms=$((after - before)) '{for (i = NF; i > 0 && $i !~ /\//; i--); rate += $4} END {printf "%.3f\n", ms * 1000 / rate}'
}
cpu_of_queues() { # in one process, by the benchmark of that version's own tree: it uses the kernel's classes
    local bench=$home/../../../bench/target
    rm -rf "$work/queue"
    "$JAVA" -XX:+UseSerialGC -Xms256m -Xmx2g -XX:+UseCompactObjectHeaders "${jvm_flags[@]}" -cp "$bench/classes:$(cat "$bench/classpath")" \
        io.mortise.bench.queue.QueueBench "--dir=$work/queue" --part=work --messages=400000 | awk '/^acquired/ {printf "%.3f\n", 1e6 / $NF}' | median
}
cpu_of_rows() { # TABLE OPTION OF PipelineFlow...
    local before flow=(loader io.mortise.bench.PipelineFlow "--database=$url" "--topic=$1" "${@:2}")
    "${flow[@]}" --from=0 "--to=$rows" > /dev/null
    before=$(cpu_ms "$pid")
    "${flow[@]}" "--from=$rows" --to=$((2 * rows)) > /dev/null
    awk -v a="$before" -v b="$(cpu_ms "$pid")" -v n="$rows" 'BEGIN {printf "%.1f\n", (b - a) * 1000 / n}'
    kill_pid "$database"
}
cpu_of_sink() { # DATABASE TOPIC
    start_database "$1"
    loader io.mortise.bench.PipelineTarget "$url" "$2"
    create_topic "$2" 4 DISK
    create_connector name=sink "topics=$2" "${ours[@]}"
    cpu_of_rows "$2" --protocol=mqtt "--port=$mqtt_port"
}
cpu_of_mongodb() { cpu_of_sink mongodb "$1"; }
cpu_of_mysql() { cpu_of_sink mysql "$1"; }
cpu_of_capture() { # TABLE: change capture from one MySQL table into another
    start_database mysql --log-bin
    loader io.mortise.bench.PipelineTarget "$url" "$1"
    loader io.mortise.bench.PipelineFlow "--database=$url" "--topic=$1" --protocol=sql --from=0 --to=0 > /dev/null
    install -D -t "$dir/data/connector-debezium/drivers" "$driver"
    MORTISE_DATA=$dir/data "$home/bin/mortise" plugin install connector-debezium >&2
    create_topic "source.bench.$1_source" 4 DISK
    create_connector name=sink "topics=source.bench.$1_source" "table.name.format=$1" auto.evolve=true "${ours[@]}"
    create_connector name=source plugin=connector-debezium type=mysql database.hostname=127.0.0.1 database.port=$database_port database.user=root \
        database.server.id=2 "table.include.list=bench.$1_source" unwrap=true
    cpu_of_rows "$1" --protocol=sql
}

versions() { # HOME OF THE OTHER VERSION [mqtt | merge | kafka | amqp | queues | mongodb | mysql | capture]...
    local this=$home other=${1:?the unpacked distribution of another version} protocol i side sides
    shift
    [ $# -gt 0 ] || set -- mqtt kafka amqp
    [[ " $* " != *" kafka "* ]] || bash bench/peers/kafka.sh fetch "$kafka_libs"
    [[ " $* " != *" amqp "* ]] || bash bench/peers/rabbitmq.sh fetch "$perf_libs"
    [[ ! " $* " =~ \ (mongodb|mysql|capture)\  ]] || install_databases
    export MORTISE_AOT=off
    rm -f "$work"/cpu-*.txt
    for protocol in "$@"; do
        for i in $(seq "$pairs"); do
            ((i % 2)) && sides="other this" || sides="this other"
            if [[ $protocol =~ ^(mqtt|amqp)$ ]]; then
                at_once "$protocol"
                sides=""
            fi
            for side in $sides; do
                home=${!side}
                [ "$protocol" = queues ] || start_mortise $broker_cpu
                "cpu_of_$protocol" "pair$i" >> "$work/cpu-$protocol-$side.txt"
                [ "$protocol" = queues ] || stop_pid "$pid"
            done
            echo "$protocol $i: $(tail -qn 1 "$work/cpu-$protocol-other.txt" "$work/cpu-$protocol-this.txt" | xargs)" >&2
        done
    done
    echo "Broker CPU, us per message; other: ${other##*/}; medians of $pairs pairs, and how this version's share of the other's spreads over them"
    printf '%-8s %9s %9s %7s %15s\n' "" other this ratio "least to most"
    for protocol in "$@"; do
        paste "$work/cpu-$protocol-other.txt" "$work/cpu-$protocol-this.txt" | awk '{print $2 / $1}' | sort -g > "$work/ratios.txt"
        printf '%-8s %9s %9s %7.3f %7.3f to %.3f\n' "$protocol" "$(median < "$work/cpu-$protocol-other.txt")" "$(median < "$work/cpu-$protocol-this.txt")" \
            "$(median < "$work/ratios.txt")" "$(head -n 1 "$work/ratios.txt")" "$(tail -n 1 "$work/ratios.txt")"
    done
}
