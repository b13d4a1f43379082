// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import io.mortise.tests.cluster.ClientLoop.Client;
import io.mortise.tests.cluster.History.Guarantee;
import io.mortise.tests.cluster.History.Stored;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/** A publisher and a consumer of one topic, and the guarantees that their protocol gives. */
final class Workload {
    private final String topic;
    private final Set<Guarantee> guarantees;
    private final Recorder recorder = new Recorder();
    private final ClientLoop publisher;
    private final ClientLoop consumer;
    private @Nullable LostEnd loss;

    Workload(String topic, Client publisher, Client consumer, Guarantee... guarantees) {
        this.topic = topic;
        this.guarantees = Set.of(guarantees);
        this.publisher = new ClientLoop(topic + "-publisher", publisher, recorder);
        this.consumer = new ClientLoop(topic + "-consumer", consumer, recorder);
    }

    String topic() {
        return topic;
    }

    ClientLoop publisher() {
        return publisher;
    }

    ClientLoop consumer() {
        return consumer;
    }

    /** Returns false if the consumer must start only after the last fault. */
    boolean consumesLive() {
        return guarantees.contains(Guarantee.DELIVERED_LIVE);
    }

    void accept(LostEnd loss) {
        this.loss = loss;
    }

    /** Returns what the clients have observed so far. */
    History history() {
        return history(List.of());
    }

    History history(List<Stored> stored) {
        History all = recorder.history(topic, guarantees, stored);
        return loss == null ? all : loss.removeFrom(all);
    }

    @Override
    public String toString() {
        return topic + ": " + recorder;
    }
}
