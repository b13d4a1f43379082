// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.quota;

import io.mortise.kernel.quota.QuotaFrames.Total;
import io.mortise.kernel.quota.QuotaFrames.Totals;
import io.mortise.kernel.quota.QuotaFrames.Use;
import io.mortise.kernel.quota.QuotaFrames.UseReport;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds the use of one broker node to the active node's totals. Confined to the stream's event loop.
 */
public final class QuotaLedger {
    private final TenantQuotas quotas;

    /** The connections in the node's last report. Each key is retained. */
    private Map<TenantQuota, Integer> connections = new HashMap<>();

    private QuotaLedger(TenantQuotas quotas) {
        this.quotas = quotas;
    }

    /** Answers a node's reports. Its connections count until the stream closes. */
    public static void serve(NodeStream stream, TenantQuotas quotas) {
        var ledger = new QuotaLedger(quotas);
        stream.on(Op.QUOTA_USE, UseReport::read, (report, reply) -> reply.send(ledger.add(report)));
        stream.onClose(() -> ledger.replaceConnections(new HashMap<>()));
    }

    private Totals add(UseReport report) {
        Map<TenantQuota, Integer> reported = new HashMap<>();
        List<Total> totals = new ArrayList<>();
        for (Use use : report.uses()) {
            TenantQuota tenant = quotas.retain(use.tenant());
            reported.put(tenant, use.connections());
            totals.add(
                    new Total(
                            tenant.connections() - connections.getOrDefault(tenant, 0),
                            tenant.publishing().debtAfter(use.publishedBytes()),
                            tenant.consuming().debtAfter(use.consumedBytes()),
                            tenant.storedBytes()));
        }
        replaceConnections(reported);
        return new Totals(totals);
    }

    private void replaceConnections(Map<TenantQuota, Integer> reported) {
        reported.forEach(
                (tenant, count) ->
                        tenant.addRemoteConnections(count - connections.getOrDefault(tenant, 0)));
        connections.forEach(
                (tenant, count) -> {
                    if (!reported.containsKey(tenant)) {
                        tenant.addRemoteConnections(-count);
                    }
                    quotas.release(tenant);
                });
        connections = reported;
    }
}
