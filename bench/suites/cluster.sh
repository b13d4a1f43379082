# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Three nodes on loopback with mutual TLS between them, beside three nodes of Apache Kafka with flush.messages=1; sourced by bench/run.
# PINNED has no effect. Sizes: bench/README.md.
declare -A cluster_pids node_pids
declare -A cluster_servers=([mortise]=127.0.0.1:18000,127.0.0.1:18100,127.0.0.1:18200 [kafka]=127.0.0.1:18400,127.0.0.1:18410,127.0.0.1:18420)
declare -A port_offsets=([kafka]=0 [mqtt]=5 [admin]=10 [amqp]=15 [amqp-management]=20 [amqp-prometheus]=25 [rocketmq-grpc]=30 [rocketmq]=35)
declare -A first_ports=([mortise]=18000 [older]=18500)
own=mortise # The cluster of Mortise that the functions address: "older" is another version beside it.
rocketmq_libs=$root/bench/target/peers/rocketmq
node_heap=-Xmx1g
gc_log="-Xlog:async -Xlog:gc,gc+heap:$work/cluster/gc-%p.log:utctime:filecount=0"

node_port() { echo $((first_ports[$own] + 100 * $1 + port_offsets[$2])); } # NODE LISTENER
on_node() { "$home/bin/mortise" "${@:2}" --data "$work/cluster/$own$1/data"; } # NODE COMMAND...
kafka_topics() { bash bench/peers/kafka.sh tool "$kafka_libs" org.apache.kafka.tools.TopicCommand --bootstrap-server "${cluster_servers[$1]}" "${@:2}"; }

started() { # SIDE NODE PID
    pids+=("$3")
    disown "$3" 2> /dev/null || true # Otherwise the shell reports each kill.
    node_pids[$1$2]=$3
    cluster_pids[$1]=${node_pids[${1}0]:-},${node_pids[${1}1]:-},${node_pids[${1}2]:-}
}

start_mortise_node() { # NODE
    local folder=$work/cluster/$own$1
    MORTISE_JAVA_OPTS="$node_heap ${MORTISE_JAVA_OPTS:-}" \
        "$home/bin/mortise" start --conf "$folder/conf" --data "$folder/data" >> "$folder.log" 2>&1 &
    started $own "$1" $!
}

start_kafka_node() { # NODE
    bash bench/peers/kafka.sh restart "$kafka_libs" "$work/cluster/kafka$1"
    started kafka "$1" "$(< "$work/cluster/kafka$1/pid")"
}

configure_node() { # NODE: the nodes from 3 on are broker nodes
    local listener folder=$work/cluster/$own$1 base=$((first_ports[$own] + 90)) identity="nodeId: $1" members=peers options=${member_options:-}
    [ "$1" -lt 3 ] || identity="roles: [broker]" members=meta options=""
    mkdir -p "$folder/conf" "$folder/data"
    cp "$home/conf/logging.properties" "$folder/conf/"
    ln -s "$work/cache" "$folder/data/cache"
    {
        echo "$identity"
        echo "cluster: {$members: [0@127.0.0.1:$base, 1@127.0.0.1:$((base + 100)), 2@127.0.0.1:$((base + 200))], key: '$work/cluster/$own.key'${options:+, $options}}"
        echo "listeners:"
        for listener in "${!port_offsets[@]}"; do echo "  $listener: {port: $(node_port "$1" "$listener")}"; done
        echo "${more_config:-}"
    } > "$folder/conf/mortise.yaml"
}

start_mortise_cluster() {
    local id
    mkdir -p "$work/cluster"
    "$home/bin/mortise" cluster key "$work/cluster/$own.key" > /dev/null
    for id in 0 1 2; do
        configure_node $id
        start_mortise_node $id
    done
    leader_of $own > /dev/null
}

