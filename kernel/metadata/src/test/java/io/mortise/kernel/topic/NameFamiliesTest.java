// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NameFamiliesTest {
    @ParameterizedTest
    @CsvSource({
        "9e3779b9-7f4a-abcd-f39c-c0605cedc835, #-#-#-#-#",
        "356938035643809, #",
        "xK3pLm9q, #",
        "sensor-0012, sensor-#",
        "line7, line#",
        "orders.v2, orders.v#",
        "factory, factory"
    })
    void numbersAndIdentifiersDoNotDistinguishFamilies(String name, String family) {
        assertThat(NameFamilies.family(name)).isEqualTo(family);
    }
}
