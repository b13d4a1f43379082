# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# AMQP 1.0 and JMS beside RabbitMQ 4 and Apache Artemis. All brokers stay up and take turns. Sourced by bench/run; sizes: bench/README.md.
source "$root/bench/suites/amqp.sh"
artemis_port=28672

start_artemis() { # sets artemis
    local base=$work/artemis
    rm -rf "$base"
    mkdir -p "$base/etc"
    cat > "$base/etc/broker.xml" << XML
<configuration xmlns="urn:activemq"><core xmlns="urn:activemq:core">
  <security-enabled>false</security-enabled>
  <max-disk-usage>100</max-disk-usage>
  <journal-type>NIO</journal-type>
  <journal-buffer-timeout>200000</journal-buffer-timeout>
  <acceptors><acceptor name="amqp">tcp://127.0.0.1:$artemis_port?protocols=AMQP</acceptor></acceptors>
</core></configuration>
XML
    (cd "$base" && exec taskset -c "$broker_cpu" "$JAVA" -Xmx1g -cp "$servers/artemis/lib/*" org.apache.activemq.artemis.core.server.embedded.Main "$base") > "$base/log" 2>&1 &
    artemis=$!
    pids+=("$artemis")
    until (exec 3<> "/dev/tcp/127.0.0.1/$artemis_port") 2> /dev/null; do
        kill -0 "$artemis" 2> /dev/null || fail "Artemis has ended; see $base/log"
        sleep 0.2
    done
}

jms_flow() { # BROKER CLIENT WARMUP_SECONDS
    local -A targets=([mortise]="--port=$amqp_port --pid=$pid --queue=jms" [rabbitmq]="--port=$peer_port --pid=$peer --queue=/queues/jms"
        [artemis]="--port=$artemis_port --pid=$artemis --queue=jms")
    local -A clients=([pipelined]=Amqp10Flow [jms]="JmsFlow --transaction=0" [transacted]="JmsFlow --transaction=100")
    # shellcheck disable=SC2086 # a client and a target are several words
    loader -XX:TieredStopAtLevel=1 io.mortise.bench.${clients[$2]} ${targets[$1]} "--warmup=$3" "--seconds=$seconds"
}

jms_side() { jms_flow "${1/peer/$2}" "$3" "$warmup"; } # SIDE PEER CLIENT
jms_pairs() { pairs "$1" jms_side "$2" "$3"; } # LOAD PEER CLIENT

jms() {
    local artemis broker figures
    bash .ci/servers artemis >&2
    bash bench/peers/rabbitmq.sh fetch "$perf_libs"
    start_mortise "$broker_cpu"
    start_rabbitmq
    start_artemis
    amqp-declare-queue -u "amqp://127.0.0.1:$peer_port" -d -q jms > /dev/null
    for broker in mortise artemis; do jms_flow $broker pipelined $((2 * first)) >&2; done
    jms_pairs "pipelined, beside RabbitMQ" rabbitmq pipelined
    jms_pairs "pipelined, beside Artemis" artemis pipelined
    for broker in mortise artemis; do jms_flow $broker transacted "$first" >&2; done
    jms_pairs "Qpid JMS, transactions of 100, beside Artemis" artemis transacted
    jms_pairs "Qpid JMS, beside RabbitMQ" rabbitmq jms
    heading "AMQP 1.0" "Beside $(bash bench/peers/rabbitmq.sh version) with a classic queue, and Apache Artemis 2.57 with its NIO journal and a buffer timeout of 0.2 ms. A producer and a consumer exchange persistent messages of 1 KB, with up to 1 000 unconfirmed, and each is acknowledged. The pipelined client writes many frames at once; Qpid JMS writes each by itself, and limits the rate. Mortise and Artemis force them to disk. A run lasts $seconds s."
    compare peer 'rate:messages/s:more|cpu_us:CPU, µs:less'
    figures=$(measure mortise $((2 * first)) confirmed 1 1024)
    printf '\nThe pipelined load in AMQP 0-9-1, by PerfTest, costs Mortise %s µs.\n' "$(value "$figures" cpu_us)"
    kill_pid "$artemis"
    kill_pid "$pid"
    stop_rabbitmq
    rm -rf "$work/artemis" "$dir"
}
