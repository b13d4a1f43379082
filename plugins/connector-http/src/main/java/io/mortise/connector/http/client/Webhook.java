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
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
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

    /** Creates a client that uses the given settings in place of the connector's own. */
    public Webhook(TaskContext context, Settings settings) {
        this(context, settings, context.plugin().scheduler()::execute);
    }

    /** Creates a client that runs the steps of its exchanges on an executor. */
    public Webhook(TaskContext context, Executor executor) {
        this(context, context.settings(), executor);
    }

    private Webhook(TaskContext context, Settings settings, Executor executor) {
        this.settings = settings;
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
                builder.executor(executor)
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
        String authorization = authorization(settings);
        if (!authorization.isEmpty()) {
            request.header("authorization", authorization);
        }
        settings.below("header.").forEach(request::header);
        return request;
    }

    /**
     * Returns the Authorization header, or an empty text. The JDK's client ignores a login in the
     * URL.
     */
    private static String authorization(Settings settings) {
        String login = URI.create(settings.text("url")).getUserInfo();
        if (login == null) {
            return settings.text("authorization");
        }
        String basic = login.contains(":") ? login : login + ":";
        return "Basic "
                + Base64.getEncoder().encodeToString(basic.getBytes(StandardCharsets.UTF_8));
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
        return answer(signed(id, headers, body).timeout(timeout).build());
    }

    /**
     * Sends a body without waiting. Uses HTTP/1.1, because some model servers lose the body of a
     * request that offers an upgrade to HTTP/2.
     *
     * @param maxResponseBytes a longer response body is cut off one byte after this limit
     */
    public Exchange begin(String id, byte[] body, int maxResponseBytes)
            throws IOException, DeniedAddressException {
        return new Exchange(
                signed(id, Map.of(), body).version(HttpClient.Version.HTTP_1_1).build(),
                wholeBody(maxResponseBytes));
    }

    private HttpRequest.Builder signed(String id, Map<String, String> headers, byte[] body) {
        HttpRequest.Builder request =
                request(settings)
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
        return request;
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
        return answer(request);
    }

    /** Sends a GET request to another URL of the server, and returns the response's status. */
    public int status(URI url) throws IOException, InterruptedException, DeniedAddressException {
        HttpRequest request =
                request(settings).uri(url).version(HttpClient.Version.HTTP_1_1).build();
        return new Exchange(request, _ -> new FirstBytes(MAX_ANSWER_BYTES)).await().statusCode();
    }

    /**
     * Posts a body to a URL of the server, without the headers of a webhook.
     *
     * @return the response, with only the start of its body
     */
    public HttpResponse<byte[]> post(URI url, byte[] body)
            throws IOException, InterruptedException, DeniedAddressException {
        return new Exchange(postRequest(url, Map.of(), body), _ -> new FirstBytes(MAX_ANSWER_BYTES))
                .await();
    }

    /**
     * Like {@link #post(URI, byte[])}, but reads the whole body of a successful response.
     *
     * @throws IOException also if that body breaks off or exceeds {@code maxResponseBytes}
     */
    public HttpResponse<byte[]> post(URI url, byte[] body, int maxResponseBytes)
            throws IOException, InterruptedException, DeniedAddressException {
        return post(url, Map.of(), body, maxResponseBytes);
    }

    /** Like {@link #post(URI, byte[], int)}, with headers in addition to the configured ones. */
    public HttpResponse<byte[]> post(
            URI url, Map<String, String> headers, byte[] body, int maxResponseBytes)
            throws IOException, InterruptedException, DeniedAddressException {
        HttpResponse<byte[]> response =
                new Exchange(postRequest(url, headers, body), wholeBody(maxResponseBytes)).await();
        if (response.body().length > maxResponseBytes) {
            throw new IOException("the response exceeds " + maxResponseBytes + " bytes");
        }
        return response;
    }

    private HttpRequest postRequest(URI url, Map<String, String> headers, byte[] body) {
        HttpRequest.Builder request = request(settings);
        headers.forEach(request::setHeader);
        return request.uri(url)
                .version(HttpClient.Version.HTTP_1_1)
                .POST(BodyPublishers.ofByteArray(body))
                .build();
    }

    private static HttpResponse.BodyHandler<byte[]> wholeBody(int maxBytes) {
        return head ->
                head.statusCode() / 100 == 2
                        ? new LimitedBody(maxBytes)
                        : new FirstBytes(MAX_ANSWER_BYTES);
    }

    private WebhookResponse answer(HttpRequest request)
            throws IOException, InterruptedException, DeniedAddressException {
        return classify(new Exchange(request, _ -> new FirstBytes(MAX_ANSWER_BYTES)).await());
    }

    /** Classifies a response, and masks the credentials in it, as some servers echo them. */
    public WebhookResponse classify(HttpResponse<byte[]> response) {
        WebhookResponse answer =
                WebhookResponse.of(response, Instant.ofEpochMilli(clock.wallMillis()));
        String credentials = authorization(settings);
        String token = credentials.substring(credentials.lastIndexOf(' ') + 1);
        return token.isEmpty()
                ? answer
                : new WebhookResponse(
                        answer.meaning(),
                        answer.waitMillis(),
                        answer.text().replace(credentials, HIDDEN).replace(token, HIDDEN),
                        false);
    }

    /** A request in flight. */
    public final class Exchange {
        private final long deadlineNanos;
        private final CompletableFuture<HttpResponse<byte[]>> response;

        private Exchange(HttpRequest request, HttpResponse.BodyHandler<byte[]> body)
                throws IOException, DeniedAddressException {
            guard.check(request.uri().getHost());
            this.deadlineNanos = clock.nanoTime() + timeout.toNanos();
            this.response = client.sendAsync(request, body);
        }

        /** Waits for the response, including its body. */
        public HttpResponse<byte[]> await() throws IOException, InterruptedException {
            try {
                return response.get(deadlineNanos - clock.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof IOException lost
                        ? lost
                        : new IOException(failed.getCause());
            } catch (TimeoutException late) {
                throw new HttpTimeoutException(
                        "no complete response within " + timeout.toMillis() + " ms");
            } finally {
                response.cancel(true);
            }
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
