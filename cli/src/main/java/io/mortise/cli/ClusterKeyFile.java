// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Set;

/**
 * Creates a cluster's key file: an EC P-256 private key and its self-signed certificate, in PEM.
 * The JDK has no public API that creates certificates, so this class writes the DER itself (RFC
 * 5280, 4.1).
 */
public final class ClusterKeyFile {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int UTF8_STRING = 0x0C;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;

    private static final String ECDSA_WITH_SHA256 = "2a8648ce3d040302";
    private static final String COMMON_NAME = "550403";

    private ClusterKeyFile() {}

    /**
     * Writes a new key to a file that only its owner can access.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    public static void create(Path file) throws IOException {
        write(file, generate());
    }

    /** Like {@link #create}, with the given contents. */
    static void write(Path file, String text) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(text.getBytes(US_ASCII));
        FileChannel channel =
                FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
        try (channel) {
            while (content.hasRemaining()) {
                channel.write(content);
            }
            channel.force(true);
        } catch (IOException failure) {
            // An incomplete file would make the next attempt fail too.
            Files.deleteIfExists(file);
            throw failure;
        }
    }

    /** Returns a new key and its certificate. */
    public static String generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            return pem("PRIVATE KEY", pair.getPrivate().getEncoded())
                    + pem("CERTIFICATE", certificate(pair));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JVM does not support EC P-256", e);
        }
    }

    /** Creates a version 1 certificate that is valid whatever the clocks of the nodes say. */
    private static byte[] certificate(KeyPair pair) throws GeneralSecurityException {
        byte[] algorithm = der(SEQUENCE, identifier(ECDSA_WITH_SHA256));
        byte[] commonName =
                der(SEQUENCE, identifier(COMMON_NAME), text(UTF8_STRING, "mortise-cluster"));
        byte[] name = der(SEQUENCE, der(SET, commonName));
        byte[] serial =
                der(INTEGER, new BigInteger(126, new SecureRandom()).setBit(126).toByteArray());
        byte[] validity =
                der(
                        SEQUENCE,
                        text(UTC_TIME, "700101000000Z"),
                        text(GENERALIZED_TIME, "99991231235959Z"));
        byte[] body =
                der(
                        SEQUENCE,
                        serial,
                        algorithm,
                        name,
                        validity,
                        name,
                        pair.getPublic().getEncoded());
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(body);
        byte[] noUnusedBits = {0};
        return der(SEQUENCE, body, algorithm, der(BIT_STRING, noUnusedBits, signature.sign()));
    }

    private static byte[] identifier(String hex) {
        return der(OBJECT_IDENTIFIER, HexFormat.of().parseHex(hex));
    }

    private static byte[] text(int tag, String text) {
        return der(tag, text.getBytes(US_ASCII));
    }

    /** Encodes a value of less than 64 kB. */
    private static byte[] der(int tag, byte[]... parts) {
        var content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.size() > 0xFF) {
            out.write(0x82);
            out.write(content.size() >> Byte.SIZE);
        } else if (content.size() > 0x7F) {
            out.write(0x81);
        }
        out.write(content.size());
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }

    private static String pem(String label, byte[] der) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
    }
}
