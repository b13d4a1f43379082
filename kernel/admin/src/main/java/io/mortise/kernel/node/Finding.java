// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.spi.TenantId;

import java.net.URLEncoder;
import java.util.function.Predicate;

/**
 * A condition that needs an operator's attention. Unlike an alarm, it changes neither the health of
 * the broker nor an exit code.
 *
 * @param name the affected resource, which is unique among the findings of a kind in a tenant
 * @param link the address of the console's page with the cause and the remedy, from its {@code #}
 *     on
 * @param lastedNanos how long the condition is known to have lasted
 * @param visible tests whether a caller may see it, given that the call is for its tenant
 */
public record Finding(
        Kind kind,
        TenantId tenant,
        String name,
        String cause,
        String link,
        long lastedNanos,
        Predicate<AdminCall> visible) {
    /**
     * A kind of finding.
     *
     * @param order the position in the list, where the most urgent comes first
     * @param label the name in the API and in metrics
     * @param graceSeconds how long a finding must last before it is listed
     * @param remedy advises an operator, and contains no name that a user has chosen
     */
    public record Kind(int order, String label, int graceSeconds, String remedy) {}

    /** Returns the link to the page of a resource. */
    public static String link(String section, String name) {
        return "#/" + section + "/" + URLEncoder.encode(name, UTF_8).replace("+", "%20");
    }
}
