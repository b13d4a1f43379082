// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.Subscribe;
import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.protocol.mqtt.codec.Unsubscribe;
import io.mortise.protocol.mqtt.codec.Will;
import io.mortise.protocol.mqtt.mapping.SubscriptionMapping;
import io.mortise.protocol.mqtt.rules.RuleException;
import io.mortise.protocol.mqtt.rules.TopicRewriter;
import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.spi.broker.Address;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Applies the rewrite rules to a client's requests before the broker sees them, so that access
 * rights are checked for the results. Thread-safe.
 */
public final class RewriteHandler {
    /** Replaces a filter that cannot be rewritten, so that it is answered as an invalid one. */
    private static final String INVALID_FILTER = "";

    private static final int MAX_GROWTH_CHARACTERS = 1_000_000;

    private final TopicRewriter rewriter;
    private final RuleFailures failures;

    public RewriteHandler(TopicRewriter rewriter, RuleFailures failures) {
        this.rewriter = rewriter;
        this.failures = failures;
    }

    boolean rewritesTopics() {
        return rewriter.rewritesTopics();
    }

    Address topic(ClientConnection connection, Address address) throws RuleException {
        try {
            return rewriter.topic(address, connection.identity());
        } catch (RuleException e) {
            failures.report(connection, e.refusal().message());
            throw e;
        }
    }

    Will will(ClientConnection connection, Will will) throws RuleException {
        if (!rewritesTopics()) {
            return will;
        }
        String topic = topic(connection, Address.of(will.topic())).toString();
        return new Will(topic, will.qos(), will.retain(), will.payload(), will.properties());
    }

    Subscribe subscribe(ClientConnection connection, Subscribe packet) {
        if (!rewriter.rewritesFilters()) {
            return packet;
        }
        List<Subscription> wishes = packet.filters();
        List<String> filters =
                filters(connection, wishes.stream().map(Subscription::filter).toList());
        List<Subscription> results = new ArrayList<>(wishes.size());
        for (int i = 0; i < wishes.size(); i++) {
            results.add(subscription(connection, wishes.get(i), filters.get(i)));
        }
        return new Subscribe(packet.packetId(), packet.properties(), results);
    }

    Unsubscribe unsubscribe(ClientConnection connection, Unsubscribe packet) {
        if (!rewriter.rewritesFilters()) {
            return packet;
        }
        return new Unsubscribe(
                packet.packetId(), packet.properties(), filters(connection, packet.filters()));
    }

    private Subscription subscription(
            ClientConnection connection, Subscription wish, String filter) {
        Subscription result = new Subscription(filter, wish.options());
        if (wish.isNoLocal()
                && SubscriptionMapping.isShared(result)
                && !SubscriptionMapping.isShared(wish)) { // The client broke no protocol rule.
            failures.report(connection, "a filter with No Local cannot become shared");
            return new Subscription(INVALID_FILTER, wish.options());
        }
        return result;
    }

    /** Rewrites the filters of one packet, or closes the connection if they grow too much. */
    private List<String> filters(ClientConnection connection, List<String> filters) {
        List<String> results = new ArrayList<>(filters.size());
        int growth = 0;
        for (String filter : filters) {
            String result = filter(connection, filter);
            growth += result.length() - filter.length();
            if (growth > MAX_GROWTH_CHARACTERS) {
                String cause =
                        "rewriting adds more than "
                                + MAX_GROWTH_CHARACTERS
                                + " characters to one packet";
                failures.report(connection, cause);
                connection.disconnect(ReasonCode.PACKET_TOO_LARGE, cause);
                return Collections.nCopies(filters.size(), INVALID_FILTER);
            }
            results.add(result);
        }
        return results;
    }

    private String filter(ClientConnection connection, String filter) {
        try {
            return rewriter.filter(filter, connection.identity());
        } catch (RuleException e) {
            failures.report(connection, e.refusal().message());
            return INVALID_FILTER;
        }
    }
}
