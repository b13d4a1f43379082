// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.http;

import io.mortise.spi.runtime.Clock;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Posts requests to the service, within limits of time and size. Thread-safe. */
final class ServiceClient implements AutoCloseable {
    /** Enough for the maximum number of groups with the longest names. */
    private static final int MAX_RESPONSE_BYTES = 256 << 10;

    private final HttpSettings settings;
    private final Clock clock;
    private final HttpClient client;

    ServiceClient(HttpSettings settings, Executor executor, Clock clock) {
        this.settings = settings;
        this.clock = clock;
        HttpClient.Builder builder = HttpClient.newBuilder();
        if (settings.tls() != null) {
            builder.sslContext(settings.tls());
        }
        // Passwords go to the configured URL only. Some servers lose the body of a request that
        // offers an upgrade to HTTP/2.
        this.client =
                builder.executor(executor)
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(settings.timeout())
                        .followRedirects(HttpClient.Redirect.NEVER)
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .build();
    }

    /**
     * Posts the fields and waits for the whole response. A request that breaks off before its
     * response begins is sent once more, because the server may have closed an idle connection.
     */
    HttpResponse<byte[]> post(URI url, Map<String, String> fields) throws IOException {
        HttpRequest request = request(url, fields);
        long deadlineNanos = clock.nanoTime() + settings.timeout().toNanos();
        var responded = new AtomicBoolean();
        try {
            return send(request, deadlineNanos, responded);
        } catch (HttpTimeoutException | InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            if (responded.get()) {
                throw e;
            }
            return send(request, deadlineNanos, responded);
        }
    }

    private HttpRequest request(URI url, Map<String, String> fields) throws IOException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url)
                        .header("Content-Type", settings.format().contentType())
                        .POST(BodyPublishers.ofByteArray(settings.format().encode(fields)));
        if (settings.authorization() != null) {
            request.header("Authorization", settings.authorization());
        }
        return request.build();
    }

    /** The client's own timeout ends with the headers, so it would not cover a stalled body. */
    private HttpResponse<byte[]> send(
            HttpRequest request, long deadlineNanos, AtomicBoolean responded) throws IOException {
        CompletableFuture<HttpResponse<byte[]>> response =
                client.sendAsync(
                        request,
                        _ -> {
                            responded.set(true);
                            return BodySubscribers.limiting(
                                    BodySubscribers.ofByteArray(), MAX_RESPONSE_BYTES);
                        });
        try {
            return response.get(deadlineNanos - clock.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (TimeoutException _) {
            throw new HttpTimeoutException(
                    "no complete response within " + settings.timeout().toSeconds() + " s");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        } finally {
            response.cancel(true);
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
        client.close(); // waits for the selector thread
    }
}
