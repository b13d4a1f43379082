// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.OtherSystem;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** A VictoriaMetrics. It is no {@link ProcessSystem}, because it acknowledges before it stores. */
final class VictoriaMetricsSystem implements OtherSystem {
    private final int port = FreePorts.next();
    private final ServerProcess process;

    VictoriaMetricsSystem(Path parent) throws Exception {
        process =
                ServerProcess.start(
                        parent.resolve("victoria"),
                        port,
                        List.of(
                                TestTools.program("victoria-metrics").toString(),
                                "-httpListenAddr=127.0.0.1:" + port,
                                "-storageDataPath=data",
                                "-memory.allowedBytes=64MB"));
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public List<String> read(String place) throws IOException {
        String export = "http://127.0.0.1:" + port + "/api/v1/export?match%5B%5D=" + place + "_id";
        try (InputStream series = URI.create(export).toURL().openStream()) {
            return List.of(new String(series.readAllBytes(), UTF_8));
        }
    }

    @Override
    public void close() throws InterruptedException {
        process.kill();
    }
}
