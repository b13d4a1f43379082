# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# RabbitMQ's PerfTest beside RabbitMQ, and the rate at which clients declare, bind and delete durable queues.
# Both brokers stay up and take turns. Sourced by bench/run; sizes: bench/README.md.
first=${FIRST_WARMUP:-15} warmup=${WARMUP:-3} seconds=${SECONDS_EACH:-4}
peer_port=29672
perf_libs=$root/bench/target/peers/perf-test

perf_test() { # PORT QUEUE SECONDS KIND PRODUCERS SIZE
    local options=(-h "amqp://localhost:$1" -x "$5" -y "$5" -s "$6" -z "$3" -u "$2" -ad false -mf compact)
    case $4 in
        transient) options+=(-a -q 1000) ;;
        confirmed) options+=(-f persistent -c 1000 -q 1000) ;;
        quorum) options+=(-f persistent -c 1000 -q 1000 -qa x-queue-type=quorum) ;;
    esac
    taskset -c $loader_cpu bash bench/peers/rabbitmq.sh tool "$perf_libs" "${options[@]}" 2> /dev/null
}

await_reports() { # COUNT PID
    until [ "$(grep -cE '^[0-9.]+s ' "$work/perf-test.txt")" -ge "$1" ]; do
        kill -0 "$2" 2> /dev/null || fail "PerfTest has ended early; see $work/perf-test.txt"
        sleep 0.05
    done
}
# Every second the tool prints "TIME s SENT msg/s RECEIVED msg/s [confirm latencies] consumer latencies", each min/median/75th/95th/99th.
measure() { # SIDE WARMUP_SECONDS KIND PRODUCERS SIZE
    local port=$peer_port broker=$peer before after load
    [ "$1" = peer ] || port=$amqp_port broker=$pid
    : > "$work/perf-test.txt"
    perf_test "$port" perf $(($2 + seconds + 1)) "${@:3}" >> "$work/perf-test.txt" &
    load=$!
    await_reports "$2" $load
    before=$(cpu_ms "$broker")
    await_reports $(($2 + seconds)) $load
    after=$(cpu_ms "$broker")
    wait $load
    amqp-delete-queue -u "amqp://127.0.0.1:$port" -q perf > /dev/null # A backlog would slow down the next run.
    grep -E '^[0-9.]+s ' "$work/perf-test.txt" | sed -n "$(($2 + 1)),$(($2 + seconds))p" | awk -v cpu=$((after - before)) '{
        for (i = NF; i > 0 && $i !~ /\//; i--);
        split($i, latency, "/"); received += $4; p99 += latency[5]
    } END {printf "rate=%.0f p99_ms=%.1f cpu_us=%.2f", received / NR, p99 / NR / 1000, cpu * 1000 / received}'
}

start_rabbitmq() {
    bash bench/peers/rabbitmq.sh start "$work/rabbitmq" $peer_port $broker_cpu
    peer=$(< "$work/rabbitmq/pid")
    pids+=("$peer")
}
stop_rabbitmq() {
    bash bench/peers/rabbitmq.sh stop "$work/rabbitmq"
    rm -rf "$work/rabbitmq"
}

