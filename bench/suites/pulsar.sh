# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Kafka's producer on Mortise, beside Pulsar's producer on Apache Pulsar. Both brokers stay up and take turns.
# Sourced by bench/run; sizes: bench/README.md.
first=${FIRST_WARMUP:-20} warmup=${WARMUP:-3} seconds=${SECONDS_EACH:-4}
peer_port=26650
topic_url=http://127.0.0.1:$((peer_port + 1))/admin/v2/persistent/public/default/bench

start_pulsar() { # sets peer
    local base=$work/pulsar
    rm -rf "$base"
    mkdir -p "$base"
    cat > "$base/standalone.conf" << CONF
clusterName=standalone
brokerServicePort=$peer_port
webServicePort=$((peer_port + 1))
bindAddress=127.0.0.1
advertisedAddress=127.0.0.1
listeningInterface=lo
allowLoopback=true
managedLedgerDefaultEnsembleSize=1
managedLedgerDefaultWriteQuorum=1
managedLedgerDefaultAckQuorum=1
brokerDeleteInactiveTopicsEnabled=false
ledgerStorageClass=org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage
journalSyncData=true
journalMaxGroupWaitMSec=1
journalFlushWhenQueueEmpty=true
CONF
    (cd "$base" && _JAVA_OPTIONS="-XX:-UseSerialGC -XX:+UseG1GC -Xms1g -Xmx1g -XX:MaxDirectMemorySize=2g" \
        exec taskset -c "$broker_cpu" "$servers/pulsar/bin/pulsar-standalone" --config standalone.conf --advertised-address 127.0.0.1 \
        --no-functions-worker --no-stream-storage --bookkeeper-port $((peer_port + 2))) > "$base/log" 2>&1 &
    peer=$!
    pids+=("$peer")
    curl -sf --noproxy '*' --retry 120 --retry-delay 1 --retry-all-errors -X PUT -H 'Content-Type: application/json' -d 4 "$topic_url/partitions" ||
        fail "Pulsar did not start; see $base/log"
}

window() { # SIDE SIZE WINDOW LINGER_MS WARMUP_SECONDS
    local client=(io.mortise.bench.KafkaWindow "--bootstrap=127.0.0.1:$kafka_port" "--pids=$pid")
    [ "$1" = mortise ] || client=(--add-opens=java.base/{sun.net,java.util.zip}=ALL-UNNAMED io.mortise.bench.PulsarWindow
        "--url=pulsar://127.0.0.1:$peer_port" "--statistics=$topic_url/partitioned-stats" "--pids=$peer")
    loader "${client[@]}" --topic=bench "--size=$2" "--window=$3" "--linger=$4" "--warmup=$5" "--seconds=$seconds"
    sync -f "$work"
}

pulsar() {
    local peer side load size in_flight linger
    bash .ci/servers pulsar >&2
    start_mortise "$broker_cpu"
    create_topic bench 4 DISK --config retention.bytes=268435456
    start_pulsar
    for side in mortise peer; do window $side 100 64 0 "$first" >&2; done
    for load in "100 1 0" "100 50000 5" "1024 10000 5"; do
        read -r size in_flight linger <<< "$load"
        pairs "$size B, $(grouped "$in_flight") in flight" window "$size" "$in_flight" "$linger" "$warmup"
    done
    heading Pulsar "Beside Apache Pulsar 4.0.0, with its broker and one bookie in one process. Both sides force a record before they acknowledge it. **The clients differ**: Mortise has Kafka's Java producer, and Pulsar its own. Each writes to 4 partitions, and collects batches for 5 ms unless only one record is in flight. A run lasts $seconds s."
    compare Pulsar 'rate:records/s:more|cpu_us:CPU, µs:less|p99_ms:p99, ms:plain'
    memory_after_load Pulsar "$peer"
    kill_pid "$pid"
    kill_pid "$peer"
    rm -rf "$work/pulsar" "$dir"
}
