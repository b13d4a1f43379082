// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;

/**
 * The classified response to a webhook request.
 *
 * @param waitMillis the delay that the server requests with Retry-After, or 0
 * @param text a description for error messages, with the status code and the start of the body
 * @param unexplained true if the meaning is LATER, but the content could also be the cause
 */
public record WebhookResponse(Meaning meaning, long waitMillis, String text, boolean unexplained) {
    private static final int SHOWN = 200;
    private static final long LONGEST_WAIT_MILLIS = 3_600_000;

    /** The action that a response calls for. */
    public enum Meaning {
        TAKEN,
        /** The server is busy or failing. The request is retried later. */
        LATER,
        /** The server permanently rejects this content. */
        INVALID,
        /** No request will succeed until the settings are changed. */
        MISCONFIGURED
    }

    /** Returns a copy with another meaning, for a server whose status codes are not sufficient. */
    public WebhookResponse as(Meaning other) {
        return new WebhookResponse(other, waitMillis, text, false);
    }

    /** Returns a copy for an error that could have been caused by the server or by the content. */
    public WebhookResponse asUnexplained() {
        return new WebhookResponse(Meaning.LATER, waitMillis, text, waitMillis == 0);
    }

    static WebhookResponse of(HttpResponse<byte[]> response, Instant now) {
        int status = response.statusCode();
        String body = new String(response.body(), UTF_8).replaceAll("\\s+", " ").strip();
        String text =
                "the server answers "
                        + status
                        + response.headers()
                                .firstValue("location")
                                .map(to -> ", redirecting to " + to)
                                .orElse("")
                        + (body.isEmpty()
                                ? ""
                                : ": " + body.substring(0, Math.min(SHOWN, body.length())));
        long wait =
                response.headers().firstValue("retry-after").map(it -> wait(it, now)).orElse(0L);
        return new WebhookResponse(meaning(status), wait, text, status == 500 && wait == 0);
    }

    private static Meaning meaning(int status) {
        return switch (status) {
            case 400, 409, 413, 415, 422 -> Meaning.INVALID;
            case 408, 425, 429 -> Meaning.LATER;
            case 501, 505 -> Meaning.MISCONFIGURED;
            default ->
                    switch (status / 100) {
                        case 2 -> Meaning.TAKEN;
                        case 5 -> Meaning.LATER;
                        default -> Meaning.MISCONFIGURED;
                    };
        };
    }

    /** Parses Retry-After, in seconds or as a date (RFC 9110, section 10.2.3), to milliseconds. */
    private static long wait(String retryAfter, Instant now) {
        try {
            long millis =
                    retryAfter.matches("[0-9]{1,9}")
                            ? Long.parseLong(retryAfter) * 1_000
                            : ZonedDateTime.parse(retryAfter, DateTimeFormatter.RFC_1123_DATE_TIME)
                                            .toInstant()
                                            .toEpochMilli()
                                    - now.toEpochMilli();
            return Math.clamp(millis, 0, LONGEST_WAIT_MILLIS);
        } catch (DateTimeParseException unknown) {
            return 0;
        }
    }
}
