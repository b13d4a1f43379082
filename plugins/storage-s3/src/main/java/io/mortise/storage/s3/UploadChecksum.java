// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.s3;

import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.zip.CRC32C;

/** The checksums with which a server can refuse an upload that has changed on its way. */
enum UploadChecksum {
    /**
     * Every compatible server verifies it, but it costs more processor time than the rest of an
     * upload.
     */
    MD5,
    /**
     * Some servers refuse or ignore it, so it is used only after the server has refused a wrong
     * one.
     */
    CRC_32C;

    /** Adds the checksum of the remaining bytes of a buffer, which it does not consume. */
    void addTo(PutObjectRequest.Builder request, ByteBuffer content) {
        if (this == MD5) {
            request.contentMD5(Base64.getEncoder().encodeToString(md5(content)));
        } else {
            addCrc(request, crc(content));
        }
    }

    /** Adds a CRC-32C that is well-formed, but not that of the content. */
    static void addWrongCrc(PutObjectRequest.Builder request, ByteBuffer content) {
        addCrc(request, ~crc(content));
    }

    private static int crc(ByteBuffer content) {
        var crc = new CRC32C();
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }

    /** Object Lock in Amazon S3 requires the name of the algorithm too. */
    private static void addCrc(PutObjectRequest.Builder request, int crc) {
        request.checksumAlgorithm(ChecksumAlgorithm.CRC32_C)
                .checksumCRC32C(
                        Base64.getEncoder()
                                .encodeToString(
                                        ByteBuffer.allocate(Integer.BYTES).putInt(crc).array()));
    }

    private static byte[] md5(ByteBuffer content) {
        try {
            var digest = MessageDigest.getInstance("MD5");
            digest.update(content.duplicate());
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "this Java runtime has no MD5, which the server needs", e);
        }
    }
}
