// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.runtime.MemoryBudget;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostLimitsTest {
    @ParameterizedTest
    @CsvSource({
        "QUEUE,1000000",
        "EXCHANGE,100000",
        "BINDING,2000000",
        "BINDING_OF_QUEUE,50000",
        "POLICY,10000"
    })
    void eachKindEndsAtItsDocumentedLimit(HostLimits.Kind kind, int limit) {
        var limits = new HostLimits("/", MemoryBudget.UNLIMITED);
        assertThat(limits.refusal(kind, "last", limit - 1)).isNull();
        assertThat(limits.refusal(kind, "more", limit))
                .hasMessageContainingAll("'more'", "limit of " + limit);
    }
}
