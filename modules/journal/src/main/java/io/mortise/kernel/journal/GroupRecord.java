// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

/**
 * What a journal group stores about itself in its own metadata.
 *
 * @param clusterId that of the members with which it has registered, or null before that
 * @param restoreMark the highest {@link RestoreMark} that it has seen of those
 */
record GroupRecord(int number, @Nullable String clusterId, int restoreMark) {
    private static final DefinitionKey KEY = new DefinitionKey(JournalGroup.OWNER, "self");

    static GroupRecord unregistered(int number) {
        return new GroupRecord(number, null, -1);
    }

    static @Nullable GroupRecord of(MetadataImage image) {
        String text = image.definitions().find(KEY);
        return text == null ? null : NodeJson.decode(text.getBytes(UTF_8), GroupRecord.class);
    }

    MetadataRecord toRecord() {
        return new MetadataRecord.DefinitionPut(
                KEY.plugin(), KEY.name(), new String(NodeJson.encode(this), UTF_8));
    }

    /**
     * Refuses data of another role or group. A group stores this record before it gets a cluster
     * id, so data with only the id is that of a member or a single node.
     */
    static void requireRole(BrokerConfig config, MetadataImage image) {
        ClusterConfig cluster = config.cluster();
        ClusterConfig.Journal journal = cluster == null ? null : cluster.journal();
        GroupRecord stored = of(image);
        if (stored != null && (journal == null || journal.group() != stored.number)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the data directory belongs to journal group %d. Start it with 'roles: [journal]' and 'cluster.group: %<d', or use an empty one. If it was empty, cluster.peers lists the nodes of that group"
                            .formatted(stored.number));
        }
        if (stored == null && journal != null && !image.clusterId().isEmpty()) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the data directory belongs to a member or a single node. A journal node needs"
                            + " an empty one");
        }
    }
}