start_kafka_cluster() {
    local id starting=() store=$work/cluster/kafka.p12
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    mkdir -p "$work/cluster"
    "$JAVA_HOME/bin/keytool" -genkeypair -keyalg EC -dname CN=kafka -keystore "$store" -storepass benchmark 2> /dev/null
    for id in 0 1 2; do
        KAFKA_EXTRA_CONFIG="node.id=$id
controller.quorum.voters=0@127.0.0.1:18401,1@127.0.0.1:18411,2@127.0.0.1:18421
listeners=PLAINTEXT://127.0.0.1:184${id}0,CONTROLLER://127.0.0.1:184${id}1,SSL://127.0.0.1:184${id}2
advertised.listeners=PLAINTEXT://127.0.0.1:184${id}0,SSL://127.0.0.1:184${id}2
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL,SSL:SSL
inter.broker.listener.name=SSL
ssl.client.auth=required
ssl.endpoint.identification.algorithm=
$(printf 'ssl.%s.location=%s\nssl.%s.password=benchmark\n' keystore "$store" keystore truststore "$store" truststore)" \
            bash bench/peers/kafka.sh start "$kafka_libs" "$work/cluster/kafka$id" "184${id}0" &
        starting+=("$!")
    done
    wait "${starting[@]}"
    for id in 0 1 2; do started kafka $id "$(< "$work/cluster/kafka$id/pid")"; done
}

stop_cluster() { # SIDE
    local id
    for id in 0 1 2; do kill_pid "${node_pids[$1$id]}"; done
    rm -rf "$work/cluster/$1"[0-9] "$work/cluster/$1.key"
}

create_replicated_topic() { # SIDE NAME PARTITIONS
    kafka_topics "$1" --create --topic "$2" --partitions "$3" --replication-factor 3 --config min.insync.replicas=2 \
        --config flush.messages=1 --config retention.bytes=268435456 --config segment.bytes=134217728 >&2
}

# Waits until all three nodes are in sync, and prints the node that leads the topic "failover", or in Mortise all topics.
leader_of() { # SIDE
    local status
    for _ in $(seq 240); do
        if [ "$1" = kafka ]; then
            kafka_topics kafka --describe --topic failover | sed -nE 's/.*Leader: ([0-9]).*Isr: [0-9],[0-9],[0-9].*/\1/p' | grep . && return
        else
            status=$(on_node 0 cluster status 2> /dev/null | awk '$1 ~ /^[0-2]$/') || true
            [ "$(grep -c ' yes ' <<< "$status")" != 3 ] || ! awk '$3 == "active" {print $1}' <<< "$status" | grep . || return 0
        fi
        sleep 0.5
    done
    echo "The nodes of $1 are not in sync; see $work/cluster" >&2
    exit 1
}

window() { # SIDE SIZE WINDOW LINGER_MS WARMUP_SECONDS
    local side=${1/peer/kafka}
    "$JAVA" -XX:+UseSerialGC -Xms512m -Xmx512m "${jvm_flags[@]}" -cp "$class_path" io.mortise.bench.KafkaWindow --topic=bench \
        "--bootstrap=${cluster_servers[$side]}" "--pids=${cluster_pids[$side]}" "--size=$2" "--window=$3" "--linger=$4" "--warmup=$5" "--seconds=${SECONDS_EACH:-4}"
}

cluster_throughput() {
    local side load size in_flight linger
    node_heap="-Xms1g -Xmx1g"
    start_mortise_cluster
    start_kafka_cluster
    for side in mortise kafka; do
        create_replicated_topic $side bench 4
        window "$side" 100 64 0 "${FIRST_WARMUP:-40}" >&2
    done
    for load in "100 1 0" "100 64 0" "100 512 0" "1024 512 0" "100 50000 5" "1024 10000 5"; do
        read -r size in_flight linger <<< "$load"
        pairs "$size B, $in_flight in flight, \`linger.ms=$linger\`" window "$size" "$in_flight" "$linger" "${WARMUP:-3}"
    done
    heading Cluster "Beside three nodes of $(kafka_version) with three replicas, \`min.insync.replicas=2\` and \`flush.messages=1\`, so that both sides force a record before they acknowledge it. **All nodes and the client share the machine's cores and disk**, on loopback with mutual TLS between the nodes, so the figures do not predict three machines. One Java producer (\`acks=all\`, idempotent) keeps a fixed number of records in flight to 4 partitions. Every node has a heap of 1 GB, and CPU is the sum of the three. A run lasts ${SECONDS_EACH:-4} s. Leaders that Mortise elected during the whole run, including the first: $(elections)."
    compare Kafka 'rate:records/s:more|cpu_us:CPU, µs:less|p99_ms:p99, ms:plain'
    stop_cluster mortise
    stop_cluster kafka
}

