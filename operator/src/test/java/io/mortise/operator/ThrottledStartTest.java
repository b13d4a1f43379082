// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClientException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

final class ThrottledStartTest {
    @ParameterizedTest
    @CsvSource({"429, 2, 3", "429, 1000, 60", "403, 2, 1"})
    void onlyAThrottledListIsRepeated(int status, int failures, int expectedRequests)
            throws InterruptedException {
        var requests = new AtomicInteger();

        Main.repeatWhileThrottled(
                () -> {
                    if (requests.incrementAndGet() <= failures) {
                        throw new KubernetesClientException("refused", status, null);
                    }
                },
                Duration.ZERO);

        assertThat(requests).hasValue(expectedRequests);
    }
}
