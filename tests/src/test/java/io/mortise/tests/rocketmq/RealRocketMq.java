// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.amqp.ForeignProgram;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** RocketMQ 5.5.0 on the loopback address, with delays and checks that a test can wait for. */
public final class RealRocketMq implements AutoCloseable {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final String LIBS = ROOT.resolve("bench/target/peers/rocketmq").toString();

    public final int nameServerPort = freePort();
    public final int brokerPort = freePort();

    /** Nobody listens there unless it was started {@link #withProxy}. */
    public final int grpcPort = freePort();

    private final Path folder;

    private RealRocketMq(Path folder, String settings, boolean proxy)
            throws IOException, InterruptedException {
        this.folder = folder;
        run(script("fetch", LIBS));
        List<String> start = script("start", LIBS, home(), "" + nameServerPort, "" + brokerPort);
        start.add(1, "ROCKETMQ_CONF=" + settings);
        start.add(1, "ROCKETMQ_GRPC_PORT=" + (proxy ? grpcPort : ""));
        run(start);
    }

    /**
     * A name server and a broker. That stores a message twice if it asks again before a commit is
     * written, so its checks are slow.
     */
    static RealRocketMq start(Path folder) throws IOException, InterruptedException {
        String settings =
                """
                messageDelayLevel=1s 2s 1s
                transactionTimeOut=6000
                transactionCheckInterval=6000
                transactionCheckMax=1000
                transactionOpBatchInterval=100
                brokerFastFailureEnable=false
                """;
        return new RealRocketMq(folder, settings, false);
    }

    /** A name server, and a broker with the proxy for gRPC. */
    public static RealRocketMq withProxy(Path folder) throws IOException, InterruptedException {
        return new RealRocketMq(
                folder, "transactionTimeOut=500\ntransactionCheckInterval=500", true);
    }

    /** Of the name server. */
    String address() {
        return "127.0.0.1:" + nameServerPort;
    }

    /** The command that runs a class of RocketMQ's jars against the name server on that port. */
    public static List<String> tool(int port, String... classAndArguments) {
        List<String> command = script("tool", LIBS, "" + port);
        command.addAll(List.of(classAndArguments));
        return command;
    }

    private static List<String> script(String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "JAVA=" + Path.of(System.getProperty("java.home"), "bin/java"),
                                "ROCKETMQ_HEAP=512m",
                                "ROCKETMQ_JAVA_OPTS=-XX:TieredStopAtLevel=1",
                                "bash",
                                ROOT.resolve("bench/peers/rocketmq.sh").toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    private void run(List<String> command) throws IOException, InterruptedException {
        ForeignProgram.run(folder, "", command.toArray(String[]::new));
    }

    private String home() {
        return folder.resolve("rocketmq").toString();
    }

    /** RocketMQ's broker also takes the port two below its own. */
    static int freePort() {
        return FreePorts.range(3) + 2;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run(script("stop", home()));
    }
}
