#!/usr/bin/env bash
# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Measures how long Apache Kafka needs until three added brokers carry half of a topic of 1 GB with three replicas.
# Kafka's own throttle limits each broker's replication to 4 MB/s, and no client writes meanwhile.
#   kafka-growth.sh [FOLDER]      needs JAVA, as kafka.sh does, and the ports 18500 to 18551
set -euo pipefail
peers=$(dirname "$0")
work=${1:-$peers/../target/run/kafka-growth}
libs=$work/libs
servers=127.0.0.1:18500

tool() { bash "$peers/kafka.sh" tool "$libs" "org.apache.kafka.tools.$1" "${@:2}"; }
reassign() { tool reassign.ReassignPartitionsCommand --bootstrap-server "$servers" --reassignment-json-file "$work/plan.json" "$@"; }

start() { # ID
    local roles=broker listeners="PLAINTEXT://127.0.0.1:185${1}0"
    [ "$1" != 0 ] || roles=broker,controller listeners+=,CONTROLLER://127.0.0.1:18501
    KAFKA_HEAP=512m KAFKA_CONTROLLER_PORT=18501 KAFKA_EXTRA_CONFIG="node.id=$1
process.roles=$roles
listeners=$listeners
controller.quorum.voters=0@127.0.0.1:18501" bash "$peers/kafka.sh" start "$libs" "$work/node$1" "185${1}0"
    started+=("$1")
}

stop() { while [ ${#started[@]} -gt 0 ]; do bash "$peers/kafka.sh" stop "$work/node${started[-1]}" && unset 'started[-1]'; done; }

started=()
trap stop EXIT
bash "$peers/kafka.sh" fetch "$libs"
for id in 0 1 2; do start $id; done
tool TopicCommand --bootstrap-server "$servers" --create --topic growth --replica-assignment 0:1:2,1:2:0,2:0:1,0:1:2,1:2:0,2:0:1
tool ProducerPerformance --bootstrap-server "$servers" --topic growth --num-records 16384 --record-size 65536 --throughput -1 \
    --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner | tail -n 1
for id in 3 4 5; do start $id; done

cat > "$work/plan.json" << PLAN
{"version": 1, "partitions": [
  {"topic": "growth", "partition": 3, "replicas": [3, 4, 5]},
  {"topic": "growth", "partition": 4, "replicas": [4, 5, 3]},
  {"topic": "growth", "partition": 5, "replicas": [5, 3, 4]}]}
PLAN
reassign --execute --throttle $((4 << 20)) > /dev/null
begun=$SECONDS
# A broker renames the folder of a replica that it has handed over.
while compgen -G "$work/node[012]/data/growth-[345]" > /dev/null; do sleep 1; done
echo "The added brokers carry half of the topic after $((SECONDS - begun)) s."
du -sm "$work"/node[345]/data
