// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.CallerRights;
import io.mortise.kernel.connector.ConnectorCatalog;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.security.Denials;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.SchemaSubjects;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The rights that a connector uses on behalf of its author. A record's key is part of its address
 * and can have any value, so no part of a topic may be denied.
 *
 * @param groups the groups for which a link commits, as names or as prefixes followed by {@code *}
 * @param administration the reasons for which the author must be allowed to alter the broker
 */
record RequiredRights(
        TenantId tenant, List<OnTopic> topics, List<String> groups, List<String> administration) {
    private static final String ANY = "*";

    /**
     * The rights that a link needs on its topics besides {@code write}: it creates and alters them.
     */
    private static final List<Operation> LINK_OPERATIONS =
            List.of(Operation.CREATE, Operation.ALTER, Operation.ALTER_CONFIGS);

    /** An operation on the topic with a name, or on all topics with a prefix. */
    record OnTopic(Operation operation, String name, boolean isPrefix) {}

    /** Asks the connector's plugin what the connector reads and writes. Blocks. */
    static RequiredRights of(ConnectorCatalog catalog, ConnectorDefinition connector) {
        Operation transfer = catalog.isSource(connector) ? Operation.WRITE : Operation.READ;
        List<OnTopic> topics = new ArrayList<>(listed(connector, transfer));
        List<String> groups = new ArrayList<>();
        List<String> administration = new ArrayList<>();
        if (catalog.isLink(connector)) {
            LINK_OPERATIONS.forEach(operation -> topics.addAll(listed(connector, operation)));
            groups.addAll(catalog.linkedGroups(connector));
            // A prefix may include groups that are denied.
            groups.stream()
                    .filter(it -> it.endsWith(ANY))
                    .map(
                            "the groups '%s' need 'alter' on the cluster: name them one by one"
                                    ::formatted)
                    .forEach(administration::add);
            if (catalog.copiesSchemas(connector)) {
                administration.add(
                        "a copy of a schema registry can change any subject, so it needs 'alter' on"
                                + " the cluster");
            }
            if (catalog.trustsSource(connector)) {
                administration.add(
                        "a trusted source can name any publisher, so it needs 'alter' on the"
                                + " cluster");
            }
        }
        topics.addAll(onSubjects(connector.settings()));
        topics.addAll(named(catalog.tables(connector), Operation.READ));
        topics.addAll(named(catalog.outputs(connector), Operation.WRITE));
        String letters = ConnectorRuntime.deadLetterTopic(connector);
        if (letters != null) {
            topics.add(new OnTopic(Operation.WRITE, letters, false));
        }
        return new RequiredRights(connector.tenant(), topics, groups, administration);
    }

    /**
     * A decoded record reveals its schema. The format {@code registry} decodes with any subject,
     * and the configs for new topics, as in Kafka Connect's {@code topic.creation.*}, can name one.
     */
    private static List<OnTopic> onSubjects(Map<String, String> settings) {
        boolean usesAny =
                Formats.usesAllSubjects(settings)
                        || settings.keySet().stream()
                                .anyMatch(it -> it.endsWith(SchemaSubjects.CONFIG));
        return usesAny ? List.of(new OnTopic(Operation.DESCRIBE, "", true)) : List.of();
    }

    /** Returns the right to read what the list of a link's topics selects. */
    static RequiredRights toReadTopicsOf(ConnectorDefinition link) {
        return new RequiredRights(
                link.tenant(), listed(link, Operation.READ), List.of(), List.of());
    }

    /** Returns these rights, and that to read further topics. */
    RequiredRights reading(List<String> names) {
        List<OnTopic> all =
                Stream.concat(topics.stream(), named(names, Operation.READ).stream()).toList();
        return new RequiredRights(tenant, all, groups, administration);
    }

    /** A connector without a list of topics may access all of them. */
    private static List<OnTopic> listed(ConnectorDefinition connector, Operation operation) {
        return (connector.topics().isEmpty() ? List.of(ANY) : connector.topics())
                .stream()
                        .map(
                                it ->
                                        it.endsWith(ANY)
                                                ? new OnTopic(
                                                        operation,
                                                        it.substring(0, it.length() - 1),
                                                        true)
                                                : new OnTopic(operation, it, false))
                        .toList();
    }

    private static List<OnTopic> named(List<String> names, Operation operation) {
        return names.stream().map(it -> new OnTopic(operation, it, false)).toList();
    }

    /** Throws a {@link RefusedException} unless a user has all of these rights. */
    void requireOf(CallerRights user) {
        for (OnTopic topic : topics) {
            if (topic.isPrefix) {
                user.requireOnTopics(tenant, topic.operation, topic.name);
            } else {
                user.requireWholeTopic(tenant, topic.operation, topic.name);
            }
        }
        groups.forEach(it -> user.require(tenant, Operation.READ, ResourceType.GROUP, it));
        if (!administration.isEmpty() && user.onBroker(Operation.ALTER) != null) {
            throw new RefusedException(Reason.NOT_AUTHORIZED, administration.getFirst());
        }
    }

    /**
     * Throws a {@link RefusedException} if a user is denied one of these rights.
     *
     * @param inTenant the user's denials in the connector's tenant
     * @param onBroker the user's denials in the default tenant
     */
    void requireNotDenied(Denials inTenant, Denials onBroker) {
        for (OnTopic topic : topics) {
            if (topic.isPrefix
                    ? inTenant.reachTopics(topic.operation, topic.name)
                    : inTenant.reachTopic(topic.operation, topic.name)) {
                throw denied(topic.operation, "topic", topic.name + (topic.isPrefix ? ANY : ""));
            }
        }
        for (String group : groups) {
            if (inTenant.cover(Operation.READ, ResourceType.GROUP, group)) {
                throw denied(Operation.READ, "group", group);
            }
        }
        if (!administration.isEmpty()
                && onBroker.cover(Operation.ALTER, ResourceType.CLUSTER, CallerRights.BROKER)) {
            throw new RefusedException(Reason.NOT_AUTHORIZED, administration.getFirst());
        }
    }

    private static RefusedException denied(Operation operation, String type, String name) {
        return new RefusedException(
                Reason.NOT_AUTHORIZED,
                "a rule denies '%s' on %s '%s', or on a part of it (mortise acl list)"
                        .formatted(operation.name().toLowerCase(Locale.ROOT), type, name));
    }
}
