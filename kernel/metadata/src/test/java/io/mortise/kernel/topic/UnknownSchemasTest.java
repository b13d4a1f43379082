// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.Reason;
import io.mortise.spi.TenantId;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.Queue;

class UnknownSchemasTest {
    private final Queue<Runnable> syncs = new ArrayDeque<>();
    private final UnknownSchemas unknown = new UnknownSchemas(syncs::add);

    @Test
    void aRefusalIsFinalOnlyAfterASyncThatBeganWhenItsSchemaWasMissed() {
        assertThat(reason("id 1")).isEqualTo(Reason.NOT_READY);
        assertThat(reason("id 1")).isEqualTo(Reason.NOT_READY);
        assertThat(reason("id 2")).isEqualTo(Reason.NOT_READY);
        assertThat(syncs).hasSize(2);

        syncs.remove().run();

        assertThat(reason("id 1")).isEqualTo(Reason.SCHEMA_MISMATCH);
        assertThat(reason("id 2")).isEqualTo(Reason.NOT_READY);
    }

    private Reason reason(String description) {
        return unknown.refusal(TenantId.DEFAULT, description).reason();
    }
}
