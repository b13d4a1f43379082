// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.amqp.ForeignProgram;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** The makers' client for Node.js. */
@Timeout(value = 600, unit = TimeUnit.SECONDS)
@Tag("system")
class NodeClientTest {
    @Test
    void sendsAndReceivesEveryTypeOfMessage(@TempDir Path data) throws Exception {
        Path folder = ForeignProgram.withNodeModules("rocketmq");
        try (GrpcBroker bed = GrpcBroker.start(data)) {
            bed.topic("node-fifo", 2, "FIFO");
            bed.group("node-fifo", true, 2);
            bed.group("node-push", false, 1);

            assertThat(
                            ForeignProgram.run(
                                    folder, bed.address("rocketmq-grpc"), "node", "application.js"))
                    .contains("all is well");
        }
    }
}
