// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.source;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Splits a file into lines and tracks the byte position after each line. */
final class LineReader implements AutoCloseable {
    private static final int CHUNK = 1 << 16;
    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final FileChannel channel;
    private final Charset charset;
    private final int unit;
    private final boolean bigEndian;
    private final int longest;

    /**
     * The read buffer. It grows with the current line, and is released at the end of the file
     * because many files stay open.
     */
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** The position of the first line, after the byte order mark if there is one. */
    private final int first;

    /** The file position of the first unconsumed byte in the buffer. */
    private long position;

    /** FNV-1a of the bytes before the position. Unlike the JDK's checksums, it can be resumed. */
    private long hash = FNV_BASIS;

    private final boolean alwaysSplitsAtCr;
    private boolean splitsAtCr;
    private char terminator;
    private long malformedLines;

    /** A position and the hash of the content before it. */
    record Mark(long bytes, long hash) {}

    /**
     * Opens a file at its first line.
     *
     * @param longest the maximum length of a line, in bytes
     * @param splitsAtCr whether every CR ends a line, so that CR LF yields an extra empty line
     * @throws InvalidFileException if the file's byte order mark contradicts the character set
     */
    LineReader(Path path, Charset charset, int longest, boolean splitsAtCr) throws IOException {
        this.alwaysSplitsAtCr = splitsAtCr;
        this.splitsAtCr = splitsAtCr;
        this.channel = FileChannel.open(path, StandardOpenOption.READ);
        this.longest = longest;

        try {
            byte[] mark = head(3);
            Charset marked = markedAs(mark);
            boolean wide = charset.name().startsWith("UTF-16");
            if (marked != null && wide != marked.name().startsWith("UTF-16")) {
                throw new InvalidFileException(
                        path
                                + " is in "
                                + marked
                                + " according to its byte order mark: set charset to it");
            }
            this.charset = marked == null ? wide ? big(charset) : charset : marked;
            this.unit = wide ? 2 : 1;
            this.bigEndian = !this.charset.equals(StandardCharsets.UTF_16LE);
            this.first = marked == null ? 0 : wide ? 2 : 3;
            this.position = first;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** Resolves UTF-16 to big-endian, the default without a byte order mark. */
    private static Charset big(Charset charset) {
        return charset.equals(StandardCharsets.UTF_16) ? StandardCharsets.UTF_16BE : charset;
    }

    /** Returns the current first bytes of the file, padded with zeros if the file is shorter. */
    byte[] head(int length) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(length);
        while (first.hasRemaining() && channel.read(first, first.position()) > 0) {
            // Read until the buffer is full or the file ends.
        }
        return first.array();
    }

    private static @Nullable Charset markedAs(byte[] first) {
        if (first[0] == (byte) 0xEF && first[1] == (byte) 0xBB && first[2] == (byte) 0xBF) {
            return StandardCharsets.UTF_8;
        }
        if (first[0] == (byte) 0xFF && first[1] == (byte) 0xFE) {
            return StandardCharsets.UTF_16LE;
        }
        return first[0] == (byte) 0xFE && first[1] == (byte) 0xFF
                ? StandardCharsets.UTF_16BE
                : null;
    }

    long size() throws IOException {
        return channel.size();
    }

    /** Returns the byte position after the last line that was read. */
    long position() {
        return position;
    }

    Mark mark() {
        return new Mark(position, hash);
    }

    void moveTo(Mark mark) {
        position = Math.max(first, mark.bytes());
        hash = mark.hash();
        buffer.clear().flip();
    }

    /** Moves to the first line. */
    void rewind() {
        moveTo(new Mark(first, FNV_BASIS));
    }

    /** Reads and hashes the content up to a position, or to the end of the file. */
    void skipTo(long bytes) throws IOException {
        while (position < bytes && (buffer.hasRemaining() || fill())) {
            consume((int) Math.min(buffer.remaining(), bytes - position));
        }
    }

    private void consume(int length) {
        byte[] bytes = buffer.array();
        int end = buffer.position() + length;
        long updated = hash;
        for (int i = buffer.position(); i < end; i++) {
            updated = (updated ^ (bytes[i] & 0xFF)) * FNV_PRIME;
        }
        hash = updated;
        buffer.position(end);
        position += length;
    }

    /** Frees the buffer. An incomplete line in it will be read again. */
    void releaseBuffer() {
        buffer = ByteBuffer.allocate(0);
    }

    /** Returns the character that ended the last line. */
    char terminator() {
        return terminator;
    }

    /** Returns the number of lines so far in which invalid bytes were replaced. */
    long malformedLines() {
        return malformedLines;
    }

    Charset charset() {
        return charset;
    }

    /**
     * Returns the next line without its line break, or null if there is none.
     *
     * @param last whether to return a final line that has no line break yet
     * @throws InvalidLineException if the line is too long; the reader has then skipped it
     */
    @Nullable String next(boolean last) throws IOException {
        int from = 0;
        while (true) {
            int end = lineBreak(from);
            if (end > longest) {
                throw new InvalidLineException(
                        "the line is longer than " + longest + " bytes", cut(end, unit));
            }
            if (end >= 0) {
                return cut(end, unit);
            }
            from = buffer.remaining() - buffer.remaining() % unit;
            boolean tooLong = buffer.remaining() > longest;
            if (!tooLong && fill()) {
                continue;
            }
            if (!splitsAtCr && buffer.hasRemaining() && hasCrLineEnds()) {
                splitsAtCr = true;
                from = 0;
            } else if (tooLong) {
                pass();
                throw new InvalidLineException("the line is longer than " + longest + " bytes", "");
            } else {
                return last && buffer.hasRemaining() ? cut(buffer.remaining(), 0) : null;
            }
        }
    }

    /** Returns true if the start of the file has no LF, but a CR followed by more text. */
    private boolean hasCrLineEnds() throws IOException {
        String start = new String(head((int) Math.min(size(), CHUNK)), charset);
        int cr = start.indexOf('\r');
        return cr >= 0 && cr < start.length() - 1 && start.indexOf('\n') < 0;
    }

    /** Returns the offset of the next line break from the buffer's position, or -1 if none. */
    private int lineBreak(int from) {
        for (int i = from; i + unit <= buffer.remaining(); i += unit) {
            int at = buffer.position() + i;
            byte low = buffer.get(unit == 2 && bigEndian ? at + 1 : at);
            if ((low == '\n' || (low == '\r' && splitsAtCr))
                    && (unit == 1 || buffer.get(bigEndian ? at : at + 1) == 0)) {
                terminator = (char) low;
                splitsAtCr = alwaysSplitsAtCr || low == '\r';
                return i;
            }
        }
        return -1;
    }

    private String cut(int length, int behind) {
        String line = new String(buffer.array(), buffer.position(), length, charset);
        if (line.indexOf('\ufffd') >= 0) {
            try {
                charset.newDecoder().decode(buffer.slice(buffer.position(), length));
            } catch (CharacterCodingException e) {
                malformedLines++;
            }
        }
        consume(length + behind);
        return line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
    }

    private boolean fill() throws IOException {
        long end = position + buffer.remaining();
        if (buffer.remaining() < buffer.capacity()) {
            buffer.compact();
        } else {
            long unread = channel.size() - end;
            if (unread <= 0) {
                return false;
            }
            long wanted = Math.max(2L * buffer.capacity(), Math.min(unread, CHUNK));
            buffer =
                    ByteBuffer.allocate((int) Math.min(wanted, (long) longest + CHUNK)).put(buffer);
        }
        int read = channel.read(buffer, end);
        buffer.flip();
        return read > 0;
    }

    /** Skips an oversized line, up to its line break or the current end of the file. */
    private void pass() throws IOException {
        int end = -1;
        while (end < 0) {
            int whole = buffer.remaining() - buffer.remaining() % unit;
            consume(whole);
            if (!fill()) {
                return;
            }
            end = lineBreak(0);
        }
        consume(end + unit);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** Thrown for a line that cannot become a record. The reader is positioned after that line. */
    static final class InvalidLineException extends IOException {
        private static final long serialVersionUID = 1L;

        private final String line;

        InvalidLineException(String message, String line) {
            super(message);
            this.line = line;
        }

        /** Returns the line, or an empty string if it was too long to keep. */
        String line() {
            return line;
        }
    }

    /** Thrown if a file cannot be read with the configured settings. */
    static final class InvalidFileException extends IOException {
        private static final long serialVersionUID = 1L;

        InvalidFileException(String message) {
            super(message);
        }
    }
}
