// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

import javax.net.ssl.SSLException;

/**
 * Sends requests to a broker over HTTP or HTTPS. It verifies the server's certificate and host
 * name, and follows no redirect. Thread-safe.
 */
public final class HttpAdminApi implements AdminApi, AutoCloseable {
    /** A timeout that is long enough for every request of a plan or an export. */
    public static final Duration USUAL_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
    private static final String ROOT = "/api/v1";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String url;
    private final Login login;
    private final @Nullable Duration timeout;
    private final HttpClient http;

    /** The bytes that responses may still have, or null for no limit. */
    private final @Nullable AtomicLong allowance;

    /**
     * Creates a client. It connects at the first request.
     *
     * @param url the address of the broker's listener {@code admin}, such as {@code
     *     https://mq.example:8080}. It may have the path of a reverse proxy
     * @param caPem the trusted certificates in PEM format, or null for those of the JVM
     * @param timeout the maximum wait for each response, or null for no limit
     * @throws IllegalArgumentException if the URL or the certificates are invalid
     */
    public HttpAdminApi(
            String url, @Nullable String caPem, Login login, @Nullable Duration timeout) {
        this(checkedUrl(url), build(trusting(url, caPem)), login, timeout, null);
    }

    private HttpAdminApi(
            String url,
            HttpClient http,
            Login login,
            @Nullable Duration timeout,
            @Nullable AtomicLong allowance) {
        this.url = url;
        this.http = http;
        this.login = login;
        this.timeout = timeout;
        this.allowance = allowance;
    }

    /** Like the constructor, for a caller that has its own TLS context or proxy settings. */
    public static HttpAdminApi of(
            String url, HttpClient.Builder settings, Login login, @Nullable Duration timeout) {
        return new HttpAdminApi(checkedUrl(url), build(settings), login, timeout, null);
    }

    /** Returns a view with another login. It shares the connections, so closing one closes both. */
    public HttpAdminApi withLogin(Login other) {
        return new HttpAdminApi(url, http, other, timeout, allowance);
    }

    /** Returns a view with another timeout; see {@link #withLogin}. */
    public HttpAdminApi withTimeout(Duration other) {
        return new HttpAdminApi(url, http, login, other, allowance);
    }

    /**
     * Returns a view whose requests fail once its responses, and those of its own views, have more
     * than {@code maxBytes} together; see {@link #withLogin}.
     */
    public HttpAdminApi withResponseLimit(long maxBytes) {
        return new HttpAdminApi(url, http, login, timeout, new AtomicLong(maxBytes));
    }

    private static HttpClient.Builder trusting(String url, @Nullable String caPem) {
        if (caPem == null) {
            return HttpClient.newBuilder();
        }
        if (!url.startsWith("https:")) {
            throw new IllegalArgumentException("a CA needs a URL that begins with https://");
        }
        return HttpClient.newBuilder().sslContext(TrustedCertificates.context(caPem));
    }

    private static HttpClient build(HttpClient.Builder settings) {
        return settings.version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .build();
    }

    /**
     * Returns the URL without a final slash. No message repeats it, since it may hold a password.
     */
    private static String checkedUrl(String url) {
        if (url.contains("@")) {
            throw new IllegalArgumentException("the URL must not contain a user or a password");
        }
        try {
            URI uri = new URI(url);
            if (("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
                    && uri.getHost() != null
                    && uri.getPort() <= 0xFFFF
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null) {
                return url.replaceFirst("(" + ROOT + ")?/*$", "");
            }
        } catch (URISyntaxException malformed) {
            // Reported below.
        }
        throw new IllegalArgumentException(
                "the URL must have the form https://HOST:PORT or http://HOST:PORT");
    }

    @Override
    public JsonNode send(String method, String path, @Nullable JsonNode body) {
        return exchange(
                method,
                path,
                "application/json",
                body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body.toString()));
    }

    /** Like {@link #send}, but posts the bytes of a stream, which the caller closes. */
    public JsonNode upload(String path, InputStream bytes, long length) {
        return exchange(
                "POST",
                path,
                "application/octet-stream",
                length == 0
                        ? BodyPublishers.noBody()
                        : BodyPublishers.fromPublisher(
                                BodyPublishers.ofInputStream(() -> bytes), length));
    }

    private JsonNode exchange(String method, String path, String type, BodyPublisher body) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + ROOT + path))
                        .header("Content-Type", type)
                        .method(method, body);
        String authorization = login.header();
        if (authorization != null) {
            request.header("Authorization", authorization);
        }
        BodyHandler<byte[]> bytes = BodyHandlers.ofByteArray();
        // The timeout of a request would end with the response's headers.
        Future<HttpResponse<byte[]>> pending =
                http.sendAsync(
                        request.build(),
                        allowance == null
                                ? bytes
                                : BodyHandlers.limiting(bytes, Math.max(0, allowance.get())));
        try {
            HttpResponse<byte[]> response =
                    timeout == null
                            ? pending.get()
                            : pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (allowance != null) {
                allowance.addAndGet(-response.body().length);
            }
            return parse(response);
        } catch (ExecutionException failed) {
            throw new ApiException(
                    ApiException.NO_RESPONSE,
                    explain(Objects.requireNonNullElse(failed.getCause(), failed)));
        } catch (TimeoutException late) {
            throw new ApiException(ApiException.NO_RESPONSE, explain(late));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new ApiException(ApiException.NO_RESPONSE, "the request was interrupted");
        } finally {
            pending.cancel(true);
        }
    }

    private JsonNode parse(HttpResponse<byte[]> response) {
        int status = response.statusCode();
        JsonNode body = json(response.body());
        if (status == 401) {
            throw new ApiException(
                    status,
                    url + (login.header() == null ? " needs a login" : " refused the login"));
        }
        if (body != null && status / 100 == 2) {
            return body;
        }
        throw new ApiException(
                status,
                body == null ? "" : body.path("reason").asText(),
                body != null && body.hasNonNull("message")
                        ? body.path("message").asText()
                        : "%s answered with status %d, but not as Mortise's HTTP API does"
                                .formatted(url, status));
    }

    private static @Nullable JsonNode json(byte[] body) {
        try {
            JsonNode json = JSON.readTree(body);
            return json.isContainerNode() ? json : null;
        } catch (IOException notJson) {
            return null;
        }
    }

    private String explain(Throwable failure) {
        Throwable root = failure;
        boolean certificate = false;
        while (root.getCause() != null) {
            root = root.getCause();
            certificate |= root instanceof CertificateException;
        }
        if (certificate) {
            return "the certificate of %s is not trusted (%s): check the CA and the host name"
                    .formatted(url, root.getMessage());
        } else if (root instanceof UnresolvedAddressException) {
            return "the host name of " + url + " is unknown";
        } else if (failure instanceof ConnectException) {
            return "cannot connect to " + url;
        } else if (failure instanceof HttpTimeoutException || failure instanceof TimeoutException) {
            return url + " did not answer in time";
        } else if (failure instanceof SSLException) {
            return "TLS with %s failed (%s): check that this port has TLS"
                    .formatted(url, root.getMessage());
        }
        return "%s did not answer (%s)%s"
                .formatted(
                        url,
                        Objects.requireNonNullElse(root.getMessage(), "connection closed"),
                        url.startsWith("http:") ? "; a port with TLS needs https://" : "");
    }

    /** Closes the connections. Requests that are in progress fail. */
    @Override
    public void close() {
        http.shutdownNow();
    }
}
