// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.LogLostException;
import io.mortise.kernel.directory.SmallFile;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/**
 * A recent term of this member, with which it recovers Ratis' own record of its term and vote.
 *
 * <p>Ratis 3.3.0 replaces that record with an empty file if the disk is full during an election.
 * The member must then neither vote twice in a term nor return to an earlier one, so it continues
 * far beyond the term in this file, as if it had voted for itself there. That is safe unless it
 * took part in {@link #MARGIN} elections without saving this file, which it tries twice a second.
 *
 * <p>The file also shows that the member has had a Raft log. Thread-safe; may block.
 */
final class TermFile {
    private static final Logger LOG = LoggerFactory.getLogger(TermFile.class);
    private static final int MAGIC = 0x4D43544D;
    private static final int VERSION = 1;
    private static final long MARGIN = 1_000;

    private final FileLayer files;
    private final SmallFile file;
    private long saved = -1;

    TermFile(FileLayer files) {
        this.files = files;
        this.file = new SmallFile(files, "", "term", MAGIC, VERSION);
    }

    synchronized boolean exists() throws IOException {
        return file.exists();
    }

    /** Saves the member's current term, if it has changed. */
    synchronized void save(long term) throws IOException {
        if (term > saved) {
            file.write(ByteBuffer.allocate(Long.BYTES).putLong(term).array());
            saved = term;
        }
    }

    /**
     * Rewrites Ratis' record if it is empty. Call it before Ratis starts.
     *
     * @param folder the folder of the record
     * @param raftId this member's id in the group
     */
    synchronized void recoverVote(String folder, String raftId) throws IOException {
        String path = folder + "/raft-meta";
        try (StorageFile record = files.open(path, OpenMode.READ)) {
            if (record.size() > 0) {
                return;
            }
        }
        ByteBuffer body = file.read();
        if (body == null && file.exists()) {
            throw new LogLostException("it has lost its Raft term");
        }
        long term = body == null ? 0 : body.getLong() + MARGIN;
        save(term);
        writeVote(folder, term, raftId);
        LOG.warn(
                "The Raft term was lost, probably at a full disk. This node continues in term {}",
                term);
    }

    /** Writes Ratis' record as if this member had voted for itself. */
    void writeVote(String folder, long term, String raftId) throws IOException {
        String path = folder + "/raft-meta";
        String text = "term=" + term + "\nvotedFor=" + raftId + "\n";
        String temporary = path + ".tmp";
        files.delete(temporary);
        try (StorageFile record = files.open(temporary, OpenMode.CREATE_NEW)) {
            record.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
            record.force();
        }
        files.rename(temporary, path);
        files.forceDirectory(folder);
    }

    /** Returns the term in Ratis' record. Call it after {@link #recoverVote}. */
    long recordedTerm(String folder) throws IOException {
        var properties = new Properties();
        try (StorageFile record = files.open(folder + "/raft-meta", OpenMode.READ)) {
            properties.load(
                    new StringReader(
                            StandardCharsets.UTF_8
                                    .decode(SegmentInspection.contents(record))
                                    .toString()));
            return Long.parseLong(properties.getProperty("term", ""));
        } catch (IllegalArgumentException e) {
            throw new LogLostException("its Raft term is damaged");
        }
    }
}
