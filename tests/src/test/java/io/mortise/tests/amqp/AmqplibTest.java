// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** The tests that amqplib, the client for Node.js, brings in its own package, as they are. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("system")
class AmqplibTest {
    @Test
    void itsOwnTestsPass(@TempDir Path data) throws Exception {
        Path folder = ForeignProgram.withNodeModules("amqplib");
        try (AmqpBroker broker = AmqpBroker.start(data)) {
            String output =
                    ForeignProgram.run(
                            folder,
                            broker.url(),
                            "node",
                            "node_modules/mocha/bin/mocha",
                            "--require=./usual-port.js",
                            "--ui=tdd",
                            "--check-leaks",
                            "--timeout=30000", // of one test; the usual 2 s are short in CI
                            "--exit",
                            "node_modules/amqplib/test");
            assertThat(output).contains("assert, check, delete").doesNotContain("failing");
        }
    }
}
