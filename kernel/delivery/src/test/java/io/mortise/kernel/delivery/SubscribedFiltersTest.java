// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubscribedFiltersTest {
    @ParameterizedTest
    @CsvSource({
        "a,a,true",
        "a/b,a/b,true",
        "a/+,a/b,true",
        "a/#,a,true",
        "a/#,a/b/c,true",
        "'#',a/b,true",
        "+/b,a/b,true",
        "/+,/,true",
        "a/,a/,true",
        "é/+/#,é/b,true",
        "+/b/#,a/b/c,true",
        "a/+/c,a/b/c,true",
        "a/+/,a/b/,true",
        "a/+/+,a/b/c,true",
        "/+/c/#,/b/c,true",
        "a/+/c,a/b/d,false",
        "a/+/,a/b/c,false",
        "a/+/+/d/#,a/b/c/e,false",
        "+/b,a/c,false",
        "+/b/#,a/c/b,false",
        "a,a/b,false",
        "a/b,a/c,false",
        "a/+,a/b/c,false",
        "a/#,ab,false"
    })
    void findsTheFiltersOfATenantUntilTheLastIsRemoved(String text, String name, boolean matches) {
        var filters = new SubscribedFilters();
        var filter = new AddressFilter(text);
        Address address = Address.of(name);
        filters.add(TenantId.DEFAULT, filter);
        filters.add(TenantId.DEFAULT, filter);
        filters.remove(TenantId.DEFAULT, filter);
        assertThat(filters.mayMatch(TenantId.DEFAULT, address)).isEqualTo(matches);
        assertThat(filters.mayMatch(new TenantId("other"), address)).isFalse();
        filters.remove(TenantId.DEFAULT, filter);
        assertThat(filters.mayMatch(TenantId.DEFAULT, address)).isFalse();
    }
}
