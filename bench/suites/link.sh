# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# A backlog is copied from Apache Kafka to Mortise, by a link and by MirrorMaker 2. Both stay up and take turns.
# Sourced by bench/run; sizes: bench/README.md.
records=${RECORDS:-400000} source_address=127.0.0.1:31092

kafka_tool() { bash bench/peers/kafka.sh tool "$kafka_libs" "org.apache.kafka.tools.$1" "${@:2}"; } # CLASS ARGS...
end_offsets() { kcat -b "$1" -Q -t "$2":0:-1 -t "$2":1:-1 -t "$2":2:-1 -t "$2":3:-1 2> /dev/null | awk '{sum += $NF} END {print sum + 0}'; } # ADDRESS TOPIC
topic_bytes() { kafka_tool LogDirsCommand --bootstrap-server "$1" --describe --topic-list "$2" | grep -o '"size":[0-9]*' | awk -F: '{sum += $2} END {printf "%.0f", sum}'; } # ADDRESS TOPIC

write_readings() { # JSON of about 500 bytes, with a key
    awk -v "count=$records" 'BEGIN {
        for (i = 0; i < count; i++) {
            printf "device-%d\t{\"sequence\":%d,\"readings\":[", i % 1000, i
            for (j = 0; j < 10; j++) printf "%s{\"sensor\":\"s%d\",\"value\":%.6f,\"ok\":true}", j ? "," : "", j, rand() * 1000
            print "]}"
        }
    }' > "$work/readings"
}

start_mirror_maker() { # with the options of connect-mirror-maker.sh; sets mirror
    printf '%s\n' clusters=old,new "old.bootstrap.servers=$source_address" "new.bootstrap.servers=127.0.0.1:$kafka_port" 'old->new.enabled=true' \
        'old->new.topics=peer-.*' replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy \
        old.consumer.isolation.level=read_committed old.consumer.max.poll.records=10000 new.producer.batch.size=131072 \
        emit.heartbeats.enabled=false emit.checkpoints.enabled=false sync.topic.acls.enabled=false \
        {,offset-syncs.topic.,{config,offset,status}.storage.}replication.factor=1 > "$work/kafka/mm2.properties"
    taskset -c $broker_cpu "$JAVA" -Xms256m -Xmx2g -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 \
        "-Dlog4j2.configurationFile=$kafka_libs/log4j2.properties" -cp "$kafka_libs/*" org.apache.kafka.connect.mirror.MirrorMaker \
        "$work/kafka/mm2.properties" --clusters new > "$work/mirror.log" 2>&1 &
    mirror=$!
    pids+=("$mirror")
}

copy_backlog() { # SIDE CODEC: the copying process is suspended while the backlog is written
    local topic=$1-$2 copier=$pid processes=$pid end cpu own began
    [ "$1" = mortise ] || copier=$mirror processes=$pid,$mirror
    kill -STOP "$copier"
    kcat -b $source_address -P -t "$topic" -K $'\t' -z "$2" -X batch.size=131072 -l "$work/readings"
    end=$(end_offsets $source_address "$topic")
    sync -f "$work"
    cpu=$(cpu_ms "$processes") own=$(cpu_ms "$copier") began=$(date +%s%3N)
    kill -CONT "$copier"
    until [ "$(end_offsets "127.0.0.1:$kafka_port" "$topic")" = "$end" ]; do
        (($(date +%s%3N) < began + 120000)) || fail "The copy of $topic is incomplete after 2 minutes"
        sleep 0.1
    done
    echo "rate=$((records * 1000 / ($(date +%s%3N) - began))) cpu_us=$(ratio $((($(cpu_ms "$processes") - cpu) * 1000)) "$records")" \
        "own_us=$(ratio $((($(cpu_ms "$copier") - own) * 1000)) "$records")"
}

link() {
    local codec side topic kafka mirror
    local -A loads=([none]="uncompressed source" [zstd]="source with zstd") space
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    bash bench/peers/kafka.sh start "$kafka_libs" "$work/kafka" "${source_address#*:}" $broker_cpu
    kafka=$(cat "$work/kafka/pid")
    pids+=("$kafka")
    for topic in {mortise,peer}-{none,zstd}; do echo first | kcat -b $source_address -P -t "$topic"; done
    start_mortise $broker_cpu
    printf '%s\n' "bootstrap.servers: $source_address" 'source.topics.pattern: mortise-.*' > "$work/kafka/link.yaml"
    MORTISE_DATA=$dir/data "$home/bin/mortise" link create old --config "$work/kafka/link.yaml" >&2
    start_mirror_maker
    write_readings
    for _ in $(seq 120); do [ "$(end_offsets "127.0.0.1:$kafka_port" peer-zstd)" = 1 ] || sleep 0.5; done
    for codec in none zstd; do
        for side in mortise peer; do copy_backlog $side $codec >&2; done
    done
    for codec in none zstd; do
        pairs "${loads[$codec]}" copy_backlog $codec
        space[$codec]=$(ratio "$(topic_bytes "127.0.0.1:$kafka_port" mortise-$codec)" "$(topic_bytes $source_address mortise-$codec)")
    done
    heading Links "A backlog of $(grouped "$records") JSON records of 500 B in 4 partitions is copied from $(kafka_version) to the same Mortise with the durability \`DISK\`, by one task. The link has its defaults, and keeps the codec of its source. MirrorMaker 2 has batches of 128 KB and does not compress. CPU includes Mortise on both sides; the last columns compare the whole of Mortise with MirrorMaker's process alone."
    compare "MirrorMaker 2" 'rate:records/s:more|cpu_us:CPU, µs:less|own_us:CPU of the copying process, µs:less'
    printf "\nThe link's copy takes %s of the space of the uncompressed source, and %s of the one with zstd.\n" "${space[none]}" "${space[zstd]}"
    for side in "$pid" "$mirror" "$kafka"; do kill_pid "$side"; done
    rm -rf "$work/kafka" "$work/readings" "$dir"
}
