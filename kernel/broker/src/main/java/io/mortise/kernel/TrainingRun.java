// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.broker.Broker.Endpoint;

import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/**
 * The broker of a training, beside the process that has the clients. It prints {@code listener NAME
 * PORT} for each listener, and {@code ready}. It stops when the standard input ends, so it never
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
