// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class NamesTest {
    private final Names names = new Names(" bills = com.example.bills ,");

    @Test
    void eachTopicHasOneSpelling() {
        Map.of(
                        "orders",
                        "orders",
                        "shop%orders",
                        "shop.orders",
                        "a|b",
                        "a.-.b",
                        "bills",
                        "com.example.bills",
                        "%RETRY%shop%g",
                        "rocketmq.retry.shop.g",
                        "%DLQ%g",
                        "rocketmq.dlq.g")
                .forEach(
                        (spelled, stored) -> {
                            assertThat(names.stored(spelled)).isEqualTo(stored);
                            assertThat(names.rocketMqName(stored)).isEqualTo(spelled);
                        });
        for (String second : List.of("com%example%bills", "a%-%b", "rocketmq%dlq%g")) {
            assertThatThrownBy(() -> names.stored(second)).hasMessageContaining("collides with");
        }
    }

    @Test
    void someTopicsHaveNone() {
        assertThat(names.rocketMqName("bills")).isNull();
        assertThat(names.rocketMqName(".DLQ.g")).isNull();
        assertThat(names.rocketMqName("x".repeat(128))).isNull();
    }

    @Test
    void wrongNamesAndAliasesAreRefused() {
        for (String name :
                List.of("", "a.b", "a b", "gr\u00fc\u00df", "x".repeat(128), "%RETRY%")) {
            assertThatThrownBy(() -> names.stored(name)).hasMessageContaining("characters of");
        }
        for (String aliases : List.of("a", "a=b=c", "a.b=c", "a=", "a=b,a=c", "a=c,b=c")) {
            assertThatThrownBy(() -> new Names(aliases)).hasMessageContaining("topicAliases");
        }
    }
}
