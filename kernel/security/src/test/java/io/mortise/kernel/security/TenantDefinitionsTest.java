// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.TenantId;

import org.junit.jupiter.api.Test;

/** The definitions of isolated tenants in the metadata. */
class TenantDefinitionsTest extends SecurityFixture {
    private boolean create(String name, long createdMillis) {
        return done(security.tenants().create(new Tenant(new TenantId(name), createdMillis)));
    }

    @Test
    void creatingATenantAgainKeepsItsDefinition() {
        assertThat(create("acme", 1)).isTrue();
        assertThat(create("acme", 2)).isFalse();

        var acme = new TenantId("acme");
        assertThat(security.tenants().find(acme)).isEqualTo(new Tenant(acme, 1));
    }

    @Test
    void theNumberOfTenantsIsLimited() {
        for (int i = 0; i < Tenants.MAX_TENANTS; i++) {
            create("t" + i, 0);
        }
        assertThatThrownBy(() -> create("last", 0))
                .hasMessageContaining("the maximum is 1000 tenants");

        assertThat(done(security.tenants().delete(new TenantId("t0"), false, _ -> {}))).isTrue();
        assertThat(create("last", 0)).isTrue();
    }
}
