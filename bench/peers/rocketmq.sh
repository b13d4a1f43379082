#!/usr/bin/env bash
# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Apache RocketMQ from its jars as a peer: a name server and one broker, on the loopback address only.
#   rocketmq.sh fetch LIBS | start LIBS DIR NAME_SERVER_PORT BROKER_PORT [CPU] | stop DIR | tool LIBS PORT CLASS ARGS...
# The broker also takes BROKER_PORT - 2. Environment: JAVA (java of a JDK), ROCKETMQ_VERSION (5.5.0), ROCKETMQ_HEAP (1g),
# ROCKETMQ_FLUSH (ASYNC_FLUSH, as it is shipped), ROCKETMQ_JAVA_OPTS, ROCKETMQ_CONF (more lines for broker.conf),
# ROCKETMQ_GRPC_PORT (the broker's process also runs the proxy for gRPC, as with --enable-proxy)
set -euo pipefail
java=${JAVA:-java}
version=${ROCKETMQ_VERSION:-5.5.0}
heap=${ROCKETMQ_HEAP:-1g}
read -ra options <<< "${ROCKETMQ_JAVA_OPTS:-}"
for package in java.nio sun.nio.ch jdk.internal.misc jdk.internal.ref; do options+=("--add-opens=java.base/$package=ALL-UNNAMED"); done

