// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import io.mortise.connector.http.client.Signature;
import io.mortise.connector.http.client.Webhook;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkConnector.RetainedClear;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;
import io.mortise.spi.connector.TrustedCertificates;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** A sink connector that sends records as webhooks. */
public final class HttpSink implements SinkConnector {
    private static final String REQUEST = "Request";
    private static final String CREDENTIALS = "Credentials";

    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Sends records as signed webhooks.";
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.text("url", "URL of the webhook, http:// or https://").need().in(REQUEST),
                Setting.text("method", "HTTP method of the requests")
                        .oneOf("POST", "PUT", "PATCH")
                        .orElse("POST")
                        .in(REQUEST),
                Setting.text(
                                "body",
                                "value: one request per record, with its value"
                                        + " unchanged; array: one request per batch, as a JSON"
                                        + " array; lines: one request per batch, with one JSON"
                                        + " value per line")
                        .oneOf("value", "array", "lines")
                        .orElse("value")
                        .in(REQUEST),
                Setting.text("content.type", "Content-Type header")
                        .orElse("application/json")
                        .in(REQUEST),
                Setting.text("header.*", "a header to add to each request").hidden().in(REQUEST),
                Setting.integer("timeout.ms", "maximum time to wait for a response")
                        .between(1, 600_000)
                        .orElse("30000")
                        .in(REQUEST),
                TrustedCertificates.SETTING.in(CREDENTIALS),
                Setting.text("authorization", "Authorization header, such as 'Bearer ...'")
                        .hidden()
                        .in(CREDENTIALS),
                Setting.text("signing.secret", "secret for Standard Webhooks signatures")
                        .hidden()
                        .in(CREDENTIALS));
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        try {
            URI url = URI.create(settings.text("url"));
            if (url.getHost() == null || !String.valueOf(url.getScheme()).matches("(?i)https?")) {
                faults.add(
                        new SettingFault(
                                "url", "must have the form http://HOST/PATH or https://..."));
            } else if (url.getUserInfo() != null
                    && (settings.has("authorization")
                            || settings.below("header.").keySet().stream()
                                    .anyMatch("authorization"::equalsIgnoreCase))) {
                faults.add(
                        new SettingFault(
                                "url",
                                "has a login, and an Authorization header is set too: keep one of"
                                        + " them"));
            }
        } catch (IllegalArgumentException wrong) {
            faults.add(
                    new SettingFault(
                            "url", "is not a valid URL: escape special characters, as in %20"));
        }
        if (settings.has("signing.secret")) {
            try {
                new Signature(settings.text("signing.secret"));
            } catch (IllegalArgumentException wrong) {
                faults.add(new SettingFault("signing.secret", "must be valid base64 after whsec_"));
            }
        }
        if (faults.isEmpty()) {
            try {
                Webhook.request(settings);
            } catch (IllegalArgumentException wrong) {
                faults.add(
                        new SettingFault(
                                "header.*", "a header cannot be sent: " + wrong.getMessage()));
            }
        }
        faults.addAll(
                TrustedCertificates.faults(settings, settings.text("url").matches("(?i)https:.*")));
        return faults;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        Probe.run(context, context.settings(), Webhook::reach);
    }

    /** A repeated request has the same ID, which lets the server detect duplicates. */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public boolean needsOffsetOrder(Settings settings) {
        return false;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new HttpSinkTask(context, new WebhookDestination(context));
    }

    /** An empty value is not JSON, so a receiver of JSON would refuse it. */
    @Override
    public RetainedClear retainedClear(Settings settings) {
        return settings.text("body").equals("value")
                        && !settings.text("content.type").contains("json")
                ? RetainedClear.DELIVER
                : RetainedClear.SKIP;
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
