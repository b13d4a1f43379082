// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.topic.TopicPolicy;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class ClusterDefinitionsTest {
    private static final TopicPolicy FOUR = new TopicPolicy(4, Map.of(), true, 1_000);
    private static final TopicPolicy EIGHT = new TopicPolicy(8, Map.of(), true, 1_000);

    @Test
    void theStoredSectionTellsAChosenPartitionCountFromTheDefault() {
        for (TopicPolicy policy : List.of(TopicPolicy.DEFAULT, FOUR, EIGHT)) {
            assertThat(ClusterDefinitions.parseTopics(ClusterDefinitions.text(policy)))
                    .isEqualTo(policy);
        }
    }

    @Test
    void onlyAChosenDefaultNeedsANewerFeatureLevel() {
        var older = new FeatureLevel(22);

        assertThat(ClusterDefinitions.text(TopicPolicy.DEFAULT))
                .isEqualTo(
                        "{'partitions':4,'defaults':{},'autoCreate':true,'autoCreateLimit':1000}"
                                .replace('\'', '"'));
        assertThat(ClusterDefinitions.isReadableAt(older, ClusterDefinitions.text(EIGHT))).isTrue();
        assertThat(ClusterDefinitions.isReadableAt(older, ClusterDefinitions.text(FOUR))).isFalse();
        assertThat(
                        ClusterDefinitions.isReadableAt(
                                FeatureLevel.LATEST, ClusterDefinitions.text(FOUR)))
                .isTrue();
    }
}
