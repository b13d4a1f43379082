// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.amqp.ForeignProgram;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The serializers for Python and KafkaJS use a registry that was installed into a running broker.
 */
@Tag("system")
class SerializersTest {
    @Test
    void recordsOfEachFormatAreDecodedAfterACrash(@TempDir Path folder) throws Exception {
        int port = FreePorts.next();
        try (var broker =
                new BrokerProcess(folder, "  schema-registry: {port: " + port + "}\n").start()) {
            broker.command("plugin", "install", "schema-registry");
            run(broker, port, "write");
            broker.kill();
            broker.start();
            assertThat(run(broker, port, "read")).contains("decoded 5 records");
        }
    }

    @Test
    void kafkaJsEncodesAndDecodesEachFormat(@TempDir Path folder) throws Exception {
        int port = FreePorts.next();
        Path script = ForeignProgram.withNodeModules("kafkajs").resolve("serializers.mjs");
        try (var broker =
                new BrokerProcess(folder, "  schema-registry: {port: " + port + "}\n").start()) {
            broker.command("plugin", "install", "schema-registry");
            var command =
                    new ProcessBuilder(
                            "node",
                            script.toString(),
                            broker.bootstrap(),
                            "http://127.0.0.1:" + port);
            try (var node = new ChildProcess(command, null, Duration.ofMinutes(3))) {
                assertThat(node.succeeds()).contains("decoded 3 records");
            }
            // This serializer omits Protobuf's message indexes, so only it can read those records.
            for (String type : List.of("AVRO", "JSON")) {
                assertThat(broker.command("consume", "js-" + type, "--format", "value"))
                        .contains("{\"item\":\"käse\",\"count\":3}");
            }
        }
    }

    private static String run(BrokerProcess broker, int port, String step) throws Exception {
        var command =
                new ProcessBuilder(
                        TestTools.program("python", "python-confluent-kafka").toString(),
                        ForeignProgram.CLIENTS.resolve("python/registry_serializers.py").toString(),
                        broker.bootstrap(),
                        "http://127.0.0.1:" + port,
                        step);
        try (var python = new ChildProcess(command, null, Duration.ofMinutes(3))) {
            return python.succeeds();
        }
    }
}
