// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;

/** Writes a run time's cacerts: {@code java TrustStore.java CERTIFICATE_FILE_OR_FOLDER STORE}. */
final class TrustStore {
    public static void main(String[] arguments) throws Exception {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        var certificates = CertificateFactory.getInstance("X.509");
        try (var files = Files.walk(Path.of(arguments[0]))) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                try (var in = Files.newInputStream(file)) {
                    for (var certificate : certificates.generateCertificates(in)) {
                        store.setCertificateEntry(
                                file.getFileName() + "-" + store.size(), certificate);
                    }
                }
            }
        }
        try (var out = Files.newOutputStream(Path.of(arguments[1]))) {
            store.store(out, "changeit".toCharArray()); // what every JDK's has
        }
    }
}
