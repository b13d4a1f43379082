// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A connector that hangs leaves the administration usable. */
@Timeout(120)
class HangingConnectorTest {
    private static final String SINK =
            """
            package made;
            import io.mortise.spi.connector.*;
            import java.util.*;
            public class Sink implements ConnectorProvider, SinkConnector {
                public List<Connector> connectors() { return List.of(this); }
                public String name() { return "hanging"; }
                public String description() { return "Hangs while a file exists."; }
                public List<Setting> settings() { return List.of(Setting.text("file", "file")); }
                public List<SettingFault> validate(Settings settings) {
                    while (new java.io.File(settings.text("file")).isFile()) {
                        java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
                    }
                    return List.of();
                }
                public void test(TaskContext context) {}
                public Guarantee guarantee(Settings settings) { return Guarantee.AT_LEAST_ONCE; }
                public SinkTask task(TaskContext context) { throw new IllegalStateException(); }
            }
            """;

    @Test
    void requestsBeyondItsShareAreRefused(@TempDir Path folder) throws Exception {
        Path gate = folder.resolve("gate");
        String body =
                "{'name': '%s', 'plugin': 'sink', 'topics': ['a'], 'settings': {'file': '%s'}}";
        try (var api = new LiveApi(folder.resolve("data"))) {
            api.upload(
                    200,
                    "/plugins?file=sink.jar",
                    OpenApiTest.sink("1.0.0").source("made.Sink", SINK).bytes());
            api.post("/connectors", body.formatted("hangs", gate));
            for (var share :
                    Map.of("validate", 16, "hangs/restart", 16, "hangs/test", 16, "try", 4)
                            .entrySet()) {
                Files.createFile(gate);
                var request =
                        new Request(
                                "POST",
                                "/api/v1/connectors/" + share.getKey(),
                                Map.of(),
                                null,
                                body.formatted("hangs", gate).replace('\'', '"').getBytes(UTF_8));
                BlockingQueue<Response> answers = new LinkedBlockingQueue<>();
                for (int i = 0; i < 64; i++) {
                    var _ = api.broker().administration().handle(request).thenAccept(answers::add);
                }
                for (int i = share.getValue(); i < 64; i++) {
                    assertThat(answers.take().body()).asString(UTF_8).contains("BUSY");
                }
                assertThat(api.get("/connectors").toString()).contains("hangs");
                api.post("/connectors/validate", body.formatted("other", "absent"));
                Files.delete(gate);
                for (int i = 0; i < share.getValue(); i++) {
                    assertThat(answers.take().status()).isEqualTo(200);
                }
            }
        }
    }
}
