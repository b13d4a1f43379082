// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Map;

/** Decides from its signature whether a bundle installed by an operator may run. Thread-safe. */
public final class BundleTrust {
    /** The maximum size of a signed bundle. The JDK keeps three copies of it while verifying. */
    private static final long MAX_BYTES = 64L << 20;

    private final TrustedKeys keys;
    private final boolean required;
    private final OfferedBundles offered;

    /**
     * Creates the verifier.
     *
     * @param offered the optional bundles shipped with the broker, which are always trusted
     * @param required whether an unsigned bundle is refused
     */
    public BundleTrust(TrustedKeys keys, OfferedBundles offered, boolean required) {
        this.keys = keys;
        this.offered = offered;
        this.required = required;
    }

    OfferedBundles offered() {
        return offered;
    }

    /**
     * Verifies and returns the origin of a bundle.
     *
     * @throws RefusedException if the bundle is not trusted
     */
    Origin origin(BundleFile file) throws IOException {
        return offered.include(file) ? Origin.SHIPPED : new Origin(false, signer(file));
    }

    /**
     * Returns the name of the key that signed the bundle, or null if it is unsigned and that is
     * allowed. Synchronized to limit memory use.
     *
     * @throws RefusedException if the signature matches no trusted key, or a required one is
     *     missing
     */
    synchronized @Nullable String signer(BundleFile file) throws IOException {
        byte[] signature = file.signature();
        if (signature == null) {
            if (required) {
                throw refused(
                        "%s is not signed, and security.requireSignedPlugins is true: get FILE.sig from the plugin's author and put it beside FILE"
                                .formatted(title(file)));
            }
            return null;
        }
        Map<String, PublicKey> trusted = keys.read();
        String signer = signer(trusted, file, signature);
        if (signer == null) {
            throw refused(unknown(file, trusted));
        }
        return signer;
    }

    private static @Nullable String signer(
            Map<String, PublicKey> trusted, BundleFile file, byte[] signature) throws IOException {
        if (trusted.isEmpty()) {
            return null;
        }
        if (file.size() > MAX_BYTES) {
            throw refused(
                    "%s has %d bytes; the maximum for signature verification is %d: make the bundle smaller"
                            .formatted(title(file), file.size(), MAX_BYTES));
        }
        byte[] message = file.bytes();
        for (Map.Entry<String, PublicKey> key : trusted.entrySet()) {
            if (fits(key.getValue(), message, signature)) {
                return key.getKey();
            }
        }
        return null;
    }

    private static boolean fits(PublicKey key, byte[] message, byte[] signature) {
        try {
            Signature verifying = Signature.getInstance("Ed25519");
            verifying.initVerify(key);
            verifying.update(message);
            return verifying.verify(signature);
        } catch (GeneralSecurityException malformed) {
            return false; // a signature of the wrong length, or a point that is not on the curve
        }
    }

    private String unknown(BundleFile file, Map<String, PublicKey> trusted) {
        return trusted.isEmpty()
                ? "%s is signed, but %s has no key to verify it with: put the signer's public key there as NAME.pem"
                        .formatted(title(file), keys.title())
                : "the signature of %s matches none of the keys in %s (%s): the file or its signature was changed after signing, or the signer is not trusted; download both files again, or put the signer's public key there as NAME.pem"
                        .formatted(title(file), keys.title(), String.join(", ", trusted.keySet()));
    }

    /** Returns the bundle's name for messages. An upload has only a temporary file name. */
    private static String title(BundleFile file) {
        String name = file.shortName();
        return name.startsWith(BundleStore.UPLOAD) ? "the bundle" : name;
    }

    private static RefusedException refused(String message) {
        return new RefusedException(Reason.NOT_AUTHORIZED, message);
    }
}
