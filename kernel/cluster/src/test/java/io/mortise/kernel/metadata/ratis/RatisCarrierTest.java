// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata.ratis;

import static io.mortise.kernel.metadata.MetadataLogSuite.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.config.MetadataConfig;
import io.mortise.kernel.config.MetadataConfig.Carrier;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.LocalCarrier;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemClock;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.RefusedException;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;

@Tag("system")
final class RatisCarrierTest {
    private static final String CLUSTER = DataDirectory.newClusterId(new Random(7));

    @TempDir Path folder;

    @Test
    void aSingleNodeFoundsItsGroupAndNeverGoesBack() throws Exception {
        var files = new DiskFileLayer(folder);
        MetadataConfig group =
                new MetadataConfig(
                        Carrier.RATIS,
                        CLUSTER,
                        List.of(new Peer(0, "127.0.0.1", FreePorts.next())));
        try (VirtualThreadScheduler scheduler = new VirtualThreadScheduler("carriers-test")) {
            try (Metadata alone =
                    Metadata.open(LocalCarrier.open(files), scheduler, new Random())) {
                await(alone.nameCluster(CLUSTER));
            }
            long first;
            try (Metadata founded =
                    Metadata.open(openGroup(group, scheduler), scheduler, new Random())) {
                assertThat(founded.image().clusterId()).isEqualTo(CLUSTER);
                first = await(founded.allocateProducerIds()).first();
            }
            try (Metadata again =
                    Metadata.open(openGroup(group, scheduler), scheduler, new Random())) {
                assertThat(again.image().nextProducerId()).isEqualTo(first + 1_000);
            }
            assertThatThrownBy(() -> LocalCarrier.requireNoGroup(files))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("metadata-group");
        }
    }

    private MetadataLog openGroup(MetadataConfig config, VirtualThreadScheduler scheduler)
            throws Exception {
        return RatisCarrier.open(
                config,
                new DiskFileLayer(folder),
                CLUSTER,
                0,
                scheduler,
                new Random(),
                new SystemClock());
    }
}
