// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.protocol.mqtt.mapping.ReasonMapping;
import io.mortise.protocol.mqtt.mapping.SubscriptionMapping;
import io.mortise.protocol.mqtt.rules.AutoSubscription;
import io.mortise.protocol.mqtt.rules.RuleException;
import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.protocol.mqtt.session.ConnectionEvents;
import io.mortise.protocol.mqtt.session.MqttSettings;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Makes the automatic subscriptions of a client that has just connected. Thread-safe. */
public final class AutoSubscriber {
    private final List<AutoSubscription> rules;
    private final MqttSettings settings;
    private final RuleFailures failures;

    public AutoSubscriber(
            List<AutoSubscription> rules, MqttSettings settings, RuleFailures failures) {
        this.rules = List.copyOf(rules);
        this.settings = settings;
        this.failures = failures;
    }

    private record Request(String rule, Subscription wish, int qos) {}

    /** Requests the subscriptions. The session applies them before the client's own requests. */
    void onConnected(ClientConnection connection) {
        if (rules.isEmpty() || !connection.isConnected()) {
            return;
        }
        List<Request> requests = requests(connection);
        if (requests.isEmpty()) {
            return;
        }
        boolean bridge = connection.isBridge();
        connection.expectCallback();
        connection
                .session()
                .subscribe(
                        requests.stream()
                                .map(it -> SubscriptionMapping.of(it.wish(), it.qos(), 0, bridge))
                                .toList(),
                        refusals -> {
                            connection.callbackCompleted();
                            for (int i = 0; i < requests.size() && connection.isConnected(); i++) {
                                completed(connection, requests.get(i), refusals.get(i));
                            }
                        });
    }

    private List<Request> requests(ClientConnection connection) {
        List<Request> requests = new ArrayList<>(rules.size());
        for (AutoSubscription rule : rules) {
            try {
                Subscription wish = rule.of(connection.identity());
                int qos = SubscribeHandler.grantedQos(connection, wish, settings);
                requests.add(new Request(rule.name(), wish, qos));
            } catch (RuleException e) {
                failures.report(connection, e.refusal().message());
            }
        }
        return requests;
    }

    private void completed(
            ClientConnection connection, Request request, @Nullable Refusal refusal) {
        if (refusal == null) {
            ConnectionEvents.subscribed(
                    connection,
                    List.of(request.wish()),
                    List.of(ReasonCode.granted(request.qos())));
            return;
        }
        String cause = request.rule() + ": " + refusal.message();
        failures.report(connection, cause);
        // The client gets no SUBACK, so only a new connection can repeat the attempt. That does
        // not help against a denial or a quota, and the client should then still publish.
        if (refusal.remedy() != Remedy.FIX_REQUEST && refusal.reason() != Reason.QUOTA_EXCEEDED) {
            connection.disconnect(ReasonMapping.disconnect(refusal), cause);
        }
    }
}
