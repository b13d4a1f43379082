// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.lake;

import io.airlift.compress.Compressor;
import io.airlift.compress.snappy.SnappyCompressor;
import io.airlift.compress.zstd.ZstdCompressor;

import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.compression.CompressionCodecFactory.BytesInputCompressor;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPOutputStream;

/**
 * Compresses Parquet pages. Replaces the library's codecs, which need Hadoop and native code. Not
 * thread-safe.
 */
public final class PageCompressor implements BytesInputCompressor {
    private final CompressionCodecName codec;

    /** Creates a compressor for a value of {@code object.compression}. */
    public PageCompressor(String name) {
        codec =
                name.equals("none")
                        ? CompressionCodecName.UNCOMPRESSED
                        : CompressionCodecName.fromConf(name);
    }

    @Override
    public BytesInput compress(BytesInput page) throws IOException {
        return switch (codec) {
            case GZIP -> gzip(page);
            case SNAPPY -> block(new SnappyCompressor(), page);
            case ZSTD -> block(new ZstdCompressor(), page);
            default -> page;
        };
    }

    private static BytesInput gzip(BytesInput page) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var to = new GZIPOutputStream(bytes)) {
            page.writeAllTo(to);
        }
        return BytesInput.from(bytes);
    }

    private static BytesInput block(Compressor compressor, BytesInput page) throws IOException {
        var plain = new ByteArrayOutputStream(Math.toIntExact(page.size()));
        page.writeAllTo(plain);
        byte[] to = new byte[compressor.maxCompressedLength(plain.size())];
        int length = compressor.compress(plain.toByteArray(), 0, plain.size(), to, 0, to.length);
        return BytesInput.from(to, 0, length);
    }

    @Override
    public CompressionCodecName getCodecName() {
        return codec;
    }

    @Override
    public void release() {
        // No resources are held between pages.
    }
}
