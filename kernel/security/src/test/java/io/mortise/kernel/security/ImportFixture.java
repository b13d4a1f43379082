// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.VolatileFileLayer;

import java.io.IOException;
import java.util.Random;

/** A broker's security on real threads, because an import blocks until its changes are applied. */
final class ImportFixture implements AutoCloseable {
    private final VirtualThreadScheduler scheduler = new VirtualThreadScheduler("import-test");
    final Metadata metadata;
    final BrokerSecurity security;
    final UsersImport imports;

    ImportFixture() throws IOException {
        var log = new LocalMetadataLog(new VolatileFileLayer(3), "metadata", 1 << 20);
        metadata = Metadata.open(log, scheduler, new Random(1));
        security =
                new BrokerSecurity(
                        metadata,
                        scheduler,
                        new FakeClock(),
                        new Random(1),
                        new BrokerMetrics().kernel(),
                        true,
                        Runnable::run);
        imports = new UsersImport(metadata, security);
    }

    boolean annMayRead(String topic) {
        return security.allowed(
                SecurityFixture.ANN, "h", Operation.READ, ResourceType.TOPIC, topic);
    }

    @Override
    public void close() throws IOException {
        try (scheduler;
                metadata) {
            security.close();
        }
    }
}
