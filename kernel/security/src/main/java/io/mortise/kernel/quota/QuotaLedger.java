// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.quota;

import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Wire;
import io.mortise.spi.TenantId;
import io.netty.buffer.ByteBuf;

import java.util.HashMap;
import java.util.Map;

/**
 * Adds the use of one broker node to the active node's totals. Confined to the stream's event loop.
 *
 * <p>A request lists tenants, each with its name, its connections on the node, and the bytes that
 * were published and consumed since the last request. For each, the response has the connections on
 * the other nodes, the two debts in nanoseconds, and the stored bytes.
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
        stream.on(Op.QUOTA_USE, (body, reply) -> reply.send(ledger.add(body)));
        stream.onClose(() -> ledger.replaceConnections(new HashMap<>()));
    }

    private ByteBuf add(ByteBuf report) {
        Map<TenantQuota, Integer> reported = new HashMap<>();
        ByteBuf totals = Wire.body();
        for (int left = report.readInt(); left > 0; left--) {
            TenantQuota tenant = quotas.retain(new TenantId(Wire.getText(report)));
            reported.put(tenant, report.readInt());
            totals.writeInt(tenant.connections() - connections.getOrDefault(tenant, 0))
                    .writeLong(tenant.publishing().debtAfter(report.readLong()))
                    .writeLong(tenant.consuming().debtAfter(report.readLong()))
                    .writeLong(tenant.storedBytes());
        }
        replaceConnections(reported);
        return totals;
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
