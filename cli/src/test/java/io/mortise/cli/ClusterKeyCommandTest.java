// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

final class ClusterKeyCommandTest {
    private final StringWriter output = new StringWriter();

    private int run(String... arguments) {
        var writer = new PrintWriter(output, true);
        return Main.run(writer, writer, arguments);
    }

    @Test
    void writesAPrivateFileWithASelfSignedCertificate(@TempDir Path conf) throws Exception {
        assertThat(run("cluster", "key", "--conf", conf.toString())).isZero();
        Path file = conf.resolve("cluster.key");
        assertThat(output.toString()).contains(file.toString(), "every node", "key: cluster.key");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        String pem = Files.readString(file);
        assertThat(pem).contains("BEGIN PRIVATE KEY");
        byte[] block =
                pem.substring(pem.indexOf("-----BEGIN CERT")).getBytes(StandardCharsets.US_ASCII);
        var certificate =
                (X509Certificate)
                        CertificateFactory.getInstance("X.509")
                                .generateCertificate(new ByteArrayInputStream(block));
        certificate.verify(certificate.getPublicKey());
        certificate.checkValidity();
    }

    @Test
    void neverOverwrites(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("a.key"), "old");
        assertThat(run("cluster", "key", file.toString())).isOne();
        assertThat(output.toString()).contains("already exists");
        assertThat(file).hasContent("old");
    }

    @Test
    void namesAMissingDirectory(@TempDir Path directory) {
        assertThat(run("cluster", "key", directory.resolve("none/a.key").toString())).isOne();
        assertThat(output.toString())
                .contains("there is no directory " + directory.resolve("none"));
    }
}
