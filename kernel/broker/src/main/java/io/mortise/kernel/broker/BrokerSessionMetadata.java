// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.node.RestoreMark;
import io.mortise.kernel.quota.TenantQuotas;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.QuotaKey;
import io.mortise.kernel.session.SessionMetadata;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Principal;

import java.util.List;

/** Gives the sessions their view of the broker's users, rules and quotas. */
public record BrokerSessionMetadata(BrokerSecurity security, TenantQuotas quotas, Metadata metadata)
        implements SessionMetadata {
    @Override
    public List<AccessRule> readRules(Principal user) {
        return security.readRules(user);
    }

    @Override
    public boolean isRemoved(Principal user) {
        return security.isRemoved(user);
    }

    @Override
    public long limit(TenantId tenant, Quota quota) {
        return quotas.limitOf(
                tenant,
                switch (quota) {
                    case SESSIONS -> QuotaKey.SESSIONS;
                    case RETAINED_MESSAGES -> QuotaKey.RETAINED_MESSAGES;
                    case RETAINED_BYTES -> QuotaKey.RETAINED_BYTES;
                });
    }

    @Override
    public int lostEpoch() {
        return RestoreMark.lastLoss(metadata.image()).leaderEpoch();
    }

    @Override
    public boolean marksNewSessions() {
        return metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS);
    }

    @Override
    public boolean allowsHiddenQueues() {
        return metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS);
    }

    @Override
    public boolean limitsSessions() {
        return quotas.isSetForAny(QuotaKey.SESSIONS);
    }

    @Override
    public boolean isIsolated(TenantId tenant) {
        return !tenant.equals(TenantId.DEFAULT) && security.tenants().isIsolated(tenant);
    }
}
