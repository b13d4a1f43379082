# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# RocketMQ's remoting client beside Apache RocketMQ: synchronous sends, push consumption, transactions, and optionally the lateness of retries.
# Both brokers stay up and take turns. Sourced by bench/run; sizes: bench/README.md.
warmup=${WARMUP:-25} seconds=${SECONDS_EACH:-4}
rocketmq_libs=$root/bench/target/peers/rocketmq
peer_name_port=29976 peer_broker_port=29911

load() { # SIDE NAME_SERVER_PORT BROKER_PORT PID: reads its turns, and writes the other side's to descriptor 3
    local kind figures
    taskset -c $loader_cpu bash bench/peers/rocketmq.sh tool "$rocketmq_libs" "$2" bench/suites/RocketMqLoad.java "127.0.0.1:$3" "$4" "$warmup" "$seconds" "$runs" "$with_retries" |
        grep --line-buffered -E '^your-turn$|^[a-z-]+ (rate|p50_ms)=' | while read -r kind figures; do
            [ "$kind" != your-turn ] || { echo >&3 && continue; }
            if [ "$kind" = warm-up ] || [ "$kind" = check ]; then echo "$1, $kind: $figures" >&2; else sample "$1" "$kind" "$figures"; fi
        done
}

rocketmq() { # [retries]
    local loading runs=$close_runs with_retries=false durability=DISK promise="Both force every message to disk before they answer."
    [ "${ROCKETMQ_FLUSH:-}" = SYNC_FLUSH ] || durability=OS promise="Mortise has the durability \`OS\`, so neither forces a send before it answers. Mortise still forces the half message of a transaction."
    [ "${1:-}" != retries ] || with_retries=true
    bash bench/peers/rocketmq.sh fetch "$rocketmq_libs"
    rm -f "$work"/*.turns
    mkfifo "$work"/{mortise,rocketmq}.turns
    more_config="topics: {defaults: {durability: $durability}}" start_mortise $broker_cpu
    bash bench/peers/rocketmq.sh start "$rocketmq_libs" "$work/rocketmq" $peer_name_port $peer_broker_port $broker_cpu
    pids+=("$(cat "$work/rocketmq/pid")" "$(cat "$work/rocketmq/namesrv.pid")")
    load mortise "$rocketmq_port" "$rocketmq_port" "$pid" < "$work/mortise.turns" 3> "$work/rocketmq.turns" &
    loading=$!
    {
        echo >&3
        load peer $peer_name_port $peer_broker_port "$(cat "$work/rocketmq/pid")"
    } 3> "$work/mortise.turns" < "$work/rocketmq.turns"
    wait $loading
    heading "RocketMQ$([ "${ROCKETMQ_FLUSH:-}" != SYNC_FLUSH ] || echo ", both forcing")" "Beside Apache RocketMQ ${ROCKETMQ_VERSION:-5.5.0} with \`${ROCKETMQ_FLUSH:-ASYNC_FLUSH}\`, whose name server is not counted. $promise RocketMQ's remoting client sends messages of 1 KB to 8 queues from 16 threads, each of which waits for the answer. A run of sends or transactions lasts $seconds s, and a run of the push consumer reads all that was sent."
    compare RocketMQ 'rate:messages/s:more|cpu_us:CPU, µs:less|p99_ms:p99, ms:plain'
    memory_after_load RocketMQ "$(< "$work/rocketmq/pid")"
    kill_pid "$pid"
    bash bench/peers/rocketmq.sh stop "$work/rocketmq"
    rm -rf "$work/rocketmq" "$dir"
}