# ZGC collects while the node works, and logs what it has marked. A class histogram would stop the node for an election timeout.
live_mib() { # PID of a node that has the options gc_log
    "$JAVA_HOME/bin/jcmd" -J-XX:TieredStopAtLevel=1 "$1" GC.run > /dev/null
    awk '/ O: +Live: / {for (i = 1; $i !~ /^[0-9]+M$/; i++); live = $i + 0} END {print live}' "$work/cluster/gc-$1.log"
}

elections() { cat "$work"/cluster/mortise[0-2].log | grep -c 'is elected in term'; }

# Failovers.

failover_load() {
    local jars
    jars=$(tr : '\n' <<< "$class_path" | grep -E '/(kafka-clients|amqp-client)-' | paste -sd:)
    "$JAVA" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx256m "${jvm_flags[@]}" "-Drocketmq.log.root=$work/cluster" \
        -cp "$jars:$rocketmq_libs/*" bench/suites/FailoverLoad.java "$@" 2>> "$work/cluster/load.log"
}

clients_of() { # NODE...: the arguments of FailoverLoad for Mortise's nodes
    local protocol id
    for protocol in kafka mqtt amqp rocketmq; do
        echo "$protocol=$(for id in "$@"; do node_port "$id" $protocol; done | paste -sd,)"
    done
}

# Signals a node ROUNDS times and starts it again, and prints the median and the longest pause of each client.
signal_rounds() { # TITLE SIDE SIGNAL ROUNDS NODE-OR-"leader" CLIENT...
    local title=$1 side=$2 signal=$3 rounds=$4 victim=$5 id line client results=$work/cluster/pauses
    shift 5
    rm -f "$results"
    coproc clients { failover_load "$@"; }
    local from=${clients[0]} to=${clients[1]}
    read -r line <&"$from"
    for _ in $(seq "$rounds"); do
        id=$(leader_of "$side")
        [ "$victim" = leader ] || id=$victim
        sleep "${SETTLE:-3}"
        echo "$signal ${node_pids[$side$id]}" >&"$to"
        read -r line <&"$from"
        echo "$title, node $id: $line" >&2
        echo "$line" >> "$results"
        "start_${side/older/mortise}_node" "$id"
    done
    exec {to}>&-
    wait "$clients_PID" || true
    for client in "${@%%=*}"; do
        grep -oE "\b$client=[0-9]+" "$results" | cut -d= -f2 | sort -n | awk -v title="$title" -v client="$client" '
            {ms[NR] = $1}
            END {printf "%-44s %-9s %6d %9d %9d\n", title, client, NR, (ms[int((NR + 1) / 2)] + ms[int(NR / 2) + 1]) / 2, ms[NR]}'
    done
}

failover_heading() { printf '%-44s %-9s %6s %9s %9s\n' event client rounds median_ms worst_ms; }

# shellcheck disable=SC2046 # one argument for each client
cluster_failover() {
    local rounds=${ROUNDS:-10} active
    bash bench/peers/rocketmq.sh fetch "$rocketmq_libs"
    start_mortise_cluster
    create_replicated_topic mortise failover 1
    failover_heading
    signal_rounds "kill -9 of the active node" mortise KILL "$rounds" leader $(clients_of 0 1 2)
    signal_rounds "clean stop of the active node" mortise TERM $(((rounds + 1) / 2)) leader $(clients_of 0 1 2)
    active=$(leader_of mortise)
    signal_rounds "kill -9 of a passive node" mortise KILL $(((rounds + 1) / 2)) $(((active + 2) % 3)) $(clients_of $(((active + 1) % 3)) "$active")
    stop_cluster mortise
    [ -z "${WITHOUT_KAFKA:-}" ] || return 0
    start_kafka_cluster
    create_replicated_topic kafka failover 1
    signal_rounds "Apache Kafka: kill -9 of the leader" kafka KILL $(((rounds + 1) / 2)) leader kafka=18400,18410,18420
    stop_cluster kafka
}

