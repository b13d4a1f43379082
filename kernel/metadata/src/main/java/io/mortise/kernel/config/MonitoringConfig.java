// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

/**
 * The section {@code monitoring} of mortise.yaml.
 *
 * @param sysIntervalSeconds the update interval of the {@code $SYS} topics; 0 disables them
 * @param oldTransactionSeconds the age at which an open transaction raises an alarm
 */
public record MonitoringConfig(int sysIntervalSeconds, int oldTransactionSeconds) {
    private static final int SYS_INTERVAL_SECONDS = 10;
    private static final int OLD_TRANSACTION_SECONDS = 300;

    /** Returns true if the {@code $SYS} topics have another interval than the default. */
    boolean asksForSysTopics() {
        return sysIntervalSeconds != 0 && sysIntervalSeconds != SYS_INTERVAL_SECONDS;
    }

    static MonitoringConfig read(Section section) throws ConfigException {
        var config =
                new MonitoringConfig(
                        section.integer("sysIntervalSeconds", SYS_INTERVAL_SECONDS, 0, 86_400),
                        section.integer(
                                "oldTransactionSeconds",
                                OLD_TRANSACTION_SECONDS,
                                1,
                                Integer.MAX_VALUE));
        section.done();
        return config;
    }
}
