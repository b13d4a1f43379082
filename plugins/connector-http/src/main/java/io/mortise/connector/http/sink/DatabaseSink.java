// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.http.client.WebhookResponse;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;
import io.mortise.spi.connector.TrustedCertificates;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/** The settings and behaviour that are common to sinks for databases with an HTTP interface. */
abstract class DatabaseSink implements SinkConnector {
    static final String CONNECTION = "Connection";
    static final Setting TIMEOUT =
            Setting.integer("timeout.ms", "maximum time to wait for a response")
                    .between(1, 600_000)
                    .orElse("30000")
                    .in(CONNECTION);

    abstract Destination destination(TaskContext context);

    abstract Probe probe(TaskContext context);

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        String url = settings.text("url");
        if (!isBaseUrl(url)) {
            faults.add(
                    new SettingFault(
                            "url",
                            "must have the form http://HOST:PORT or https://HOST:PORT, without"
                                    + " credentials or a query"));
        }
        if (settings.has("password") && !settings.has("username")) {
            faults.add(new SettingFault("username", "is required with password"));
        }
        if (settings.text("username").contains(":")) {
            faults.add(new SettingFault("username", "must not contain a colon"));
        }
        faults.addAll(TrustedCertificates.faults(settings, url.matches("(?i)https:.*")));
        return faults;
    }

    private static boolean isBaseUrl(String text) {
        try {
            var url = new URI(text);
            return text.matches("(?i)https?://[^?#]+")
                    && url.getHost() != null
                    && url.getUserInfo() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    @Override
    public void test(TaskContext context) throws Exception {
        WebhookResponse answer =
                Probe.run(context, clientSettings(context.settings()), probe(context));
        if (answer.meaning() != WebhookResponse.Meaning.TAKEN) {
            throw new RefusedException(Reason.INVALID_CONFIG, answer.text());
        }
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new OverlappingSinkTask(context, destination(context));
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public boolean needsJson(Settings settings) {
        return true;
    }

    @Override
    public boolean needsOffsetOrder(Settings settings) {
        return false;
    }

    /** A replayed dead letter must be stored under the time of its reading. */
    @Override
    public boolean needsOriginalTimestamps() {
        return true;
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return RetainedClear.SKIP;
    }

    /** Returns the settings with the headers that the HTTP client must send. */
    static Settings clientSettings(Settings settings) {
        Map<String, String> all = new HashMap<>(settings.all());
        all.put("content.type", "text/plain; charset=utf-8");
        if (settings.has("token")) {
            all.put("authorization", "Token " + settings.text("token"));
        } else if (settings.has("username")) {
            byte[] login =
                    (settings.text("username") + ":" + settings.text("password")).getBytes(UTF_8);
            all.put("authorization", "Basic " + Base64.getEncoder().encodeToString(login));
        }
        return new Settings(all);
    }

    /** Returns the URL of a path on the server. Parameters with empty values are omitted. */
    static URI url(Settings settings, String path, Map<String, String> parameters) {
        var query = new StringJoiner("&", "?", "").setEmptyValue("");
        new TreeMap<>(parameters)
                .forEach(
                        (name, value) -> {
                            if (!value.isEmpty()) {
                                query.add(name + "=" + URLEncoder.encode(value, UTF_8));
                            }
                        });
        return URI.create(settings.text("url").replaceFirst("/$", "") + path + query);
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
