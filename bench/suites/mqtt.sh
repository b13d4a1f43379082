# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Pairs of MQTT clients at full speed, beside mosquitto. Both brokers stay up and take turns. Sourced by bench/run; sizes: bench/README.md.
first=${FIRST_WARMUP:-8} warmup=${WARMUP:-2} seconds=${SECONDS_EACH:-4}
peer_port=31883

mqtt_flow() { # SIDE TOPIC QOS IN_FLIGHT WARMUP_SECONDS
    local port=$peer_port broker=$peer line
    [ "$1" = peer ] || port=$mqtt_port broker=$pid
    line=$(loader io.mortise.bench.MqttFlow "--port=$port" "--pid=$broker" "--prefix=$2" "--qos=$3" "--credit=$4" "--warmup=$5" "--seconds=$seconds" | grep RESULT)
    [[ $line == *" lost=0 reordered=0 "* ]] || fail "Messages were lost or reordered by $1: $line"
    [ "$1 $2" != "mortise bench" ] || published=$((published + $(value "$line" published))) hash=$((hash + 0x$(value "$line" hash)))
    echo "$line p99_ms=$(awk -v us="$(value "$line" p99_us)" 'BEGIN {print us / 1000}')"
}

mqtt() { # QOS...
    local qos in_flight published=0 hash=0
    more_config="plugins: {storage-memory: {whenFull: drop-oldest}}" start_mortise "$broker_cpu"
    create_topic bench 4 DISK
    bash bench/peers/mosquitto.sh start "$work/mosquitto" $peer_port "$broker_cpu"
    peer=$(< "$work/mosquitto/pid")
    pids+=("$peer")
    for qos in "$@"; do
        mqtt_flow mortise bench "$qos" 100 "$first" >&2 # mosquitto has no JIT compiler to warm up
        for in_flight in 100 $([ "$qos" = 0 ] || echo 20 1); do
            pairs "QoS $qos, $in_flight in flight" mqtt_flow bench "$qos" "$in_flight" "$warmup"
        done
    done
    if [ "$qos" = 1 ]; then
        create_topic memory 4 MEMORY --config storage.engine=memory
        mqtt_flow mortise memory 1 1 $((3 * first)) >&2
        pairs "QoS 1, 1 in flight, memory engine" mqtt_flow memory 1 1 "$warmup"
    fi
    loader io.mortise.bench.TopicCheck --kind=mqtt "--bootstrap=localhost:$kafka_port" --topic=bench "--published=$published" "--hash=$(printf %016x $hash)" >&2
    heading MQTT "Beside $(bash bench/peers/mosquitto.sh version), with persistence but without fsync. Eight pairs of MQTT 3.1.1 clients exchange messages of 64 B, with a limit on those in flight for each pair. Mortise stores every message in 4 partitions, and forces it to disk before it sends a PUBACK, except with the memory engine. A run lasts $seconds s."
    compare mosquitto 'rate:deliveries/s:more|cpu_us:CPU, µs:less|p99_ms:p99, ms:plain'
    memory_after_load mosquitto "$peer"
    kill_pid "$pid"
    kill_pid "$peer"
    rm -rf "$work/mosquitto" "$dir"
}
