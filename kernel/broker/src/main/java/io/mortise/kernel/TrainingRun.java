// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.broker.Broker.Endpoint;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * The broker whose JVM records the AOT cache, steered by the process that has the clients. Each
 * line of the standard input starts it anew over the same data; it answers with {@code listener
 * NAME PORT} for each listener, and {@code ready}. It stops when the input ends, so it never
 * outlives that process.
 */
final class TrainingRun {
    private TrainingRun() {}

    /**
     * @param builder of a broker on free ports
     * @param started does what an ordinary start does once the broker serves
     */
    static void serve(EmbeddedBroker.Builder builder, Consumer<EmbeddedBroker> started)
            throws IOException, InterruptedException {
        var orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String order = orders.readLine();
        while (order != null) {
            try (EmbeddedBroker broker = builder.start()) {
                started.accept(broker);
                for (Endpoint endpoint : broker.endpoints()) {
                    System.out.println("listener " + endpoint.listener() + " " + endpoint.port());
                }
                System.out.println("ready");
                order = orders.readLine();
            }
        }
    }
}
