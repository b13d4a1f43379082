# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# RocketMQ's remoting client beside Apache RocketMQ, 1 KB, 8 queues: synchronous sends and transactions of 16 threads, each WARMUP (50) s and then
# RUNS times SECONDS_EACH (4) s; new groups that read what was sent, after as long a warm-up; how late retries come.
# Both brokers are up and take turns run by run, since a virtual machine's speed changes from minute to minute. Sourced by bench/run.
warmup=${WARMUP:-50} seconds=${SECONDS_EACH:-4}
rocketmq_libs=$root/bench/target/peers/rocketmq
peer_name_port=29976 peer_broker_port=29911

load() { # SIDE NAME_SERVER_PORT BROKER_PORT PID: reads its turns, and writes the other side's to descriptor 3
    local kind figures
    taskset -c $loader_cpu bash bench/peers/rocketmq.sh tool "$rocketmq_libs" "$2" bench/suites/RocketMqLoad.java "127.0.0.1:$3" "$4" "$warmup" "$seconds" "$runs" |
        grep --line-buffered -E '^your-turn$|^[a-z-]+ (rate|p50_ms)=' | while read -r kind figures; do
            [ "$kind" != your-turn ] || { echo >&3 && continue; }
            echo "$figures rss_mib=$(rss_mib "$4")" >> "$work/$1-rocketmq-$kind.txt"
            echo "$1 $kind $figures" >&2
        done
}

rocketmq() {
    local kind side key figure loading
    bash bench/peers/rocketmq.sh fetch "$rocketmq_libs"
    rm -f "$work"/*-rocketmq-*.txt "$work"/*.turns
    mkfifo "$work"/{mortise,rocketmq}.turns
    start_mortise $broker_cpu
    bash bench/peers/rocketmq.sh start "$rocketmq_libs" "$work/rocketmq" $peer_name_port $peer_broker_port $broker_cpu
    pids+=("$(cat "$work/rocketmq/pid")" "$(cat "$work/rocketmq/namesrv.pid")")
    load mortise "$rocketmq_port" "$rocketmq_port" "$pid" < "$work/mortise.turns" 3> "$work/rocketmq.turns" &
    loading=$!
    {
        echo >&3
        load rocketmq $peer_name_port $peer_broker_port "$(cat "$work/rocketmq/pid")"
    } 3> "$work/mortise.turns" < "$work/rocketmq.turns"
    wait $loading
    stop_pid "$pid"
    bash bench/peers/rocketmq.sh stop "$work/rocketmq"
    rm -rf "$work/rocketmq"

    echo "RocketMQ's Java client, 1 KB, 8 queues, median of $runs; Mortise: durability DISK; RocketMQ ${ROCKETMQ_VERSION:-5.5.0}: ${ROCKETMQ_FLUSH:-ASYNC_FLUSH}, its name server not counted; retries: ms after they were due"
    printf '%-14s %-9s %10s %10s %10s %10s %15s %8s\n' load broker messages/s p50_ms p99_ms CPU_us "messages/s core" RSS_MiB
    for kind in sends push transactions retries-pull retries-pop; do
        for side in mortise rocketmq; do
            key=$work/$side-rocketmq-$kind.txt
            printf '%-14s %-9s' $kind $side
            for figure in rate p50_ms p99_ms cpu_us; do printf ' %10s' "$(of "$key" $figure)"; done
            printf ' %15s %8s\n' "$(of "$key" per_core)" "$(of "$key" rss_mib)"
        done
        [[ $kind = retries-* ]] || printf '%-14s %-9s %10s %48s\n' "" ratio "$(compared $kind rate)" "$(compared $kind per_core)"
    done
}
compared() { ratio "$(of "$work/mortise-rocketmq-$1.txt" "$2")" "$(of "$work/rocketmq-rocketmq-$1.txt" "$2")"; }
