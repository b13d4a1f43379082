// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.quota;

import io.mortise.kernel.quota.QuotaFrames.Total;
import io.mortise.kernel.quota.QuotaFrames.Totals;
import io.mortise.kernel.quota.QuotaFrames.Use;
import io.mortise.kernel.quota.QuotaFrames.UseReport;
import io.mortise.kernel.stream.NodeStream;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Reports a broker node's use to the active node's {@link QuotaLedger}, and adopts the totals in
 * the response. Between two reports the node may use a tenant's whole rate. What the nodes overdraw
 * together becomes debt for all of them, so the rate holds for the cluster. Confined to the
 * stream's event loop.
 */
public final class QuotaReporter {
    private static final long REPORT_MILLIS = 200;

    private final NodeStream stream;
    private final TenantQuotas quotas;
    private boolean awaitsResponse;
    private boolean reportedNothing = true;

    private QuotaReporter(NodeStream stream, TenantQuotas quotas) {
        this.stream = stream;
        this.quotas = quotas;
    }

    /** Reports until the stream closes. */
    public static void start(NodeStream stream, TenantQuotas quotas) {
        for (TenantQuota tenant : quotas.all()) {
            // Without a stream, this node has made its clients wait for these bytes already.
            tenant.publishing().takeUnreported();
            tenant.consuming().takeUnreported();
        }
        var reporter = new QuotaReporter(stream, quotas);
        Future<?> reporting =
                stream.loop()
                        .scheduleWithFixedDelay(
                                reporter::report, 0, REPORT_MILLIS, TimeUnit.MILLISECONDS);
        stream.onClose(() -> reporting.cancel(false));
    }

    private void report() {
        List<TenantQuota> tenants = List.copyOf(quotas.all());
        if (awaitsResponse || (tenants.isEmpty() && reportedNothing)) {
            return;
        }
        awaitsResponse = true;
        reportedNothing = tenants.isEmpty();
        stream.call(
                new UseReport(tenants.stream().map(QuotaReporter::takeUse).toList()),
                (body, refusal) -> {
                    awaitsResponse = false;
                    if (refusal == null) {
                        Iterator<Total> totals = Totals.read(body).totals().iterator();
                        tenants.forEach(it -> follow(it, totals.next()));
                    }
                });
    }

    private static Use takeUse(TenantQuota tenant) {
        return new Use(
                tenant.id(),
                tenant.localConnections(),
                tenant.publishing().takeUnreported(),
                tenant.consuming().takeUnreported());
    }

    private static void follow(TenantQuota tenant, Total total) {
        tenant.remoteConnections(total.connections());
        tenant.publishing().follow(total.publishDebtNanos());
        tenant.consuming().follow(total.consumeDebtNanos());
        tenant.storedBytes(total.storedBytes());
    }
}
