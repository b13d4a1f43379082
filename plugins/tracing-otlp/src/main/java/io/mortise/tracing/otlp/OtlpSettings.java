// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tracing.otlp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.plugin.PluginConfig;

import java.math.BigDecimal;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The plugin's validated settings, which are described in plugin.json.
 *
 * @param resource the resource attributes of every span, including {@code service.name}
 */
record OtlpSettings(
        URI endpoint,
        Map<String, String> headers,
        Map<String, String> resource,
        double sampleRatio,
        double rootSampleRatio,
        int queueSpans,
        Duration timeout) {

    /**
     * Reads and validates the settings.
     *
     * @throws RefusedException if a setting is invalid; the message names the setting and never
     *     contains a secret
     */
    static OtlpSettings of(PluginConfig config) {
        Map<String, String> resource = pairs(config, "resourceAttributes");
        resource.putIfAbsent("service.name", config.text("serviceName"));
        return new OtlpSettings(
                endpoint(config),
                headers(config),
                resource,
                ratio(config, "sampleRatio"),
                ratio(config, "rootSampleRatio"),
                whole(config, "queueSpans", 65_536),
                Duration.ofSeconds(whole(config, "timeoutSeconds", 300)));
    }

    private static URI endpoint(PluginConfig config) {
        String example = "the URL of an OTLP/HTTP receiver, such as http://collector:4318";
        String text = config.values().getOrDefault("endpoint", "").strip();
        if (text.isEmpty()) {
            throw wrong("endpoint", "is missing; set it to " + example);
        }
        URI url;
        try {
            url = new URI(text);
        } catch (URISyntaxException malformed) {
            throw wrong(
                    "endpoint",
                    "is not a valid URL (" + malformed.getReason() + "); set it to " + example);
        }
        String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
        if (!scheme.matches("https?") || url.getHost() == null) {
            throw wrong(
                    "endpoint",
                    "needs http:// or https:// and a host name of letters, digits, dots and"
                            + " hyphens; set it to "
                            + example);
        }
        if (url.getUserInfo() != null || url.getQuery() != null) {
            throw wrong(
                    "endpoint",
                    "must not contain a user or a query; credentials belong in 'headers'");
        }
        String path = url.getRawPath().length() > 1 ? url.getRawPath() : "/v1/traces";
        return URI.create(scheme + "://" + url.getRawAuthority() + path);
    }

    private static Map<String, String> headers(PluginConfig config) {
        Map<String, String> headers = pairs(config, "headers");
        try {
            headers.forEach(HttpRequest.newBuilder()::header);
        } catch (IllegalArgumentException showsTheValue) {
            throw wrong(
                    "headers", "contains a name or a value that is not allowed in an HTTP request");
        }
        return headers;
    }

    /**
     * Parses name=value pairs as the OpenTelemetry SDKs parse their environment variables. A plus
     * sign is kept, because base64 values contain it.
     */
    private static Map<String, String> pairs(PluginConfig config, String key) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String pair : config.values().getOrDefault(key, "").split(",", -1)) {
            if (pair.isBlank()) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            if (parts.length < 2 || parts[0].isBlank()) {
                throw wrong(
                        key,
                        "must have the form name=value,name=value; write a comma in a value as"
                                + " %2C");
            }
            try {
                String value = URLDecoder.decode(parts[1].strip().replace("+", "%2B"), UTF_8);
                pairs.put(parts[0].strip(), value);
            } catch (IllegalArgumentException showsTheValue) {
                throw wrong(
                        key,
                        "has a percent sign without two hex digits; write a percent sign as %25");
            }
        }
        return pairs;
    }

    private static double ratio(PluginConfig config, String key) {
        double ratio;
        try {
            ratio = new BigDecimal(config.text(key).strip()).doubleValue();
        } catch (NumberFormatException noNumber) {
            ratio = -1;
        }
        if (ratio < 0 || ratio > 1) {
            throw wrong(
                    key,
                    "is '"
                            + config.text(key)
                            + "', but must be a number from 0 to 1, such as 0.25");
        }
        return ratio;
    }

    private static int whole(PluginConfig config, String key, int most) {
        long value = config.integer(key);
        if (value < 1 || value > most) {
            throw wrong(key, "is " + value + ", but must be from 1 to " + most);
        }
        return (int) value;
    }

    private static RefusedException wrong(String key, String what) {
        return new RefusedException(
                Reason.INVALID_CONFIG, "plugins.tracing-otlp." + key + " " + what);
    }

    /** Returns the endpoint without its path, which may be a secret. */
    String server() {
        return endpoint.getScheme() + "://" + endpoint.getRawAuthority();
    }

    @Override
    public String toString() {
        return server(); // omits the headers, which may hold secrets
    }
}
