// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.config;

import io.mortise.kernel.topic.TopicPolicy;

import org.jspecify.annotations.Nullable;

/**
 * The section {@code remoteStorage} of mortise.yaml.
 *
 * @param store the name of the object store, or null if there is none
 * @param cycleSeconds the interval of backups, and of the deletion of unneeded objects
 * @param backups whether the store receives backups from which a broker can be restored
 * @param flushMillis the time for which a broker node collects batches in a pack
 * @param fallbackBytesPerSecond the rate at which a broker node that cannot put packs sends their
 *     batches to the members
 */
public record RemoteStorageConfig(
        @Nullable String store,
        int cycleSeconds,
        boolean backups,
        int flushMillis,
        long fallbackBytesPerSecond) {
    /** The settings of a broker without an object store. */
    public static final RemoteStorageConfig NONE =
            new RemoteStorageConfig(null, 600, true, 250, 4 << 20);

    static RemoteStorageConfig read(Section section, MetadataConfig metadata, TopicPolicy topics)
            throws ConfigException {
        var config =
                new RemoteStorageConfig(
                        section.optional("store"),
                        section.integer("cycleSeconds", NONE.cycleSeconds, 1, 86_400),
                        section.flag("backups", NONE.backups),
                        section.integer("flushMillis", NONE.flushMillis, 10, 2_000),
                        section.number(
                                "fallbackBytesPerSecond",
                                NONE.fallbackBytesPerSecond,
                                1 << 16,
                                1L << 40));
        section.done();
        if (config.store == null && "true".equals(topics.defaults().get("remote.storage.enable"))) {
            throw section.fault(
                    "store", "is missing, but topics.defaults has remote.storage.enable");
        }
        if (config.store == null && !config.equals(NONE)) {
            throw section.fault("store", "is missing");
        }
        if (config.store != null && metadata.carrier() != MetadataConfig.Carrier.LOCAL) {
            throw section.fault(
                    "store",
                    "cannot be used with 'metadata.carrier: ratis'; use the section 'cluster'");
        }
        return config;
    }
}
