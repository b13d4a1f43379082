// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeaturesTest {
    private static final Features WITHOUT_RATIS = new Features(name -> !name.contains(".ratis."));
    private static final Features NONE = new Features(_ -> false);

    @Test
    void aFeatureWithoutItsRequirementIsAbsent() {
        assertThat(WITHOUT_RATIS.present()).containsExactly("connectors", "operations", "remote");
        assertThat(WITHOUT_RATIS.absence(Features.JOURNAL))
                .contains("--with journal", "mortise-kernel-roles", "org.apache.ratis to a Maven");
    }

    @Test
    void routesMatchByWholeSegments() {
        assertThat(NONE.absentForRoute("/connectors")).isEqualTo("connectors");
        assertThat(NONE.absentForRoute("/cluster/groups/1")).isEqualTo("journal");
        assertThat(NONE.absentForRoute("/remotes")).isNull();
        assertThat(NONE.absentForRoute("/cluster")).isNull();
        assertThat(WITHOUT_RATIS.absentForRoute("/remote/sync")).isNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cluster | cluster: {peers: ['0@127.0.0.1:9100', '1@127.0.0.1:9110', '2@127.0.0.1:9120']}
                    cluster | metadata: {carrier: ratis, peers: ['0@127.0.0.1:9100'], clusterId: abcdefghijklmnopqrstuv}
                    remote  | remoteStorage: {store: directory}
                    """)
    void settingsNameTheFeatureThatTheyNeed(String feature, String yaml) throws Exception {
        BrokerConfig config = BrokerConfigReader.read("mortise.yaml", "nodeId: 0\n" + yaml);

        assertThatThrownBy(() -> NONE.requireFor(config))
                .hasMessageContaining("the feature '" + feature + "' is not installed");
        new Features(_ -> true).requireFor(config);
    }
}