amqp() { # PARTS...
    [ $# -gt 0 ] || set -- messages declares
    local part
    for part in "$@"; do "$part"; done
}

messages() {
    local load
    local -A names=(["transient 1 100"]="transient, 1 pair, 100 B" ["confirmed 1 100"]="confirmed, 1 pair, 100 B" ["confirmed 4 1024"]="confirmed, 4 pairs, 1 KB")
    bash bench/peers/rabbitmq.sh fetch "$perf_libs"
    start_mortise "$broker_cpu"
    start_rabbitmq
    # RabbitMQ's JIT compiles code when it is loaded, and needs no such warm-up.
    for load in transient confirmed; do measure mortise "$first" $load 1 100 > /dev/null; done
    for load in "transient 1 100" "confirmed 1 100" "confirmed 4 1024"; do
        # shellcheck disable=SC2086 # a load is three words
        pairs "${names[$load]}" measure "$warmup" $load
    done
    heading "AMQP 0-9-1" "Beside $(bash bench/peers/rabbitmq.sh version), with RabbitMQ's PerfTest: pairs of a producer and a consumer on one classic queue. Transient messages have no confirms or acknowledgements. Confirmed ones are persistent, with up to 1 000 unconfirmed, and each is acknowledged. Mortise uses the durability \`DISK\`. A run lasts $seconds s, and p99 is the mean of each second's."
    compare RabbitMQ 'rate:messages/s:more|cpu_us:CPU, µs:less|p99_ms:p99, ms:plain'
    memory_after_load RabbitMQ "$peer"
    kill_pid "$pid"
    stop_rabbitmq
    rm -rf "$dir"
}

# Three nodes on each side.
quorum() {
    local port load nodes=() peer
    local -A names=(["1 100"]="confirmed, 1 pair, 100 B" ["4 1024"]="confirmed, 4 pairs, 1 KB")
    source "$root/bench/suites/cluster.sh"
    bash bench/peers/rabbitmq.sh fetch "$perf_libs"
    rm -rf "$work/cluster"
    start_mortise_cluster
    amqp_port=$(node_port "$(leader_of mortise)" amqp) pid=${cluster_pids[mortise]}
    for port in $peer_port $((peer_port + 10)) $((peer_port + 20)); do
        RABBITMQ_FIRST_PORT=$peer_port bash bench/peers/rabbitmq.sh start "$work/cluster/rabbitmq$port" "$port"
        nodes+=("$(< "$work/cluster/rabbitmq$port/pid")")
        pids+=("${nodes[-1]}")
    done
    peer=${nodes[0]},${nodes[1]},${nodes[2]}
    measure mortise "${FIRST_WARMUP:-60}" quorum 1 100 > /dev/null
    for load in "1 100" "4 1024"; do
        # shellcheck disable=SC2086 # a load is two words
        pairs "${names[$load]}" measure "$warmup" quorum $load
    done
    for port in $((peer_port + 20)) $((peer_port + 10)) $peer_port; do
        # A node that had not joined would have written none of the queue's messages.
        [ "$(du -sk "$work/cluster/rabbitmq$port"/data/*/quorum | cut -f1)" -gt 1000 ] || fail "RabbitMQ's node on port $port has no replica"
        bash bench/peers/rabbitmq.sh stop "$work/cluster/rabbitmq$port"
    done
    stop_cluster mortise
    rm -rf "$work/cluster"
    heading "AMQP in a cluster" "The confirmed loads of the section AMQP 0-9-1 on a quorum queue, beside three nodes of $(bash bench/peers/rabbitmq.sh version). The clients connect to the queue's leader. Mortise has TLS between its nodes, and RabbitMQ does not. CPU is the sum of three nodes."
    compare RabbitMQ 'rate:messages/s:more|cpu_us:CPU, µs:less|p99_ms:p99, ms:plain'
}

declare_queues() { # PORT CONNECTIONS
    loader io.mortise.bench.QueueDeclares "--port=$1" "--connections=$2" "--queues=${QUEUES:-10000}"
}
# Both are there at once, and take turns.
declares() {
    local i side port connections line what
    rm -f "$work"/{mortise,rabbitmq}-declares-*.txt
    start_mortise $broker_cpu
    start_rabbitmq
    for port in "$amqp_port" $peer_port; do declare_queues "$port" 8 > /dev/null; done
    for i in $(seq "$runs"); do
        for connections in 1 8; do
            for side in mortise rabbitmq; do
                [ $side = mortise ] && port=$amqp_port || port=$peer_port
                line=$(declare_queues "$port" $connections)
                echo "$line" >> "$work/$side-declares-$connections.txt"
                echo "$side $connections $line" >&2
            done
        done
    done
    stop_pid "$pid"
    stop_rabbitmq
    echo "Durable queues a second, each answer waited for, ${QUEUES:-10000} queues, median of $runs; Mortise forces each to the disk; $(bash bench/peers/rabbitmq.sh version)"
    printf '%-24s %-9s %9s %9s %9s\n' setting broker declared bound deleted
    for connections in 1 8; do
        for side in mortise rabbitmq; do
            printf '%-24s %-9s' "$connections connections" $side
            for what in declares binds deletes; do printf ' %9s' "$(of "$work/$side-declares-$connections.txt" $what)"; done
            echo
        done
    done
}
