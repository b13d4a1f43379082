// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;

/** Writes a run time's cacerts: {@code java TrustStore.java FOLDER_OF_CERTIFICATES FILE}. */
final class TrustStore {
    public static void main(String[] arguments) throws Exception {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        var certificates = CertificateFactory.getInstance("X.509");
        try (var files = Files.list(Path.of(arguments[0]))) {
            for (Path file : files.sorted().toList()) {
                try (var in = Files.newInputStream(file)) {
                    store.setCertificateEntry(
                            file.getFileName().toString(), certificates.generateCertificate(in));
                }
            }
        }
        try (var out = Files.newOutputStream(Path.of(arguments[1]))) {
            store.store(out, "changeit".toCharArray()); // what every JDK's has
        }
    }
}
