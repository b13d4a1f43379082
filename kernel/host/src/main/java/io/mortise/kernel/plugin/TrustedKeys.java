// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.security.PemText;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The Ed25519 public keys with which trusted plugins are signed, each in a file {@code NAME.pem}
 * (X.509 SubjectPublicKeyInfo in PEM). They are read on every use, so adding or removing a key
 * takes effect immediately.
 *
 * @param files the layer that contains the key directory, which need not exist
 * @param title the directory's name for messages
 */
public record TrustedKeys(FileLayer files, String directory, String title) {
    private static final Logger LOG = LoggerFactory.getLogger(TrustedKeys.class);
    private static final String SUFFIX = ".pem";
    private static final String BEGIN = "-----BEGIN PUBLIC KEY-----";
    private static final String END = "-----END PUBLIC KEY-----";
    private static final int MAX_BYTES = 4_096;

    /** Returns the keys by name. A file with an invalid key is logged and skipped. */
    Map<String, PublicKey> read() {
        var keys = new TreeMap<String, PublicKey>();
        for (String name : names()) {
            if (name.endsWith(SUFFIX)) {
                try {
                    String id = name.substring(0, name.length() - SUFFIX.length());
                    keys.put(id, key(text(directory + "/" + name)));
                } catch (IOException | GeneralSecurityException | IllegalArgumentException wrong) {
                    LOG.warn(
                            "{}/{} is not an Ed25519 public key in PEM format and is ignored: {};"
                                    + " create one with openssl pkey -in KEY -pubout",
                            title,
                            name,
                            wrong.toString());
                }
            }
        }
        return keys;
    }

    private List<String> names() {
        try {
            return files.list(directory);
        } catch (IOException unreadable) {
            LOG.warn(
                    "{} cannot be read, so none of its keys is trusted: {}",
                    title,
                    PlainFailure.text(unreadable));
            return List.of();
        }
    }

    private static PublicKey key(String text) throws GeneralSecurityException {
        String pem = PemText.withoutCommentedBlocks(text);
        int begin = pem.indexOf(BEGIN);
        int end = pem.indexOf(END);
        if (begin < 0 || end < begin) {
            throw new IllegalArgumentException("it lacks " + BEGIN + " in ASCII or UTF-8");
        }
        String body = pem.substring(begin + BEGIN.length(), end);
        byte[] der = Base64.getMimeDecoder().decode(body);
        return KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(der));
    }

    private String text(String path) throws IOException {
        try (StorageFile file = files.open(path, OpenMode.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(MAX_BYTES, file.size()));
            file.read(bytes, 0);
            return new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII);
        }
    }
}
