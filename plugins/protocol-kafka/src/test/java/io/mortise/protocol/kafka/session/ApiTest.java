// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Set;

/** Our table of APIs says what Kafka's says. */
class ApiTest {
    /** The APIs whose newest version in Kafka's library is not implemented. */
    private static final Set<Api> ONE_VERSION_BEHIND =
            Set.of(
                    Api.API_VERSIONS,
                    Api.DELETE_GROUPS,
                    Api.STREAMS_GROUP_DESCRIBE,
                    Api.STREAMS_GROUP_HEARTBEAT,
                    Api.TXN_OFFSET_COMMIT);

    @ParameterizedTest
    @EnumSource(Api.class)
    void isAsInKafka(Api api) {
        ApiKeys kafka = ApiKeys.valueOf(api.name());
        assertThat(api.key()).isEqualTo(kafka.id);
        assertThat(api.minVersion()).isEqualTo(kafka.oldestVersion());
        assertThat(kafka.latestVersion(false) - api.maxVersion())
                .isEqualTo(ONE_VERSION_BEHIND.contains(api) ? 1 : 0);
        assertThat(api.newRequest().apiKey()).isEqualTo(kafka.id);
        for (short version = api.minVersion(); version <= api.maxVersion(); version++) {
            assertThat(api.requestHeaderVersion(version))
                    .isEqualTo(kafka.requestHeaderVersion(version));
            assertThat(api.responseHeaderVersion(version))
                    .isEqualTo(kafka.responseHeaderVersion(version));
        }
    }
}
