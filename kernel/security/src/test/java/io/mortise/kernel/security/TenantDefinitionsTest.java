// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.VolatileFileLayer;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;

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

    @Test
    void aClusterNeedsTheFeatureLevel() throws Exception {
        var log =
                new MemberLog(new LocalMetadataLog(new VolatileFileLayer(2), "metadata", 1 << 20));
        try (Metadata member = Metadata.open(log, scheduler, new Random(1))) {
            var tenants = new Tenants(member);
            var acme = new Tenant(new TenantId("acme"), 0);
            done(member.raiseFeatureLevel(FeatureLevel.BROKER_NODES));
            assertThatThrownBy(() -> done(tenants.create(acme)))
                    .hasMessageContaining("feature level 8");

            done(member.raiseFeatureLevel(FeatureLevel.TENANTS_GROUPS_AND_QUOTAS));
            assertThat(done(tenants.create(acme))).isTrue();

            Map<QuotaKey, @Nullable Long> sessions = Map.of(QuotaKey.SESSIONS, 5L);
            var limited = new Tenant(new TenantId("limited"), 0).with(sessions);
            assertThatThrownBy(() -> done(tenants.changeQuotas(acme.id(), sessions)))
                    .hasMessageContaining("'sessions' needs feature level 10");
            assertThatThrownBy(() -> done(tenants.create(limited)))
                    .hasMessageContaining("'sessions' needs feature level 10");

            done(member.raiseFeatureLevel(FeatureLevel.PACKS));
            assertThat(done(tenants.changeQuotas(acme.id(), sessions))).isTrue();
        }
    }

    /**
     * A local log that claims to be a cluster member's, so that the stored feature level applies.
     */
    private record MemberLog(MetadataLog local) implements MetadataLog {
        @Override
        public boolean isOfClusterMember() {
            return true;
        }

        @Override
        public void start(StateMachine machine) throws IOException {
            local.start(machine);
        }

        @Override
        public CompletionStage<Void> propose(byte[] entry) {
            return local.propose(entry);
        }

        @Override
        public void snapshot() throws IOException {
            local.snapshot();
        }

        @Override
        public void close() throws IOException {
            local.close();
        }
    }
}
