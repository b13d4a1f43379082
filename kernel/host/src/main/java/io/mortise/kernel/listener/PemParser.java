// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.security.PemText;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses certificates and keys from PEM text (RFC 7468). Netty's reader ignores truncated blocks
 * and supports only PKCS#8 keys, while cert-manager writes PKCS#1 and SEC 1. Errors are thrown as
 * {@link IllegalArgumentException}, whose message continues a sentence that begins "the file".
 */
public final class PemParser {
    private static final Pattern BEGIN = Pattern.compile("-+BEGIN ([A-Z0-9 ]+)-+");
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private PemParser() {}

    /** Returns the certificates in file order. Throws if there is none. */
    public static X509Certificate[] certificates(String pem) {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Block block : blocks(pem, "CERTIFICATE")) {
                var der = new ByteArrayInputStream(block.der());
                found.add((X509Certificate) factory.generateCertificate(der));
            }
        } catch (CertificateException broken) {
            throw new IllegalArgumentException(
                    "holds a damaged certificate (" + broken.getMessage() + ")", broken);
        }
        return found.toArray(X509Certificate[]::new);
    }

    /** Returns the first private key, which must match {@code certificate}. */
    static PrivateKey key(String pem, X509Certificate certificate) {
        return key(pem, certificate, "the first certificate in tls.certificate");
    }

    /**
     * Returns the first private key, which must match {@code certificate}.
     *
     * @param certificateName how error messages refer to the certificate
     */
    public static PrivateKey key(String pem, X509Certificate certificate, String certificateName) {
        Block block = blocks(pem, "PRIVATE KEY").getFirst();
        if (block.label().startsWith("ENCRYPTED") || block.text().contains("Proc-Type:")) {
            throw new IllegalArgumentException(
                    "holds an encrypted key ('openssl pkey -in FILE -out NEW' decrypts it)");
        }
        PublicKey known = certificate.getPublicKey();
        byte[] der = block.label().equals("PRIVATE KEY") ? block.der() : pkcs8(block.der(), known);
        String foreign = "does not hold the key of " + certificateName;
        try {
            PrivateKey key =
                    KeyFactory.getInstance(known.getAlgorithm())
                            .generatePrivate(new PKCS8EncodedKeySpec(der));
            if (belongTogether(key, known)) {
                return key;
            }
        } catch (GeneralSecurityException otherKind) {
            throw new IllegalArgumentException(foreign, otherKind);
        }
        throw new IllegalArgumentException(foreign);
    }

    private static boolean belongTogether(PrivateKey key, PublicKey known)
            throws GeneralSecurityException {
        if (key instanceof RSAKey one && known instanceof RSAKey other) {
            return one.getModulus().equals(other.getModulus());
        }
        Signature signature =
                Signature.getInstance(
                        switch (known.getAlgorithm()) {
                            case "EC" -> "SHA256withECDSA";
                            case "DSA" -> "SHA256withDSA";
                            default -> known.getAlgorithm();
                        });
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(known);
        return signature.verify(signed);
    }

    /** Wraps a PKCS#1 or SEC 1 key in PKCS#8, using the public key's AlgorithmIdentifier. */
    private static byte[] pkcs8(byte[] bareKey, PublicKey known) {
        byte[] info = known.getEncoded();
        int from = content(info, 0);
        byte[] algorithm = Arrays.copyOfRange(info, from, content(info, from) + length(info, from));
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, bareKey));
    }

    /** Returns the index at which the content of the DER value at {@code at} begins. */
    private static int content(byte[] der, int at) {
        return at + 2 + (der[at + 1] < 0 ? der[at + 1] & 0x7F : 0);
    }

    private static int length(byte[] der, int at) {
        int length = Math.max(der[at + 1], 0);
        for (int i = at + 2; i < content(der, at); i++) {
            length = length << 8 | Byte.toUnsignedInt(der[i]);
        }
        return length;
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            out.write(0x80 | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >> (Byte.SIZE * i));
            }
        }
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** Returns the blocks whose label ends with {@code kind}. Throws if there is none. */
    private static List<Block> blocks(String text, String kind) {
        String pem = PemText.withoutCommentedBlocks(text);
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(pem);
        while (begin.find()) {
            String label = begin.group(1);
            int end = pem.indexOf("-END " + label, begin.end());
            if (end < 0) {
                throw new IllegalArgumentException("ends before the line 'END " + label + "'");
            }
            if (label.endsWith(kind)) {
                blocks.add(new Block(label, pem.substring(begin.end(), end)));
            }
        }
        if (blocks.isEmpty()) {
            throw new IllegalArgumentException(
                    "has no line '-----BEGIN "
                            + kind
                            + "-----'; it must be PEM text in ASCII or UTF-8"
                            + (pem.equals(text) ? "" : " that is not commented out"));
        }
        return blocks;
    }

    private record Block(String label, String text) {
        byte[] der() {
            try {
                return Base64.getMimeDecoder().decode(text);
            } catch (IllegalArgumentException noBase64) {
                throw new IllegalArgumentException("holds a damaged " + label, noBase64);
            }
        }
    }
}
