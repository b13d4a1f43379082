// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.listener.ListenerSettings.Pem;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.function.Supplier;

import javax.net.ssl.SSLException;

/**
 * The certificate that a port shows to new connections. It follows the content of its files, not
 * their times, so it does not matter how they are replaced. Any thread.
 */
final class ServerCertificate {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCertificate.class);

    private final String listener;
    private final ListenerSettings.Tls tls;
    private volatile Loaded loaded;

    /** What the last look found, and what was last loaded or refused. */
    private Look seen;

    private Look judged;

    private record Loaded(SslContext context, Instant expires) {}

    /** The files, or why they cannot be read. */
    private record Look(@Nullable Pem files, String fault) {}

    /**
     * Reads the files.
     *
     * @throws RefusedException they cannot be used
     */
    ServerCertificate(String listener, ListenerSettings.Tls tls) {
        this.listener = listener;
        this.tls = tls;
        Pem files = tls.files().get();
        this.loaded = load(files);
        this.seen = new Look(files, "");
        this.judged = seen;
    }

    SslContext context() {
        return loaded.context();
    }

    Instant expires() {
        return loaded.expires();
    }

    /**
     * Reads the files again, and takes what has changed once it is the same in two looks: whoever
     * writes them has had the time in between to finish. May block; one caller at a time.
     */
    void look() {
        Look before = seen;
        try {
            seen = new Look(tls.files().get(), "");
        } catch (RefusedException unreadable) {
            seen = new Look(null, unreadable.refusal().message());
        }
        if (seen.equals(before) && !seen.equals(judged)) {
            judged = seen;
            if (seen.files() == null) {
                keep(seen.fault());
            } else {
                reload(seen.files());
            }
        }
    }

    private void reload(Pem files) {
        try {
            loaded = load(files);
            LOG.info(
                    "Listener '{}' has reloaded its certificate, which expires at {}",
                    listener,
                    expires());
        } catch (RefusedException unusable) {
            keep(unusable.refusal().message());
        }
    }

    private void keep(String why) {
        LOG.warn("The old certificate stays in use, and expires at {}; {}", expires(), why);
    }

    private Loaded load(Pem files) {
        X509Certificate[] chain = read("certificate", () -> Pems.certificates(files.certificate()));
        SslContextBuilder context =
                SslContextBuilder.forServer(
                        read("key", () -> Pems.key(files.key(), chain[0])), chain);
        String clients = files.clients();
        if (clients != null) {
            X509Certificate[] authorities = read("clients", () -> Pems.certificates(clients));
            context.trustManager(authorities)
                    .clientAuth(
                            tls.requireClientCertificate()
                                    ? ClientAuth.REQUIRE
                                    : ClientAuth.OPTIONAL);
        }
        try {
            return new Loaded(context.build(), chain[0].getNotAfter().toInstant());
        } catch (SSLException broken) {
            Throwable why = broken.getCause() == null ? broken : broken.getCause();
            throw refused(why.getMessage());
        }
    }

    private <T> T read(String setting, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (IllegalArgumentException broken) {
            throw refused("the file of tls." + setting + " " + broken.getMessage());
        }
    }

    private RefusedException refused(@Nullable String why) {
        return new RefusedException(
                Reason.INVALID_CONFIG,
                "listener '%s': the files do not make a TLS context (%s): correct them, or listeners.%s.tls in mortise.yaml"
                        .formatted(listener, why, listener));
    }
}
