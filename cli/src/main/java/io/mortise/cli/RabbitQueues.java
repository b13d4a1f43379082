// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.TrustedCertificates;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Lists RabbitMQ's queues through its management API, because AMQP cannot. */
final class RabbitQueues {
    private static final String PATH =
            "/api/queues?columns=vhost,name,type,exclusive,auto_delete,messages";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private RabbitQueues() {}

    /**
     * One queue.
     *
     * @param mayHaveMessages false if RabbitMQ's statistics, which lag by seconds, show none
     */
    record Queue(
            String virtualHost,
            String name,
            boolean stream,
            boolean exclusive,
            boolean autoDelete,
            boolean mayHaveMessages) {
        private static Queue of(JsonNode row) {
            return new Queue(
                    row.path("vhost").asText(),
                    row.path("name").asText(),
                    row.path("type").asText().equals("stream"),
                    row.path("exclusive").asBoolean(),
                    row.path("auto_delete").asBoolean(true),
                    row.path("messages").asLong(1) > 0);
        }
    }

    /**
     * Returns the queues of all virtual hosts that the user may see, by name.
     *
     * @param caPem the certificates to trust, or null for those of the JDK
     */
    static List<Queue> list(String url, @Nullable String caPem, String user, String password) {
        if (!url.matches("https?://[^@?#\\s]+")) {
            throw CommandFailure.misused(
                    "--management must be http://HOST:PORT or https://HOST:PORT, without a login");
        }
        try (HttpClient http = client(caPem)) {
            byte[] login = (user + ":" + password).getBytes(UTF_8);
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create(url.replaceFirst("/+$", "") + PATH))
                            .header(
                                    "Authorization",
                                    "Basic " + Base64.getEncoder().encodeToString(login))
                            .timeout(TIMEOUT)
                            .build();
            return parse(url, http.send(request, BodyHandlers.ofByteArray()));
        } catch (IllegalArgumentException invalid) {
            throw CommandFailure.misused(String.valueOf(invalid.getMessage()));
        } catch (JacksonException _) {
            throw failure(url, "the answer is not JSON");
        } catch (IOException failed) {
            throw failure(
                    url,
                    Objects.requireNonNullElse(failed.getMessage(), "cannot connect")
                            + "; --management sets its address");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw failure(url, "interrupted");
        }
    }

    private static HttpClient client(@Nullable String caPem) {
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        if (caPem != null) {
            builder.sslContext(TrustedCertificates.context(caPem));
        }
        return builder.build();
    }

    private static List<Queue> parse(String url, HttpResponse<byte[]> response) throws IOException {
        if (response.statusCode() == HttpURLConnection.HTTP_UNAUTHORIZED) {
            throw failure(url, "the password is wrong, or the user lacks the tag 'management'");
        } else if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw failure(url, "status " + response.statusCode());
        }
        JsonNode rows = ControlClient.MAPPER.readTree(response.body());
        if (!rows.isArray()) {
            throw failure(url, "the answer is not a list");
        }
        return rows.valueStream().map(Queue::of).sorted(Comparator.comparing(Queue::name)).toList();
    }

    private static CommandFailure failure(String url, String why) {
        return CommandFailure.refused(
                "cannot list the queues through RabbitMQ's management API at " + url + ": " + why);
    }
}
