// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;

import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** An HTTP client for the nodes of a cluster. It tries the next node if one does not respond. */
public final class Cluster implements AutoCloseable {
    public static final int TOO_LARGE = 413;
    private static final String URL = "connection.url";
    private static final String USER = "connection.username";
    private static final String PASSWORD = "connection.password";
    private static final String API_KEY = "connection.api.key";

    private static final String GROUP = "Connection";
    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration ANSWER = Duration.ofSeconds(60);
    private static final int MIN_BYTES_PER_SECOND = 8 << 10;
    private static final int SHOWN = 500;
    private static final int MAX_ANSWER_BYTES = 32 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * Retriable status codes: throttling, node failures, and proxy errors for unavailable nodes.
     */
    private static final Set<Integer> PASSING = Set.of(408, 429, 500, 502, 503, 504, 507);

    private final HttpClient http;
    private final List<URI> nodes;
    private final String authorization;

    /** The index of the node that gets the next request. */
    private int node;

    /** Creates a client, which connects on the first request. */
    public Cluster(Settings settings) {
        nodes = settings.list(URL).stream().map(Cluster::node).toList();
        authorization = authorization(settings);
        var builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(CONNECT);
        if (TrustedCertificates.isSet(settings)) {
            builder.sslContext(TrustedCertificates.context(settings));
        }
        http = builder.build();
    }

    public static List<Setting> settings() {
        return List.of(
                Setting.list(URL, "The URLs of the nodes: http://HOST:9200 or https://...")
                        .need()
                        .in(GROUP),
                Setting.text(USER, "The user name, if the cluster requires one.").in(GROUP),
                Setting.text(PASSWORD, "The user's password.").hidden().in(GROUP),
                Setting.text(API_KEY, "An API key in place of user and password.")
                        .hidden()
                        .in(GROUP),
                TrustedCertificates.SETTING);
    }

    public static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        if (settings.list(URL).isEmpty()) {
            faults.add(new SettingFault(URL, "must list at least one node"));
        }
        for (String url : settings.list(URL)) {
            try {
                node(url);
            } catch (IllegalArgumentException e) {
                faults.add(
                        new SettingFault(
                                URL,
                                "must have the form http://HOST:9200, without user"
                                        + " and password, which have their own settings"));
            }
        }
        faults.addAll(TrustedCertificates.faults(settings, true));
        return faults;
    }

    private static URI node(String url) {
        URI uri = URI.create(url.endsWith("/") ? url : url + "/");
        boolean known = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
        if (!known || uri.getHost() == null || uri.getUserInfo() != null) {
            throw new IllegalArgumentException("invalid node URL");
        }
        return uri;
    }

    private static String authorization(Settings settings) {
        if (settings.has(API_KEY)) {
            return "ApiKey " + settings.text(API_KEY);
        }
        String pair = settings.text(USER) + ":" + settings.text(PASSWORD);
        return settings.has(USER)
                ? "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8))
                : "";
    }

    /** A response with a success status or {@link #TOO_LARGE}. Single documents may have failed. */
    public record Answer(int status, JsonNode body) {}

    /** Checks that the cluster is reachable and accepts the credentials. */
    public void test() throws RetriableException, InterruptedException {
        ask("GET", "", BodyPublishers.noBody(), ANSWER);
    }

    /** Sends a bulk request with the given action lines. */
    public Answer bulk(List<byte[]> lines) throws RetriableException, InterruptedException {
        long bytes = lines.stream().mapToLong(it -> it.length).sum();
        return ask(
                "POST",
                "_bulk?filter_path=items.*.status,items.*.error",
                BodyPublishers.ofByteArrays(lines),
                ANSWER.plusSeconds(bytes / MIN_BYTES_PER_SECOND));
    }

    private Answer ask(String method, String path, BodyPublisher body, Duration timeout)
            throws RetriableException, InterruptedException {
        IOException last = null;
        for (int i = 0; i < nodes.size(); i++) {
            URI uri = nodes.get(node).resolve(path);
            var request =
                    HttpRequest.newBuilder(uri)
                            .timeout(timeout)
                            .header("Content-Type", "application/x-ndjson")
                            .method(method, body);
            if (!authorization.isEmpty()) {
                request.header("Authorization", authorization);
            }
            try {
                return checked(exchange(request.build(), timeout));
            } catch (IOException e) {
                last = e;
                node = (node + 1) % nodes.size();
            }
        }
        String why =
                last == null ? "" : ": " + (last.getMessage() == null ? last : last.getMessage());
        throw new RetriableException("no node of " + nodes + " answers" + why, last);
    }

    /**
     * Sends a request with a time limit for the whole response. The request's own timeout covers
     * only the response headers.
     */
    private HttpResponse<byte[]> exchange(HttpRequest request, Duration timeout)
            throws IOException, InterruptedException {
        var answer =
                http.sendAsync(
                        request,
                        BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_ANSWER_BYTES));
        try {
            return answer.get(timeout.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof ProtocolException garbage) {
                throw new IOException(
                        "the response is not valid HTTP, or its headers are too large", garbage);
            }
            throw failed.getCause() instanceof IOException lost
                    ? lost
                    : new IOException(failed.getCause());
        } catch (TimeoutException late) {
            throw new IOException(
                    "no complete response within " + timeout.toSeconds() + " s", late);
        } finally {
            answer.cancel(true);
        }
    }

    private static Answer checked(HttpResponse<byte[]> response)
            throws IOException, RetriableException {
        int status = response.statusCode();
        if (status < 300) {
            return new Answer(status, JSON.readTree(response.body()));
        }
        if (status == TOO_LARGE) {
            return new Answer(status, JSON.nullNode());
        }
        String text = new String(response.body(), UTF_8);
        String message =
                response.uri().getAuthority()
                        + " answers "
                        + status
                        + ": "
                        + text.substring(0, Math.min(text.length(), SHOWN));
        if (PASSING.contains(status)) {
            throw new RetriableException(message, null);
        }
        throw new RefusedException(
                status == 401 || status == 403 ? Reason.NOT_AUTHORIZED : Reason.INVALID_CONFIG,
                message);
    }

    @Override
    public void close() {
        http.shutdownNow();
        http.close();
    }
}
