// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

class HostNamesTest {
    @Test
    void theRootIsTheDefaultTenantAndPlainNamesStay() {
        assertThat(HostNames.tenant("/")).isEqualTo(TenantId.DEFAULT);
        assertThat(HostNames.of(TenantId.DEFAULT)).isEqualTo("/");
        assertThat(HostNames.tenant("orders-eu.1")).isEqualTo(new TenantId("orders-eu.1"));
        assertThat(HostNames.tenant("default")).isNotEqualTo(TenantId.DEFAULT);
        assertThat(VirtualHosts.tenant("")).isNull();
        assertThat(VirtualHosts.tenant("x".repeat(65))).isNull();
    }

    @Test
    void everyNameHasATenantOfItsOwnThatLeadsBack() {
        List<String> alphabet = List.of("a", "F", "2", "_", "/", " ", "ä", "🐇", ".", "default");
        Random random = new Random(7);
        Map<TenantId, String> names = new HashMap<>();
        for (int i = 0; i < 5_000; i++) {
            StringBuilder made = new StringBuilder();
            for (int j = random.nextInt(5) + 1; j > 0; j--) {
                made.append(alphabet.get(random.nextInt(alphabet.size())));
            }
            String name = made.toString();
            TenantId tenant = VirtualHosts.tenant(name);
            if (tenant != null) { // else it is too long
                assertThat(VirtualHosts.name(tenant)).isEqualTo(name);
                assertThat(names.merge(tenant, name, (before, _) -> before)).isEqualTo(name);
            }
        }
    }
}
