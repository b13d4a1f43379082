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
 * The certificate that a port presents to new connections. It is reloaded when the content of its
 * files changes, regardless of their timestamps or of how they are replaced. Thread-safe.
 */
final class ServerCertificate {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCertificate.class);

    private final String listener;
    private final ListenerSettings.Tls tls;
    private volatile Loaded loaded;

    /** The result of the last poll. {@code judged} is the last one that was loaded or rejected. */
    private Look seen;

    private Look judged;

    private record Loaded(SslContext context, Instant expires) {}

    /** The result of one poll: the files' contents, or the reason why they cannot be read. */
    private record Look(@Nullable Pem files, String fault) {}

    /**
     * Loads the certificate.
     *
     * @throws RefusedException if the files are unreadable or invalid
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
     * Polls the files and loads changed contents once two consecutive polls agree, which gives the
     * writer time to finish. May block, and must not be called concurrently.
     */
    void poll() {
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
        X509Certificate[] chain =
                read("certificate", () -> PemParser.certificates(files.certificate()));
        SslContextBuilder context =
                SslContextBuilder.forServer(
                        read("key", () -> PemParser.key(files.key(), chain[0])), chain);
        String clients = files.clients();
        if (clients != null) {
            X509Certificate[] authorities = read("clients", () -> PemParser.certificates(clients));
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
