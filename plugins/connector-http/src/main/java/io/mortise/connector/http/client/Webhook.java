// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.client;

import io.mortise.connector.http.client.AddressGuard.DeniedAddressException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TrustedCertificates;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends requests to the configured URL. Not thread-safe. */
public final class Webhook implements AutoCloseable {
    private static final int MAX_ANSWER_BYTES = 4_096;
    private static final String HIDDEN = "***";

    private final Settings settings;
    private final Clock clock;
    private final AddressGuard guard;
    private final @Nullable Signature signature;
    private final Duration timeout;
    private final HttpClient client;

    public Webhook(TaskContext context) {
        this.settings = context.settings();
        this.clock = context.plugin().clock();
        this.guard = new AddressGuard(context.plugin().config().optional("deniedAddresses"));
        this.signature =
                settings.has("signing.secret")
                        ? new Signature(settings.text("signing.secret"))
                        : null;
        this.timeout = Duration.ofMillis(settings.integer("timeout.ms"));
        HttpClient.Builder builder = HttpClient.newBuilder();
        if (TrustedCertificates.isSet(settings)) {
            builder.sslContext(TrustedCertificates.context(settings));
        }
        this.client =
                builder.executor(context.plugin().scheduler()::execute)
                        .connectTimeout(timeout)
                        .followRedirects(HttpClient.Redirect.NEVER) // would bypass the guard
                        .proxy(HttpClient.Builder.NO_PROXY) // a proxy would resolve names itself
                        .build();
    }

    /**
     * Returns a request builder with the configured URL and headers.
     *
     * @throws IllegalArgumentException if a header or the URL is invalid
     */
    public static HttpRequest.Builder request(Settings settings) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(settings.text("url")));
        request.header("content-type", settings.text("content.type"));
        if (settings.has("authorization")) {
            request.header("authorization", settings.text("authorization"));
        }
        settings.below("header.").forEach(request::header);
        return request;
    }

    /**
     * Sends a body and waits for the response.
     *
     * @param id the webhook ID, which must be the same for every retry
     * @param headers headers to send in addition to the configured ones
     * @throws IOException if no response was received
     * @throws DeniedAddressException if the address is denied; nothing was sent
     */
    public WebhookResponse send(String id, Map<String, String> headers, byte[] body)
            throws IOException, InterruptedException, DeniedAddressException {
        HttpRequest.Builder request =
                request(settings)
                        .timeout(timeout)
                        .header("webhook-id", id)
                        .header("idempotency-key", id)
                        .method(settings.text("method"), BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        long now = clock.wallMillis();
        long seconds = TimeUnit.MILLISECONDS.toSeconds(now);
        request.header("webhook-timestamp", Long.toString(seconds));
        if (signature != null) {
            request.header("webhook-signature", signature.of(id, seconds, body));
        }
        return answer(request.build(), now);
    }

    /**
     * Tests the connection with an OPTIONS request, which has no side effects. Many servers do not
     * support the method, but still respond.
     */
    public WebhookResponse reach()
            throws IOException, InterruptedException, DeniedAddressException {
        HttpRequest request =
                request(settings)
                        .timeout(timeout)
                        .method("OPTIONS", BodyPublishers.noBody())
                        .build();
        return answer(request, clock.wallMillis());
    }

    /** Sends a request, and masks the credentials in the response, as some servers echo them. */
    private WebhookResponse answer(HttpRequest request, long nowMillis)
            throws IOException, InterruptedException, DeniedAddressException {
        WebhookResponse answer =
                WebhookResponse.of(exchange(request), Instant.ofEpochMilli(nowMillis));
        String credentials = settings.text("authorization");
        String token = credentials.substring(credentials.lastIndexOf(' ') + 1);
        return token.isEmpty()
                ? answer
                : new WebhookResponse(
                        answer.meaning(),
                        answer.waitMillis(),
                        answer.text().replace(credentials, HIDDEN).replace(token, HIDDEN));
    }

    private HttpResponse<byte[]> exchange(HttpRequest request)
            throws IOException, InterruptedException, DeniedAddressException {
        guard.check(request.uri().getHost());
        CompletableFuture<HttpResponse<byte[]>> answer =
                client.sendAsync(request, head -> new FirstBytes(MAX_ANSWER_BYTES));
        try {
            return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS); // includes the body
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException lost
                    ? lost
                    : new IOException(failed.getCause());
        } catch (TimeoutException late) {
            throw new HttpTimeoutException(
                    "no complete response within " + timeout.toMillis() + " ms");
        } finally {
            answer.cancel(true);
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
