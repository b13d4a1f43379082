// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Closes the Pulsar client of a task that stops. */
final class Clients {
    private static final Logger LOG = LoggerFactory.getLogger(Clients.class);
    private static final int CLOSE_SECONDS = 5;

    private Clients() {}

    /** Closes a client with its producers and consumers. Messages in flight are abandoned. */
    static void close(PulsarClient client) {
        try { // open producers and consumers would reconnect and keep the client threads alive
            client.closeAsync().get(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            shutDown(client);
        } catch (InterruptedException e) {
            shutDown(client);
            Thread.currentThread().interrupt();
        }
    }

    private static void shutDown(PulsarClient client) {
        try {
            client.shutdown();
        } catch (PulsarClientException e) {
            LOG.debug("A Pulsar client did not shut down cleanly: {}", e.getMessage());
        }
    }
}
