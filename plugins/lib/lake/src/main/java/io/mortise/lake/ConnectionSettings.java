// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.lake;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The settings with which all connector types reach their bucket. */
public final class ConnectionSettings {
    private static final String CONNECTION = "Connection";

    private ConnectionSettings() {}

    /** Returns these settings, followed by those of one type. */
    public static List<Setting> and(Setting... own) {
        return Stream.concat(common(), Stream.of(own)).toList();
    }

    private static Stream<Setting> common() {
        return Stream.of(
                Setting.text("bucket", "An existing bucket.").need().in(CONNECTION),
                Setting.text(
                                "endpoint",
                                "http://HOST:PORT of an S3-compatible store such as MinIO.")
                        .in(CONNECTION),
                Setting.text("region", "The region of the bucket.")
                        .orElse("us-east-1")
                        .in(CONNECTION),
                Setting.text("access.key.id", "The access key ID.").need().in(CONNECTION),
                Setting.text("secret.access.key", "The secret access key.")
                        .need()
                        .hidden()
                        .in(CONNECTION),
                Setting.text("session.token", "The token of temporary credentials.")
                        .hidden()
                        .in(CONNECTION),
                Setting.text(
                                "addressing",
                                "Whether the bucket name is sent in the path or the"
                                        + " host name; auto uses the path if an endpoint is"
                                        + " set.")
                        .oneOf("auto", "path", "host")
                        .orElse("auto")
                        .in(CONNECTION),
                TrustedCertificates.SETTING,
                Setting.integer(Clients.TIMEOUT, "The time limit of a request, without its upload.")
                        .between(1, 3_600_000)
                        .orElse("30000")
                        .in(CONNECTION),
                Setting.integer(Clients.MIN_RATE, "An upload that is slower than this is retried.")
                        .between(1, 1 << 30)
                        .orElse("8192")
                        .in(CONNECTION));
    }

    public static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        String endpoint = Clients.fault(settings.text("endpoint"));
        if (!endpoint.isEmpty()) {
            faults.add(new SettingFault("endpoint", endpoint));
        }
        faults.addAll(
                TrustedCertificates.faults(
                        settings, !settings.text("endpoint").startsWith("http:")));
        return faults;
    }
}
