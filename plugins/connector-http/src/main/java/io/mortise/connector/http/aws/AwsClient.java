// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.http.client.AddressGuard.DeniedAddressException;
import io.mortise.connector.http.client.Webhook;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Calls a service of AWS by its JSON protocol. It uses only the connector's settings, and never the
 * credentials of the broker's machine. Not thread-safe.
 */
final class AwsClient implements AutoCloseable {
    /** A service, with its name in signatures, its prefix for actions and its version of JSON. */
    enum Service {
        SQS("sqs", "AmazonSQS", "1.0"),
        KINESIS("kinesis", "Kinesis_20131202", "1.1");

        private final String id;
        private final String target;
        private final String version;

        Service(String id, String target, String version) {
            this.id = id;
            this.target = target;
            this.version = version;
        }
    }

    /** An error of the service that may pass. */
    static final class ServiceException extends RetriableException {
        private static final long serialVersionUID = 1L;

        private final String type;

        private ServiceException(String type, String message) {
            super(message, new IOException(type));
            this.type = type;
        }

        /** Returns the name of the error, such as {@code ExpiredIteratorException}. */
        String type() {
            return type;
        }
    }

    /** A response has up to 10 MiB of data, which Base64 or the escapes of JSON enlarge. */
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The errors that only an operator can resolve. All others are retried. */
    private static final Pattern PERMANENT =
            Pattern.compile(
                    "(Kms|KMS)?(AccessDenied|UnrecognizedClient|InvalidClientTokenId|InvalidSecurity"
                        + "|SignatureDoesNotMatch|InvalidSignature|ResourceNotFound|QueueDoesNotExist"
                        + "|InvalidAddress|InvalidArgument|InvalidParameterValue|Validation)(Exception)?");

    private final Service service;
    private final Settings settings;
    private final Clock clock;
    private final URI endpoint;
    private final RequestSigner signer;
    private final Webhook http;
    private long serverMillis;

    AwsClient(TaskContext context, Service service) {
        this.service = service;
        settings = context.settings();
        clock = context.plugin().clock();
        endpoint = AwsSettings.endpoint(settings, service.id);
        signer = new RequestSigner(settings, service.id, endpoint.getRawAuthority());
        Map<String, String> all = new HashMap<>(settings.all());
        all.put("url", endpoint.toString());
        all.put("content.type", contentType());
        http = new Webhook(context, new Settings(all));
    }

    private String contentType() {
        return "application/x-amz-json-" + service.version;
    }

    /**
     * Returns the result of an action.
     *
     * @throws RetriableException if the call may succeed later
     * @throws RefusedException if the settings or the rights must be changed
     */
    JsonNode call(String action, Map<String, ?> request) throws Exception {
        byte[] body = JSON.writeValueAsBytes(request);
        Map<String, String> headers =
                signer.sign(
                        Map.of(
                                "content-type",
                                contentType(),
                                "x-amz-target",
                                service.target + "." + action),
                        body,
                        Instant.ofEpochMilli(clock.wallMillis()));
        HttpResponse<byte[]> response;
        try {
            response = http.post(endpoint, headers, body, MAX_RESPONSE_BYTES);
        } catch (IOException failed) {
            throw new RetriableException(action + " at " + endpoint + ": " + failed, failed);
        } catch (DeniedAddressException denied) {
            throw new RefusedException(Reason.INVALID_CONFIG, String.valueOf(denied.getMessage()));
        }
        JsonNode result = parse(response.body());
        if (response.statusCode() != 200 || !result.isObject()) {
            throw failure(action, response.statusCode(), result);
        }
        serverMillis = date(response.headers().firstValue("date").orElse(null));
        return result;
    }

    /** Returns the service's time at its last successful response. */
    long serverMillis() {
        return serverMillis;
    }

    private long date(@Nullable String header) {
        try {
            return header == null
                    ? clock.wallMillis()
                    : DateTimeFormatter.RFC_1123_DATE_TIME
                            .parse(header, Instant::from)
                            .toEpochMilli();
        } catch (DateTimeParseException malformed) {
            return clock.wallMillis();
        }
    }

    private static JsonNode parse(byte[] body) {
        try {
            return JSON.readTree(body);
        } catch (IOException notJson) {
            return JSON.missingNode();
        }
    }

    private Exception failure(String action, int status, JsonNode error) {
        String qualified = error.path("__type").asText();
        String type = qualified.substring(qualified.lastIndexOf('#') + 1);
        String message = error.path(error.has("message") ? "message" : "Message").asText();
        if (settings.has(AwsSettings.TOKEN)) { // An error about the signature quotes the headers.
            message = message.replace(settings.text(AwsSettings.TOKEN), "***");
        }
        String text =
                "%s: the server answers %d %s"
                        .formatted(
                                action,
                                status,
                                type.isEmpty() ? "without a valid result" : type + ": " + message);
        return PERMANENT.matcher(type).matches()
                ? new RefusedException(Reason.INVALID_CONFIG, text)
                : new ServiceException(type, text);
    }

    @Override
    public void close() {
        http.close();
    }
}
