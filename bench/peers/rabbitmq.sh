#!/usr/bin/env bash
# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# conda-forge's RabbitMQ as a peer, one node with its own folders and ports, and RabbitMQ's PerfTest for both sides.
#   rabbitmq.sh install | start DIR PORT [CPU] | stop DIR | version | fetch LIBS | tool LIBS ARGS...
# Environment: JAVA (java of JDK 11 or later), PERF_TEST_VERSION (2.22.1),
#   RABBITMQ_FIRST_PORT (the PORT of the first node, for a node that joins its cluster)
set -euo pipefail
java=${JAVA:-java}
version=${PERF_TEST_VERSION:-2.22.1}
installed=${MORTISE_TEST_SERVERS:-$HOME/.cache/mortise-test-servers}/rabbitmq-server
PATH=$installed/bin:$PATH

install_server() { [ -f "$installed/.installed" ] || bash "$(dirname "$0")/../../.ci/servers" rabbitmq-server >&2; }

fetch() { # LIBS
    [ -f "$1/.fetched-$version" ] && return 0
    mkdir -p "$1"
    local work
    work=$(mktemp -d)
    cat > "$work/pom.xml" << POM
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>bench</groupId><artifactId>perf-test</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>com.rabbitmq</groupId><artifactId>perf-test</artifactId><version>$version</version></dependency>
  </dependencies>
</project>
POM
    mvn -q -B -f "$work/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
        -DincludeScope=runtime "-DoutputDirectory=$1" >&2
    rm -rf "$work"
    touch "$1/.fetched-$version"
}

case ${1:-} in
    start)
        dir=$2 port=$3 cpu=${4:-}
        install_server
        mkdir -p "$dir"/{data,log,home}
        printf 'listeners.tcp.1 = 127.0.0.1:%s\nlog.file.level = error\n' "$port" > "$dir/rabbitmq.conf"
        first=${RABBITMQ_FIRST_PORT:-$port}
        [ "$first" = "$port" ] ||
            printf 'cluster_formation.peer_discovery_backend = classic_config\ncluster_formation.classic_config.nodes.1 = bench%s@localhost\n' "$first" >> "$dir/rabbitmq.conf"
        echo '[].' > "$dir/plugins"
        (umask 077 && echo benchmark > "$dir/home/.erlang.cookie")
        export HOME=$dir/home RABBITMQ_NODENAME="bench$port@localhost" RABBITMQ_CONFIG_FILE=$dir/rabbitmq.conf RABBITMQ_MNESIA_BASE=$dir/data \
            RABBITMQ_LOG_BASE=$dir/log RABBITMQ_ENABLED_PLUGINS_FILE=$dir/plugins RABBITMQ_DIST_PORT=$((port + 1)) ERL_EPMD_PORT=$((first + 2)) \
            RABBITMQ_PID_FILE=$dir/pid RABBITMQ_NODE_PORT=$port ERL_EPMD_ADDRESS=127.0.0.1 \
            RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='-kernel inet_dist_use_interface {127,0,0,1}'
        ${cpu:+taskset -c "$cpu"} rabbitmq-server > "$dir/out" 2>&1 &
        for _ in $(seq 600); do
            (exec 3<> "/dev/tcp/127.0.0.1/$port") 2> /dev/null && [ -s "$dir/pid" ] && exit 0
            sleep 0.1
        done
        cat "$dir/out" >&2
        exit 1
        ;;
    stop)
        pid=$(cat "$2/pid")
        kill "$pid" 2> /dev/null || true
        while kill -0 "$pid" 2> /dev/null; do sleep 0.1; done
        port=$(sed -n 's/^listeners.*:\([0-9]*\)$/\1/p' "$2/rabbitmq.conf")
        ERL_EPMD_PORT=$((port + 2)) epmd -kill > /dev/null 2>&1 || true
        ;;
    version) basename "$installed"/conda-meta/rabbitmq-server-* | awk -F- '{print "RabbitMQ " $3}' ;;
    install) install_server ;;
    fetch) fetch "$2" ;;
    tool)
        libs=$2
        shift 2
        "$java" -Xmx1g -cp "$libs/*" com.rabbitmq.perf.PerfTest "$@"
        ;;
    *) sed -n '6p' "$0" >&2; exit 2 ;;
esac