# shellcheck disable=SC2046 # one argument for each client
cluster_large_failover() {
    local partitions=${PARTITIONS:-1000} sessions=${SESSIONS:-100000}
    bash bench/peers/rocketmq.sh fetch "$rocketmq_libs"
    start_mortise_cluster
    create_replicated_topic mortise failover 1
    create_replicated_topic mortise wide "$partitions"
    bash bench/peers/kafka.sh tool "$kafka_libs" org.apache.kafka.tools.ProducerPerformance --topic wide --num-records $((200 * partitions)) \
        --record-size 100 --throughput -1 --command-property "bootstrap.servers=${cluster_servers[mortise]}" \
        partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner >&2
    failover_load sessions "$sessions" "$(node_port "$(leader_of mortise)" mqtt)"
    failover_heading
    signal_rounds "kill -9, $partitions partitions, $sessions sessions" mortise KILL "${ROUNDS:-5}" leader $(clients_of 0 1 2)
    stop_cluster mortise
}

# An idle cluster, and MQTT and AMQP beside a single node.

cluster_idle() {
    local id active seconds=${SECONDS_EACH:-60} before=()
    node_heap=
    start_mortise_cluster
    active=$(leader_of mortise)
    sleep "${WARMUP:-60}"
    for id in 0 1 2; do before+=("$(cpu_ms "${node_pids[mortise$id]}")"); done
    sleep "$seconds"
    printf '%-8s %8s %14s\n' node RSS_MiB '% of a core'
    for id in 0 1 2; do
        printf '%-8s %8s %14s\n' "$([ $id = "$active" ] && echo active || echo passive)" "$(rss_mib "${node_pids[mortise$id]}")" \
            "$(ratio $(($(cpu_ms "${node_pids[mortise$id]}") - before[id])) $((10 * seconds)))"
    done
    stop_cluster mortise
}

protocol_rate() { # PROTOCOL PORT PID SECONDS: prints messages per second
    if [ "$1" = mqtt ]; then
        value "$("$JAVA" -XX:+UseSerialGC -Xmx512m "${jvm_flags[@]}" -cp "$class_path" io.mortise.bench.MqttFlow "--port=$2" "--pid=$3" \
            --prefix=devices --qos=1 "--warmup=${WARMUP:-4}" "--seconds=$4" | grep RESULT)" rate
    else
        bash bench/peers/rabbitmq.sh tool "$root/bench/target/peers/perf-test" -h "amqp://localhost:$2" -x 1 -y 1 -s 100 -z $((${WARMUP:-4} + $4)) \
            -u work -ad false -mf compact -f persistent -c 1000 -q 1000 2> /dev/null |
            grep -E '^[0-9.]+s ' | tail -n "$4" | awk '{rate += $4} END {printf "%.0f", rate / NR}'
    fi
}

cluster_protocols() {
    local protocol side i active port
    bash bench/peers/rabbitmq.sh fetch "$root/bench/target/peers/perf-test"
    start_mortise ""
    start_mortise_cluster
    active=$(leader_of mortise)
    printf '%-10s %-14s %11s %7s\n' protocol entry messages/s ratio
    for protocol in mqtt amqp; do
        for i in $(seq 0 "$runs"); do
            for side in single active passive; do
                case $side in
                    single) port=${protocol}_port port=${!port} ;;
                    active) port=$(node_port "$active" $protocol) ;;
                    passive) port=$(node_port $(((active + 1) % 3)) $protocol) ;;
                esac
                if [ "$i" = 0 ]; then
                    protocol_rate $protocol "$port" "$pid" "${FIRST_WARMUP:-15}" > /dev/null
                else
                    echo "rate=$(protocol_rate $protocol "$port" "$pid" "${SECONDS_EACH:-6}")" | tee -a "$work/cluster/$protocol-$side" >&2
                fi
            done
        done
        for side in single active passive; do
            printf '%-10s %-14s %11s %7s\n' $protocol "$side node" "$(of "$work/cluster/$protocol-$side" rate)" \
                "$(ratio "$(of "$work/cluster/$protocol-$side" rate)" "$(of "$work/cluster/$protocol-single" rate)")"
        done
    done
    stop_cluster mortise
}

