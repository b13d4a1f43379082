// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.mortise.registry.type.Json;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RemoteRegistry;

import java.net.ProtocolException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

import javax.net.ssl.SSLContext;

/**
 * Sends GET requests to another registry. It follows no redirect, and its errors repeat neither the
 * login nor a response. Methods block, and throw a {@link RefusedException} for a failed request.
 */
final class SourceApi implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 30;
    private static final int MAX_RESPONSE_BYTES = 20 << 20;
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;

    private final RemoteRegistry source;
    private final BooleanSupplier cancelled;
    private final HttpClient http;
    private final HttpRequest.Builder requests =
            HttpRequest.newBuilder()
                    .header("Accept", "application/vnd.schemaregistry.v1+json, application/json");

    SourceApi(RemoteRegistry source, BooleanSupplier cancelled) {
        this.source = source;
        this.cancelled = cancelled;
        if (!source.token().isEmpty()) {
            requests.header("Authorization", "Bearer " + source.token());
        } else if (!source.user().isEmpty()) {
            byte[] login = (source.user() + ":" + source.password()).getBytes(UTF_8);
            requests.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
        }
        HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        SSLContext trust = source.sslContext();
        this.http = (trust == null ? client : client.sslContext(trust)).build();
    }

    /** Encodes a subject for a path. */
    static String segment(String subject) {
        return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }

    /** Returns the response, or a missing node for the status 404. */
    JsonNode get(String path) {
        HttpResponse<String> response = send(path);
        int status = response.statusCode();
        if (status == NOT_FOUND) {
            return MissingNode.getInstance();
        } else if (status != OK) {
            String hint =
                    status == UNAUTHORIZED || status == FORBIDDEN
                            ? "; check the login and its rights"
                            : "";
            throw failure("HTTP %d for %s%s".formatted(status, path, hint));
        }
        try {
            JsonNode body = Json.read(response.body());
            if (body.isContainerNode()) {
                return body;
            }
        } catch (IllegalArgumentException _) {
            // Reported below, without the parser's quotation.
        }
        throw unexpected(path);
    }

    private HttpResponse<String> send(String path) {
        if (cancelled.getAsBoolean()) {
            throw failure("the copy was stopped");
        }
        URI uri = URI.create(source.url().replaceFirst("/$", "") + path);
        var body = BodyHandlers.limiting(BodyHandlers.ofString(UTF_8), MAX_RESPONSE_BYTES);
        try {
            return http.sendAsync(requests.copy().uri(uri).build(), body)
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            // The message of a protocol error quotes what the server has sent.
            throw failure(
                    e.getCause() instanceof ProtocolException
                            ? "it does not speak HTTP"
                            : String.valueOf(e.getCause()));
        } catch (TimeoutException _) {
            throw failure("no response within " + TIMEOUT_SECONDS + " s");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw failure("interrupted");
        }
    }

    RefusedException unexpected(String path) {
        return failure("its response to " + path + " is not that of Confluent's API");
    }

    RefusedException failure(String why) {
        return new RefusedException(
                Reason.REMOTE_UNAVAILABLE,
                "cannot read the schema registry " + source + ": " + why);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
