// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import io.mortise.connector.http.client.Webhook;
import io.mortise.connector.http.client.WebhookResponse;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;

import java.io.IOException;

/** A request that checks the connection to a server without writing anything. */
@FunctionalInterface
interface Probe {
    WebhookResponse send(Webhook client) throws Exception;

    /**
     * Sends a probe with a new client, and returns the response.
     *
     * @throws RetriableException if the server is unreachable or reports a temporary failure
     */
    static WebhookResponse run(TaskContext context, Settings clientSettings, Probe probe)
            throws Exception {
        try (var client = new Webhook(context, clientSettings)) {
            WebhookResponse answer = probe.send(client);
            if (answer.meaning() == WebhookResponse.Meaning.LATER) {
                throw new RetriableException(answer.text(), null);
            }
            return answer;
        } catch (IOException unreachable) {
            throw new RetriableException(
                    "no answer from " + context.settings().text("url"), unreachable);
        }
    }
}