# MQTT on the active node, at a fixed rate, at full load and one message at a time, beside another version.
cluster_versions() { # HOME OF THE OTHER VERSION
    local own home=$home i side rate figures
    local -A homes=([mortise]=$home [older]=${1:?the unpacked distribution of another version}) ports
    local -A loads=([1000]="1 000 a second" [0]="full load")
    export MORTISE_AOT=off
    for own in mortise older; do
        home=${homes[$own]}
        start_mortise_cluster
        ports[$own]=$(node_port "$(leader_of $own)" mqtt)
        for rate in 0 1000; do paced_mqtt "${ports[$own]}" "${cluster_pids[$own]}" devices $rate "${FIRST_WARMUP:-45}" >&2; done
    done
    for rate in 1000 0; do
        for i in $(seq "$runs"); do
            for side in $(sides_in_turn "$i"); do
                own=${side/peer/older}
                figures=$(paced_mqtt "${ports[$own]}" "${cluster_pids[$own]}" devices $rate "${SECONDS_EACH:-8}")
                sample "$side" "${loads[$rate]}" "$figures"
            done
        done
    done
    for i in $(seq "$runs"); do
        for side in $(sides_in_turn "$i"); do
            own=${side/peer/older}
            figures=$(paced_client MqttFlow "${cluster_pids[$own]}" 0 "${SECONDS_EACH:-8}" "--port=${ports[$own]}" --prefix=devices --qos=1 --credit=1 --pairs=1)
            sample "$side" "one pair, one in flight" "$figures"
        done
    done
    stop_cluster mortise
    stop_cluster older
    heading "A cluster beside ${1##*/}" "Eight pairs of MQTT clients exchange messages of 64 B at QoS 1 on the active node, with up to 20 in flight for each pair at full load. Both clusters are set up as in the section Cluster, but without an AOT cache. CPU is the sum of three nodes."
    compare "${1##*/}" 'rate:deliveries/s:more|cpu_us:CPU, µs:less|p50_ms:p50, ms:plain|p99_ms:p99, ms:plain'
}

# The clients' pause at a clean stop of the active node, in turn with another version. Only one cluster runs at a time.
# shellcheck disable=SC2046 # one argument for each client
cluster_stop() { # HOME OF THE OTHER VERSION
    local own home=$home i side
    local -A homes=([mortise]=$home [older]=${1:?the unpacked distribution of another version})
    cluster_servers[older]=127.0.0.1:${first_ports[older]}
    bash bench/peers/rocketmq.sh fetch "$rocketmq_libs"
    for home in "${homes[@]}"; do MORTISE_JAVA_OPTS=$node_heap "$home/bin/mortise" train >&2; done
    failover_heading
    for i in $(seq "$runs"); do
        for side in $(sides_in_turn "$i"); do
            own=${side/peer/older} home=${homes[$own]}
            start_mortise_cluster
            create_replicated_topic $own failover 1
            SETTLE=${SETTLE:-10} signal_rounds "clean stop, ${home##*/}" $own TERM "${ROUNDS:-3}" leader $(clients_of 0 1 2)
            stop_cluster $own
        done
    done
}

# Counts the elections while a producer saturates the cluster.
cluster_saturated() {
    node_heap="-Xms1g -Xmx1g"
    start_mortise_cluster
    create_replicated_topic mortise bench 4
    SECONDS_EACH=${SECONDS_EACH:-600} window mortise 1024 10000 5 0
    echo "Elections after the first: $(($(elections) - 1))"
    stop_cluster mortise
}

cluster() {
    local part=${1:-throughput}
    declare -F "cluster_${part/-/_}" > /dev/null || { echo "bench/run cluster: unknown part '$part'" >&2; exit 2; }
    bash bench/peers/kafka.sh fetch "$kafka_libs"
    rm -rf "$work/cluster"
    "cluster_${part/-/_}" "${@:2}"
}
