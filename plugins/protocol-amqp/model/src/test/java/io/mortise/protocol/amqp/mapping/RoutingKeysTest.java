// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class RoutingKeysTest {
    @Test
    void sendersAddKeysInTheirHeaders() {
        FieldTable headers = FieldTable.of(Map.of("CC", List.of("a", 5, "b"), "BCC", List.of("c")));
        RoutingKeys keys = RoutingKeys.of("k", headers);
        assertThat(keys.all()).containsExactly("k", "a", "b", "c");
        assertThat(keys.more()).containsExactly("a", "b", "c");
        assertThat(keys.visible()).containsExactly("k", "a", "b");
        assertThat(RoutingKeys.of("k", FieldTable.EMPTY).more()).isEmpty();
    }

    @Test
    void aHeaderWithKeysIsAList() {
        for (String name : List.of("CC", "BCC")) {
            FieldTable headers = FieldTable.of(Map.of(name, "a"));
            assertThatThrownBy(() -> RoutingKeys.of("k", headers))
                    .isInstanceOf(AmqpException.class)
                    .hasMessageContaining("{unacceptable_type_in_header," + name + "}");
        }
    }

    /** To MQTT and Kafka the word means nothing. */
    @Test
    void aTextThatAnotherProtocolCallsSoIsNoKey() {
        FieldTable headers = FieldTable.of(Map.of("CC", "a"));
        assertThat(RoutingKeys.read("k", headers, null).all()).containsExactly("k");
    }

    @Test
    void consumersDoNotSeeTheHiddenHeader() {
        FieldTable headers = FieldTable.of(Map.of("BCC", List.of("c"), "own", 1));
        BasicProperties sent = BasicProperties.NONE.change().headers(headers).build();
        assertThat(RoutingKeys.hide(sent).headers().values()).containsOnlyKeys("own");
        assertThat(RoutingKeys.hide(BasicProperties.NONE)).isSameAs(BasicProperties.NONE);
    }
}
