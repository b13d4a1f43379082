# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The cost of a start until the first message has been sent and received, beside each peer. Sourced by bench/run.
source "$root/bench/suites/start.sh"
peer_port=29672

mqtt_message() { # PORT
    mosquitto_pub -h 127.0.0.1 -p "$1" -t start/now -q 1 -r -m here
    expect_message "$(mosquitto_sub -h 127.0.0.1 -p "$1" -t start/now -q 1 -C 1 -W 30)"
}
kafka_message() { # PORT
    kcat -b "127.0.0.1:$1" -P -t start <<< here
    expect_message "$(kcat -b "127.0.0.1:$1" -G bench-start -X auto.offset.reset=earliest -c 1 -q start)"
}

start_peer_of() { # PROTOCOL: sets pid
    case $1 in
        mqtt) bash bench/peers/mosquitto.sh start "$work/peer" $peer_port ;;
        kafka) bash bench/peers/kafka.sh restart "$kafka_libs" "$work/peer" $peer_port ;;
        amqp) bash bench/peers/rabbitmq.sh start "$work/peer" $peer_port ;;
    esac
    pid=$(< "$work/peer/pid")
    pids+=("$pid")
}

time_start() { # SIDE PROTOCOL LOAD
    local begun port=$peer_port own_port=$2_port
    rm -rf "$work/peer"
    [ "$1 $2" != "peer kafka" ] || bash bench/peers/kafka.sh format "$kafka_libs" "$work/peer" $peer_port
    begun=$(date +%s%3N)
    if [ "$1" = peer ]; then
        start_peer_of "$2"
    else
        port=${!own_port}
        start_mortise ""
    fi
    "$2_message" "$port"
    sample "$1" "$3" "ms=$(($(date +%s%3N) - begun)) cpu_ms=$(cpu_ms "$pid") rss_mib=$(rss_mib "$pid")"
    if [ "$1 $2" = "peer amqp" ]; then bash bench/peers/rabbitmq.sh stop "$work/peer"; else kill_pid "$pid"; fi
}

first_message() {
    local i protocol side
    local -A loads=([mqtt]="MQTT, beside mosquitto" [kafka]="Kafka with a consumer group, beside Kafka" [amqp]="AMQP, beside RabbitMQ")
    bash bench/peers/rabbitmq.sh install
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    for i in $(seq "$runs"); do
        for protocol in mqtt kafka amqp; do
            for side in $(sides_in_turn "$i"); do time_start "$side" $protocol "${loads[$protocol]}"; done
        done
    done
    rm -rf "$work/peer" "$dir"
    heading Start "From the command to the first message that a command-line client has sent and received, on an empty data directory. Mortise starts all its protocols in every row. CPU time has a resolution of 10 ms. Formatting Kafka's storage is not counted."
    compare peer 'ms:time, ms:less|cpu_ms:CPU, ms:plain|rss_mib:resident, MiB:plain'
}
