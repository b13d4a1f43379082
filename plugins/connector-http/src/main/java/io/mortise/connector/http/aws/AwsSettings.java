// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The settings that the sources for AWS share. */
final class AwsSettings {
    static final String TOPIC = "topic";
    static final String REGION = "region";
    static final String KEY_ID = "access.key.id";
    static final String SECRET = "secret.access.key";
    static final String TOKEN = "session.token";

    private static final String ENDPOINT = "endpoint";
    private static final String CONNECTION = "Connection";

    private AwsSettings() {}

    /** Returns the settings of one source, followed by the shared ones. */
    static List<Setting> with(Setting... own) {
        Stream<Setting> shared =
                Stream.of(
                        Setting.text(TOPIC, "topic that receives the records").need(),
                        Setting.text(REGION, "region of AWS, such as eu-west-1")
                                .need()
                                .in(CONNECTION),
                        Setting.text(
                                        ENDPOINT,
                                        "https://HOST:PORT of another endpoint than that of the"
                                                + " region")
                                .in(CONNECTION),
                        Setting.text(KEY_ID, "access key ID").need().in(CONNECTION),
                        Setting.text(SECRET, "secret access key").need().hidden().in(CONNECTION),
                        Setting.text(TOKEN, "token of temporary credentials")
                                .hidden()
                                .in(CONNECTION),
                        TrustedCertificates.SETTING,
                        Setting.integer("timeout.ms", "maximum time to wait for a response")
                                .between(2_000, 600_000)
                                .orElse("30000")
                                .in(CONNECTION));
        return Stream.concat(Stream.of(own), shared).toList();
    }

    static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        if (!settings.text(REGION).matches("[a-z][a-z0-9-]{0,30}[a-z0-9]")) {
            faults.add(new SettingFault(REGION, "must be a name such as eu-west-1"));
        }
        if (settings.has(ENDPOINT) && !isEndpoint(settings.text(ENDPOINT))) {
            faults.add(new SettingFault(ENDPOINT, "must be http://HOST:PORT or https://HOST:PORT"));
        }
        for (String name : List.of(KEY_ID, TOKEN)) {
            if (!settings.text(name).matches("[!-~]*")) {
                faults.add(new SettingFault(name, "must be ASCII without spaces or line breaks"));
            }
        }
        faults.addAll(
                TrustedCertificates.faults(settings, !settings.text(ENDPOINT).startsWith("http:")));
        return faults;
    }

    private static boolean isEndpoint(String text) {
        try {
            return text.matches("https?://[^/?#@]+/?") && new URI(text).getHost() != null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    /** Returns the URL of a service, whose path is a slash, and which has no default port. */
    static URI endpoint(Settings settings, String service) {
        String region = settings.text(REGION);
        String domain = region.startsWith("cn-") ? "amazonaws.com.cn" : "amazonaws.com";
        String url =
                settings.has(ENDPOINT)
                        ? settings.text(ENDPOINT).replaceFirst("/$", "")
                        : "https://" + service + "." + region + "." + domain;
        // The signature covers the header Host, from which the HTTP client omits a default port.
        return URI.create(url.replaceFirst(url.startsWith("https:") ? ":443$" : ":80$", "") + "/");
    }
}
