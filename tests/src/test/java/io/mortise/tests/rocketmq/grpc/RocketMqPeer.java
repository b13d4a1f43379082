// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import io.mortise.tests.amqp.ForeignProgram;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real RocketMQ on the loopback address: a name server, and a broker with its proxy. */
final class RocketMqPeer implements AutoCloseable {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final String LIBS = ROOT.resolve("bench/target/peers/rocketmq").toString();

    final int nameServerPort = freePort();
    private final int brokerPort = freePort();
    private final int grpcPort = freePort();
    private final Path folder;

    RocketMqPeer(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        run(script("fetch", LIBS));
        List<String> start = script("start", LIBS, home(), "" + nameServerPort, "" + brokerPort);
        start.add(1, "ROCKETMQ_GRPC_PORT=" + grpcPort);
        run(start);
    }

    GrpcClients clients() {
        return new GrpcClients(
                "127.0.0.1:" + nameServerPort, "127.0.0.1:" + brokerPort, "127.0.0.1:" + grpcPort);
    }

    /** The command that runs a class of RocketMQ's jars against the name server on that port. */
    static List<String> tool(int port, String... classAndArguments) {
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
                                "ROCKETMQ_CONF=transactionTimeOut=500\n"
                                        + "transactionCheckInterval=500",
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
    private static int freePort() throws IOException {
        while (true) {
            try (var own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    var _ =
                            new ServerSocket(
                                    own.getLocalPort() - 2, 1, InetAddress.getLoopbackAddress())) {
                return own.getLocalPort();
            } catch (BindException taken) {
                // another one, then
            }
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run(script("stop", home()));
    }
}
