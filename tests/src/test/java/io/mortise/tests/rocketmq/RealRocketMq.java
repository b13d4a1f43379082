// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import io.mortise.tests.amqp.ForeignProgram;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A name server and a broker of RocketMQ 5.5.0, with delays and checks that a test can wait for.
 */
final class RealRocketMq implements AutoCloseable {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final String LIBS = ROOT.resolve("bench/target/peers/rocketmq").toString();

    /** It stores a message twice if it asks again before a commit is written: checks are slow. */
    private static final String SETTINGS =
            """
            messageDelayLevel=1s 2s 1s
            transactionTimeOut=6000
            transactionCheckInterval=6000
            transactionCheckMax=1000
            transactionOpBatchInterval=100
            brokerFastFailureEnable=false
            """;

    private final Path folder;
    private final int port = freePort();

    RealRocketMq(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        script("fetch", LIBS);
        script("start", LIBS, home(), Integer.toString(port), Integer.toString(freePort()));
    }

    /** Of the name server. */
    String address() {
        return "127.0.0.1:" + port;
    }

    private String home() {
        return folder.resolve("rocketmq").toString();
    }

    private void script(String... arguments) throws IOException, InterruptedException {
        Stream<String> script =
                Stream.of(
                        "env",
                        "JAVA=" + Path.of(System.getProperty("java.home"), "bin/java"),
                        "ROCKETMQ_HEAP=512m",
                        "ROCKETMQ_JAVA_OPTS=-XX:TieredStopAtLevel=1",
                        "ROCKETMQ_CONF=" + SETTINGS,
                        "bash",
                        ROOT.resolve("bench/peers/rocketmq.sh").toString());
        ForeignProgram.run(
                folder, "", Stream.concat(script, Stream.of(arguments)).toArray(String[]::new));
    }

    /** RocketMQ's broker also takes the port two below its own. */
    static int freePort() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        while (true) {
            try (var own = new ServerSocket(0, 1, loopback);
                    var _ = new ServerSocket(own.getLocalPort() - 2, 1, loopback)) {
                return own.getLocalPort();
            } catch (BindException taken) {
                // another one, then
            }
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        script("stop", home());
    }
}