fetch() { # LIBS
    [ -f "$1/.complete-$version" ] && return 0
    mkdir -p "$1/loopback/META-INF/service"
    local work part
    work=$(mktemp -d)
    {
        echo '<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>'
        echo '<groupId>bench</groupId><artifactId>rocketmq</artifactId><version>1</version><dependencies>'
        for part in namesrv broker tools example proxy; do
            echo "<dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-$part</artifactId><version>$version</version></dependency>"
        done
        echo '</dependencies></project>'
    } > "$work/pom.xml"
    mvn -q -B -f "$work/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
        -DincludeScope=runtime "-DoutputDirectory=$1" >&2
    # The port for replicas is bound to every address, whatever the settings say. There are no replicas here.
    cat > "$work/NoReplicas.java" << 'JAVA'
public class NoReplicas extends org.apache.rocketmq.store.ha.DefaultHAService {
    @Override public void start() {}
    @Override public void shutdown() {}
}
JAVA
    # So are the proxy's ports. This is ProxyStartup in local mode without the server for remoting, and with an address for that of gRPC.
    cat > "$work/LoopbackProxy.java" << 'JAVA'
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import org.apache.rocketmq.proxy.ProxyStartup;
import org.apache.rocketmq.proxy.config.ConfigurationManager;
import org.apache.rocketmq.proxy.grpc.ProxyAndTlsProtocolNegotiator;
import org.apache.rocketmq.proxy.grpc.interceptor.*;
import org.apache.rocketmq.proxy.grpc.v2.GrpcMessagingApplication;
import org.apache.rocketmq.proxy.metrics.ProxyMetricsManager;
import org.apache.rocketmq.proxy.processor.DefaultMessagingProcessor;

public class LoopbackProxy extends ProxyStartup {
    public static void main(String[] args) {
        try {
            initConfiguration(parseCommandLineArgument(args));
            var config = ConfigurationManager.getProxyConfig();
            var broker = createBrokerController();
            ProxyMetricsManager.initLocalMode(broker.getBrokerMetricsManager(), config);
            var processor = DefaultMessagingProcessor.createForLocalMode(broker);
            var service = GrpcMessagingApplication.create(processor);
            broker.start();
            processor.start();
            service.start();
            NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", config.getGrpcServerPort()))
                    .protocolNegotiator(new ProxyAndTlsProtocolNegotiator())
                    .maxInboundMessageSize(config.getGrpcMaxInboundMessageSize())
                    .executor(createServerExecutor())
                    .addService(service)
                    .intercept(new GlobalExceptionInterceptor()).intercept(new ContextInterceptor()).intercept(new HeaderInterceptor())
                    .build().start();
            System.out.println("boot success");
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }
}
JAVA
    "$java" -m jdk.compiler/com.sun.tools.javac.Main -proc:none -cp "$(printf '%s:' "$1"/*.jar)" -d "$1/loopback" "$work"/*.java
    echo NoReplicas > "$1/loopback/META-INF/service/org.apache.rocketmq.store.ha.HAService"
    rm -rf "$work"
    touch "$1/.complete-$version"
}

await() { # DIR LOG
    for _ in $(seq 1200); do
        grep -q 'boot success' "$1/$2" && return 0
        sleep 0.25
    done
    stop "$1"
    echo "RocketMQ did not come up, see $1/$2" >&2
    exit 1
}

start() { # LIBS DIR NAME_SERVER_PORT BROKER_PORT [CPU]
    local libs=$1 dir=$2 cpu=${5:-}
    rm -rf "$dir"
    mkdir -p "$dir/conf"
    printf 'bindAddress=127.0.0.1\nlistenPort=%s\n' "$3" > "$dir/namesrv.conf"
    cat > "$dir/broker.conf" << CONF
brokerName=broker-a
namesrvAddr=127.0.0.1:$3
bindAddress=127.0.0.1
brokerIP1=127.0.0.1
brokerIP2=127.0.0.1
listenPort=$4
flushDiskType=${ROCKETMQ_FLUSH:-ASYNC_FLUSH}
enablePropertyFilter=true
recallMessageEnable=true
diskMaxUsedSpaceRatio=95
${ROCKETMQ_CONF:-}
CONF
    local main=(org.apache.rocketmq.broker.BrokerStartup -c "$dir/broker.conf")
    if [ -n "${ROCKETMQ_GRPC_PORT:-}" ]; then
        printf '{"namesrvAddr": "127.0.0.1:%s", "localServeAddr": "127.0.0.1", "grpcServerPort": %s}\n' "$3" "$ROCKETMQ_GRPC_PORT" > "$dir/proxy.json"
        main=(LoopbackProxy -pm local -pc "$dir/proxy.json" -bc "$dir/broker.conf")
    fi
    options+=("-Duser.home=$dir" "-Drocketmq.home.dir=$dir" -XX:+UseG1GC -cp "$libs/loopback:$libs/*")
    ${cpu:+taskset -c "$cpu"} "$java" -Xmx256m "${options[@]}" org.apache.rocketmq.namesrv.NamesrvStartup -c "$dir/namesrv.conf" > "$dir/namesrv.log" 2>&1 &
    echo $! > "$dir/namesrv.pid"
    await "$dir" namesrv.log
    # The collector's options are those of runbroker.sh.
    ${cpu:+taskset -c "$cpu"} "$java" "-Xms$heap" "-Xmx$heap" -XX:G1HeapRegionSize=16m -XX:G1ReservePercent=25 -XX:InitiatingHeapOccupancyPercent=30 \
        -XX:SoftRefLRUPolicyMSPerMB=0 "${options[@]}" "${main[@]}" > "$dir/broker.log" 2>&1 &
    echo $! > "$dir/pid"
    await "$dir" broker.log
}

stop() { # DIR: its data is never used again, so nothing is waited for
    local file
    for file in "$1/pid" "$1/namesrv.pid"; do
        [ -f "$file" ] && kill -9 "$(cat "$file")" 2> /dev/null || true
        rm -f "$file"
    done
}

tool() { # LIBS PORT CLASS ARGS...
    local libs=$1 port=$2 jars
    shift 2
    # Without the servers, whose settings for logging a client would take for its own.
    jars=$(printf '%s\n' "$libs"/*.jar | grep -vE '/rocketmq-(broker|namesrv|controller|proxy)-[^/]*$' | paste -sd:)
    exec "$java" -Xmx512m "${options[@]}" "-Drocketmq.namesrv.addr=127.0.0.1:$port" "-Duser.home=$libs/home" "-Drocketmq.home.dir=$libs/home" -cp "$jars" "$@"
}

command=${1:-}
[ $# -gt 0 ] && shift
case $command in
    fetch | start | stop | tool) "$command" "$@" ;;
    *) sed -n '5,9p' "$0" >&2; exit 2 ;;
esac
