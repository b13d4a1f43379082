// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.spi.admin.Administration.Health;

import java.util.List;

/** Removes from the alarms what only operators may know: topics, directories and causes. */
final class PublicHealth {
    private PublicHealth() {}

    static Health of(Health health) {
        List<Alarm> alarms =
                health.alarms().stream()
                        .map(it -> new Alarm(it.name(), message(it)))
                        .distinct()
                        .toList();
        return new Health(
                health.live(),
                health.ready(),
                health.waitingFor(),
                alarms.stream().map(Alarm::message).toList(),
                alarms,
                health.failedPlugins());
    }

    private static String message(Alarm alarm) {
        return switch (alarm.name()) {
            case "memory-pressure", "plugin-failed" -> alarm.message();
            case "disk-full" -> summary("a disk is full");
            case "write-failed" -> summary("a write to a disk has failed");
            case "directory-offline" -> summary("a log directory is out of service");
            case "engine-missing" -> summary("a storage engine that topics need is not running");
            case "keys-stale" -> summary("an authentication plugin needs attention");
            case "authenticator-unavailable" -> summary("an external login service is failing");
            case "data-damaged" -> summary("stored data is damaged");
            case "old-transaction" -> summary("a transaction has been open for a long time");
            case "source-incomplete" ->
                    summary("the topics of a connector may differ from its source");
            case "connector-unassigned" -> summary("the plugin of a connector is not running");
            case "remote-unavailable" -> summary("the object store cannot be used");
            case "remote-fenced" -> summary("the object store does not belong to this broker");
            case "remote-ahead" -> summary("the object store is newer than this broker's data");
            case "remote-behind" -> summary("the object store is not up to date");
            case "group-unavailable" -> summary("a journal group cannot be used");
            case "group-full" -> summary("a journal group is full");
            case "no-leader" -> summary("no node of the cluster is active");
            case "member-down" -> summary("a node of the cluster is down");
            case "replica-behind" -> summary("a node of the cluster has not caught up");
            case "replica-damaged" -> summary("a node of the cluster has damaged data");
            case "slow-disk" -> summary("a node of the cluster has a slow disk");
            case "clock-skew" -> summary("the clocks of the cluster's nodes differ");
            default -> summary("the alarm " + alarm.name() + " is active");
        };
    }

    private static String summary(String condition) {
        return condition + ". 'mortise status' shows the details";
    }
}
