// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http.enrich;

import io.mortise.connector.http.client.AddressGuard.DeniedAddressException;
import io.mortise.connector.http.client.Webhook;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells failures of a model server from faults of a record, where the status alone misleads. Some
 * servers answer 400 while their model loads, and others answer 500 to an input that is too long.
 * Not thread-safe.
 */
final class FailureTriage {
    /** The attempts, with the broker's pauses between them, before a record is suspected. */
    private static final int ATTEMPTS = 3;

    /**
     * The number of times that a suspected record must fail directly after another record has
     * succeeded.
     */
    private static final int COMPARISONS = 3;

    private static final Pattern KSERVE_URL =
            Pattern.compile("([^?#]*/v2/models/[^/?#]+(?:/versions/[^/?#]+)?)/infer(\\?.*)?");

    /** The readiness route of the model, if the URL is one of the Open Inference Protocol. */
    private final @Nullable URI readyUrl;

    private final boolean hasDeadLetterTopic;
    private String suspectId = "";
    private int suspectFailures;

    /** The request for one record, which can be sent repeatedly. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Request(Webhook webhook, String id, byte[] body, int maxResponseBytes) {
        Webhook.Exchange begin() throws IOException, DeniedAddressException {
            return webhook.begin(id, body, maxResponseBytes);
        }
    }

    FailureTriage(TaskContext context) {
        Matcher url = KSERVE_URL.matcher(context.settings().text("url"));
        this.readyUrl = url.matches() ? URI.create(url.replaceFirst("$1/ready$2")) : null;
        this.hasDeadLetterTopic = context.hasDeadLetterTopic();
    }

    /** Returns true if the next batch should have further records, for a comparison. */
    boolean hasSuspect() {
        return suspectFailures > 0;
    }

    /**
     * Returns the response to act on: the given one, or that of a repetition.
     *
     * @param later supplies the requests of a few later records
     * @throws RetriableException if the model is not ready
     * @throws IllegalArgumentException if the server fails only for this record
     */
    HttpResponse<byte[]> review(
            Request request, HttpResponse<byte[]> response, Supplier<List<Request>> later)
            throws IOException, InterruptedException, DeniedAddressException, RetriableException {
        if (hasDeadLetterTopic && isInternalError(response)) {
            suspectFailures = request.id().equals(suspectId) ? suspectFailures + 1 : 1;
            suspectId = request.id();
            return suspectFailures < ATTEMPTS ? response : compare(request, response, later.get());
        }
        suspectFailures = 0;
        return readyUrl != null && response.statusCode() == 400
                ? repeatWhenReady(request, readyUrl)
                : response;
    }

    /** A server that asks for a pause does not blame the record. */
    private static boolean isInternalError(HttpResponse<byte[]> response) {
        return response.statusCode() == 500
                && response.headers().firstValue("retry-after").isEmpty();
    }

    private HttpResponse<byte[]> compare(
            Request suspect, HttpResponse<byte[]> first, List<Request> others)
            throws IOException, InterruptedException, DeniedAddressException {
        HttpResponse<byte[]> response = first;
        Queue<Request> candidates = new ArrayDeque<>(others);
        for (int i = 0; i < COMPARISONS; i++) {
            while (!candidates.isEmpty()
                    && candidates.element().begin().await().statusCode() / 100 != 2) {
                candidates.remove();
            }
            if (candidates.isEmpty()) {
                return response;
            }
            response = suspect.begin().await();
            if (!isInternalError(response)) {
                return response;
            }
        }
        suspectFailures = 0;
        throw new IllegalArgumentException(
                suspect.webhook().classify(response).text() + "; later records succeed");
    }

    /** The model may have become ready since the first answer, or unready before the second. */
    private static HttpResponse<byte[]> repeatWhenReady(Request request, URI readyUrl)
            throws IOException, InterruptedException, DeniedAddressException, RetriableException {
        requireReady(request.webhook(), readyUrl);
        HttpResponse<byte[]> response = request.begin().await();
        if (response.statusCode() == 400) {
            requireReady(request.webhook(), readyUrl);
        }
        return response;
    }

    /** Other failures mean that the route is absent or hidden, which says nothing of the model. */
    private static void requireReady(Webhook webhook, URI readyUrl)
            throws IOException, InterruptedException, DeniedAddressException, RetriableException {
        int status = webhook.status(readyUrl);
        if (status == 400 || status == 503) {
            throw new RetriableException(
                    "the model is not ready: " + readyUrl.getPath() + " answers " + status, null);
        }
    }
}
