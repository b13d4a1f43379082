// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;

/** Kafka's feature flags (KIP-584). Their levels are fixed by the release of this plugin. */
enum Features {
    /**
     * Level 4.3-IV0. There is no KRaft log; tools use this level to determine the Kafka release.
     */
    METADATA("metadata.version", 30, 30),

    /**
     * Transactions that bump the producer epoch and add partitions implicitly on write (KIP-890).
     */
    TRANSACTION("transaction.version", 0, 2),

    /** Share groups of KIP-932. */
    SHARE("share.version", 0, 1),

    /** Streams groups of KIP-1071. */
    STREAMS("streams.version", 0, 1),

    /** Consumer groups of KIP-848. */
    GROUP("group.version", 0, 1);

    /** The first ApiVersions version in which a supported feature may have a minimum level of 0. */
    private static final short WITH_LEVEL_0 = 4;

    private final String key;
    private final short lowest;
    private final short level;

    Features(String key, int lowest, int level) {
        this.key = key;
        this.lowest = (short) lowest;
        this.level = (short) level;
    }

    /** Returns the finalized level of a feature, or 0 (disabled) if the feature is unknown. */
    static short level(String key) {
        for (Features feature : values()) {
            if (feature.key.equals(key)) {
                return feature.level;
            }
        }
        return 0;
    }

    /** Adds all features to an ApiVersions response of the given version. */
    static ApiVersionsResponseData addTo(ApiVersionsResponseData response, short version) {
        for (Features feature : values()) {
            if (feature.lowest > 0 || version >= WITH_LEVEL_0) {
                response.supportedFeatures()
                        .add(
                                new SupportedFeatureKey()
                                        .setName(feature.key)
                                        .setMinVersion(feature.lowest)
                                        .setMaxVersion(feature.level));
            }
            response.finalizedFeatures()
                    .add(
                            new FinalizedFeatureKey()
                                    .setName(feature.key)
                                    .setMinVersionLevel(feature.level)
                                    .setMaxVersionLevel(feature.level));
        }
        return response.setFinalizedFeaturesEpoch(0);
    }
}
