// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.attention;

import static java.util.stream.Collectors.groupingBy;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.node.Alarms;
import io.mortise.kernel.node.Finding;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Alarm;

import java.util.List;
import java.util.stream.Stream;

/** Lists the alarms of the active node, one entry for each name, for the broker's operators. */
public final class AlarmFindings {
    private static final Finding.Kind ALARM =
            new Finding.Kind(
                    0, "alarm", 0, "See the alarm in the manual's page on troubleshooting");

    private AlarmFindings() {}

    public static Stream<Finding> of(Alarms alarms) {
        return alarms.active().stream().collect(groupingBy(Alarm::name)).values().stream()
                .map(AlarmFindings::finding);
    }

    private static Finding finding(List<Alarm> alarms) {
        Alarm first = alarms.getFirst();
        String more = alarms.size() == 1 ? "" : " (and " + (alarms.size() - 1) + " more)";
        return new Finding(
                ALARM,
                TenantId.DEFAULT,
                first.name(),
                first.message() + more,
                "#/" + page(first.name()),
                0,
                AdminCall::seesClients);
    }

    private static String page(String alarm) {
        return switch (alarm) {
            case "plugin-failed", "keys-stale", "authenticator-unavailable", "engine-missing" ->
                    "plugins";
            case "old-transaction" -> "transactions";
            case "source-incomplete", "connector-unassigned", "connector-waiting" -> "connectors";
            case "no-leader",
                    "member-down",
                    "replica-behind",
                    "standby-behind",
                    "replica-damaged",
                    "slow-disk",
                    "clock-skew" ->
                    "nodes";
            default -> "storage";
        };
    }
}
