// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.listener.ListenerSettings.Pem;
import io.mortise.kernel.runtime.DisposableThreads;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.PemText;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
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

    private record Loaded(TlsContexts contexts, Instant expires, Pem files) {}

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
        this.loaded = loadOnOwnThread(files);
        this.seen = new Look(files, "");
        this.judged = seen;
    }

    TlsContexts contexts() {
        return loaded.contexts();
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
            loaded = load(files, true);
            LOG.info(
                    "Listener '{}' has reloaded its certificate, which expires at {}",
                    listener,
                    expires());
        } catch (RefusedException unusable) {
            reloadClients(files.clients());
            keep(unusable.refusal().message());
        }
    }

    /** Applies a change of the client authorities while the new certificate or key is unusable. */
    private void reloadClients(@Nullable String clients) {
        Pem old = loaded.files();
        if (clients == null || clients.equals(old.clients())) {
            return;
        }
        try {
            loaded = load(new Pem(old.certificate(), old.key(), clients), true);
        } catch (RefusedException unusable) {
            LOG.warn("The old client authorities stay trusted; {}", unusable.refusal().message());
        }
    }

    /** Refusing a reload without authorities would keep those that were withdrawn. */
    private X509Certificate[] authorities(String clients, boolean reloading) {
        if (reloading && PemText.isWithdrawn(clients)) {
            LOG.warn(
                    "Listener '{}' refuses all client certificates, because the file of tls.clients"
                            + " has no authority",
                    listener);
            return new X509Certificate[0];
        }
        return read("clients", () -> PemParser.certificates(clients));
    }

    private void keep(String why) {
        LOG.warn("The old certificate stays in use, and expires at {}; {}", expires(), why);
    }

    /**
     * Netty's TLS classes keep exceptions in static fields. If a plugin that opens a listener were
     * on the stack when they are initialized, its classes could never be unloaded.
     */
    private Loaded loadOnOwnThread(Pem files) {
        try {
            return DisposableThreads.call(
                    "mortise-tls-" + listener,
                    ServerCertificate.class.getClassLoader(),
                    TimeUnit.MINUTES.toNanos(1),
                    () -> load(files, false));
        } catch (RuntimeException refused) {
            throw refused;
        } catch (Exception stuck) {
            throw refused(stuck.toString());
        }
    }

    private Loaded load(Pem files, boolean reloading) {
        X509Certificate[] chain =
                read("certificate", () -> PemParser.certificates(files.certificate()));
        PrivateKey key = read("key", () -> PemParser.key(files.key(), chain[0]));
        String clients = files.clients();
        try {
            TlsContexts contexts =
                    clients == null
                            ? TlsContexts.of(key, chain)
                            : TlsContexts.verifying(
                                    key,
                                    chain,
                                    authorities(clients, reloading),
                                    tls.requireClientCertificate());
            return new Loaded(contexts, chain[0].getNotAfter().toInstant(), files);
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
