// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.config.NearestName;
import io.mortise.kernel.delivery.lookup.MessageBrowser.Match;
import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.FilterText;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Predicate;

/**
 * The messages that a request selects: by topic, by topic and key, or by an MQTT topic or filter
 * within one topic.
 */
record MessageSelection(Topic topic, Predicate<Match> wanted) {
    /** Creates a selection of only those messages that the caller could receive as a subscriber. */
    static MessageSelection of(Topics topics, AdminCall call, String name, byte @Nullable [] key) {
        if (name.isEmpty()) {
            throw AdminCall.invalid("'topic' is missing");
        }
        if (name.indexOf('+') < 0 && name.indexOf('#') < 0) {
            call.require(Operation.READ, ResourceType.TOPIC, name);
        }
        MessageSelection named = named(topics, call, name, key);
        return new MessageSelection(
                named.topic,
                match ->
                        named.wanted.test(match)
                                && call.rights().allowMessage(call.tenant(), match.address()));
    }

    /**
     * Narrows the selection to messages whose key, value or headers contain the bytes. An empty
     * array matches all.
     */
    MessageSelection containing(byte[] bytes) {
        return bytes.length == 0
                ? this
                : new MessageSelection(topic, match -> match.contains(bytes) && wanted.test(match));
    }

    private static MessageSelection named(
            Topics topics, AdminCall call, String name, byte @Nullable [] key) {
        Topic whole = topics.find(call.tenant(), name);
        if (key != null) {
            if (whole == null) {
                throw unknown(topics, call, name);
            }
            return new MessageSelection(whole, match -> Arrays.equals(key, match.key()));
        }
        return whole != null
                ? new MessageSelection(whole, _ -> true)
                : byAddress(topics, call, name);
    }

    private static MessageSelection byAddress(Topics topics, AdminCall call, String name) {
        TenantId tenant = call.tenant();
        int slash = name.indexOf('/');
        String first = slash < 0 ? name : name.substring(0, slash);
        if (first.equals("#") || first.equals("+")) {
            throw AdminCall.invalid(
                    "'"
                            + name
                            + "': name one topic; wildcards may only follow it, as in factory/#");
        }
        String fault = AddressFilter.fault(name);
        if (fault != null) {
            throw AdminCall.invalid(fault);
        }
        AddressMapping.Kind kind = AddressMapping.kind(first);
        if (kind == AddressMapping.Kind.LIVE_ONLY) {
            throw AdminCall.invalid(
                    "cannot read '"
                            + name
                            + "': messages below "
                            + first
                            + " are only delivered live, not stored");
        }
        Topic topic = topics.find(tenant, first);
        if (topic == null && (slash >= 0 || kind == AddressMapping.Kind.CATCH_ALL)) {
            topic = topics.find(tenant, TopicNames.CATCH_ALL);
        }
        if (topic == null) {
            throw unknown(topics, call, first);
        }
        return new MessageSelection(topic, match -> FilterText.matches(name, match.address()));
    }

    private static RefusedException unknown(Topics topics, AdminCall call, String name) {
        String nearest =
                NearestName.of(
                        name,
                        topics.all(call.tenant()).stream()
                                .filter(it -> !it.internal())
                                .filter(
                                        it ->
                                                call.allows(
                                                        Operation.DESCRIBE,
                                                        ResourceType.TOPIC,
                                                        it.name()))
                                .map(Topic::name)
                                .toList());
        return new RefusedException(
                Reason.UNKNOWN_TOPIC,
                "there is no topic '"
                        + name
                        + "'"
                        + (nearest == null ? "" : "; did you mean '" + nearest + "'?"));
    }
}
