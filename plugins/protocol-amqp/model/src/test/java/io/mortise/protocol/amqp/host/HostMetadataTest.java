// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.FieldTable;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;

class HostMetadataTest {
    @Test
    void aTextAloneIsADescription() {
        HostMetadata before = HostMetadata.of("of orders");
        assertThat(before).isEqualTo(new HostMetadata("of orders", List.of(), null));
        assertThat(before.text()).isEqualTo("of orders");
    }

    @Test
    void everythingComesBack() {
        for (HostMetadata it :
                List.of(
                        new HostMetadata("", List.of("eu", "a"), "quorum"),
                        new HostMetadata("\0x", List.of(), null),
                        new HostMetadata("x", List.of(), "stream"))) {
            assertThat(HostMetadata.of(it.text())).isEqualTo(it);
        }
        assertThatThrownBy(() -> new HostMetadata("", List.of(), "quick"))
                .hasMessageContaining("'quick' is not a valid queue type");
    }

    @Test
    void onlyWhatLastsCanBeOfAnotherTypeThanClassic() {
        HostMetadata quorum = new HostMetadata("", List.of(), "quorum");
        assertThat(quorum.typed(wanted(true, false, null)).get("x-queue-type")).isNotNull();
        assertThat(quorum.typed(wanted(false, false, null)).isEmpty()).isTrue();
        assertThat(quorum.typed(wanted(true, true, null)).isEmpty()).isTrue();
        assertThat(quorum.typed(wanted(true, false, this)).isEmpty()).isTrue();
    }

    private static DeclaredQueue.Request wanted(
            boolean durable, boolean autoDelete, @Nullable Object owner) {
        return new DeclaredQueue.Request("q", durable, autoDelete, owner, FieldTable.EMPTY);
    }
}
