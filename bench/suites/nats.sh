# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# NATS clients beside Debian's nats-server. Both servers stay up and take turns. Sourced by bench/run; sizes: bench/README.md.
first=${FIRST_WARMUP:-10} warmup=${WARMUP:-2} seconds=${SECONDS_EACH:-4}
nats_port=21222 peer_port=31222

nats_flow() { # SIDE MODE TOPIC WARMUP_SECONDS
    local port=$peer_port server=$peer mode=${2/flush/jetstream}
    [ "$1" = peer ] || port=$nats_port server=$pid mode=$2
    loader io.mortise.bench.NatsFlow "--port=$port" "--pid=$server" "--mode=$mode" "--prefix=$3" "--warmup=$4" "--seconds=$seconds"
}

nats_load() { # LOAD MODE TOPIC
    nats_flow mortise "$2" "$3" "$first" >&2 # nats-server has no JIT compiler to warm up
    pairs "$1" nats_flow "$2" "$3" "$warmup"
}

nats() {
    local program peer
    program=$(PATH=$PATH:/usr/sbin command -v nats-server) || fail "nats-server is missing: apt-get install nats-server"
    more_config="  nats: {port: $nats_port}
logs: {retentionCheckSeconds: 2}
plugins: {storage-memory: {whenFull: drop-oldest}}" start_mortise "$broker_cpu"
    MORTISE_DATA=$dir/data "$home/bin/mortise" plugin install protocol-nats > /dev/null
    create_topic memory 1 MEMORY --config storage.engine=memory
    create_topic disk 1 DISK --config retention.bytes=500000000
    rm -rf "$work/nats"
    mkdir "$work/nats"
    taskset -c "$broker_cpu" "$program" -a 127.0.0.1 -p $peer_port -js -sd "$work/nats" > "$work/nats/log" 2>&1 &
    peer=$!
    pids+=("$peer")
    await_line "$work/nats/log" 'Server is ready'

    nats_load "delivered: memory engine, core NATS" deliver memory
    nats_load "acknowledged: disk, JetStream" flush disk
    heading NATS "Beside $("$program" -v | tr -d :). Four publishers have 1 000 messages of 128 B in flight each, to one partition or stream. On disk, Mortise forces them before it answers a PING after each 250. JetStream acknowledges each message, and does not force it. A run lasts $seconds s."
    compare nats-server 'rate:messages/s:more|cpu_us:CPU, µs:less'

    nats_load "memory engine" request memory
    nats_load "disk" request disk
    printf '\nOne request at a time, beside core NATS:\n\n'
    compare nats-server 'p50_ms:p50, ms:plain|p99_ms:p99, ms:plain|cpu_us:CPU, µs:plain'
    kill_pid "$pid"
    kill_pid "$peer"
    rm -rf "$work/nats" "$dir"
}
