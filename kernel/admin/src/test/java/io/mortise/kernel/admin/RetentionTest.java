// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;

final class RetentionTest {
    private static final String DEFAULTS =
            "retention.ms=100 retention.bytes=-1 cleanup.policy=delete retention.mode=limits"
                    + " delete.retention.ms=50 remote.storage.enable=false";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    retention.ms=-1                       | ''                                    | retention.ms: -1 -> 100
                    retention.ms=99                       | ''                                    | ''
                    ''                                    | retention.ms=-1                       | ''
                    ''                                    | retention.bytes=5                     | retention.bytes: -1 -> 5
                    cleanup.policy=compact                | ''                                    | cleanup.policy: compact -> delete
                    ''                                    | cleanup.policy=compact retention.ms=1 | cleanup.policy: delete -> compact
                    cleanup.policy=compact,delete         | ''                                    | ''
                    ''                                    | delete.retention.ms=1                 | ''
                    cleanup.policy=compact                | cleanup.policy=compact delete.retention.ms=1 | delete.retention.ms: 50 -> 1
                    ''                                    | retention.mode=acknowledged           | retention.mode: limits -> acknowledged
                    retention.mode=auto                   | ''                                    | ''
                    retention.mode=auto retention.ms=99   | retention.mode=auto                   | retention.ms: 99 -> 100
                    remote.storage.enable=true            | ''                                    | remote.storage.enable: true -> false
                    """)
    void namesTheConfigsThatKeepLess(String before, String after, String expected) {
        assertThat(String.join("; ", retention(after).reductionsSince(retention(before))))
                .isEqualTo(expected);
    }

    private static Retention retention(String own) {
        return new Retention(configs(own), configs(DEFAULTS));
    }

    private static Map<String, String> configs(String text) {
        Map<String, String> configs = new HashMap<>();
        for (String config : text.split(" ", -1)) {
            if (!config.isEmpty()) {
                String[] parts = config.split("=", -1);
                configs.put(parts[0], parts[1]);
            }
        }
        return configs;
    }
}
