// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.broker.Broker.Endpoint;

import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/**
 * Runs the broker for an AOT cache training run, whose clients are in another process. Prints
 * {@code listener NAME PORT} for each listener, and then {@code ready}. Stops when the standard
 * input ends, so it never outlives that process.
 */
final class TrainingRun {
    private TrainingRun() {}

    /**
     * Starts the broker and serves until the standard input ends.
     *
     * @param builder configured to listen on free ports
     * @param started performs the steps that follow an ordinary start
     */
    static void serve(EmbeddedBroker.Builder builder, Consumer<EmbeddedBroker> started)
            throws IOException, InterruptedException {
        try (EmbeddedBroker broker = builder.start()) {
            started.accept(broker);
            for (Endpoint endpoint : broker.endpoints()) {
                System.out.println("listener " + endpoint.listener() + " " + endpoint.port());
            }
            System.out.println("ready");
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
