// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.cluster.PassiveEntry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** pika, kombu and Celery as Debian packages them; what they do is in their scripts. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("system")
class PythonClientsTest {
    private static final Path SCRIPTS = ForeignProgram.CLIENTS.resolve("python");

    @TempDir Path data;

    @ParameterizedTest
    @ValueSource(strings = {"pika", "kombu", "celery"})
    void itsUsersFindWhatTheyKnow(String library) throws Exception {
        ForeignProgram.needPython(library);
        try (AmqpBroker broker = AmqpBroker.start(data)) {
            ForeignProgram.run(SCRIPTS, broker.url(), ForeignProgram.PYTHON, library + "_test.py");
        }
    }

    @Test
    void pikaComesBackWhenTheBrokerDoes() throws Exception {
        ForeignProgram.needPython("pika");
        int port;
        ForeignProgram program;
        try (AmqpBroker broker = AmqpBroker.start(data)) {
            port = broker.broker().port("amqp");
            program =
                    new ForeignProgram(
                            SCRIPTS,
                            broker.url(),
                            List.of(ForeignProgram.PYTHON, "pika_restart.py"));
            program.await("(?m)^stop the broker$");
        }
        try (program;
                EmbeddedBroker _ =
                        PassiveEntry.start(AmqpBroker.builder(data).port("amqp", port))) {
            program.succeeds();
        }
    }
}
