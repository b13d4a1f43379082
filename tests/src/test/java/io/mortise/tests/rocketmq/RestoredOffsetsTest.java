// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;

import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;

/** Consumers keep running while their broker is replaced with one that lacks messages. */
class RestoredOffsetsTest {
    private static final String QUEUE = "consumerGroup=g topic=t queueId=0 ";

    @TempDir private Path folder;

    @Test
    void aGroupThatHasReadLostMessagesSkipsNoNewOne() throws Exception {
        Path backup = folder.resolve("backup");
        try (EmbeddedBroker broker = builder("first").start();
                var wire = new WireClient(broker.port("rocketmq"))) {
            send(wire, 3);
            assertThat(wire.call(15, QUEUE + "commitOffset=2", "").getCode()).isZero();
            var output = new StringWriter();
            var writer = new PrintWriter(output, true);
            String data = folder.resolve("first").toString();
            assertThat(
                            Main.run(
                                    writer,
                                    writer,
                                    "backup",
                                    "create",
                                    backup.toString(),
                                    "--data",
                                    data))
                    .as("%s", output)
                    .isZero();
        }
        builder("second").restore(backup);
        try (EmbeddedBroker broker = builder("second").start();
                var wire = new WireClient(broker.port("rocketmq"))) {
            send(wire, 5);
            assertThat(wire.call(15, QUEUE + "commitOffset=6", "").getCode()).isZero();
        }
        try (EmbeddedBroker broker = builder("second").start();
                var wire = new WireClient(broker.port("rocketmq"))) {
            assertThat(wire.call(14, QUEUE.strip(), "").getExtFields())
                    .containsEntry("offset", "2");
            RemotingCommand moved = pull(wire, 6);
            assertThat(moved.getCode()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
            assertThat(moved.getExtFields()).containsEntry("nextBeginOffset", "3");
            assertThat(pull(wire, 3).getExtFields()).containsEntry("nextBeginOffset", "8");
            assertThat(wire.call(15, QUEUE + "commitOffset=6", "").getCode()).isZero();
        }
        try (EmbeddedBroker broker = builder("second").start();
                var wire = new WireClient(broker.port("rocketmq"))) {
            assertThat(pull(wire, 7).getCode()).isZero();
        }
    }

    private EmbeddedBroker.Builder builder(String name) {
        return RocketBroker.builder(folder.resolve(name), "");
    }

    private static void send(WireClient wire, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            assertThat(wire.call(310, "a=p b=t e=0", "m").getCode()).isZero();
        }
    }

    private static RemotingCommand pull(WireClient wire, long offset) throws Exception {
        return wire.call(11, QUEUE + "maxMsgNums=32 sysFlag=0 queueOffset=" + offset, "");
    }
}
