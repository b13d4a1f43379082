// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.listener.ListenerSettings.Pem;
import io.mortise.kernel.runtime.WholeFile;
import io.mortise.secrets.FileExposure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.io.IOException;
import java.util.function.Supplier;

/** Reads a listener's PEM files on every call. Instances with the same TLS settings are equal. */
final class TlsFiles implements Supplier<Pem> {
    private final RelativePaths paths;
    private final String listener;
    private final ListenerConfig.Tls tls;

    TlsFiles(RelativePaths paths, String listener, ListenerConfig.Tls tls) {
        this.paths = paths;
        this.listener = listener;
        this.tls = tls;
    }

    @Override
    public Pem get() {
        String clients = tls.clients();
        return new Pem(
                text(tls.certificate(), "certificate"),
                privateKey(),
                clients == null ? null : text(clients, "clients"));
    }

    private String privateKey() {
        try {
            FileExposure.requirePrivate(paths.resolve(tls.key()));
        } catch (IOException exposed) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "listeners.%s.tls.key: %s".formatted(listener, exposed.getMessage()));
        }
        return text(tls.key(), "key");
    }

    private String text(String path, String what) {
        try {
            return new String(WholeFile.read(paths.resolve(path)), ISO_8859_1);
        } catch (IOException unreadable) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "listener '%s': %s: correct listeners.%s.tls.%s in mortise.yaml"
                            .formatted(listener, unreadable.getMessage(), listener, what));
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TlsFiles files && tls.equals(files.tls);
    }

    @Override
    public int hashCode() {
        return tls.hashCode();
    }
}
